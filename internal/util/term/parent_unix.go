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

// A process that crashes or is killed can't restore the terminal, so the dashboard runs in a child
// process and the parent cleans up after it. The two are connected by a socket. While the dashboard
// is open, the child's standard output and standard error go to that socket (see GuardOutput), which
// is how the parent gets a crash report.

// childEnv is set in the environment of a child that RunInChild has started.
const childEnv = "KSTATE_SCREEN_CHILD"

// parentFD is the file descriptor of the child's end of the socket.
const parentFD = 3

// RunInChild reruns the program as a child process and restores the terminal if the child crashes
// or is killed. If ended is false, the caller must do the work itself, because it is the child or no
// child could be started. Otherwise, code is the child's exit code, or err says how the child died.
func RunInChild() (code int, ended bool, err error) {
	if os.Getenv(childEnv) != "" {
		return 0, false, nil
	}

	signals := make(chan os.Signal, 1)
	signal.Notify(signals, append(StopSignals(), syscall.SIGINT, syscall.SIGQUIT, syscall.SIGABRT)...)
	defer signal.Stop(signals)

	terminal := os.Stdout
	savedState, _ := term.GetState(terminal.Fd()) // nil without a terminal
	child, socket, err := startChild()
	if err != nil {
		return 0, false, nil
	}

	// Forward signals to the child. Those that come from the terminal also reach it directly.
	go func() {
		for s := range signals {
			child.Process.Signal(s)
		}
	}()
	output := echoOutput(socket)
	child.Wait()

	exit := child.ProcessState
	reason := crashReason.Find(output)
	crashed := exit.ExitCode() == crashCode && reason != nil
	if exit.Exited() && !crashed {
		return exit.ExitCode(), true, nil
	}

	restoreTerminal(terminal, savedState)
	if reason != nil {
		return 0, true, saveCrashReport(reason, output)
	}
	status, _ := exit.Sys().(syscall.WaitStatus)
	return 0, true, signalError(status.Signal())
}

// restoreTerminal resets the terminal if its state differs from saved, which means that the
// dashboard was open when the child died.
func restoreTerminal(terminal *os.File, saved *term.State) {
	current, _ := term.GetState(terminal.Fd())
	if current == nil || saved == nil || *current == *saved {
		return
	}
	term.Restore(terminal.Fd(), saved)
	terminal.WriteString(leaveScreen)
}

// signalError describes a child that was ended by a signal and left no crash report with the parent.
func signalError(s syscall.Signal) error {
	switch s {
	case syscall.SIGABRT:
		return errors.New("crashed; the report is above")
	case syscall.SIGKILL:
		return fmt.Errorf("killed from outside (signal: %s); perhaps the machine ran out of memory", s)
	}
	return fmt.Errorf("killed from outside (signal: %s)", s)
}

// startChild starts this program again and returns the parent's end of a socket to the new process.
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
	socket = os.NewFile(uintptr(pair[0]), "child")
	childEnd := os.NewFile(uintptr(pair[1]), "parent")
	defer childEnd.Close()

	child = exec.Command(self, os.Args[1:]...)
	child.Args[0] = os.Args[0]
	child.Env = append(os.Environ(), childEnv+"=1")
	child.Stdin, child.Stdout, child.Stderr = os.Stdin, os.Stdout, os.Stderr
	child.ExtraFiles = []*os.File{childEnd} // becomes parentFD
	return child, socket, child.Start()
}

// maxOutputBytes is how much of the child's output the parent keeps. It is enough for the stacks of
// 10,000 goroutines.
const maxOutputBytes = 16 << 20

// echoOutput sends the child's output back to it, for the dashboard to show. When the output ends,
// it returns the most recent part.
//
// A crashing child writes a long report and no longer reads, so reading must never wait for writing.
// Output is not echoed while the queue is full.
func echoOutput(socket *os.File) (output []byte) {
	queue := make(chan []byte, CapturedLines)
	defer close(queue)
	go func() {
		for chunk := range queue {
			socket.Write(chunk)
		}
		unix.Shutdown(int(socket.Fd()), unix.SHUT_WR)
	}()

	for {
		chunk := make([]byte, 32<<10)
		n, err := socket.Read(chunk)
		if err != nil {
			return output
		}

		if len(output)+n > maxOutputBytes {
			output = output[len(output)/2:] // drop the older half
		}
		output = append(output, chunk[:n]...)

		select {
		case queue <- chunk[:n]:
		default:
		}
	}
}

// crashCode is the exit code of a Go program that crashes.
const crashCode = 2

// crashReason matches the line that says why a Go program crashed, such as "panic: send on closed
// channel" or "SIGQUIT: quit".
var crashReason = regexp.MustCompile(`(?m)^(panic|fatal error|SIG[A-Z]+): .*`)

// saveCrashReport writes report, which is often too long for a terminal, to a temporary file. It
// returns the error that tells the user about the crash.
func saveCrashReport(reason, report []byte) error {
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
var leaveScreen = ansi.ResetModifyOtherKeys +
	ansi.PopKittyKeyboard(1) +
	ansi.SetTopBottomMargins(0, 0) +
	ansi.ResetModeAltScreenSaveCursor +
	ansi.ResetStyle +
	ansi.SetModeTextCursorEnable +
	ansi.ResetModeBracketedPaste +
	ansi.ResetModeMouseButtonEvent +
	ansi.ResetModeMouseAnyEvent +
	ansi.ResetModeMouseExtSgr +
	ansi.ResetModeFocusEvent +
	ansi.ResetModeSynchronizedOutput +
	ansi.ResetModeUnicodeCore +
	ansi.SetWindowTitle("")

// parentSocket returns the child's end of the socket, or nil if RunInChild didn't start this process.
var parentSocket = sync.OnceValue(func() *os.File {
	if os.Getenv(childEnv) == "" {
		return nil
	}
	unix.CloseOnExec(parentFD)
	return os.NewFile(parentFD, "parent")
})
