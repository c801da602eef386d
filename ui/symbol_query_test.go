package ui

import (
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/command"
)

// At its start, the program prints sampleSymbols and asks the terminal for the cursor position. If the
// reply shows that the symbols have the wrong width, it falls back to ASCII. These tests play the
// terminal's part over pipes (see program_rig_test.go).

// The terminal's replies give the cursor's row and column, counted from 1. The sample is printed at the start
// of row 2 and should be four columns wide, which leaves the cursor in column 5.
const (
	replyWithRightWidth = "\x1b[2;5R"
	replyWithWrongWidth = "\x1b[2;8R" // three of the symbols are twice as wide
	rawShiftF3          = "\x1b[1;2R" // a key that looks like a reply for row 1
)

func TestSymbolQueryFallsBackToASCIIOnWrongWidth(t *testing.T) {
	tests := []struct {
		name       string
		earlyReply string // arrives before the first frame
		lateReply  string // arrives between two keys
		wantASCII  bool
	}{
		{name: "right width", earlyReply: replyWithRightWidth},
		{name: "wrong width", earlyReply: replyWithWrongWidth, wantASCII: true},
		{name: "right width, late", lateReply: replyWithRightWidth},
		{name: "wrong width, late", lateReply: replyWithWrongWidth, wantASCII: true},
		{name: "no reply"},
		{name: "second reply is ignored", earlyReply: replyWithRightWidth, lateReply: replyWithWrongWidth},
		{name: "F3 is not taken for a reply", lateReply: rawShiftF3 + replyWithRightWidth},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			running, state := startProgramOnTerminal(t, func(*Options) {})
			running.waitForText(sampleSymbols)

			running.press(tt.earlyReply + keyHomeTab)
			running.sendFrame(pausedFrame())
			running.waitForText("Needs attention")

			// The late reply arrives while the operator types "orders". It must not disturb the keys around it.
			const enter = "\r"
			filterTopics := keyTopicsTab + keyFilter + "ord" + tt.lateReply + "ers" + enter
			running.press(filterTopics + keyDeleteTopic + keyYes)
			if got, want := running.waitForCommand(), (command.DeleteTopic{Topic: "orders"}); got != want {
				t.Errorf("got %#v, want %#v", got, want)
			}

			running.press(keyQuit)
			if err := running.waitForExit(); err != nil {
				t.Fatal(err)
			}
			checkASCIIFallback(t, state, tt.wantASCII)
		})
	}
}

// checkASCIIFallback checks whether p draws only ASCII, and has told the operator so.
func checkASCIIFallback(t *testing.T, p *program, want bool) {
	t.Helper()
	isASCII := !strings.ContainsFunc(p.draw(), func(r rune) bool { return r > '~' })
	if isASCII != want {
		t.Errorf("got ASCII output %t, want %t", isASCII, want)
	}
	hasNotice := slices.ContainsFunc(p.notices.recent(), func(n notice) bool { return n.text == asciiNotice })
	if hasNotice != want {
		t.Errorf("got a notice about ASCII %t, want %t", hasNotice, want)
	}
}

func TestASCIIOptionSkipsSymbolQuery(t *testing.T) {
	running, _ := startProgramOnTerminal(t, func(o *Options) { o.ASCII = true })

	// The program still asks for the background colour, which shows that it has started.
	wait.For(t, "the query for the background", func() bool {
		return strings.Contains(running.out.withEscapeSequences(), ansi.RequestBackgroundColor)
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

// withEscapeSequences returns all output so far, exactly as it was written.
func (o *programOutput) withEscapeSequences() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.String()
}
