package term

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
)

// render returns what print writes to the given terminal, or to a pipe if terminal is nil.
func render(terminal *Terminal, print func(*Printer)) string {
	var b strings.Builder
	p := NewPrinter(&b)
	if terminal != nil {
		terminal.Writer = &b
		p = NewPrinter(terminal)
	}

	print(p)
	p.Flush()
	return b.String()
}

// printReport prints a typical report: a verdict, a remedy and a truncated table.
func printReport(p *Printer) {
	p.Verdict(Bad, Bad.Of("orders-0 is offline"), Plain.Of(": its only replica is on broker 1"))
	command := Command.Of("kstate elect run --strategy unclean --topic orders")
	p.Item(Good.Of("  Fix: "), Plain.Of("elect: "), command, Plain.Of("; records are lost"))

	table := NewTable("id", "leader", "why")
	table.Row(Plain.Of("1"), Plain.Of("1 "+p.Arrow()+" 2"), Plain.Of("broker 1 is down, and broker 3 is not in sync"))
	table.Row(Plain.Of("10"), Plain.Of("2"), Span{})
	p.Table(table)
	p.More(7)
}

func TestPipeGetsWholeLines(t *testing.T) {
	want := `orders-0 is offline: its only replica is on broker 1
  Fix: elect: kstate elect run --strategy unclean --topic orders; records are lost
  id  leader  why
  1   1 -> 2  broker 1 is down, and broker 3 is not in sync
  10  2
  ... and 7 more: --limit 0 shows all
`
	if got := render(nil, printReport); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestTerminalGetsSymbolsAndHangingIndents(t *testing.T) {
	want := `✗ orders-0 is offline: its only replica
  is on broker 1
  Fix: elect:
       kstate elect run --strategy unclean --topic orders
       records are lost
  id  leader  why
  1   1 → 2   broker 1 is down, and
              broker 3 is not in sync
  10  2
  ... and 7 more: --limit 0 shows all
`
	if got := render(&Terminal{Width: 40}, printReport); got != want {
		t.Errorf("without colours: got\n%s\nwant\n%s", got, want)
	}

	colored := render(&Terminal{Width: 40, Colors: colorprofile.ANSI}, printReport)
	if got := ansi.Strip(colored); got != want {
		t.Errorf("with colours stripped: got\n%s\nwant\n%s", got, want)
	}
	if boldRedVerdict := "\x1b[1;31m✗ orders-0 is offline\x1b[m"; !strings.Contains(colored, boldRedVerdict) {
		t.Errorf("with colours: got %q, want it to contain %q", colored, boldRedVerdict)
	}

	ascii := render(&Terminal{Width: 40, ASCII: true}, printReport)
	if strings.ContainsFunc(ascii, func(r rune) bool { return r > '~' }) {
		t.Errorf("on an ASCII terminal: got other characters in\n%s", ascii)
	}
}

// Text from a cluster must not be able to send commands to the terminal.
func TestPrinterEscapesControlCharacters(t *testing.T) {
	evil := Bad.Of("a\x1b]0;x\a\r\n\u009b2J\u202e\xff")
	for _, terminal := range []*Terminal{nil, {Width: 30}} {
		got := render(terminal, func(p *Printer) {
			p.Line(evil, Command.Of(evil.Text))
			p.Item(evil, evil)
			p.Section("%s", evil.Text)
			p.Fields(evil)
			p.Prompt(evil)
			table := NewTable(evil.Text)
			table.Row(evil, evil)
			p.Table(table)
		})

		if strings.ContainsFunc(got, func(r rune) bool { return r != '\n' && (r < ' ' || r > '~') }) {
			t.Errorf("got %q, want only printable ASCII and newlines", got)
		}
	}
}

// Wrapping random text may change only its white space, and no line may be wider than the terminal.
func TestWrappingLosesNothingAndFits(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		width := 12 + r.IntN(80)
		spans := []Span{randomSpan(r), randomSpan(r), randomSpan(r)}
		printSpans := func(p *Printer) {
			p.Item(Good.Of("Fix: "), spans...)
			table := NewTable()
			table.Row(spans...)
			p.Table(table)
		}

		wrapped := render(&Terminal{Width: width}, printSpans)
		unwrapped := render(nil, printSpans)

		if withoutSpace(wrapped) != withoutSpace(unwrapped) {
			t.Fatalf("in %d columns: got\n%s\nwant the same text as\n%s", width, wrapped, unwrapped)
		}
		for line := range strings.Lines(wrapped) {
			if got := ansi.StringWidth(line); got > width {
				t.Fatalf("line %q is %d columns wide, want at most %d", line, got, width)
			}
		}
	}
}

// randomSpan returns random text in any style before Command, whose text is never wrapped.
func randomSpan(r *rand.Rand) Span {
	pieces := []string{"a", "broker", " ", " ", "  ", "1,2,3,", "日本語", strings.Repeat("x", 50)}
	var text strings.Builder
	for range r.IntN(12) {
		text.WriteString(pieces[r.IntN(len(pieces))])
	}
	return Style(r.IntN(int(Command))).Of(text.String())
}

func withoutSpace(s string) string { return strings.Join(strings.Fields(s), "") }

func TestWrappingKeepsCommandOnOneLine(t *testing.T) {
	const command = "kstate why broker 3 --ask-brokers"
	sentence := Plain.Of("Broker 3 does not answer. See: " + command + ", and start it")

	for width := 40; width < 70; width++ {
		got := render(&Terminal{Width: width}, func(p *Printer) { p.Line(sentence) })
		if !strings.Contains(got, command) {
			t.Errorf("in %d columns: got\n%s\nwant %q on one line", width, got, command)
		}
	}
}

func TestWrappingKeepsPathOnOneLine(t *testing.T) {
	path := strings.Repeat("/orders", 6)
	sentence := Plain.Of("saved in " + path + ", for later")

	got := render(&Terminal{Width: 30}, func(p *Printer) { p.Line(sentence) })

	if want := "saved in\n  " + path + ",\n  for later\n"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestLegacyCharsets(t *testing.T) {
	t.Setenv("LANG", "zh_CN.GBK") // LC_ALL must override this
	tests := map[string]bool{
		"zh_CN.GBK":              true,
		"de_DE.ISO-8859-15@euro": true,
		"zh_CN.UTF-8":            false,
		"C.utf8":                 false,
		"C":                      false,
		"UTF-8":                  false,
	}
	for locale, want := range tests {
		t.Setenv("LC_ALL", locale)
		if got := hasLegacyCharset(); got != want {
			t.Errorf("LC_ALL=%s: hasLegacyCharset() = %t, want %t", locale, got, want)
		}
	}
}
