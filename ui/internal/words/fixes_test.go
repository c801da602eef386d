package words

import (
	"strings"
	"testing"

	"kstate/model"
)

func TestFixTitleCutsOnlyBetweenSteps(t *testing.T) {
	var (
		save    = model.Action{Do: "save the plan"} // it only prepares, so the description leaves it out
		abandon = model.Action{Do: "abandon the deletion", Abandons: true}
		start   = model.Action{Do: "start broker 1"}
		long    = model.Action{Do: strings.Repeat("wait ", 25) + "for it, then look again"}
	)
	tests := []struct {
		name        string
		description string
		steps       []model.Action
		want        string
	}{
		{
			name:        "short description",
			description: "start broker 1, then abandon the deletion",
			steps:       []model.Action{start, abandon},
			want:        "start broker 1, then abandon the deletion",
		},
		{
			name:        "long second step",
			description: "start broker 1, then " + long.Do,
			steps:       []model.Action{start, long},
			want:        "start broker 1, … (2 steps)",
		},
		{
			name:        "condition and preparatory step",
			description: "if it is intact, start broker 1, then " + long.Do,
			steps:       []model.Action{save, start, long},
			want:        "if it is intact, start broker 1, … (3 steps)",
		},
		{
			name:        "first step only abandons",
			description: "abandon the deletion, then start broker 1, then " + long.Do,
			steps:       []model.Action{abandon, start, long},
			want:        "abandon the deletion, then start broker 1, … (3 steps)",
		},
		{name: "single long step", description: long.Do, steps: []model.Action{long}, want: long.Do},
		{name: "no steps", description: long.Do, want: long.Do},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := FixTitle(&model.Remedy{Do: tt.description, Order: tt.steps}); got != tt.want {
				t.Errorf("FixTitle() = %q, want %q", got, tt.want)
			}
		})
	}
}
