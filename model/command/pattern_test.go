package command

import "testing"

// Pattern.Is must match the whole text, and Pattern.In any part of it.
func TestPatterns(t *testing.T) {
	const logLine = "move partition t-0 NewPartition -> OnlinePartition"
	tests := []struct {
		pattern        Pattern
		text           string
		wantIs, wantIn bool
	}{
		// Matches of the whole text.
		{pattern: "/a/b", text: "/a/b", wantIs: true, wantIn: true},
		{pattern: "/a/*", text: "/a/b/c", wantIs: true, wantIn: true},
		{pattern: "*", text: "", wantIs: true, wantIn: true},
		{pattern: "*state", text: "/brokers/topics/t/partitions/0/state", wantIs: true, wantIn: true},
		{pattern: "/a*b*c", text: "/a1b2b3c", wantIs: true, wantIn: true},

		// Matches of a part.
		{pattern: "/a/b", text: "/a/b/c", wantIn: true},
		{pattern: "Online", text: logLine, wantIn: true},
		{pattern: "t-0*Online", text: logLine, wantIn: true},
		{pattern: "", text: "x", wantIn: true},

		// No match: the literals must all occur, in order and without overlap.
		{pattern: "/a/*", text: "/a"},
		{pattern: "/a*a", text: "/a"},
		{pattern: "/a*b*c", text: "/a1c2b3"},
		{pattern: "Online*t-0", text: logLine},
	}
	for _, tt := range tests {
		if got := tt.pattern.Is(tt.text); got != tt.wantIs {
			t.Errorf("Pattern(%q).Is(%q) = %t, want %t", tt.pattern, tt.text, got, tt.wantIs)
		}
		if got := tt.pattern.In(tt.text); got != tt.wantIn {
			t.Errorf("Pattern(%q).In(%q) = %t, want %t", tt.pattern, tt.text, got, tt.wantIn)
		}
	}
}
