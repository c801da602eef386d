package cli

import (
	"io"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/util/term"
)

func TestStatusLineAppearsWithoutTask(t *testing.T) {
	t.Parallel()
	shown := make(chan struct{})
	terminal := &term.Terminal{Writer: &clitest.Trigger{Text: "working", Do: func() { close(shown) }}}
	inv := &invocation{ctx: t.Context(), command: newGroup("topics", ""), console: console{out: io.Discard, err: terminal}}
	inv.showProgress()
	defer inv.workingTask.End()
	select {
	case <-shown:
	case <-time.After(labtest.Timeout):
		t.Error("there is no status line")
	}
}
