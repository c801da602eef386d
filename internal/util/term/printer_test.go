package term

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/colorprofile"
	"github.com/charmbracelet/x/ansi"
)

// printed is what print writes to a terminal like t, or with nil to a pipe.
func printed(t *Terminal, print func(*Printer)) string {
	var b strings.Builder
	p := NewPrinter(&b)
	if t != nil {
		t.Writer = &b
		p = NewPrinter(t)
	}
	print(p)
	p.Flush()
	return b.String()
}

func sample(p *Printer) {
	p.Verdict(Bad, Bad.Of("orders-0 is offline"), Plain.Of(": its only replica is on broker 1"))
	p.Item(Good.Of("  Fix: "), Plain.Of("elect: "), Command.Of("kstate elect run --strategy unclean --topic orders"), Plain.Of("; records are lost"))
	table := NewTable("id", "leader", "why")
	table.Row(Plain.Of("1"), Plain.Of("1 "+p.Arrow()+" 2"), Plain.Of("broker 1 is down, and broker 3 is not in sync"))
	table.Row(Plain.Of("10"), Plain.Of("2"), Span{})
	p.Table(table)
	p.More(7)
}

func TestAPipeGetsWholeLines(t *testing.T) {
	want := `orders-0 is offline: its only replica is on broker 1
  Fix: elect: kstate elect run --strategy unclean --topic orders; records are lost
  id  leader  why
  1   1 -> 2  broker 1 is down, and broker 3 is not in sync
  10  2
  ... and 7 more: --limit 0 shows all
`
	if got := printed(nil, sample); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestATerminalGetsSignsAndHangingIndents(t *testing.T) {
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
	if got := printed(&Terminal{Width: 40}, sample); got != want {
		t.Errorf("without colours: got\n%s\nwant\n%s", got, want)
	}
	got := printed(&Terminal{Width: 40, Colors: colorprofile.ANSI}, sample)
	if ansi.Strip(got) != want || !strings.Contains(got, "\x1b[1;31m✗ orders-0 is offline\x1b[m") {
		t.Errorf("with colours: %q", got)
	}
	if got := printed(&Terminal{Width: 40, ASCII: true}, sample); strings.ContainsFunc(got, func(r rune) bool { return r > '~' }) {
		t.Errorf("not ASCII:\n%s", got)
	}
}

func TestNoTextSteersTheTerminal(t *testing.T) {
	evil := Bad.Of("a\x1b]0;x\a\r\n\u009b2J\u202e\xff")
	for _, terminal := range []*Terminal{nil, {Width: 30}} {
		got := printed(terminal, func(p *Printer) {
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
			t.Errorf("%q", got)
		}
	}
}

func TestWrappingLosesNothingAndFits(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"a", "broker", " ", " ", "  ", "1,2,3,", "日本語", strings.Repeat("x", 50)}
	text := func() Span {
		var b strings.Builder
		for range r.IntN(12) {
			b.WriteString(pieces[r.IntN(len(pieces))])
		}
		return Style(r.IntN(int(Command))).Of(b.String())
	}
	bare := func(s string) string { return strings.Join(strings.Fields(s), "") }
	for range 200 {
		width, a, b, c := 12+r.IntN(80), text(), text(), text()
		print := func(p *Printer) {
			p.Item(Good.Of("Fix: "), a, b, c)
			table := NewTable()
			table.Row(a, b, c)
			p.Table(table)
		}
		got := printed(&Terminal{Width: width}, print)
		if bare(got) != bare(printed(nil, print)) {
			t.Fatalf("%q, %q, %q in %d columns:\n%s", a, b, c, width, got)
		}
		for line := range strings.Lines(got) {
			if ansi.StringWidth(line) > width {
				t.Fatalf("wider than %d: %q", width, line)
			}
		}
	}
}

func TestNaturalOrder(t *testing.T) {
	want := []string{"", "9", "10", "a", "a-02", "a-2", "a-2@3", "a-2@11", "a-10", "a-99999999999999999999", "a1", "ab", "b"}
	got := slices.Clone(want)
	slices.Reverse(got)
	if slices.SortFunc(got, NaturalOrder); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestLeastIsTheBeginningOfTheSortedList(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for size := range 12 {
		for limit := range 14 {
			list := random.Perm(size)
			want := First(slices.Sorted(slices.Values(list)), limit)
			if got := Least(slices.Clone(list), limit, cmp.Compare); !slices.Equal(got, want) {
				t.Errorf("%d of %v: got %v", limit, list, got)
			}
		}
	}
}

func TestLeastComparesMostEntriesOnce(t *testing.T) {
	list, compared := rand.New(rand.NewPCG(1, 2)).Perm(50_000), 0
	Least(list, 40, func(a, b int) int { compared++; return a - b })
	if compared > len(list)*11/10 {
		t.Errorf("%d comparisons", compared)
	}
}

func TestACommandInASentenceIsNotBroken(t *testing.T) {
	const command = "kstate why broker 3 --ask-brokers"
	for width := 40; width < 70; width++ {
		got := printed(&Terminal{Width: width}, func(p *Printer) { p.Line(Plain.Of("Broker 3 does not answer. See: " + command + ", and start it")) })
		if !strings.Contains(got, command) {
			t.Errorf("in %d columns:\n%s", width, got)
		}
	}
}

func TestAPathIsNotBroken(t *testing.T) {
	path := strings.Repeat("/orders", 6)
	got := printed(&Terminal{Width: 30}, func(p *Printer) { p.Line(Plain.Of("saved in " + path + ", for later")) })
	if want := "saved in\n  " + path + ",\n  for later\n"; got != want {
		t.Errorf("got\n%s", got)
	}
}

func TestLegacyCharsets(t *testing.T) {
	t.Setenv("LANG", "zh_CN.GBK")
	for locale, want := range map[string]bool{
		"zh_CN.GBK": true, "de_DE.ISO-8859-15@euro": true, "zh_CN.UTF-8": false, "C.utf8": false, "C": false, "UTF-8": false,
	} {
		t.Setenv("LC_ALL", locale)
		if got := hasLegacyCharset(); got != want {
			t.Errorf("%s: got %t", locale, got)
		}
	}
}
