package story

import (
	"slices"
	"testing"

	"kstate/model"
)

func TestElectionKeepsWorstChoicesFirst(t *testing.T) {
	election := &Election{Gains: map[int32]int{}}
	decide := func(topic string, verdict model.Verdict) {
		election.addDecision(&model.Elect{TopicPartition: model.TP(topic, 0), Verdict: verdict})
	}

	// Overfill the list with routine decisions, then add four whose topics are named for their outcome.
	for range 2 * maxWorstChoices {
		decide("__consumer_offsets", model.Verdict{Leader: 1})
	}
	decide("unchanged", model.Verdict{Leader: model.NoLeader, Strategy: model.PreferredStrategy})
	decide("clean", model.Verdict{Leader: 1})
	decide("offline", model.Verdict{Leader: model.NoLeader, Strategy: model.OfflineStrategy})
	decide("unclean", model.Verdict{Leader: 1, Unclean: true})

	if got := len(election.Worst); got != maxWorstChoices {
		t.Fatalf("kept %d choices, want %d", got, maxWorstChoices)
	}
	want := []string{"unclean", "offline", "clean", "__consumer_offsets"}
	var got []string
	for _, choice := range election.Worst[:len(want)] {
		got = append(got, choice.Topic)
	}
	if !slices.Equal(got, want) {
		t.Errorf("worst choices begin with %q, want %q", got, want)
	}
	if got, want := election.Selected.Topic, "unclean"; got != want {
		t.Errorf("selected topic = %q, want %q", got, want)
	}
}
