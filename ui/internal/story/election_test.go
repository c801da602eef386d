package story

import (
	"slices"
	"testing"

	"kstate/model"
)

func TestElectionKeepsTheWorstChoicesFirst(t *testing.T) {
	e := &Election{Gains: map[int32]int{}}
	add := func(topic string, v model.Verdict) {
		e.addDecision(&model.Elect{TopicPartition: model.TP(topic, 0), Verdict: v})
	}
	for range 2 * maxWorstChoices {
		add("__consumer_offsets", model.Verdict{Leader: 1})
	}
	add("unchanged", model.Verdict{Leader: model.NoLeader, Strategy: model.PreferredStrategy})
	add("clean", model.Verdict{Leader: 1})
	add("offline", model.Verdict{Leader: model.NoLeader, Strategy: model.OfflineStrategy})
	add("unclean", model.Verdict{Leader: 1, Unclean: true})
	var got []string
	for _, c := range e.Worst[:4] {
		got = append(got, c.Topic)
	}
	if !slices.Equal(got, []string{"unclean", "offline", "clean", "__consumer_offsets"}) || len(e.Worst) != maxWorstChoices || e.Selected.Topic != "unclean" {
		t.Errorf("%d choices begin with %v, and %s is selected", len(e.Worst), got, e.Selected.Topic)
	}
}
