package canvas

import "testing"

func TestPutLinesMarksOmittedLines(t *testing.T) {
	const width, height = 5, 1
	tests := []struct {
		name  string
		lines []Line
		want  string
	}{
		{"omitted line is blank", []Line{{{Plain, "one"}}, nil}, "one\n"},
		{"omitted line has text", []Line{{{Plain, "one"}}, {{Plain, "two"}}}, "one…\n"},
		{"last row is full", []Line{{{Plain, "fully"}}, {{Plain, "two"}}}, "full…\n"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var c Canvas
			c.Reset(width, height)

			c.All().PutLines(tt.lines)

			if got := c.Text(); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
