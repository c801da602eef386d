package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/frame"
)

// deletionMemory holds the parts of a controller's in-memory state that affect topic deletion.
type deletionMemory struct {
	*model.View
	channels  []model.Channel        // the controller's request queues, one for each broker
	confirmed map[model.Replica]bool // deleted according to responses that are still in the event queue
	now       int64                  // in Unix milliseconds

	// An idle controller may still have a response on its way to the event queue. A quiet one has done
	// nothing for long enough to rule that out.
	isIdle  bool // the controller has no event to process
	isQuiet bool // nothing has happened for responseMillis
}

// responseMillis is how long a response may take to get from a broker's channel to the event queue.
const responseMillis = 1000

// deletionMemoryOf returns the controller's state in the frame that the dashboard shows. If the controller
// is a broker rather than kstate itself, that state is inferred from changes to the znodes.
func deletionMemoryOf(shown *frame.Frame) deletionMemory {
	quietMillis := controllerQuietMillis(shown)
	m := deletionMemory{
		View:     shown.Cluster(),
		channels: shown.Channels,
		now:      shown.Now,
		isQuiet:  quietMillis >= responseMillis,
	}

	if shown.Controller.Self {
		m.isIdle = !ownControllerHasWork(shown)
		m.confirmed = deletionsConfirmedInQueue(shown)
	} else {
		// The inferred state lags behind the znodes, so it takes a long silence to show idleness.
		showsPresent := shown.Past == nil
		m.isIdle = showsPresent && quietMillis >= model.SilentAfter
	}
	return m
}

// controllerQuietMillis returns how long the controller had been inactive at the time of the frame,
// measured from the previous history record.
func controllerQuietMillis(shown *frame.Frame) int64 {
	history := shown.History
	next := shown.NextRecord()
	hasPrevious := history.First < next && next <= history.End()
	if !hasPrevious {
		return shown.Now // as if it had been inactive since time 0
	}

	// In a frame from the past, a broker's response may be just about to arrive.
	if next < history.End() {
		if _, isResponse := history.Record(next).Input.(*model.Responded); isResponse {
			return 0
		}
	}
	return shown.Now - history.Record(next-1).At
}

// unansweredHosts returns the sorted IDs of the brokers that have been asked to delete replicas of topic,
// and have not responded yet.
func (m *deletionMemory) unansweredHosts(topic string) []int32 {
	t := m.Topic(topic)
	if t == nil || t.ReplicaCounts[model.ReplicaDeletionStarted] == 0 {
		return nil
	}

	unconfirmed := map[int32]bool{}
	for n, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			status, _ := p.Replica(id)
			replica := model.Replica{TopicPartition: model.TP(topic, n), Broker: id}
			if status.State == model.ReplicaDeletionStarted && !m.confirmed[replica] {
				unconfirmed[id] = true
			}
		}
	}

	// A broker with an empty channel has responded, even if it has confirmed nothing.
	hasResponded := func(id int32) bool { return m.channelTo(id).Depth == 0 }
	return slices.DeleteFunc(sortedKeys(unconfirmed), hasResponded)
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
