package words

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/command"
)

// newLeaderPlan returns a plan for the given number of partitions of the topic orders. Broker 1
// remains the leader of partition 0, and hands the others over to broker 2.
func newLeaderPlan(partitions int32) *command.Plan {
	plan := &command.Plan{Leaders: &command.LeaderPlan{}}
	plan.Expect = []command.Expectation{
		{Text: "no data is copied"},
		command.ExpectationFor(model.TP("orders", 1), "leader 1 -> 2"),
		{Kind: command.OmittedExpectation, Text: "and more"},
	}
	for n := range partitions {
		change := command.LeaderChange{TopicPartition: model.TP("orders", n), OldLeader: 1, Leader: 2}
		plan.Leaders.Changes = append(plan.Leaders.Changes, change)
	}
	plan.Leaders.Changes[0].Leader = 1
	return plan
}

func TestExpectedByTopicSummarizesManyPartitions(t *testing.T) {
	want := []command.Expectation{{Text: "no data is copied"}, {Text: "orders: 10 new leaders, 1 unchanged"}}
	if got := ExpectedByTopic(newLeaderPlan(11)); !slices.Equal(got, want) {
		t.Errorf("ExpectedByTopic() = %q, want %q", got, want)
	}
}

// A summary would hide which partitions may lose records, and a short list needs none.
func TestExpectedByTopicSkipsRiskyAndShortPlans(t *testing.T) {
	risky := newLeaderPlan(11)
	risky.Risk = command.MayLoseData
	unclean := newLeaderPlan(11)
	unclean.Leaders.Changes[10].Unclean = true

	tests := []struct {
		name string
		plan *command.Plan
	}{
		{"risky", risky},
		{"unclean", unclean},
		{"short", newLeaderPlan(10)},
		{"no leaders", &command.Plan{}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := ExpectedByTopic(tt.plan); got != nil {
				t.Errorf("ExpectedByTopic() = %q, want nil", got)
			}
		})
	}
}
