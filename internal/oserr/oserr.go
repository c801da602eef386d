package oserr

import (
	"errors"
	"runtime"
	"syscall"
)

// Windows' error codes.
const (
	wsaeConnRefused syscall.Errno = 10061
	errorBrokenPipe syscall.Errno = 109
	errorNoData     syscall.Errno = 232 // "the pipe is being closed"
)

// IsRefused reports whether nothing listens on the port that was dialled.
func IsRefused(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || isOnWindows(err, wsaeConnRefused)
}

// IsBrokenPipe reports whether a write has failed because the reader of the pipe has exited.
func IsBrokenPipe(err error) bool {
	return errors.Is(err, syscall.EPIPE) || isOnWindows(err, errorBrokenPipe) || isOnWindows(err, errorNoData)
}

func isOnWindows(err error, code syscall.Errno) bool {
	return runtime.GOOS == "windows" && errors.Is(err, code)
}
