package cli

import (
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/testkit/clitest"
	"kstate/model/frame"
)

// A controller must record from start to end, by default in the user's state directory, and
// the recording must be replayable.
func TestControlRecordsReplayableJournal(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_STATE_HOME", home)
	addr := clitest.StartEmptyZooKeeper(t).Addr() + "/kafka" // an empty ZooKeeper

	control := clitest.StartControl(t, "--zookeeper", addr, "--listener", "127.0.0.1:0")
	path := control.AwaitStderr(`recording to (\S+)`)[1]
	if filepath.Dir(path) != filepath.Join(home, "kstate") || !strings.HasSuffix(path, "_kafka-1000.journal") {
		t.Errorf("got journal %s, want %s/kstate/*_kafka-1000.journal", path, home)
	}
	control.AwaitStderr(`is the controller, epoch 1`)

	// A second controller with the same ID can't use the same journal.
	second := runKstate(t, "control --headless --listener 127.0.0.1:0 --id 1000 --zookeeper", addr)
	second.wantExit(exitError).wantInStderr("another kstate is writing to this file")

	control.Cancel()
	if code := control.Wait(); code != exitOK {
		t.Fatalf("got exit code %d, want %d", code, exitOK)
	}

	in, err := journal.Open(path, false)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if h := in.Header; h.Mode != frame.ControlMode || h.Source != addr || h.Kstate != version() {
		t.Errorf("got header %+v, want control mode, source %s and version %s", h, addr, version())
	}

	// In the replay, the engine becomes the controller and ends with a shutdown.
	replay, err := debugger.NewReplay(in)
	if err != nil {
		t.Fatal(err)
	}
	defer replay.Close()
	var wasActive bool
	var lastStep string
	for {
		record, err := replay.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if record.Kind == journal.Taken {
			wasActive = wasActive || replay.Engine.IsActive()
			lastStep = record.Text
		}
	}
	if !wasActive {
		t.Error("the replayed engine never became the active controller")
	}
	if want := "end ShutdownEventThread"; lastStep != want {
		t.Errorf("got last step %q, want %q", lastStep, want)
	}
}
