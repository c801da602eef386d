package canvas

import (
	"slices"
	"strings"
	"testing"
)

func TestWrapText(t *testing.T) {
	const width, indent = 8, 2
	tests := []struct {
		name string
		text string
		want []string
	}{
		{"break at a space", "one two three", []string{"one two ", "  three"}},
		{"one word fills the row", "12345678 next", []string{"12345678", "  next"}},
		{"two words fill the row", "a 123456 next", []string{"a 123456", "  next"}},
		{"word fills an indented row", "abc 123456 next", []string{"abc ", "  123456", "  next"}},
		{"word takes two rows", "1234567890 a", []string{"12345678", "  90 a"}},
		{"word takes three rows", "1234567890abcdef", []string{"12345678", "  90abcd", "  ef"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []string
			for _, row := range WrapText(Plain, tt.text, width, indent) {
				got = append(got, row.Text())
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("WrapText(%q) = %q, want %q", tt.text, got, tt.want)
			}
		})
	}
}

// Breaking a line loses nothing, and no row is too wide.
func TestWrapBreaksAndIndents(t *testing.T) {
	tests := []struct {
		text          string
		width, indent int
		want          string
	}{
		{"one two three", 8, OwnIndent, "one two\n  three"},
		{"one two three", 7, 0, "one two\nthree"},
		{"/brokers/topics/orders", 10, OwnIndent, "/brokers/t\n  opics/or\n  ders"},
		{"    in already", 13, OwnIndent, "    in\n      already"},
		{"字字字字", 5, 0, "字字\n字字"},
		{"exact fit", 9, 0, "exact fit"},
		{"exact fi t", 8, 0, "exact fi\nt"},
		{"", 5, 0, ""},
	}
	for _, tt := range tests {
		var rows []string
		for _, line := range Wrap(Line{{Plain, tt.text}}, tt.width, tt.indent) {
			row := strings.TrimRight(line.Text(), " ")
			if got := Width(row); got > tt.width {
				t.Errorf("Wrap(%q): row %q has %d columns, want at most %d", tt.text, row, got, tt.width)
			}
			rows = append(rows, row)
		}

		if got := strings.Join(rows, "\n"); got != tt.want {
			t.Errorf("Wrap(%q, %d, %d) = %q, want %q", tt.text, tt.width, tt.indent, got, tt.want)
		}
	}
}
