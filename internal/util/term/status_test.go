package term

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/util/progress"
)

const eraseLine = "\r\x1b[K"

// The status line shows progress only while nothing else is being written to the terminal.
func TestStatusLineYieldsToOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		terminal := &Terminal{Writer: &screen, ASCII: true}
		line := NewStatusLine(terminal, terminal)
		out := line.Share(terminal)
		status := progress.Status{What: "reading", Unit: progress.Znodes, Done: 5, Total: 10}

		// showAndCheck updates the line, and checks all that was written since the previous check.
		showAndCheck := func(when, want string) {
			t.Helper()
			line.Show(status, true)
			if got := screen.String(); got != want {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
			screen.Reset()
		}

		// The line appears after a quiet period.
		showAndCheck("at first", "")
		time.Sleep(2 * time.Second)
		showAndCheck("after two seconds", eraseLine+"##########.......... reading: 5 of 10 znodes (2 s; Ctrl-C quits)")

		// Other output erases it.
		fmt.Fprintln(out, "a warning")
		showAndCheck("with output", eraseLine+"a warning\n")

		// It stays hidden while a prompt waits for an answer.
		fmt.Fprint(out, "Go on? ")
		time.Sleep(time.Minute)
		showAndCheck("with a question", "Go on? ")
		line.Answered()
		time.Sleep(time.Second)
		showAndCheck("after the answer", eraseLine+"##########.......... reading: 5 of 10 znodes (1 s; Ctrl-C quits)")

		// After Close, it never returns.
		fmt.Fprintln(out)
		line.Close()
		time.Sleep(time.Minute)
		showAndCheck("closed", eraseLine+"\n")
	})
}

func TestStatusLineNeedsTwoTerminals(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	terminal := &Terminal{Writer: &strings.Builder{}}

	if NewStatusLine(w, terminal) != nil {
		t.Error("NewStatusLine(pipe, terminal) returned a line, want nil")
	}
	if NewStatusLine(terminal, w) != nil {
		t.Error("NewStatusLine(terminal, pipe) returned a line, want nil")
	}
}

func TestNarrowStatusLineKeepsCount(t *testing.T) {
	tests := []struct {
		width, total int
		want         string
	}{
		{width: 120, total: 0, want: "reading the cluster: 100000 znodes (2 s; Ctrl-C quits)"},
		{width: 80, total: 200000, want: "#####..... reading the cluster: 100000 of 200000 znodes (2 s; Ctrl-C quits)"},
		{width: 60, total: 200000, want: "#####..... reading the cluster: 100000 of 200000 znodes"},
		{width: 40, total: 200000, want: "reading the...: 100000 of 200000 znodes"},
	}
	for _, tt := range tests {
		var screen strings.Builder
		line := StatusLine{terminal: &Terminal{Writer: &screen, ASCII: true, Width: tt.width}}
		status := progress.Status{What: "reading the cluster", Unit: progress.Znodes, Done: 100000, Total: tt.total}

		synctest.Test(t, func(*testing.T) { // for an exact elapsed time
			line.quietSince = time.Now().Add(-2 * time.Second)
			line.Show(status, true)
		})

		if got := strings.TrimPrefix(screen.String(), eraseLine); got != tt.want {
			t.Errorf("%d columns: got %q, want %q", tt.width, got, tt.want)
		}
	}
}
