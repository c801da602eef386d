//go:build unix

package system

import "syscall"

// Suspend and Resume are the signals that freeze and thaw a process.
const (
	Suspend = syscall.SIGSTOP
	Resume  = syscall.SIGCONT
)
