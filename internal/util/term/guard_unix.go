//go:build unix

package term

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// NotifyHangup relays SIGHUP, which is sent when the terminal closes, to c.
func NotifyHangup(c chan<- os.Signal) { signal.Notify(c, syscall.SIGHUP) }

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
	socket := parent()
	if socket == nil {
		return guardLog(show), nil
	}
	stdout, err := duplicate(1)
	if err != nil {
		return nil, err
	}
	stderr, err := duplicate(2)
	if err != nil {
		return nil, err
	}
	g := &Guard{terminal: stdout, stderr: stderr, done: make(chan struct{})}
	if err := redirect(socket, socket); err != nil {
		return nil, err
	}
	g.restore = func() error {
		err := redirect(stdout, stderr)
		unix.Shutdown(int(socket.Fd()), unix.SHUT_WR) // then the parent sends the rest, and ends it, too
		return err
	}
	go g.read(socket, show)
	return g, nil
}

func duplicate(fd int) (*os.File, error) {
	n, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, 3)
	if err != nil {
		return nil, fmt.Errorf("duplicate file descriptor %d: %w", fd, err)
	}
	return os.NewFile(uintptr(n), fmt.Sprintf("/dev/fd/%d", fd)), nil
}

func redirect(stdout, stderr *os.File) error {
	for fd, to := range []*os.File{1: stdout, 2: stderr} {
		if to == nil {
			continue
		}
		if err := unix.Dup2(int(to.Fd()), fd); err != nil {
			return fmt.Errorf("redirect file descriptor %d: %w", fd, err)
		}
	}
	return nil
}
