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

// At its start, the program prints sampleSymbols and asks the terminal for the cursor position. If the
// reply shows that the symbols have the wrong width, it falls back to ASCII. These tests play the
// terminal's part over pipes (see program_rig_test.go).

func TestSymbolQueryFallsBackToASCIIOnWrongWidth(t *testing.T) {
	const (
		rightWidth = "\x1b[2;5R" // row 2, column 5
		wrongWidth = "\x1b[2;8R"
		shiftF3    = "\x1b[1;2R" // a key that looks like a reply for row 1
	)
	tests := []struct {
		name       string
		earlyReply string // arrives before the first frame
		lateReply  string // arrives between two keys
		wantASCII  bool
	}{
		{name: "right width", earlyReply: rightWidth},
		{name: "wrong width", earlyReply: wrongWidth, wantASCII: true},
		{name: "right width, late", lateReply: rightWidth},
		{name: "wrong width, late", lateReply: wrongWidth, wantASCII: true},
		{name: "no reply"},
		{name: "second reply is ignored", earlyReply: rightWidth, lateReply: wrongWidth},
		{name: "F3 is not taken for a reply", lateReply: shiftF3 + rightWidth},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			running, state := startProgramOnTerminal(t, func(*Options) {})
			running.waitForText(sampleSymbols)
			running.press(tt.earlyReply + "1") // 1 opens Home
			running.sendFrame(pausedFrame())
			running.waitForText("Needs attention")

			// A reply must not disturb the keys around it. These filter the topics, and delete the match.
			running.press("2/ord" + tt.lateReply + "ers\rDy")
			if got, want := running.waitForCommand(), (model.DeleteTopic{Topic: "orders"}); got != want {
				t.Errorf("got %#v, want %#v", got, want)
			}

			running.press("q")
			if err := running.waitForExit(); err != nil {
				t.Fatal(err)
			}

			isASCII := !strings.ContainsFunc(state.draw(), func(r rune) bool { return r > '~' })
			if isASCII != tt.wantASCII {
				t.Errorf("got ASCII output %t, want %t", isASCII, tt.wantASCII)
			}
			hasNotice := slices.ContainsFunc(state.notices.recent(), func(n notice) bool { return n.text == asciiNotice })
			if hasNotice != tt.wantASCII {
				t.Errorf("got a notice about ASCII %t, want %t", hasNotice, tt.wantASCII)
			}
		})
	}
}

func TestASCIIOptionSkipsSymbolQuery(t *testing.T) {
	running, _ := startProgramOnTerminal(t, func(o *Options) { o.ASCII = true })

	// The program still asks for the background colour, which shows that it has started.
	wait.For(t, "the query for the background", func() bool {
		running.out.mu.Lock()
		defer running.out.mu.Unlock()
		return strings.Contains(running.out.buf.String(), ansi.RequestBackgroundColor)
	})

	checkOmits(t, "the output", running.out.text(), sampleSymbols)
}

func TestASCIINoticeDoesNotHideWarning(t *testing.T) {
	const warning = "a warning"
	p := newProgram(t.Context(), Options{}, nil)
	p.notify(model.Warn, warning)

	p.useASCII()

	if got := p.notices.current().text; got != warning {
		t.Errorf("got notice %q, want %q", got, warning)
	}
}

// startProgramOnTerminal is like startProgram, but the program takes the pipes for a colour terminal.
// It also returns the program's state, which the test may read once the program has ended.
func startProgramOnTerminal(t *testing.T, configure func(*Options)) (*runningProgram, *program) {
	t.Setenv("TERM", "xterm")
	created := make(chan *program)
	running := startProgramWith(t, func(options Options) error {
		options.NoColor = false
		configure(&options)
		p := newProgram(t.Context(), options, nil)
		p.tty = options.Out
		created <- p

		_, err := tea.NewProgram(p, options.teaOptions(t.Context(), options.Out)...).Run()
		return err
	})
	return running, <-created
}
