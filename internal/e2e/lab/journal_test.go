package lab_test

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

// If the controller can't record, it must not start, and must not change ZooKeeper.
func TestControlDoesNotStartWithoutAJournal(t *testing.T) {
	l := clitest.Keeper(t)
	letter := filepath.Join(t.TempDir(), "letter")
	if err := os.WriteFile(letter, []byte("Dear reader"), 0o600); err != nil {
		t.Fatal(err)
	}
	for path, why := range map[string]string{letter: "not a kstate journal", filepath.Join(t.TempDir(), "none", "j"): system.NoSuchFile} {
		o := clitest.Kstate(t, "control", "--headless", "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0", "--journal", path)
		o.Check(t, clitest.ExitError, "", why)
		if !strings.Contains(o.Err, "control mode requires a journal") {
			t.Error(o.Err)
		}
	}
	if _, code := l.Store().Exists(model.BrokersPath); code == 0 {
		t.Error("the paths of a cluster were made")
	}
	t.Setenv("XDG_STATE_HOME", "")
	t.Setenv("HOME", "")
	t.Setenv("USERPROFILE", "")
	clitest.Kstate(t, "control", "--headless", "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0").Check(t, clitest.ExitError, "", "pass --journal FILE")
	clitest.Kstate(t, "lab", "--brokers", "0", "--headless", "--journal", "x").Check(t, clitest.ExitUsage, "", "no controller")
}

// An observer can record, too, but such a recording can't be replayed.
func TestObserveRecords(t *testing.T) {
	l := clitest.Keeper(t)
	c := clitest.StartControl(t, "--zookeeper", l.Addr()+"/kafka", "--listener", "127.0.0.1:0")
	c.Says(`is the controller, epoch 1`)
	path := filepath.Join(t.TempDir(), "seen")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var errs clitest.SharedText
	done := make(chan int, 1)
	go func() {
		done <- clitest.Execute(ctx, []string{"observe", "--headless", "--zookeeper", l.Addr() + "/kafka", "--journal", path}, strings.NewReader(""), io.Discard, &errs)
	}()
	// An early change would only be part of the first copy, so repeat it until it is
	// recorded.
	marker := "/kafka" + model.DeleteTopicPath("nothing")
	wait.For(t, "a change is in the journal", func() bool {
		l.Store().Apply(0, server.Create(marker, nil, 0))
		l.Store().Apply(0, server.Delete(marker, -1))
		in, err := journal.Open(path, false)
		if err != nil {
			return false
		}
		defer in.Close()
		for {
			rec, err := in.Read()
			if err != nil {
				return false
			}
			if z, ok := rec.Input.(*model.ZnodeSeen); ok && z.Path == model.DeleteTopicPath("nothing") {
				return true
			}
		}
	})
	cancel()
	if code := <-done; code != clitest.ExitOK {
		t.Errorf("exit code %d: %s", code, errs.String())
	}
	in, err := journal.Open(path, false)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if _, err := debugger.NewReplay(in); err == nil || !strings.Contains(err.Error(), "was recorded from outside") {
		t.Error(err)
	}
}

// After kill -9, everything up to the last half second must be in the journal, and it must
// be replayable.
func TestAKilledControllersJournalIsRead(t *testing.T) {
	l := clitest.Keeper(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "killed")
	cmd := exec.Command(self, "control", "--headless", "--zookeeper", l.Addr(), "--listener", "127.0.0.1:0", "--journal", path)
	cmd.Env = append(os.Environ(), clitest.AsCommand+"=1")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer cmd.Process.Kill()
	elected := func() (was bool, err error) {
		in, err := journal.Open(path, false)
		if err != nil {
			return false, err
		}
		defer in.Close()
		p, err := debugger.NewReplay(in)
		if err != nil {
			return false, err
		}
		defer func() { p.Close() }()
		for err == nil {
			if _, err = p.Next(); err == nil {
				was = was || p.Engine.IsActive()
			}
		}
		return was, err
	}
	wait.For(t, "the election is in the journal", func() bool { was, _ := elected(); return was })
	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	cmd.Wait()
	var corrupt *journal.CorruptError
	if was, err := elected(); !was || !errors.Is(err, io.EOF) && !errors.As(err, &corrupt) {
		t.Errorf("%v, %v", was, err)
	}
}
