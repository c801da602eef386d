package oserr

import (
	"errors"
	"runtime"
	"slices"
	"syscall"
)

// Windows' error codes.
const (
	wsaeConnAborted       syscall.Errno = 10053
	wsaeConnReset         syscall.Errno = 10054
	wsaeConnRefused       syscall.Errno = 10061
	errorBrokenPipe       syscall.Errno = 109
	errorNoData           syscall.Errno = 232 // "the pipe is being closed"
	errorPipeNotConnected syscall.Errno = 233
)

// IsRefused reports whether err is a "connection refused" error, meaning that nothing is listening
// on the port.
func IsRefused(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || isOnWindows(err, wsaeConnRefused)
}

// IsReset reports whether err means that the peer has accepted a connection, and then dropped it. Even
// connecting can fail that way.
func IsReset(err error) bool {
	return errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) ||
		isOnWindows(err, wsaeConnReset, wsaeConnAborted)
}

// IsBrokenPipe reports whether err comes from writing to a pipe whose reader has exited.
func IsBrokenPipe(err error) bool {
	return errors.Is(err, syscall.EPIPE) || isOnWindows(err, errorBrokenPipe, errorNoData, errorPipeNotConnected)
}

func isOnWindows(err error, codes ...syscall.Errno) bool {
	code, ok := errors.AsType[syscall.Errno](err)
	return runtime.GOOS == "windows" && ok && slices.Contains(codes, code)
}
