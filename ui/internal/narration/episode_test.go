package narration

import (
	"testing"

	"kstate/model"
)

func TestOldReplicasAreCountedOnceAtTheEndOfAMove(t *testing.T) {
	e := &model.Episode{
		Event:   &model.AlterPartitionReceived{},
		Effects: []model.Effect{{Step: &model.MoveReplica{To: model.ReplicaDeletionStarted}, Count: 26, Brokers: []int32{1}}},
		ISRChanges: []model.ISRChange{
			{Broker: 3, Adding: true, Count: 26},
			{Broker: 1, Left: true, Count: 15},
			{Broker: 2, Left: true, Count: 1},
		},
	}
	if got, want := EpisodeTitle(e), "broker 3 joined 26 ISRs, broker 2 left 1 ISR"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestANewAddressOfABrokerIsNamed(t *testing.T) {
	b := model.Broker{ID: 1, Endpoints: []model.Endpoint{{Host: "spare", Port: 9092}}}
	e := &model.Episode{
		Event:     &model.BrokerChange{},
		Effects:   []model.Effect{{Step: &model.Link{Broker: b, Up: true}, Count: 1, Brokers: []int32{1}}},
		Relocated: []model.Broker{b},
	}
	if got, want := EpisodeTitle(e), "broker 1 came up; broker 1 has a new address, spare:9092"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
