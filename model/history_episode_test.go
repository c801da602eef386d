package model

import (
	"slices"
	"testing"
)

// An episode counts all its steps, also those that the history has dropped, and a snapshot of it does
// not change.
func TestEpisodes(t *testing.T) {
	h := NewHistory(10)
	step := func(s Step) { h.Append(Record{Step: s}) }
	step(&Begin{QueuedEvent{Event: &TopicChange{}}})
	step(&Call{Ops: []Op{{Kind: OpGet}}})
	step(&End{})
	step(&Begin{QueuedEvent{Event: &BrokerChange{}}})
	step(&MoveReplica{Replica: Replica{Broker: 3}, From: OnlineReplica, To: OfflineReplica})
	early := h.Snapshot().Episodes
	h.Append(Record{Input: &Remarked{Text: "meanwhile"}})
	for range 999 {
		step(&MoveReplica{Replica: Replica{Broker: 2}, From: OnlineReplica, To: OfflineReplica})
	}
	step(&End{})
	all := h.Snapshot().Episodes
	if all.Len() != 2 || all.At(1).Input.String() != "meanwhile" {
		t.Fatalf("episodes %+v", all)
	}
	if e := all.At(0); e.First != 3 || e.Last != 1005 || len(e.Effects) != 1 || e.Effects[0].Count != 1000 || !slices.Equal(e.Effects[0].Brokers, []int32{2, 3}) {
		t.Errorf("the episode is %+v", e)
	}
	if x := early.At(0).Effects[0]; x.Count != 1 || !slices.Equal(x.Brokers, []int32{3}) {
		t.Errorf("the snapshot has changed: %+v", x)
	}
	for range 10 * episodesKept {
		h.Append(Record{Input: &Remarked{}})
	}
	if all := h.Snapshot().Episodes; all.Len() > 2*episodesKept || all.Len()+all.Dropped != 10*episodesKept+2 {
		t.Errorf("%d episodes are kept, and %d dropped", all.Len(), all.Dropped)
	}
}
