package facts

import (
	"fmt"
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/frame"
)

// These tests check the order of the topic and partition lists. In newIncidentFrame (see
// fixtures_test.go), orders-2 is offline, ledger-1 rejects acks=all, the topic old is being deleted,
// and orders-1 and ledger-0 are under-replicated.

func TestTopicsAreWorstFirstAndInternalLast(t *testing.T) {
	var got []string
	for topic := range WorstFirst(newIncidentFrame()).All {
		got = append(got, topic.Name)
	}

	want := []string{"orders", "ledger", "old", "clicks", "__consumer_offsets"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPartitionsAreWorstFirst(t *testing.T) {
	orders0Offline := newFrame(map[string][]testPartition{"orders": {leaderless, fullISR, fullISR, fullISR}}, "orders")
	otherTopics := newFrame(map[string][]testPartition{"a": {fullISR}, "b": {fullISR, fullISR}})
	tests := []struct {
		name   string
		ranked *frame.Frame // the frame from which the ranking is made
		shown  *frame.Frame // the same or a later frame, whose partitions are listed
		want   string
	}{
		{
			name:   "offline, rejecting, deleted, under-replicated, healthy",
			ranked: newIncidentFrame(),
			shown:  newIncidentFrame(),
			want:   "[orders-2 ledger-1 old-0 orders-1 ledger-0 orders-0 clicks-0 clicks-1 __consumer_offsets-0]",
		},
		{
			name:   "a later failure moves no row",
			ranked: newIncidentFrame(),
			shown:  orders0Offline,
			want:   "[orders-2 orders-1 orders-0 orders-3]",
		},
		{name: "all ranked topics are gone", ranked: newIncidentFrame(), shown: otherTopics, want: "[a-0 b-0 b-1]"},
		{name: "no health assessment yet", ranked: &frame.Frame{}, shown: otherTopics, want: "[a-0 b-0 b-1]"},
		{name: "no topics", ranked: newIncidentFrame(), shown: newFrame(nil), want: "[]"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := listPartitions(t, tt.shown, RankPartitions(tt.ranked))
			if fmt.Sprint(got) != tt.want {
				t.Errorf("got %v, want %s", got, tt.want)
			}
		})
	}
}

// listPartitions returns the frame's partitions in list order. It checks that stepping forwards,
// stepping backwards, AllPartitions and Compare agree on that order.
func listPartitions(t *testing.T, f *frame.Frame, ranking *PartitionRanking) []model.TopicPartition {
	t.Helper()
	source := PartitionSource{View: f.View, Ranking: ranking}

	var backwards, forwards, iterated []model.TopicPartition
	for tp, ok := source.Last(); ok; tp, ok = source.Before(tp) {
		backwards = append(backwards, tp)
	}
	slices.Reverse(backwards)
	for tp, ok := source.First(); ok; tp, ok = source.After(tp) {
		forwards = append(forwards, tp)
	}
	for tp := range AllPartitions(f, ranking) {
		iterated = append(iterated, tp)
	}

	if !slices.Equal(backwards, forwards) {
		t.Errorf("stepping backwards gives the order %v, want %v", backwards, forwards)
	}
	if !slices.Equal(iterated, forwards) {
		t.Errorf("AllPartitions gives the order %v, want %v", iterated, forwards)
	}
	if !slices.IsSortedFunc(forwards, source.Compare) {
		t.Errorf("Compare disagrees with the order %v", forwards)
	}
	return forwards
}
