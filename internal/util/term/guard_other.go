//go:build !unix

package term

import "os"

// NotifyHangup does nothing, because this platform has no hangup signal.
func NotifyHangup(chan<- os.Signal) {}

// RunInChild does nothing on this platform. It returns ended as false, so the caller continues in
// the current process.
func RunInChild() (code int, ended bool, err error) { return 0, false, nil }

// IgnoreBackground does nothing, because this platform has no job control.
func IgnoreBackground() {}

// Unattended always returns false, because this platform has no job control.
func Unattended() bool { return false }

// GuardOutput captures the standard logger's output until Release. It sends each non-empty line to
// the channel, unless the send would block. Other output isn't captured, because this platform
// can't redirect file descriptors.
func GuardOutput(show chan<- string) (*Guard, error) { return guardLog(show), nil }
