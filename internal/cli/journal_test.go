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
	"kstate/model"
)

// A controller must record from start to end, by default in the user's state directory, and
// the recording must be replayable.
func TestControlRecordsReplayableJournal(t *testing.T) {
	home := t.TempDir()
	t.Setenv("XDG_STATE_HOME", home)
	l := clitest.Keeper(t)
	c := clitest.StartControl(t, "--zookeeper", l.Addr()+"/kafka", "--listener", "127.0.0.1:0")
	path := c.Says(`recording to (\S+)`)[1]
	if filepath.Dir(path) != filepath.Join(home, "kstate") || !strings.HasSuffix(path, "_kafka-1000.journal") {
		t.Error(path)
	}
	c.Says(`is the controller, epoch 1`)
	o := clitest.Kstate(t, "control", "--headless", "--zookeeper", l.Addr()+"/kafka", "--listener", "127.0.0.1:0", "--id", "1000")
	o.Check(t, exitError, "", "another kstate is writing to this file")
	c.Cancel()
	if code := c.End(); code != exitOK {
		t.Fatal(code)
	}
	in, err := journal.Open(path, false)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if h := in.Header; h.Mode != model.ControlMode || h.Source != l.Addr()+"/kafka" || h.Kstate != version() {
		t.Errorf("%+v", h)
	}
	p, err := debugger.NewReplay(in)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { p.Close() }()
	was, last := false, ""
	for err == nil {
		var rec *journal.Record
		if rec, err = p.Next(); err == nil && rec.Kind == journal.Taken {
			was, last = was || p.Engine.IsActive(), rec.Text
		}
	}
	if !errors.Is(err, io.EOF) || !was || last != "end ShutdownEventThread" {
		t.Errorf("%v; it was the controller: %v; the last step is %s", err, was, last)
	}
}
