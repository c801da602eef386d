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

func TestTheStatusLineGivesWayToOutput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var screen strings.Builder
		terminal := &Terminal{Writer: &screen, ASCII: true}
		line := NewStatusLine(terminal, terminal)
		out, status := line.Share(terminal), progress.Status{What: "reading", Unit: progress.Znodes, Done: 5, Total: 10}
		const erase = "\r\x1b[K"
		shows := func(when, want string) {
			t.Helper()
			if got := screen.String(); got != want {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
			screen.Reset()
		}
		line.Show(status, true)
		shows("at first", "")
		time.Sleep(2 * time.Second)
		line.Show(status, true)
		shows("after two seconds", erase+"##########.......... reading: 5 of 10 znodes (2 s; Ctrl-C quits)")
		fmt.Fprintln(out, "a warning")
		line.Show(status, true)
		shows("with output", erase+"a warning\n")
		fmt.Fprint(out, "Go on? ")
		time.Sleep(time.Minute)
		line.Show(status, true)
		shows("with a question", "Go on? ")
		line.Answered()
		time.Sleep(time.Second)
		line.Show(status, true)
		shows("after the answer", erase+"##########.......... reading: 5 of 10 znodes (1 s; Ctrl-C quits)")
		fmt.Fprintln(out)
		line.Close()
		time.Sleep(time.Minute)
		line.Show(status, true)
		shows("closed", erase+"\n")
	})
}

func TestNoStatusLineInAPipe(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	terminal := &Terminal{Writer: &strings.Builder{}}
	if NewStatusLine(w, terminal) != nil || NewStatusLine(terminal, w) != nil {
		t.Error("there is a line")
	}
}

func TestTheCountIsTheLastToGiveWay(t *testing.T) {
	for _, c := range []struct {
		width, total int
		want         string
	}{
		{120, 0, "reading the cluster: 100000 znodes (2 s; Ctrl-C quits)"},
		{80, 200000, "#####..... reading the cluster: 100000 of 200000 znodes (2 s; Ctrl-C quits)"},
		{60, 200000, "#####..... reading the cluster: 100000 of 200000 znodes"},
		{40, 200000, "reading the...: 100000 of 200000 znodes"},
	} {
		var screen strings.Builder
		line := StatusLine{terminal: &Terminal{Writer: &screen, ASCII: true, Width: c.width}}
		synctest.Test(t, func(*testing.T) {
			line.quietSince = time.Now().Add(-2 * time.Second)
			line.Show(progress.Status{What: "reading the cluster", Unit: progress.Znodes, Done: 100000, Total: c.total}, true)
		})
		if got := strings.TrimPrefix(screen.String(), "\r\x1b[K"); got != c.want {
			t.Errorf("%d columns: got %q, want %q", c.width, got, c.want)
		}
	}
}
