package debugger_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"kstate/internal/debug/debugger"
	"kstate/model"
)

func TestMethodWithoutAStopLeadsToOneThatWorks(t *testing.T) {
	table, err := os.ReadFile("../../query/nearest_stops.txt")
	if err != nil {
		t.Fatal(err)
	}
	set := func(when string) error {
		return new(debugger.Breakpoints).Set(model.SetBreakpoint{Breakpoint: model.Breakpoint{When: when}})
	}
	for line := range strings.Lines(string(table)) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		if err := set(words[0]); err != nil {
			t.Errorf("%s: %v", words[0], err)
		}
		for _, method := range words[1:] {
			if err := set("method=" + method); !strings.HasSuffix(fmt.Sprint(err), "the nearest stop is "+words[0]) {
				t.Errorf("%s: %v", method, err)
			}
		}
	}
}
