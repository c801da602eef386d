package java

import (
	"math"
	"testing"
)

func TestTrimKeepsNoBreakSpaces(t *testing.T) {
	const input, want = "\x00\t \u00a0true\r\n", "\u00a0true"
	if got := Trim(input); got != want {
		t.Errorf("Trim(%q): got %q, want %q", input, got, want)
	}
}

// The expected results are those of Double.parseDouble on Java 25.
func TestParseDouble(t *testing.T) {
	accepted := map[string]float64{
		"0.5":       0.5,
		" 0.5d\t":   0.5,
		"1f":        1,
		".5e-3":     0.0005,
		"5.":        5,
		"0x1.8p3":   12,
		"0x1p1f":    2,
		"1e999":     math.Inf(1),
		"-Infinity": math.Inf(-1),
		"NaN":       math.NaN(),
		"+NaN":      math.NaN(),
	}
	for input, want := range accepted {
		got, ok := ParseDouble(input)
		bothNaN := math.IsNaN(got) && math.IsNaN(want)
		if !ok || (got != want && !bothNaN) {
			t.Errorf("ParseDouble(%q): got %v, %t, want %v", input, got, ok, want)
		}
	}

	rejected := []string{"", "infinity", "inf", "nan", "NaNd", "Infinityf", "1_000", "0x10", "1e", "1dd", "0,5", "\u00a00.5"}
	for _, input := range rejected {
		if got, ok := ParseDouble(input); ok {
			t.Errorf("ParseDouble(%q): got %v, want a rejection", input, got)
		}
	}
}
