package drill

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

// A plan describes one round of the drill in a line, "TOPICS | ACTIONS", which these tests parse and print:
//
//	a, b, c, d  brokers 1 to 4
//	m2=abc,bca  a topic with min.insync.replicas=2 and two partitions, on brokers 1,2,3 and 2,3,1
//	kill:b      an action, made of a verb and its operands: kill broker 2
//	move:1:ab   a digit is a topic's index, from 0: move the first partition of topic 1 to brokers 1,2

// A failed round is reported as a line, so the line must preserve the whole plan, shrunk or not.
func TestPlanSurvivesFormattingAndParsing(t *testing.T) {
	for seed := range uint64(200) {
		drawn := RandomPlan(seed)
		for _, want := range append(drawn.smallerPlans(), drawn) {
			got, err := Parse(want.String())
			if err != nil {
				t.Fatalf("seed %d: Parse(%q): %v", seed, want, err)
			}
			if !reflect.DeepEqual(got.topics, want.topics) || !slices.Equal(got.actions, want.actions) {
				t.Fatalf("seed %d: Parse(%q) = %q, want the same plan", seed, want, got)
			}
		}
	}
}

func TestPlansUseEveryVerb(t *testing.T) {
	used := set[*verb]{}
	for seed := range uint64(200) {
		for _, a := range RandomPlan(seed).actions {
			used.add(a.verb)
		}
	}

	for _, plan := range OnLab().ConditionPlans() {
		for _, a := range plan.actions {
			used.add(a.verb)
		}
	}

	for _, v := range slices.Concat(faultVerbs, routineVerbs, claimVerbs) {
		if !used[v] {
			t.Errorf("no plan uses the verb %s", v.name)
		}
	}
}

func TestParseRejectsInvalidLines(t *testing.T) {
	tests := []struct{ name, line string }{
		{"no bar", "m1=ab"},
		{"no min ISR", "m=ab |"},
		{"unknown broker", "m1=ax |"},
		{"unknown verb", "m1=ab | dance"},
		{"missing operand", "m1=ab | kill"},
		{"no colon between two brokers", "m1=ab | cut:ab"},
		{"unknown topic", "m1=ab | delete:1"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if plan, err := Parse(tt.line); err == nil {
				t.Errorf("Parse(%q) = %q, want an error", tt.line, plan)
			}
		})
	}
}

func TestShrinkKeepsOnlyWhatTheFailureNeeds(t *testing.T) {
	const topics = "m2=abc m1=ab,dc,ca m1=b"
	const actions = "stop:a delete:0 move:1:ab kill:d ifdown:abc"
	plan, err := Parse(topics + " | " + actions)
	if err != nil {
		t.Fatal(err)
	}
	// Pretend that a round fails if it has the partition on brokers d and c, a move and a kill.
	fails := func(p Plan) bool {
		line := p.String()
		return strings.Contains(line, "dc") && strings.Contains(line, "move") && strings.Contains(line, "kill")
	}
	firstFailing := func(candidates []Plan) int { return slices.IndexFunc(candidates, fails) }

	got := Shrink(plan, firstFailing)

	// Only that partition of the middle topic remains. The topic's index in the move has gone from 1 to 0.
	if want := "m1=dc | move:0:ab kill:d"; got.String() != want {
		t.Errorf("Shrink(%q) = %q, want %q", plan, got, want)
	}
}
