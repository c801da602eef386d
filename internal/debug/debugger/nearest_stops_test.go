package debugger_test

import (
	"os"
	"strings"
	"testing"

	"kstate/internal/debug/debugger"
)

// kstate can't stop in every method of Kafka's controller. A breakpoint on such a method is rejected with
// an error that suggests the nearest stop, and that suggestion must be a valid breakpoint.
func TestUnsupportedMethodBreakpointSuggestsValidOne(t *testing.T) {
	table, err := os.ReadFile("../../query/nearest_stops.txt")
	if err != nil {
		t.Fatal(err)
	}

	// Each line has a breakpoint condition, followed by the methods for which it is suggested.
	for line := range strings.Lines(string(table)) {
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0] == "#" {
			continue
		}
		suggestion := fields[0]
		if err := setBreakpoint(new(debugger.Breakpoints), suggestion); err != nil {
			t.Errorf("the suggested breakpoint %q is rejected: %v", suggestion, err)
		}

		wantSuffix := "the nearest stop is " + suggestion
		for _, method := range fields[1:] {
			err := setBreakpoint(new(debugger.Breakpoints), "method="+method)
			if err == nil || !strings.HasSuffix(err.Error(), wantSuffix) {
				t.Errorf("method=%s: got error %v, want one that ends with %q", method, err, wantSuffix)
			}
		}
	}
}
