package canvas

import (
	"slices"
	"testing"
)

func TestWrap(t *testing.T) {
	for text, want := range map[string][]string{
		"one two three":    {"one two ", "  three"},
		"12345678 next":    {"12345678", "  next"},
		"a 123456 next":    {"a 123456", "  next"},
		"abc 123456 next":  {"abc ", "  123456", "  next"},
		"1234567890 a":     {"12345678", "  90 a"},
		"1234567890abcdef": {"12345678", "  90abcd", "  ef"},
	} {
		var got []string
		for _, row := range WrapText(Plain, text, 8, 2) {
			got = append(got, row.Text())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q is broken into %q, want %q", text, got, want)
		}
	}
}

func TestPutLinesMarksWhatItLeavesOut(t *testing.T) {
	for want, lines := range map[string][]Line{
		"one\n":   {{{Plain, "one"}}, nil},
		"one…\n":  {{{Plain, "one"}}, {{Plain, "two"}}},
		"full…\n": {{{Plain, "fully"}}, {{Plain, "two"}}},
	} {
		var c Canvas
		c.Reset(5, 1)
		c.All().PutLines(lines)
		if got := c.Text(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
