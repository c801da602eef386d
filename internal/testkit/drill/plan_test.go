package drill

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestALineIsTheWholePlan(t *testing.T) {
	drawn := set[*verb]{}
	for seed := range uint64(200) {
		plan := Draw(seed)
		for _, p := range append(plan.smallerPlans(), plan) {
			if read, err := Parse(p.String()); err != nil || !reflect.DeepEqual(read.topics, p.topics) || !slices.Equal(read.actions, p.actions) {
				t.Fatalf("%v is read as %v: %v", p, read, err)
			}
		}
		for _, a := range plan.actions {
			drawn.add(a.verb)
		}
	}
	for _, v := range slices.Concat(faultVerbs, routineVerbs, claimVerbs) {
		if !drawn[v] {
			t.Errorf("no seed has %s", v.name)
		}
	}
}

func TestLinesThatAreNoPlan(t *testing.T) {
	for _, line := range []string{"m1=ab", "m=ab |", "m1=ax |", "m1=ab | dance", "m1=ab | kill", "m1=ab | cut:ab", "m1=ab | delete:1"} {
		if p, err := Parse(line); err == nil {
			t.Errorf("%q is read as %v", line, p)
		}
	}
}

func TestShrinkKeepsOnlyWhatTheFailureNeeds(t *testing.T) {
	plan, err := Parse("m2=abc m1=ab,dc,ca m1=b | stop:a delete:0 move:1:ab kill:d ifdown:abc")
	if err != nil {
		t.Fatal(err)
	}
	small := Shrink(plan, func(plans []Plan) int {
		return slices.IndexFunc(plans, func(p Plan) bool {
			return every([]string{"dc", "move", "kill"}, func(word string) bool { return strings.Contains(p.String(), word) })
		})
	})
	if want := "m1=dc | move:0:ab kill:d"; small.String() != want {
		t.Errorf("got %v, want %s", small, want)
	}
}
