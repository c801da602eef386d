//go:build unix

package term

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// NotifyHangup relays SIGHUP, which is sent when the terminal closes, to c, unless the process was
// started with it ignored.
func NotifyHangup(c chan<- os.Signal) {
	if !hangupIgnored {
		signal.Notify(c, syscall.SIGHUP)
	}
}

// IgnoreBackground ignores SIGTTOU so that the process can restore the terminal even after the
// shell has taken it back.
func IgnoreBackground() { signal.Ignore(syscall.SIGTTOU) }

// Unattended reports whether the process runs without a shell that could resume it after Ctrl-Z, as
// with `ssh -t host kstate`. It checks whether the process is in the session leader's process
// group. The system ignores Ctrl-Z in that case, so Bubble Tea would wait forever to be resumed.
func Unattended() bool {
	leader, err := unix.Getsid(0)
	return err == nil && leader == unix.Getpgrp()
}

// GuardOutput captures standard output and standard error and sends each line to show. The
// dashboard must draw on [Guard.Terminal] instead. Without a parent process from [RunInChild], only
// the standard logger's output is captured.
//
// The output is routed through the parent, which echoes it back. An in-process pipe wouldn't work
// because Go stops all goroutines before it writes a crash report. Nothing would be left to read
// the pipe, so the write would block forever.
func GuardOutput(show chan<- string) (*Guard, error) {
	socket := parentSocket()
	if socket == nil {
		return guardLog(show), nil
	}

	// Keep the original outputs open under other descriptors, and put the socket in their place.
	stdout, err := duplicate(unix.Stdout)
	if err != nil {
		return nil, err
	}
	stderr, err := duplicate(unix.Stderr)
	if err != nil {
		return nil, err
	}
	if err := redirectOutput(socket, socket); err != nil {
		return nil, err
	}

	g := &Guard{terminal: stdout, stderr: stderr, done: make(chan struct{})}
	g.restore = func() error {
		err := redirectOutput(stdout, stderr)
		// On EOF, the parent echoes the remaining output and shuts down its own side.
		unix.Shutdown(int(socket.Fd()), unix.SHUT_WR)
		return err
	}
	go g.capture(socket, show)
	return g, nil
}

// duplicate returns a copy of fd that child processes don't inherit.
func duplicate(fd int) (*os.File, error) {
	const lowestFD = 3 // above the standard streams
	newFD, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, lowestFD)
	if err != nil {
		return nil, fmt.Errorf("duplicate file descriptor %d: %w", fd, err)
	}
	return os.NewFile(uintptr(newFD), fmt.Sprintf("/dev/fd/%d", fd)), nil
}

// redirectOutput points the process's standard output and standard error at the given files.
func redirectOutput(stdout, stderr *os.File) error {
	if err := redirect(unix.Stdout, stdout); err != nil {
		return err
	}
	return redirect(unix.Stderr, stderr)
}

func redirect(fd int, to *os.File) error {
	if err := unix.Dup2(int(to.Fd()), fd); err != nil {
		return fmt.Errorf("redirect file descriptor %d: %w", fd, err)
	}
	return nil
}
