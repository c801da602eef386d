package clitest

// The exit codes that kstate promises.
const (
	ExitOK      = 0
	ExitError   = 1
	ExitFound   = 2
	ExitUnknown = 3
	ExitUsage   = 64
)
