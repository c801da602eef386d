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

// Control is a kstate control command that runs in its own process, on a real cluster.
type Control struct {
	T    testing.TB
	Log  string             // path of its state-change log
	Errs clitest.SharedText // its standard error

	cmd  *exec.Cmd
	done chan error // holds the result of cmd.Wait once the process has exited
}

// TakeControl is like StandBy, with --take-over.
func TakeControl(t testing.TB, cluster *realkafka.Cluster, args ...string) *Control {
	t.Helper()
	return StandBy(t, cluster, append([]string{"--take-over"}, args...)...)
}

// StandBy starts kstate control on a cluster, with args as further flags. The process is killed at
// the end of the test.
func StandBy(t testing.TB, cluster *realkafka.Cluster, args ...string) *Control {
	t.Helper()
	testBinary, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}

	c := &Control{T: t, Log: filepath.Join(t.TempDir(), "state-change.log"), done: make(chan error, 1)}
	baseArgs := []string{
		"control", "--headless",
		"--zookeeper", cluster.Connect(),
		"--listener", "127.0.0.1:0",
		"--override", "auto.leader.rebalance.enable=false",
		"--override", "zookeeper.session.timeout.ms=6000",
		"--state-change-log", c.Log,
	}
	c.cmd = exec.Command(testBinary, append(baseArgs, args...)...)
	c.cmd.Env = append(os.Environ(), clitest.RunAsKstateEnv+"=1")
	c.cmd.Stderr = &c.Errs
	c.cmd.Stdout = &bytes.Buffer{}
	if err := c.cmd.Start(); err != nil {
		t.Fatal(err)
	}

	go func() { c.done <- c.cmd.Wait() }()
	t.Cleanup(func() {
		c.cmd.Process.Kill()
		if t.Failed() {
			t.Logf("stderr of kstate control:\n%s", c.Errs.String())
		}
	})
	return c
}

// AwaitStderr waits until text appears on standard error.
func (c *Control) AwaitStderr(limit time.Duration, text string) {
	c.T.Helper()
	deadline := time.Now().Add(limit)
	for !strings.Contains(c.Errs.String(), text) {
		if time.Now().After(deadline) {
			c.T.Fatalf("kstate control did not print %q within %v:\n%s", text, limit, c.Errs.String())
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// Signal sends a signal to the process.
func (c *Control) Signal(s syscall.Signal) {
	c.T.Helper()
	if err := c.cmd.Process.Signal(s); err != nil {
		c.T.Fatal(err)
	}
}

// Wait waits until the process has exited, and returns the result of exec.Cmd.Wait.
func (c *Control) Wait() error {
	c.T.Helper()
	select {
	case err := <-c.done:
		c.done <- err // keep it for later calls
		return err
	case <-time.After(time.Minute):
		c.T.Fatal("kstate control did not exit within a minute")
		return nil
	}
}

// AwaitController waits until the cluster has a controller whose ID satisfies accept.
func AwaitController(t testing.TB, cluster *realkafka.Cluster, accept func(id int32) bool) {
	t.Helper()
	var lastSeen string
	deadline := time.Now().Add(time.Minute)
	for time.Now().Before(deadline) {
		snapshot, err := realkafka.Snapshot(cluster.Conn, cluster.Chroot)
		switch {
		case err != nil:
			lastSeen = err.Error()
		case snapshot.Controller == nil:
			lastSeen = "no controller"
		case accept(*snapshot.Controller):
			return
		default:
			lastSeen = fmt.Sprint("controller ", *snapshot.Controller)
		}
		time.Sleep(50 * time.Millisecond)
	}
	t.Fatalf("the wanted controller did not appear within a minute; last seen: %s", lastSeen)
}

// TransientProblem matches problems that end by themselves, but may last long enough on a slow machine to be reported.
var TransientProblem = regexp.MustCompile(`could not (?:reach|fetch from|connect to) |after an unclean shutdown`)
