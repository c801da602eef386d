package rules

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file finds the blockers of a topic deletion in a controller's in-memory state. Most come from a
// replica that can't be deleted. If there is none and the controller is idle, the deletion may have stalled.
// The kinds of blockers are described in known_blockers.go.

// deletionMemory holds the parts of a controller's in-memory state that affect topic deletion.
type deletionMemory struct {
	*model.View
	channels  []model.Channel
	confirmed map[model.Replica]bool // deleted according to responses that are still in the event queue

	now     int64
	isIdle  bool // the controller has no event to process
	isQuiet bool // nothing has happened for responseMillis
}

// blockersInMemory returns the blockers of a topic's deletion according to the in-memory state m.
// It mirrors the conditions under which the controller completes or retries a deletion.
// Kafka: TopicDeletionManager.resumeDeletions.
func (c *knownCluster) blockersInMemory(m *deletionMemory, topic string) []blocker {
	t := m.Topic(topic)
	found := map[blocker]bool{}
	for n, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			r, _ := p.Replica(id)
			for _, b := range c.blockersOfReplica(m, model.TP(topic, n), r) {
				found[b] = true
			}
		}
	}

	isHalted := m.IsQueued(topic) && m.TopicsIneligibleForDeletion.Has(topic) && needsDeletionRetry(t)
	if isHalted && m.IneligibleReason(topic) == model.ReassignmentInProgress {
		for n, p := range t.Partitions() {
			// Check the znodes too, because Kafka keeps the reassignment mark of an earlier topic.
			tp := model.TP(topic, n)
			if p.Reassigning && c.view.IsBeingReassigned(tp) {
				found[blocker{kind: movingPartition, partition: tp}] = true
			}
		}
	}

	// If nothing is in the way and yet the controller has nothing to do, the deletion has stalled.
	if len(found) == 0 && m.isIdle && t != nil && !c.hasUnnoticedHost(m, t) {
		switch {
		case isHalted:
			found[blocker{kind: leftoverMark, reason: m.IneligibleReason(topic), onlyInMemory: true}] = true
		case m.TopicsWithDeletionStarted.Has(topic) && t.ReplicaCounts[model.ReplicaDeletionStarted] == 0:
			// No response is pending, and Kafka schedules no retry.
			found[blocker{kind: failedEvent, onlyInMemory: true}] = true
		}
	}
	return slices.SortedFunc(maps.Keys(found), blocker.compare)
}

// needsDeletionRetry reports whether some replica of t is neither deleted nor being deleted. If there is
// none, the pending responses complete the deletion even if the topic is ineligible.
func needsDeletionRetry(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			r, _ := p.Replica(id)
			if r.State != model.ReplicaDeletionStarted && r.State != model.ReplicaDeletionSuccessful {
				return true
			}
		}
	}
	return false
}

// hasUnnoticedHost reports whether a broker with a replica of t has registered, and the controller has
// yet to notice.
func (c *knownCluster) hasUnnoticedHost(m *deletionMemory, t *model.Topic) bool {
	for _, p := range t.Partitions() {
		for _, id := range p.Assignment.Replicas {
			if c.view.IsLive(id) && !m.IsLiveOrShuttingDown(id) {
				return true
			}
		}
	}
	return false
}

// blockersOfReplica returns the blockers that keep the controller from deleting one replica of tp.
func (c *knownCluster) blockersOfReplica(m *deletionMemory, tp model.TopicPartition, r model.ReplicaStatus) []blocker {
	id := r.Broker
	awaitsResponse := r.State == model.ReplicaDeletionStarted
	isConfirmed := awaitsResponse && m.confirmed[model.Replica{TopicPartition: tp, Broker: id}]
	if r.State == model.ReplicaDeletionSuccessful || isConfirmed {
		return nil
	}

	var list []blocker
	if r.DeletionError != model.ErrNone {
		list = append(list, blocker{kind: failedReplica, broker: id, partition: tp, onlyInMemory: true})
	}

	channel := m.channelTo(id)
	nothingInFlight := m.isIdle && m.isQuiet && channel.Connected && channel.Depth == 0
	staysOnline := r.State == model.OnlineReplica && m.isIdle && m.TopicsWithDeletionStarted.Has(tp.Topic)
	switch {
	case !c.view.IsLiveOrShuttingDown(id) && c.view.ShowsWhoIsDown():
		return append(list, blocker{kind: downHost, broker: id})
	case r.OfflineDir || c.view.OnOfflineDir(id, tp):
		return append(list, blocker{kind: failedHostDir, broker: id, onlyInMemory: !c.view.OnOfflineDir(id, tp)})
	case !awaitsResponse && slices.Contains(m.ShuttingDown(), id):
		return append(list, blocker{kind: stoppingHost, broker: id, onlyInMemory: true})
	case awaitsResponse && channel.Silent(m.now) > 0:
		return append(list, blocker{kind: silentHost, broker: id, onlyInMemory: true})
	case awaitsResponse && nothingInFlight:
		return append(list, blocker{kind: unconfirmedReplica, broker: id, partition: tp, onlyInMemory: true})
	case staysOnline && c.isKnownToBeAbsent(znode.TopicPartitionStatePath(tp)):
		return append(list, blocker{kind: missingState, partition: tp, onlyInMemory: true})
	}
	return list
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

// responseMillis is how long a response may take to get from a broker's channel to the event queue.
const responseMillis = 1000

// deletionMemoryOf returns the state of the controller in frame shown, which is inferred unless that
// controller is kstate's own.
func deletionMemoryOf(shown *frame.Frame) deletionMemory {
	quietMillis := quietTime(shown)
	m := deletionMemory{
		View:     shown.Cluster(),
		channels: shown.Channels,
		now:      shown.Now,
		isQuiet:  quietMillis >= responseMillis,
	}

	if shown.Controller.Self {
		m.isIdle = !hasWork(shown)
		m.confirmed = confirmedInQueue(shown)
	} else {
		// The inferred steps lag behind the znodes, so it takes a long silence to show idleness.
		m.isIdle = quietMillis >= model.SilentAfter && shown.Past == nil
	}
	return m
}

// quietTime returns the number of milliseconds for which the controller had been inactive as of
// frame shown, measured from the previous history record. It returns 0 if shown is a past frame in which a
// broker's response is just arriving.
func quietTime(shown *frame.Frame) int64 {
	history := shown.History
	position := shown.NextRecord()
	if position <= history.First || position > history.End() {
		return shown.Now // there is no previous record
	}

	if position < history.End() {
		if _, isResponse := history.Record(position).Input.(*model.Responded); isResponse {
			return 0
		}
	}
	return shown.Now - history.Record(position-1).At
}
