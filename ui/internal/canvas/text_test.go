package canvas

import (
	"testing"

	"github.com/charmbracelet/x/ansi"
)

// FuzzClean checks that cleaned text has no control characters, and has the same width whether a
// terminal measures it by grapheme clusters or by code points.
func FuzzClean(f *testing.F) {
	seeds := []string{
		"esc\x1b[31mred\x1b]0;title\x07bell",
		"line\nfeed\tand\rreturn",
		"wide字字",
		"emoji👩‍👩‍👧‍👦family🇩🇪",
		"bidi\u202eevil\u2066",
		"broken\xff\xfe",
		"c1\u009b31m",
		"zero\u200bwidth",
		"",
		"\u0301",             // a combining accent alone
		"a\u0301\u0301",      // two accents on one letter
		"\u200d",             // a zero-width joiner
		"🇩",                  // half of a flag
		"👍🏽",                 // an emoji with a skin tone
		"한국어",                // composed Hangul
		"\u1100\u1161\u11a8", // decomposed Hangul
		"\ufe0f",             // a variation selector alone
		"☺️",                 // a symbol with a variation selector
		"\u00ad",             // a soft hyphen
		"\U000e0001",         // a language tag
		"👍\x10🏽",             // a control character before a modifier
		"\u0d4e\x10a",        // a control character after a prepended letter
	}
	for _, seed := range seeds {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, text string) {
		cleaned := Clean(text)
		if again := cleanSlow(cleaned); again != cleaned {
			t.Errorf("Clean(%q) = %q, but cleaning that again gives %q", text, cleaned, again)
		}

		width := Width(text)
		if got := ansi.StringWidth(cleaned); got != width {
			t.Errorf("%q is %d columns wide by grapheme clusters, want %d", cleaned, got, width)
		}
		if got := ansi.StringWidthWc(cleaned); got != width {
			t.Errorf("%q is %d columns wide by code points, want %d", cleaned, got, width)
		}

		for _, b := range []byte(cleaned) {
			if b < ' ' || b == 0x7f {
				t.Errorf("Clean(%q) = %q, want no control characters", text, cleaned)
			}
		}
	})
}

func TestPutCutsByWidth(t *testing.T) {
	tests := []struct {
		width int
		text  string
		want  string
	}{
		{5, "abcde", "abcde\n"},
		{5, "abcdef", "abcd…\n"},
		{3, "", "\n"},

		// 字 takes two columns.
		{5, "字字字", "字字…\n"},
		{4, "字字字", "字 …\n"},
		{4, "a字字", "a字…\n"},
		{1, "字", "…\n"},
		{2, "字", "字\n"},
	}
	for _, tt := range tests {
		var c Canvas
		c.Reset(tt.width, 1)

		c.All().Put(0, 0, Plain, tt.text)

		if got := c.Text(); got != tt.want {
			t.Errorf("%q in %d columns: got %q, want %q", tt.text, tt.width, got, tt.want)
		}
	}
}

// A line that is cut ends in an ellipsis, even if the cut falls between two spans.
func TestPutLineCutsBetweenSpans(t *testing.T) {
	const width = 5
	tests := []struct {
		name        string
		spans       []string
		skipColumns int
		want        string
	}{
		{"exact fit", []string{"abc", "de"}, 0, "abcde\n"},
		{"cut between spans", []string{"abcde", ","}, 0, "abcd…\n"},
		{"only blanks are cut", []string{"abcde", "  "}, 0, "abcde\n"},
		{"empty span at the cut", []string{"abcde", "", "f", "g"}, 0, "abcd…\n"},
		{"cut inside a span", []string{"abcdef", "g"}, 0, "abcd…\n"},
		{"scrolled and still cut", []string{"abcdef", "g"}, 1, "bcde…\n"},
		{"scrolled to the end", []string{"abcdef", "g"}, 2, "cdefg\n"},
		{"wide character at the cut", []string{"a字字", "b"}, 0, "a字 …\n"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var line Line
			for _, text := range tt.spans {
				line = append(line, Span{Plain, text})
			}
			var c Canvas
			c.Reset(width, 1)

			c.All().PutLine(0, line.cutLeft(tt.skipColumns))

			if got := c.Text(); got != tt.want {
				t.Errorf("%q from column %d: got %q, want %q", tt.spans, tt.skipColumns, got, tt.want)
			}
		})
	}
}

func TestPutLineOnEmptyCanvasDoesNotPanic(t *testing.T) {
	var c Canvas
	c.Reset(0, 0)
	c.All().PutLine(0, Line{{Plain, "a"}})
}

// Writing over half of a wide character removes the other half.
func TestOverwriteWide(t *testing.T) {
	var c Canvas
	c.Reset(4, 1)

	c.All().Put(0, 0, Plain, "字字")
	c.All().Put(1, 0, Plain, "ab")

	if got, want := c.Text(), " ab\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
