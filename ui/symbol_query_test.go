package ui

import (
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/wait"
	"kstate/model"
)

// startOnTerminal treats the pipes as a terminal. The test may look at the program once it has ended.
func startOnTerminal(t *testing.T, ascii bool) (*runningProgram, *program) {
	t.Setenv("TERM", "xterm")
	made := make(chan *program)
	r := startProgramWith(t, func(o Options) error {
		o.ASCII = ascii
		o.NoColor = false
		p := newProgram(t.Context(), o, nil)
		p.tty = o.Out
		made <- p
		_, err := tea.NewProgram(p, o.teaOptions(t.Context(), o.Out)...).Run()
		return err
	})
	return r, <-made
}

func TestSymbolQuery(t *testing.T) {
	const right, wrong, shiftF3 = "\x1b[2;5R", "\x1b[2;8R", "\x1b[1;2R"
	for name, c := range map[string]struct {
		early, late string // before the first frame; between two keys
		ascii       bool
	}{
		"a right reply":      {early: right},
		"a wrong reply":      {early: wrong, ascii: true},
		"a late right reply": {late: right},
		"a late wrong reply": {late: wrong, ascii: true},
		"no reply":           {},
		"a second reply":     {early: right, late: wrong},
		"F3 is no reply":     {late: shiftF3 + right},
	} {
		t.Run(name, func(t *testing.T) {
			r, p := startOnTerminal(t, false)
			r.waitForText(sampleSymbols)
			r.press(c.early + "1")
			r.sendFrame(pausedFrame())
			r.waitForText("Needs attention")
			r.press("2/ord" + c.late + "ers\rDy")
			if got := r.waitForCommand(); got != (model.DeleteTopic{Topic: "orders"}) {
				t.Errorf("the keys around the reply give %#v", got)
			}
			r.press("q")
			if err := r.waitForExit(); err != nil {
				t.Fatal(err)
			}
			isASCII := !strings.ContainsFunc(p.draw(), func(r rune) bool { return r > '~' })
			saysSo := slices.ContainsFunc(p.notices.recent(), func(n notice) bool { return n.text == asciiNotice })
			if isASCII != c.ascii || saysSo != c.ascii {
				t.Errorf("ASCII: %t, says so: %t; want %t", isASCII, saysSo, c.ascii)
			}
		})
	}
}

func TestASCIIAsksOnlyForTheBackground(t *testing.T) {
	r, _ := startOnTerminal(t, true)
	wait.For(t, "the query for the background", func() bool {
		r.out.mu.Lock()
		defer r.out.mu.Unlock()
		return strings.Contains(r.out.buf.String(), ansi.RequestBackgroundColor)
	})
	if strings.Contains(r.out.text(), sampleSymbols) {
		t.Error("the symbols were printed")
	}
}

func TestASCIINoticeHidesNoWarning(t *testing.T) {
	p := newProgram(t.Context(), Options{}, nil)
	p.notify(model.Warn, "a warning")
	p.useASCII()
	if got := p.notices.current().text; got != "a warning" {
		t.Errorf("the screen says %q", got)
	}
}
