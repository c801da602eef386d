package realkafka

import (
	"bytes"
	"fmt"
	"io"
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
	// tailLines is how many lines of each log a failed test prints.
	tailLines = 40
	// tailBytes is how much of a log's end is read for that.
	tailBytes = 64 << 10
	// poll is how often we check whether a condition has come true.
	poll = 50 * time.Millisecond
	// exitTimeout is how long a process may take to end.
	exitTimeout = 60 * time.Second
)

// log4j writes everything to stdout. The loggers of the controller and of the state
// changes log at TRACE, because the transitions of the tour are read from there.
const log4j = `log4j.rootLogger=INFO, out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=[%d] %p %m (%c)%n
log4j.logger.kafka.controller=TRACE
log4j.logger.state.change.logger=TRACE
log4j.logger.org.apache.zookeeper=WARN
`

// spawn starts a command from a thread that lives as long as the test binary. Pdeathsig
// kills the command when the thread that has started it ends, and other threads may end
// early.
func spawn(cmd *exec.Cmd) error {
	done := make(chan error)
	spawner() <- func() { done <- cmd.Start() }
	return <-done
}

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

// process is a running program and its log.
type process struct {
	name   string
	cmd    *exec.Cmd
	log    string
	exited chan struct{} // closed when the process has ended and cmd.ProcessState is set
}

// launch starts a program in its own process group and appends its output to log, unless
// cmd sends it elsewhere. The program is killed at the end of the test.
func launch(t testing.TB, name, log string, cmd *exec.Cmd) *process {
	t.Helper()
	out, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		t.Fatalf("start %s: open its log: %v", name, err)
	}
	defer out.Close()
	if cmd.Stderr = out; cmd.Stdout == nil {
		cmd.Stdout = out
	}
	cmd.SysProcAttr = ownGroup()
	if err := spawn(cmd); err != nil {
		t.Fatalf("start %s: %v", name, err)
	}
	p := &process{name: name, cmd: cmd, log: log, exited: make(chan struct{})}
	go func() {
		_ = cmd.Wait() // how it ended is in cmd.ProcessState
		close(p.exited)
	}()
	t.Cleanup(func() { p.end(t) })
	return p
}

// end kills the process at the end of the test. If the test has failed, it also prints
// the end of the log.
func (p *process) end(t testing.TB) {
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

func (p *process) keepLog(dir string) error {
	data, err := os.ReadFile(p.log)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, filepath.Base(p.log)), data, 0o644)
}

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
		t.Fatalf("send %v to a process that does not run", sig)
	}
	if err := signalGroup(p.cmd.Process.Pid, sig); err != nil {
		t.Fatalf("send %v to %s: %v", sig, p.name, err)
	}
}

// pause stops the process (SIGSTOP). It waits until all threads have stopped, because
// that takes some time after the signal.
func (p *process) pause(t testing.TB) {
	t.Helper()
	p.signal(t, sigStop)
	await(t, exitTimeout, p.name+" to stop", []*process{p}, func() error { return stopped(p.cmd.Process.Pid) })
}

// stopped returns an error if a thread of the process is still running. On systems
// without /proc it always returns nil.
func stopped(pid int) error {
	stats, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", pid))
	for _, name := range stats {
		stat, err := os.ReadFile(name)
		if err != nil {
			continue // the thread has ended
		}
		// The state comes after the name of the command, which is in parentheses.
		if i := bytes.LastIndexByte(stat, ')'); i >= 0 && !bytes.HasPrefix(stat[i:], []byte(") T")) {
			return fmt.Errorf("thread %s", stat[:min(len(stat), i+3)])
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

// tail returns the end of the log, with a title.
func (p *process) tail() string {
	title := fmt.Sprintf("--- last %d lines of %s", tailLines, filepath.Base(p.log))
	if !p.running() {
		title += " (" + p.cmd.ProcessState.String() + ")"
	}
	return title + "\n" + fileTail(p.log)
}

func fileTail(name string) string {
	f, err := os.Open(name)
	if err != nil {
		return err.Error()
	}
	defer f.Close()
	if st, err := f.Stat(); err == nil && st.Size() > tailBytes {
		if _, err := f.Seek(-tailBytes, io.SeekEnd); err != nil {
			return err.Error()
		}
	}
	data, err := io.ReadAll(f)
	if err != nil {
		return err.Error()
	}
	return lastLines(data, tailLines)
}

// lastLines returns the last n lines of data, without the final newline.
func lastLines(data []byte, n int) string {
	data = bytes.TrimRight(data, "\n")
	from := len(data)
	for ; n > 0 && from >= 0; n-- {
		from = bytes.LastIndexByte(data[:from], '\n')
	}
	return string(data[from+1:])
}

// await waits until met returns nil. The test fails at the limit, with the last error
// from met, or at once if one of the processes has ended.
func await(t testing.TB, limit time.Duration, what string, ps []*process, met func() error) {
	t.Helper()
	for end := time.Now().Add(limit); ; {
		err := met()
		if err == nil {
			return
		}
		for _, p := range ps {
			if !p.running() {
				t.Fatalf("wait for %s: %s has ended (%v): %v", what, p.name, p.cmd.ProcessState, err)
			}
		}
		if time.Now().After(end) {
			t.Fatalf("wait for %s: not after %v: %v", what, limit, err)
		}
		time.Sleep(poll)
	}
}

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
