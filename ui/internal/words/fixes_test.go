package words

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestFixTitleCutsOnlyBetweenSteps(t *testing.T) {
	var (
		save    = model.Action{Do: "save the plan"} // it only prepares, so the sentence leaves it out
		abandon = model.Action{Do: "abandon the deletion", Abandons: true}
		start   = model.Action{Do: "start broker 1"}
		long    = model.Action{Do: strings.Repeat("wait ", 25) + "for it, then look again"}
	)
	title := func(do string, order ...model.Action) string { return FixTitle(&model.Remedy{Do: do, Order: order}) }
	both := start.Do + ", then " + long.Do
	for _, c := range []struct{ got, want string }{
		{title("start broker 1, then abandon the deletion", start, abandon), "start broker 1, then abandon the deletion"},
		{title(both, start, long), "start broker 1, … (2 steps)"},
		{title("if it is intact, "+both, save, start, long), "if it is intact, start broker 1, … (3 steps)"},
		{title(abandon.Do+", then "+both, abandon, start, long), "abandon the deletion, then start broker 1, … (3 steps)"},
		{title(long.Do, long), long.Do},
		{title(long.Do), long.Do},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
