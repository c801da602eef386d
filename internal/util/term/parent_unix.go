//go:build unix

package term

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"sync"
	"syscall"

	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/term"
	"golang.org/x/sys/unix"
)

// childEnv is set in the environment of a child that RunInChild has started.
const childEnv = "KSTATE_SCREEN_CHILD"

// parentFD is the file descriptor at which the child has its socket to the parent.
const parentFD = 3

// RunInChild reruns the program as a child process and restores the terminal if the child crashes
// or is killed. See ui.RunInChild for the meaning of the results.
func RunInChild() (code int, ended bool, err error) {
	if os.Getenv(childEnv) != "" {
		return 0, false, nil
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGQUIT, syscall.SIGABRT)
	defer signal.Stop(signals)
	terminal := os.Stdout
	before, _ := term.GetState(terminal.Fd()) // nil without a terminal
	child, socket, err := startChild()
	if err != nil {
		return 0, false, nil
	}
	go func() {
		for s := range signals { // the terminal sends its own to both processes
			child.Process.Signal(s)
		}
	}()
	output := echo(socket)
	child.Wait()
	end := child.ProcessState
	reason := crashReason.Find(output)
	if end.Exited() && (end.ExitCode() != crashCode || reason == nil) {
		return end.ExitCode(), true, nil
	}
	if now, _ := term.GetState(terminal.Fd()); now != nil && before != nil && *now != *before { // the screen was open
		term.Restore(terminal.Fd(), before)
		terminal.WriteString(leaveScreen)
	}
	if reason != nil {
		return 0, true, crashError(reason, output)
	}
	status, _ := end.Sys().(syscall.WaitStatus)
	return 0, true, signalError(status.Signal())
}

// signalError describes a child that a signal has ended, and that has left no reason.
func signalError(s syscall.Signal) error {
	switch s {
	case syscall.SIGABRT:
		return errors.New("crashed; the report is above")
	case syscall.SIGKILL:
		return fmt.Errorf("killed from outside (signal: %s); perhaps the machine ran out of memory", s)
	}
	return fmt.Errorf("killed from outside (signal: %s)", s)
}

// startChild starts this program again, with a socket between the two processes. While the
// screen is open, the child's other output goes there.
func startChild() (child *exec.Cmd, socket *os.File, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, nil, err
	}
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, err
	}
	unix.CloseOnExec(pair[0])
	unix.CloseOnExec(pair[1])
	socket, theirs := os.NewFile(uintptr(pair[0]), "child"), os.NewFile(uintptr(pair[1]), "parent")
	defer theirs.Close()
	child = exec.Command(self, os.Args[1:]...)
	child.Args[0] = os.Args[0]
	child.Env = append(os.Environ(), childEnv+"=1")
	child.Stdin, child.Stdout, child.Stderr = os.Stdin, os.Stdout, os.Stderr
	child.ExtraFiles = []*os.File{theirs} // becomes parentFD
	return child, socket, child.Start()
}

// maxOutput is how much of the child's output is kept, in bytes. The stacks of 10,000
// goroutines fit into it.
const maxOutput = 16 << 20

// echo sends the child's output back, because the screen shows it, and returns the newest of
// it at the end. A child that crashes writes a long report and reads nothing any more, so
// reading must never wait for writing.
func echo(socket *os.File) (output []byte) {
	back := make(chan []byte, CapturedLines)
	defer close(back)
	go func() {
		for b := range back {
			socket.Write(b)
		}
		unix.Shutdown(int(socket.Fd()), unix.SHUT_WR)
	}()
	for {
		b := make([]byte, 32<<10)
		n, err := socket.Read(b)
		if err != nil {
			return output
		}
		if len(output)+n > maxOutput {
			output = output[len(output)/2:]
		}
		output = append(output, b[:n]...)
		select {
		case back <- b[:n]:
		default:
		}
	}
}

// crashCode is the exit code of a Go program that crashes.
const crashCode = 2

// crashReason finds the line that says why a Go program has crashed.
var crashReason = regexp.MustCompile(`(?m)^(panic|fatal error|SIG[A-Z]+): .*`)

// crashError saves the report of a crash, which is often longer than a terminal.
func crashError(reason, report []byte) error {
	f, err := os.CreateTemp("", "kstate-crash-*.txt")
	if err == nil {
		_, err = f.Write(report)
		f.Close()
	}
	if err != nil {
		return fmt.Errorf("crashed: %s\nThe report could not be saved (%w):\n%s", reason, err, report)
	}
	return fmt.Errorf("crashed: %s\nThe full report is in %s", reason, f.Name())
}

// leaveScreen undoes what Bubble Tea may have changed in the terminal.
var leaveScreen = ansi.ResetModifyOtherKeys + ansi.PopKittyKeyboard(1) + ansi.SetTopBottomMargins(0, 0) +
	ansi.ResetModeAltScreenSaveCursor + ansi.ResetStyle + ansi.SetModeTextCursorEnable + ansi.ResetModeBracketedPaste +
	ansi.ResetModeMouseButtonEvent + ansi.ResetModeMouseAnyEvent + ansi.ResetModeMouseExtSgr + ansi.ResetModeFocusEvent +
	ansi.ResetModeSynchronizedOutput + ansi.ResetModeUnicodeCore + ansi.SetWindowTitle("")

// parent is the socket to the process that has started this one with RunInChild, or nil.
var parent = sync.OnceValue(func() *os.File {
	if os.Getenv(childEnv) == "" {
		return nil
	}
	unix.CloseOnExec(parentFD)
	return os.NewFile(parentFD, "parent")
})
