package cli

import (
	"io"
	"strings"
	"testing"
	"time"

	"kstate/internal/lab"
	"kstate/internal/term"
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
)

func TestAnUnknownOutcomeNamesTheCommandThatTells(t *testing.T) {
	t.Parallel()
	d := labtest.Start(t, lab.Options{Brokers: 3})
	d.Up()
	d.Pause()
	c := NewChanger(t, d.Cluster().Addr())
	o := c.With("", "topics delete orders --yes --timeout 50ms")
	want := "\n  kstate why topic orders --zookeeper " + c.Addr + "\n"
	if o.Code != exitUnknown || !strings.HasSuffix(o.Err, want) {
		t.Errorf("exit code %d\n%s", o.Code, o.Err)
	}
}

func TestACommandWithoutATaskIsNotSilent(t *testing.T) {
	t.Parallel()
	shown := make(chan struct{})
	terminal := &term.Terminal{Writer: &Trigger{Text: "working", Do: func() { close(shown) }}}
	inv := &invocation{ctx: t.Context(), command: newGroup("topics", ""), console: console{out: io.Discard, err: terminal}}
	inv.showProgress()
	defer inv.working.End()
	select {
	case <-shown:
	case <-time.After(labtest.Timeout):
		t.Error("there is no status line")
	}
}
