//go:build real

package realtest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
)

// Control is kstate control in its own process, on a real cluster.
type Control struct {
	T    testing.TB
	cmd  *exec.Cmd
	Log  string // file with its transitions
	Errs clitest.SharedText
	done chan error
}

// TakeControl starts kstate control on a cluster.
func TakeControl(t testing.TB, c *realkafka.Cluster, args ...string) *Control {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	r := &Control{T: t, Log: filepath.Join(t.TempDir(), "state-change.log"), done: make(chan error, 1)}
	r.cmd = exec.Command(self, append([]string{"control", "--headless", "--zookeeper", c.Connect(), "--listener", "127.0.0.1:0",
		"--override", "auto.leader.rebalance.enable=false", "--override", "zookeeper.session.timeout.ms=6000", "--state-change-log", r.Log}, args...)...)
	r.cmd.Env = append(os.Environ(), clitest.AsCommand+"=1")
	r.cmd.Stderr = &r.Errs
	r.cmd.Stdout = &bytes.Buffer{}
	if err := r.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() { r.done <- r.cmd.Wait() }()
	t.Cleanup(func() {
		r.cmd.Process.Kill()
		if t.Failed() {
			t.Logf("kstate control said:\n%s", r.Errs.String())
		}
	})
	return r
}

// Says waits for a text on standard error.
func (r *Control) Says(limit time.Duration, what string) {
	r.T.Helper()
	for end := time.Now().Add(limit); !strings.Contains(r.Errs.String(), what); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			r.T.Fatalf("kstate control did not say %q within %v:\n%s", what, limit, r.Errs.String())
		}
	}
}

func (r *Control) Signal(s syscall.Signal) {
	r.T.Helper()
	if err := r.cmd.Process.Signal(s); err != nil {
		r.T.Fatal(err)
	}
}

// Ends waits until the process has ended.
func (r *Control) Ends() error {
	r.T.Helper()
	select {
	case err := <-r.done:
		r.done <- err
		return err
	case <-time.After(time.Minute):
		r.T.Fatal("kstate control does not end")
		return nil
	}
}

// AwaitController waits for a controller that meets a condition.
func AwaitController(t testing.TB, c *realkafka.Cluster, want func(int32) bool) {
	t.Helper()
	last := ""
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		s, err := realkafka.Snapshot(c.Conn, c.Chroot)
		if err == nil && s.Controller != nil && want(*s.Controller) {
			return
		}
		last = fmt.Sprint(s.Controller, err)
	}
	t.Fatalf("nobody wanted has the role: %s", last)
}

// Lasting matches the problems that end by themselves, and that a slow machine can make last too long.
var Lasting = regexp.MustCompile(`could not (?:reach|fetch from|connect to) |after an unclean shutdown`)
