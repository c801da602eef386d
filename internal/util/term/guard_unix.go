//go:build unix

package term

import (
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"
)

// NotifyHangup tells when the terminal was closed.
func NotifyHangup(c chan<- os.Signal) { signal.Notify(c, syscall.SIGHUP) }

// IgnoreBackground allows this process to restore the terminal when the shell has already
// taken it back.
func IgnoreBackground() { signal.Ignore(syscall.SIGTTOU) }

// Unattended tells that no shell would notice if this process stopped. That is so in the
// process group of a session's leader, as in `ssh -t host kstate`. The system ignores ctrl+z
// there, and Bubble Tea would wait forever for the shell.
func Unattended() bool {
	leader, err := unix.Getsid(0)
	return err == nil && leader == unix.Getpgrp()
}

// GuardOutput sends the standard output and error to the parent (see RunInChild), which sends
// them back. These lines go to show. The screen gets the terminal as a file of its own.
//
// It must not be a pipe within this process. Go stops all goroutines and then writes the
// report of a crash. If nobody else read it, this would wait forever.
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
