package canvas

import (
	"strings"
	"testing"
)

// Breaking a line loses nothing, and no row is too wide.
func TestWrapBreaksAndIndents(t *testing.T) {
	for _, c := range []struct {
		text   string
		w, own int
		want   string
	}{
		{"one two three", 8, OwnIndent, "one two\n  three"},
		{"one two three", 7, 0, "one two\nthree"},
		{"/brokers/topics/orders", 10, OwnIndent, "/brokers/t\n  opics/or\n  ders"},
		{"    in already", 13, OwnIndent, "    in\n      already"},
		{"字字字字", 5, 0, "字字\n字字"},
		{"exact fit", 9, 0, "exact fit"},
		{"exact fi t", 8, 0, "exact fi\nt"},
		{"", 5, 0, ""},
	} {
		var rows []string
		for _, l := range Wrap(Line{{Plain, c.text}}, c.w, c.own) {
			if n := Width(strings.TrimRight(l.Text(), " ")); n > c.w {
				t.Errorf("%q in %d: a row is %d wide: %q", c.text, c.w, n, l.Text())
			}
			rows = append(rows, strings.TrimRight(l.Text(), " "))
		}
		if got := strings.Join(rows, "\n"); got != c.want {
			t.Errorf("%q in %d:\n%s\nwant\n%s", c.text, c.w, got, c.want)
		}
	}
}
