package cli

import (
	"io"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/util/term"
)

// A slow command must not be silent on a terminal. Even if it reports no task of its own, the status
// line shows "working".
func TestStatusLineAppearsWithoutTask(t *testing.T) {
	t.Parallel()
	shown := make(chan struct{})
	stderr := &clitest.Trigger{Text: "working", Do: func() { close(shown) }} // calls Do when Text is written
	inv := &invocation{
		ctx:     t.Context(),
		command: newGroup("topics", ""),
		console: console{out: io.Discard, err: &term.Terminal{Writer: stderr}},
	}

	inv.showProgress()
	defer inv.workingTask.End()

	select {
	case <-shown:
	case <-time.After(labtest.Timeout):
		t.Errorf(`got no status line after %v, want "working"`, labtest.Timeout)
	}
}
