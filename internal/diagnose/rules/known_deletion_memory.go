package rules

import (
	"iter"
	"slices"

	"kstate/model"
	"kstate/model/frame"
)

// This file reads how far a controller has got with deleting topics, and whether it is still at work.

// deletionMemory holds the parts of a controller's in-memory state that affect topic deletion.
type deletionMemory struct {
	view      *model.View            // the brokers, topics and deletions, as the controller sees them
	channels  []model.Channel        // the controller's request queues, one for each broker
	confirmed map[model.Replica]bool // deleted according to responses that are still in the event queue
	activity  controllerActivity
	now       int64 // in Unix milliseconds
}

// deletionMemoryOf returns the controller's state in the frame that the dashboard shows. If the controller
// is a broker rather than kstate itself, that state is inferred from changes to the znodes.
func deletionMemoryOf(shown *frame.Frame) *deletionMemory {
	m := &deletionMemory{view: shown.Cluster(), channels: shown.Channels, now: shown.Now}

	kstateIsController := shown.Controller.Self
	if kstateIsController {
		m.activity = ownControllerActivity(shown)
		m.confirmed = deletionsConfirmedInQueue(shown)
	} else {
		m.activity = observedControllerActivity(shown)
	}
	return m
}

// A controllerActivity says whether a controller has work to do.
type controllerActivity uint8

const (
	controllerMayBeBusy   controllerActivity = iota
	controllerBrieflyIdle                    // it has no event to process, but a response may be on its way
	controllerLongIdle                       // it has been idle for long enough to rule that out
)

// isIdle reports whether the controller has no event to process, for however short a time.
func (m *deletionMemory) isIdle() bool { return m.activity != controllerMayBeBusy }

// ownControllerActivity returns the activity of kstate's own controller, whose event queue is known.
func ownControllerActivity(shown *frame.Frame) controllerActivity {
	// A response may take this long to get from a broker's channel to the event queue.
	const responseMillis = 1000

	switch {
	case ownControllerHasWork(shown):
		return controllerMayBeBusy
	case shown.Now-controllerLastActiveAt(shown) < responseMillis:
		return controllerBrieflyIdle
	}
	return controllerLongIdle
}

// observedControllerActivity returns the activity of a broker that is the controller. Its inferred state lags
// behind the znodes, so it counts as idle only after the time in which any working broker would have responded.
func observedControllerActivity(shown *frame.Frame) controllerActivity {
	showsPresent := shown.Past == nil
	if showsPresent && shown.Now-controllerLastActiveAt(shown) >= model.SilentAfter {
		return controllerLongIdle
	}
	return controllerMayBeBusy
}

// controllerLastActiveAt returns the time of the last history record before the frame, in Unix milliseconds,
// or 0 if there is none.
func controllerLastActiveAt(shown *frame.Frame) int64 {
	history := shown.History
	isRecorded := func(number int) bool { return history.First <= number && number < history.End() }

	next := shown.NextRecord()
	previous := next - 1
	if !isRecorded(previous) {
		return 0
	}

	// In a frame from the past, a broker's response may be just about to arrive. That counts as activity.
	if isRecorded(next) {
		if _, isResponse := history.Record(next).Input.(*model.Responded); isResponse {
			return shown.Now
		}
	}
	return history.Record(previous).At
}

// brokersYetToRespond returns the sorted IDs of the brokers that have been asked to delete replicas of topic,
// and have not responded.
func (m *deletionMemory) brokersYetToRespond(topic string) []int32 {
	t := m.view.Topic(topic)
	if t == nil || t.ReplicaCounts[model.ReplicaDeletionStarted] == 0 {
		return nil
	}

	asked := map[int32]bool{}
	for tp, r := range assignedReplicaStatuses(t) {
		if r.State == model.ReplicaDeletionStarted && !m.isDeleted(tp, r) {
			asked[r.Broker] = true
		}
	}

	// A broker with an empty channel has responded, even if its response has left out some replicas.
	hasResponded := func(id int32) bool { return m.channelTo(id).Depth == 0 }
	return slices.DeleteFunc(sortedKeys(asked), hasResponded)
}

// isDeleted reports whether a broker has confirmed that it deleted its replica r of tp.
func (m *deletionMemory) isDeleted(tp model.TopicPartition, r model.ReplicaStatus) bool {
	if r.State == model.ReplicaDeletionStarted {
		return m.confirmed[model.Replica{TopicPartition: tp, Broker: r.Broker}]
	}
	return r.State == model.ReplicaDeletionSuccessful
}

// channelTo returns the controller's channel to a broker, or the zero Channel if there is none.
func (m *deletionMemory) channelTo(broker int32) model.Channel {
	for _, channel := range m.channels {
		if channel.Broker == broker {
			return channel
		}
	}
	return model.Channel{}
}

// deletionsConfirmedInQueue returns the replicas whose brokers have responded to a deletion, in responses that the
// controller hasn't processed yet. A replica maps to true if the response confirms that it was deleted.
func deletionsConfirmedInQueue(current *frame.Frame) map[model.Replica]bool {
	events := current.Queue
	if running := current.Event; running != nil {
		events = append([]model.QueuedEvent{*running}, events...)
	}

	confirmed := map[model.Replica]bool{}
	for _, queued := range events {
		switch event := queued.Event.(type) {
		case *model.BrokerChange:
			// This event fails the deletion on dead brokers, so their later responses won't count.
			return confirmed
		case *model.TopicDeletionStopReplicaResponseReceived:
			for _, p := range event.Partitions {
				replica := model.Replica{TopicPartition: p.TopicPartition, Broker: event.Broker}
				confirmed[replica] = event.Error == model.ErrNone && p.Error == model.ErrNone
			}
		}
	}
	return confirmed
}

// assignedReplicaStatuses yields the partition and status of each of t's assigned replicas.
func assignedReplicaStatuses(t *model.Topic) iter.Seq2[model.TopicPartition, model.ReplicaStatus] {
	return func(yield func(model.TopicPartition, model.ReplicaStatus) bool) {
		for n, p := range t.Partitions() {
			for _, id := range p.Assignment.Replicas {
				status, _ := p.Replica(id)
				if !yield(model.TP(t.Name, n), status) {
					return
				}
			}
		}
	}
}
