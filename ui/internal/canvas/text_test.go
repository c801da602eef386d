package canvas

import (
	"testing"

	"github.com/charmbracelet/x/ansi"
)

// Any text has the same width here and in every terminal, and has no control characters.
func FuzzClean(f *testing.F) {
	for _, s := range append([]string{"esc\x1b[31mred\x1b]0;title\x07bell", "line\nfeed\tand\rreturn", "wide字字", "emoji👩‍👩‍👧‍👦family🇩🇪", "bidi\u202eevil\u2066", "broken\xff\xfe", "c1\u009b31m", "zero\u200bwidth"},
		"", "\u0301", "a\u0301\u0301", "\u200d", "🇩", "👍🏽", "한국어", "\u1100\u1161\u11a8", "\ufe0f", "☺️", "\u00ad", "\U000e0001", "👍\x10🏽", "\u0d4e\x10a") {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		c := Clean(s)
		if strange := cleanSlow(c); strange != c {
			t.Errorf("clean(%q) = %q, which clean changes again to %q", s, c, strange)
		}
		w := Width(s)
		if a, b := ansi.StringWidth(c), ansi.StringWidthWc(c); a != w || b != w {
			t.Errorf("%q measures %d, a terminal says %d or %d", c, w, a, b)
		}
		for i := range len(c) {
			if c[i] < ' ' || c[i] == 0x7f {
				t.Errorf("%q has a control character", c)
			}
		}
	})
}

func TestPutCutsByWidth(t *testing.T) {
	for _, c := range []struct {
		w    int
		s    string
		want string
	}{
		{5, "abcde", "abcde\n"}, {5, "abcdef", "abcd…\n"}, {5, "字字字", "字字…\n"}, {4, "字字字", "字 …\n"}, {4, "a字字", "a字…\n"}, {1, "字", "…\n"}, {2, "字", "字\n"}, {3, "", "\n"},
	} {
		var k Canvas
		k.Reset(c.w, 1)
		k.All().Put(0, 0, Plain, c.s)
		if got := k.Text(); got != c.want {
			t.Errorf("%q in %d columns: %q, want %q", c.s, c.w, got, c.want)
		}
	}
}

// A line that is cut ends in an ellipsis, also between two spans.
func TestPutLineCutsBetweenSpans(t *testing.T) {
	for _, c := range []struct {
		spans []string
		skip  int
		want  string
	}{
		{[]string{"abc", "de"}, 0, "abcde\n"}, {[]string{"abcde", ","}, 0, "abcd…\n"}, {[]string{"abcde", "  "}, 0, "abcde\n"}, {[]string{"abcde", "", "f", "g"}, 0, "abcd…\n"},
		{[]string{"abcdef", "g"}, 0, "abcd…\n"}, {[]string{"abcdef", "g"}, 1, "bcde…\n"}, {[]string{"abcdef", "g"}, 2, "cdefg\n"}, {[]string{"a字字", "b"}, 0, "a字 …\n"},
	} {
		var k Canvas
		k.Reset(5, 1)
		var l Line
		for _, s := range c.spans {
			l = append(l, Span{Plain, s})
		}
		k.All().PutLine(0, l.cutLeft(c.skip))
		if got := k.Text(); got != c.want {
			t.Errorf("%q from column %d: %q, want %q", c.spans, c.skip, got, c.want)
		}
	}
	var k Canvas
	k.Reset(0, 0)
	k.All().PutLine(0, Line{{Plain, "a"}})
}

// Writing over half of a wide character removes the other half.
func TestOverwriteWide(t *testing.T) {
	var k Canvas
	k.Reset(4, 1)
	k.All().Put(0, 0, Plain, "字字")
	k.All().Put(1, 0, Plain, "ab")
	if got := k.Text(); got != " ab\n" {
		t.Errorf("%q", got)
	}
}
