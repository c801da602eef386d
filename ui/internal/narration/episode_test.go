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

func TestEventsNameTheControllersBroker(t *testing.T) {
	h := model.NewHistory(0)
	for _, path := range []string{model.ControllerPath, model.BrokerIDPath(2)} {
		r := model.Record{Input: &model.ZnodeSeen{Path: path}}
		r.Keep(model.Znode{Path: path}, model.Znode{Path: path, Missing: true})
		h.Append(r)
	}
	event := model.QueuedEvent{Seq: 1, Event: &model.Startup{}}
	for _, step := range []model.Step{&model.Begin{Event: event}, &model.Link{Broker: model.Broker{ID: 1}, Up: true}, &model.End{Event: event}} {
		h.Append(model.Record{EventSeq: 1, Step: step})
	}
	if title := EpisodeTitle(h.Snapshot().Episodes.At(0)); title != "broker 2 went down; controller elected" {
		t.Error(title)
	}
}
