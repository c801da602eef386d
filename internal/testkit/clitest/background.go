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

// SharedText is a buffer that one goroutine can read while another writes to it.
type SharedText struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (t *SharedText) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.buf.Write(p)
}

func (t *SharedText) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.buf.String()
}

// BackgroundCommand is a kstate command, usually kstate control, that runs in the background of this process.
type BackgroundCommand struct {
	Cancel    context.CancelFunc // interrupts the command, like Ctrl-C
	Out, Errs SharedText         // its standard output and standard error

	t        testing.TB
	exitCode chan int // holds the exit code once the command has ended
}

// StartControl is like StartStandby, with --take-over.
func StartControl(t testing.TB, args ...string) *BackgroundCommand {
	t.Helper()
	return StartStandby(t, append([]string{"--take-over"}, args...)...)
}

// StartStandby runs kstate control in the background, without a terminal and without automatic leader
// rebalancing.
func StartStandby(t testing.TB, args ...string) *BackgroundCommand {
	t.Helper()
	control := []string{"control", "--headless", "--override", "auto.leader.rebalance.enable=false"}
	return StartCommand(t, append(control, args...)...)
}

// StartCommand runs a command line in the background, until the test ends.
func StartCommand(t testing.TB, args ...string) *BackgroundCommand {
	ctx, cancel := context.WithCancel(context.Background())
	c := &BackgroundCommand{t: t, Cancel: cancel, exitCode: make(chan int, 1)}
	go func() {
		c.exitCode <- Execute(ctx, args, strings.NewReader(""), &c.Out, &c.Errs)
	}()

	t.Cleanup(func() {
		cancel()
		<-c.exitCode
		if t.Failed() {
			t.Logf("stderr of kstate:\n%s", c.Errs.String())
		}
	})
	return c
}

// AwaitStderr waits until standard error matches a regular expression, and returns the match and its groups.
func (c *BackgroundCommand) AwaitStderr(pattern string) []string {
	c.t.Helper()
	re := regexp.MustCompile(pattern)
	wait.Within(Timeout, func() bool {
		ended := len(c.exitCode) > 0
		return ended || re.MatchString(c.Errs.String())
	})

	groups := re.FindStringSubmatch(c.Errs.String())
	if groups == nil {
		c.t.Fatalf("kstate did not print %q within %v:\n%s", pattern, Timeout, c.Errs.String())
	}
	return groups
}

// Wait waits until the command has ended, and returns its exit code.
func (c *BackgroundCommand) Wait() int {
	c.t.Helper()
	select {
	case code := <-c.exitCode:
		c.exitCode <- code // keep it for later calls and the clean-up
		return code
	case <-time.After(Timeout):
		c.t.Fatalf("kstate did not end within %v:\n%s", Timeout, c.Errs.String())
		return -1
	}
}

// A Trigger is an output buffer that calls Do at the first write that contains Text.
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
