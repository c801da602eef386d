package finding

import (
	"slices"
	"testing"
)

func TestLeastHarmFirstPutsHarmlessRetreatBeforeAnyHarm(t *testing.T) {
	ordered := []Remedy{
		{Do: "fix"},
		{Do: "retreat", Retreat: true},
		{Do: "fix that stops writes", Harm: HarmsWrites},
		{Do: "retreat that stops writes", Harm: HarmsWrites, Retreat: true},
		{Do: "fix that loses records", Loses: []string{"t-0"}},
		{Do: "retirement", Kind: RetireBroker, Retreat: true},
	}

	for i, better := range ordered {
		for _, worse := range ordered[i+1:] {
			if LeastHarmFirst(better, worse) >= 0 || LeastHarmFirst(worse, better) <= 0 {
				t.Errorf("%q does not come before %q", better.Do, worse.Do)
			}
		}
	}
}

func TestHarmlessRetreatOfAnEffectComesBeforeHarmfulFixOfItsCause(t *testing.T) {
	restart := Remedy{Do: "restart", Harm: HarmsWrites}
	otherwise := Remedy{Do: "otherwise"}
	cancel := Remedy{Do: "cancel", Retreat: true}
	group := causeGroup{
		cause:   &Cause{Remedies: []Remedy{restart, otherwise}},
		effects: []*Cause{{Remedies: []Remedy{cancel}}},
	}

	var got []string
	for _, remedy := range group.remedies() {
		got = append(got, remedy.Do)
	}

	if want := []string{"cancel", "restart", "otherwise"}; !slices.Equal(got, want) {
		t.Errorf("got the remedies %q, want %q", got, want)
	}
}
