package realkafka

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"time"
)

const (
	pollInterval = 50 * time.Millisecond
	// exitTimeout is how long a process may take to exit or to be suspended.
	exitTimeout = 60 * time.Second
)

// spawn starts a command from a thread that lives as long as the test binary. Pdeathsig
// kills the command when the thread that has started it ends, and other threads may end
// early.
func spawn(cmd *exec.Cmd) error {
	done := make(chan error)
	spawner() <- func() { done <- cmd.Start() }
	return <-done
}

// spawner returns a channel to a goroutine that is locked to its thread, and runs the functions it receives.
var spawner = sync.OnceValue(func() chan<- func() {
	starts := make(chan func())
	go func() {
		runtime.LockOSThread()
		for start := range starts {
			start()
		}
	}()
	return starts
})

// runInGroup is like cmd.Run, but kills the command's children too if its context ends.
func runInGroup(cmd *exec.Cmd) error {
	cmd.SysProcAttr = newProcessGroup()
	cmd.Cancel = func() error { return signalGroup(cmd.Process.Pid, sigKill) }
	cmd.WaitDelay = 5 * time.Second
	if err := spawn(cmd); err != nil {
		return err
	}
	return cmd.Wait()
}

// process is a running program and its log.
type process struct {
	name    string
	cmd     *exec.Cmd
	logPath string
	exited  chan struct{} // closed when the process has ended and cmd.ProcessState is set
}

// launch starts a program in its own process group. It appends the program's stderr to logPath, and
// its stdout too unless cmd.Stdout is set. The program is killed at the end of the test.
func launch(t testing.TB, name, logPath string, cmd *exec.Cmd) *process {
	t.Helper()
	log, err := os.OpenFile(logPath, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		t.Fatalf("start %s: open its log: %v", name, err)
	}
	defer log.Close()

	cmd.Stderr = log
	if cmd.Stdout == nil {
		cmd.Stdout = log
	}
	cmd.SysProcAttr = newProcessGroup()
	if err := spawn(cmd); err != nil {
		t.Fatalf("start %s: %v", name, err)
	}

	p := &process{name: name, cmd: cmd, logPath: logPath, exited: make(chan struct{})}
	go func() {
		_ = cmd.Wait() // how it ended is in cmd.ProcessState
		close(p.exited)
	}()
	t.Cleanup(func() { p.cleanUp(t) })
	return p
}

// cleanUp kills the process at the end of the test. If the test has failed, it also prints
// the end of the log.
func (p *process) cleanUp(t testing.TB) {
	if p.running() {
		_ = signalGroup(p.cmd.Process.Pid, sigKill) // an error only means that it has just ended
		<-p.exited
	}

	if t.Failed() {
		t.Log(p.tail())
	}
	if dir := os.Getenv("KSTATE_KEEP_LOGS"); dir != "" {
		if err := p.keepLog(filepath.Join(dir, t.Name())); err != nil {
			t.Errorf("keep the log of %s: %v", p.name, err)
		}
	}
}

// running reports whether the process has started and not yet exited. p is nil if it never started.
func (p *process) running() bool {
	if p == nil {
		return false
	}
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// signal sends a signal to the process group. The process must be running.
func (p *process) signal(t testing.TB, sig syscall.Signal) {
	t.Helper()
	if !p.running() {
		t.Fatalf("send %v to a process that is not running", sig)
	}
	if err := signalGroup(p.cmd.Process.Pid, sig); err != nil {
		t.Fatalf("send %v to %s: %v", sig, p.name, err)
	}
}

// pause suspends the process (SIGSTOP). It waits until all threads are suspended, which takes some
// time after the signal.
func (p *process) pause(t testing.TB) {
	t.Helper()
	p.signal(t, sigStop)
	p.await(t, exitTimeout, "to be suspended", func() error { return checkSuspended(p.cmd.Process.Pid) })
}

// checkSuspended returns an error if a thread of the process is still running. On systems
// without /proc it always returns nil.
func checkSuspended(pid int) error {
	stats, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
	for _, name := range stats {
		stat, err := os.ReadFile(name)
		if err != nil {
			continue // the thread has ended
		}

		// The file starts with "PID (COMMAND) STATE". The state of a suspended thread is T.
		const suspended = ") T"
		commandEnd := bytes.LastIndexByte(stat, ')')
		if commandEnd >= 0 && !bytes.HasPrefix(stat[commandEnd:], []byte(suspended)) {
			return fmt.Errorf("thread %s", stat[:min(len(stat), commandEnd+len(suspended))])
		}
	}
	return nil
}

// stop sends a signal and waits until the process has ended.
func (p *process) stop(t testing.TB, sig syscall.Signal) {
	t.Helper()
	p.signal(t, sig)
	select {
	case <-p.exited:
	case <-time.After(exitTimeout):
		t.Fatalf("%s still runs %v after %v", p.name, exitTimeout, sig)
	}
}

// await polls check until it returns nil. The test fails with check's last error after limit, or as
// soon as one of the processes in mustRun exits.
func await(t testing.TB, limit time.Duration, what string, mustRun []*process, check func() error) {
	t.Helper()
	deadline := time.Now().Add(limit)
	for {
		err := check()
		if err == nil {
			return
		}

		for _, p := range mustRun {
			if !p.running() {
				t.Fatalf("wait for %s: %s has exited (%v): %v", what, p.name, p.cmd.ProcessState, err)
			}
		}
		if time.Now().After(deadline) {
			t.Fatalf("wait for %s: timed out after %v: %v", what, limit, err)
		}
		time.Sleep(pollInterval)
	}
}

// await is like the function await, for a condition that depends on this process alone.
func (p *process) await(t testing.TB, limit time.Duration, what string, check func() error) {
	t.Helper()
	await(t, limit, p.name+" "+what, []*process{p}, check)
}

// awaitListening waits until the process accepts connections at address.
func (p *process) awaitListening(t testing.TB, limit time.Duration, address string) {
	t.Helper()
	p.await(t, limit, "to listen", func() error {
		conn, err := net.DialTimeout("tcp", address, time.Second)
		if err != nil {
			return err
		}
		return conn.Close()
	})
}
