package words

import (
	"strings"
	"testing"

	"kstate/model/finding"
)

func TestFixTitleCutsOnlyBetweenSteps(t *testing.T) {
	var (
		save    = finding.Action{Do: "save the plan"} // it only prepares, so the description leaves it out
		abandon = finding.Action{Do: "abandon the deletion", Abandons: true}
		start   = finding.Action{Do: "start broker 1"}
		long    = finding.Action{Do: strings.Repeat("wait ", 25) + "for it, then look again"}
	)
	tests := []struct {
		name        string
		description string
		steps       []finding.Action
		want        string
	}{
		{
			name:        "short description",
			description: "start broker 1, then abandon the deletion",
			steps:       []finding.Action{start, abandon},
			want:        "start broker 1, then abandon the deletion",
		},
		{
			name:        "long second step",
			description: "start broker 1, then " + long.Do,
			steps:       []finding.Action{start, long},
			want:        "start broker 1, … (2 steps)",
		},
		{
			name:        "condition and preparatory step",
			description: "if it is intact, start broker 1, then " + long.Do,
			steps:       []finding.Action{save, start, long},
			want:        "if it is intact, start broker 1, … (3 steps)",
		},
		{
			name:        "first step only abandons",
			description: "abandon the deletion, then start broker 1, then " + long.Do,
			steps:       []finding.Action{abandon, start, long},
			want:        "abandon the deletion, then start broker 1, … (3 steps)",
		},
		{name: "single long step", description: long.Do, steps: []finding.Action{long}, want: long.Do},
		{name: "no steps", description: long.Do, want: long.Do},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := FixTitle(&finding.Remedy{Do: tt.description, Order: tt.steps}); got != tt.want {
				t.Errorf("FixTitle() = %q, want %q", got, tt.want)
			}
		})
	}
}
