package lab_test

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/system"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A journal is a file in which kstate records its inputs, so that a session can be replayed.

// A controller that can't record must neither start nor change ZooKeeper.
func TestControlDoesNotStartWithoutJournal(t *testing.T) {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	control := "control --headless --listener 127.0.0.1:0 --zookeeper " + zooKeeper.Addr()

	t.Run("another kind of file", func(t *testing.T) {
		out := runKstate(t, control, "--journal", writeTempFile(t, "letter", "Dear reader"))
		checkStderr(t, out, clitest.ExitError, "not a kstate journal", "control mode requires a journal")
	})
	t.Run("missing directory", func(t *testing.T) {
		out := runKstate(t, control, "--journal", tempPath(t, "none/j"))
		checkStderr(t, out, clitest.ExitError, system.NoSuchFile, "control mode requires a journal")
	})
	t.Run("no default directory", func(t *testing.T) {
		t.Setenv("XDG_STATE_HOME", "")
		t.Setenv("HOME", "")
		t.Setenv("USERPROFILE", "")
		checkStderr(t, runKstate(t, control), clitest.ExitError, "pass --journal FILE")
	})

	checkNoZnode(t, zooKeeper.Store(), znode.BrokersPath)
}

func TestLabWithoutControllerRejectsJournal(t *testing.T) {
	checkStderr(t, runKstate(t, "lab --brokers 0 --headless --journal x"), clitest.ExitUsage, "no controller")
}

// An observer can record too, but its journal can't be replayed as a controller's.
func TestObserveRecordsZnodeChanges(t *testing.T) {
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	addr := zooKeeper.Addr() + "/kafka"
	startControl(t, addr).AwaitStderr(`is the controller, epoch 1`)
	journalFile := tempPath(t, "observer.journal")
	observer := clitest.StartCommand(t, "observe", "--headless", "--zookeeper", addr, "--journal", journalFile)

	// A change before the observer's first read wouldn't be recorded as one, so repeat it.
	marker := znode.DeleteTopicPath("nothing")
	wait.For(t, "the change in the journal", func() bool {
		zooKeeper.Store().Apply(noSession, server.Create("/kafka"+marker, nil, server.Persistent))
		deleteZnode(zooKeeper.Store(), "/kafka"+marker)
		return journalHasZnode(journalFile, marker)
	})
	observer.Cancel()
	if code := observer.Wait(); code != clitest.ExitOK {
		t.Errorf("got exit code %d, want %d", code, clitest.ExitOK)
	}

	reader, err := journal.Open(journalFile, false)
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	_, err = debugger.NewReplay(reader)
	if err == nil {
		t.Fatal("NewReplay accepted an observer's journal, want an error")
	}
	checkContains(t, "the error", err.Error(), "was recorded from outside")
}

// journalHasZnode reports whether a journal has recorded a change to the given znode so far.
func journalHasZnode(journalFile, path string) bool {
	reader, err := journal.Open(journalFile, false)
	if err != nil {
		return false
	}
	defer reader.Close()
	for {
		record, err := reader.Read()
		if err != nil {
			return false
		}
		if seen, ok := record.Input.(*model.ZnodeSeen); ok && seen.Path == path {
			return true
		}
	}
}

// A running controller flushes its journal, so that the journal can be replayed even after kill -9.
func TestKilledControllerLeavesReplayableJournal(t *testing.T) {
	addr := clitest.StartEmptyZooKeeper(t).Addr()
	journalFile := tempPath(t, "killed.journal")
	cmd := exec.Command(testBinary(t),
		"control", "--headless", "--take-over", "--zookeeper", addr, "--listener", "127.0.0.1:0", "--journal", journalFile)
	cmd.Env = append(os.Environ(), clitest.RunAsKstateEnv+"=1")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer cmd.Wait()
	defer cmd.Process.Kill()
	wait.For(t, "the election in the journal", func() bool {
		elected, _ := replayJournal(journalFile)
		return elected
	})

	if err := cmd.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	cmd.Wait()

	elected, err := replayJournal(journalFile)
	if !elected {
		t.Error("the replay ended before the controller's election")
	}
	var corrupt *journal.CorruptError
	if !errors.Is(err, io.EOF) && !errors.As(err, &corrupt) {
		t.Errorf("the replay ended with %v, want EOF or a truncated record", err)
	}
}

// replayJournal replays a journal. It reports whether the controller became active, and returns the
// error that ended the replay.
func replayJournal(journalFile string) (elected bool, err error) {
	reader, err := journal.Open(journalFile, false)
	if err != nil {
		return false, err
	}
	defer reader.Close()
	replay, err := debugger.NewReplay(reader)
	if err != nil {
		return false, err
	}
	defer replay.Close()

	for {
		if _, err := replay.Next(); err != nil {
			return elected, err
		}
		if replay.Engine.IsActive() {
			elected = true
		}
	}
}
