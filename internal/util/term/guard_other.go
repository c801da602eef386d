//go:build !unix

package term

import "os"

// NotifyHangup does nothing, because this system has no such signal.
func NotifyHangup(chan<- os.Signal) {}

// RunInChild does nothing on this system: the caller must do the work itself.
func RunInChild() (code int, ended bool, err error) { return 0, false, nil }

// IgnoreBackground does nothing, because this system has no job control.
func IgnoreBackground() {}

// Unattended is false, because this system has no job control.
func Unattended() bool { return false }

// GuardOutput captures only the standard logger, because this system cannot redirect
// file descriptors.
func GuardOutput(show chan<- string) (*Guard, error) { return guardLog(show), nil }
