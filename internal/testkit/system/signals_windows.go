package system

import "syscall"

// Suspend and Resume cannot be sent on Windows. They exist so that tests which use them compile. Such
// tests must call NeedUnix first.
const (
	Suspend syscall.Signal = -1
	Resume  syscall.Signal = -1
)
