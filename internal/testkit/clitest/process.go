package clitest

import (
	"bufio"
	"bytes"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/system"
)

// Process is kstate running in its own process, without a terminal.
type Process struct {
	Cmd  *exec.Cmd
	Addr string // the ZooKeeper address that it printed, if any

	t     testing.TB
	done  chan error // receives the result of Cmd.Wait, and is then closed
	stdin io.Closer  // only on Windows; see untilEndOfInput

	mu     sync.Mutex // guards Out and stderr while the process runs
	Out    bytes.Buffer
	stderr strings.Builder
}

var addressLine = regexp.MustCompile(`ZooKeeper (?:is )?at (\S+)`)

// Launch starts kstate, and waits until it prints the address of its ZooKeeper or exits. The process is
// killed at the end of the test.
func Launch(t testing.TB, args ...string) *Process {
	t.Helper()
	p := newProcess(t, args)
	stdout, err := p.Cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	stderr, err := p.Cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := p.Cmd.Start(); err != nil {
		t.Fatal(err)
	}

	addresses := make(chan string, 2) // closed when the output ends
	var readers sync.WaitGroup
	readers.Go(func() { p.copyLines(&p.Out, stdout, addresses) })
	readers.Go(func() { p.copyLines(&p.stderr, stderr, addresses) })
	go func() {
		readers.Wait()
		close(addresses)
		p.done <- p.Cmd.Wait()
		close(p.done)
	}()
	t.Cleanup(func() {
		p.Cmd.Process.Kill()
		<-p.done // Windows does not remove the files of a running process
	})

	select {
	case p.Addr = <-addresses:
	case <-time.After(Timeout):
		t.Fatalf("kstate %q printed no address within %v: %s", args, Timeout, p.CombinedOutput())
	}
	return p
}

// newProcess prepares a process in which the test binary runs as kstate.
func newProcess(t testing.TB, args []string) *Process {
	t.Helper()
	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	p := &Process{t: t, Cmd: exec.Command(testBinary, args...), done: make(chan error, 1)}
	p.Cmd.Env = append(os.Environ(), RunAsKstateEnv+"=1")
	if system.IsWindows {
		p.Cmd.Env = append(p.Cmd.Env, RunAsKstateEnv+"="+untilEndOfInput)
		p.stdin, err = p.Cmd.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
	}
	return p
}

// copyLines copies src to dst, and sends each ZooKeeper address that it sees to addresses.
func (p *Process) copyLines(dst io.StringWriter, src io.Reader, addresses chan<- string) {
	lines := bufio.NewScanner(src)
	for lines.Scan() {
		p.mu.Lock()
		dst.WriteString(lines.Text() + "\n")
		p.mu.Unlock()

		if match := addressLine.FindStringSubmatch(lines.Text()); match != nil {
			addresses <- match[1]
		}
	}
}

// CombinedOutput returns the standard output so far, followed by the standard error.
func (p *Process) CombinedOutput() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.Out.String() + p.stderr.String()
}

// Stop sends a signal and waits until the process has exited. On Windows, it closes standard input in
// place of any signal but SIGKILL.
func (p *Process) Stop(s syscall.Signal) error {
	p.t.Helper()
	if p.stdin != nil && s != syscall.SIGKILL {
		p.stdin.Close()
	} else if err := p.Cmd.Process.Signal(s); err != nil {
		p.t.Fatal(err)
	}
	return p.Wait()
}

// Wait waits until the process has exited, and returns the result of exec.Cmd.Wait.
func (p *Process) Wait() error {
	p.t.Helper()
	select {
	case err := <-p.done:
		return err
	case <-time.After(Timeout):
		p.t.Fatalf("kstate did not exit within %v: %s", Timeout, p.CombinedOutput())
		return nil
	}
}
