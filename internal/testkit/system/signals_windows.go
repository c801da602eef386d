package system

import "syscall"

// Suspend and Resume cannot be sent on Windows. They let a test compile that calls NeedUnix first.
const (
	Suspend syscall.Signal = -1
	Resume  syscall.Signal = -1
)
