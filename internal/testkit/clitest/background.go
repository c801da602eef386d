package clitest

import (
	"bytes"
	"context"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"kstate/internal/testkit/wait"
)

// SharedText is a writer that can be read at the same time.
type SharedText struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (t *SharedText) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.b.Write(p)
}

func (t *SharedText) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.b.String()
}

// Controlled is kstate control in this process, without a terminal.
type Controlled struct {
	t         testing.TB
	Cancel    context.CancelFunc
	done      chan int
	Out, Errs SharedText
}

func StartControl(t testing.TB, args ...string) *Controlled {
	t.Helper()
	return StartCommand(t, append([]string{"control", "--headless", "--override", "auto.leader.rebalance.enable=false"}, args...)...)
}

// StartCommand runs a command line in the background, until the test ends.
func StartCommand(t testing.TB, args ...string) *Controlled {
	ctx, cancel := context.WithCancel(context.Background())
	c := &Controlled{t: t, Cancel: cancel, done: make(chan int, 1)}
	go func() {
		c.done <- Execute(ctx, args, strings.NewReader(""), &c.Out, &c.Errs)
	}()
	t.Cleanup(func() {
		cancel()
		<-c.done
		if t.Failed() {
			t.Logf("control said:\n%s", c.Errs.String())
		}
	})
	return c
}

// Says waits for a line that matches, and returns the groups of the pattern.
func (c *Controlled) Says(pattern string) []string {
	c.t.Helper()
	re := regexp.MustCompile(pattern)
	wait.Within(Timeout, func() bool { return len(c.done) > 0 || re.MatchString(c.Errs.String()) })
	groups := re.FindStringSubmatch(c.Errs.String())
	if groups == nil {
		c.t.Fatalf("within %v it did not say %q:\n%s", Timeout, pattern, c.Errs.String())
	}
	return groups
}

// End waits for the exit code.
func (c *Controlled) End() int {
	c.t.Helper()
	select {
	case code := <-c.done:
		c.done <- code
		return code
	case <-time.After(Timeout):
		c.t.Fatalf("it does not end:\n%s", c.Errs.String())
		return -1
	}
}

// Trigger is an output that calls a function when a text is printed, once.
type Trigger struct {
	strings.Builder
	Text string
	Do   func()
}

func (w *Trigger) Write(p []byte) (int, error) {
	if w.Do != nil && strings.Contains(string(p), w.Text) {
		w.Do()
		w.Do = nil
	}
	return w.Builder.Write(p)
}
