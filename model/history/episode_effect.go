package history

import (
	"maps"
	"slices"

	"kstate/model"
)

// An Effect summarizes all the steps of one kind in an Episode, such as all transitions between the
// same two states.
type Effect struct {
	Step    model.Step // the first of the steps; a Send or Call is stored without its contents
	Count   int        // number of steps or, for ZooKeeper writes, of operations
	Brokers []int32    // sorted IDs of the brokers whose replicas, requests or links are involved

	SeveralTopics bool // the partitions that changed state belong to more than one topic

	Inferred bool // at least one of the steps was inferred and is uncertain

	kind effectKind

	// topicNames holds the topics whose replicas changed state. Only the History may use it, and it is
	// discarded once the episode can no longer grow.
	topicNames map[string]bool
}

// addStep adds the step in r, which must be of x's kind.
func (x *Effect) addStep(r *Record) {
	if call, ok := r.Step.(*model.Call); ok {
		x.Count += len(call.Ops)
	} else {
		x.Count++
	}
	x.Inferred = x.Inferred || r.Inferred

	switch s := r.Step.(type) {
	case *model.MovePartition:
		if s.Topic != x.Step.(*model.MovePartition).Topic {
			x.SeveralTopics = true
		}
	case *model.MoveReplica:
		x.addTopic(s.Topic)
		x.addBroker(s.Broker)
	case *model.RefuseReplica:
		x.addBroker(s.Broker)
	case *model.Link:
		x.addBroker(s.Broker.ID)
	case *model.Send:
		x.addBroker(s.Broker)
	}
}

// merge adds the steps of another effect, which must be of x's kind.
func (x *Effect) merge(other *Effect) {
	x.Count += other.Count
	x.Inferred = x.Inferred || other.Inferred
	for _, id := range other.Brokers {
		x.addBroker(id)
	}

	// Every snapshot of the history merges the open episode again, so avoid copying its topics if possible.
	if x.topicNames == nil {
		x.topicNames = other.topicNames
	} else {
		maps.Copy(x.topicNames, other.topicNames)
	}

	if move, ok := other.Step.(*model.MovePartition); ok {
		if other.SeveralTopics || move.Topic != x.Step.(*model.MovePartition).Topic {
			x.SeveralTopics = true
		}
	}
}

func (x *Effect) addTopic(topic string) {
	if x.topicNames == nil {
		x.topicNames = map[string]bool{}
	}
	x.topicNames[topic] = true
}

// addBroker inserts id into x.Brokers, unless it is model.NoBroker or already there.
func (x *Effect) addBroker(id int32) {
	i, found := slices.BinarySearch(x.Brokers, id)
	if found || id == model.NoBroker {
		return
	}
	// Clip forces a copy, because a snapshot may share the old slice.
	x.Brokers = slices.Insert(slices.Clip(x.Brokers), i, id)
}
