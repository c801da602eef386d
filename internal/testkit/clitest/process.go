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

// Process is kstate in its own process, without a terminal.
type Process struct {
	t    testing.TB
	Cmd  *exec.Cmd
	Addr string // of its ZooKeeper
	Out  bytes.Buffer
	mu   sync.Mutex // protects errs
	errs strings.Builder
	done chan error

	stdin io.Closer // only on Windows; see untilEndOfInput
}

var addressLine = regexp.MustCompile(`ZooKeeper (?:is )?at (\S+)`)

// Launch starts kstate and waits until it prints the address of its ZooKeeper, or ends.
func Launch(t testing.TB, args ...string) *Process {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	p := &Process{t: t, Cmd: exec.Command(self, args...), done: make(chan error, 1)}
	p.Cmd.Env = append(os.Environ(), AsCommand+"=1")
	if system.IsWindows {
		p.Cmd.Env = append(p.Cmd.Env, AsCommand+"="+untilEndOfInput)
		p.stdin, err = p.Cmd.StdinPipe()
		if err != nil {
			t.Fatal(err)
		}
	}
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
	address := make(chan string, 2)
	var readers sync.WaitGroup
	read := func(r *bufio.Scanner, to func(string)) {
		readers.Go(func() {
			for r.Scan() {
				to(r.Text())
				if m := addressLine.FindStringSubmatch(r.Text()); m != nil {
					address <- m[1]
				}
			}
		})
	}
	read(bufio.NewScanner(stdout), func(line string) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.Out.WriteString(line + "\n")
	})
	read(bufio.NewScanner(stderr), func(line string) {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.errs.WriteString(line + "\n")
	})
	ended := make(chan struct{})
	go func() {
		readers.Wait()
		close(ended)
		p.done <- p.Cmd.Wait()
		close(p.done)
	}()
	t.Cleanup(func() {
		p.Cmd.Process.Kill()
		<-p.done // Windows does not remove the files of a running process
	})
	select {
	case p.Addr = <-address:
	case <-ended:
		select {
		case p.Addr = <-address:
		default:
		}
	case <-time.After(Timeout):
		t.Fatalf("kstate %q prints no address: %s", args, p.Said())
	}
	return p
}

// Said returns its output so far.
func (p *Process) Said() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.Out.String() + p.errs.String()
}

// End sends a signal and waits until the process has ended.
func (p *Process) End(s syscall.Signal) error {
	p.t.Helper()
	if p.stdin != nil && s != syscall.SIGKILL {
		p.stdin.Close()
	} else if err := p.Cmd.Process.Signal(s); err != nil {
		p.t.Fatal(err)
	}
	return p.Wait()
}

func (p *Process) Wait() error {
	p.t.Helper()
	select {
	case err := <-p.done:
		return err
	case <-time.After(Timeout):
		p.t.Fatalf("it does not end: %s", p.Said())
		return nil
	}
}
