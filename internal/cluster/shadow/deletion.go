package shadow

import (
	"maps"
	"slices"

	"kstate/engine"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// The engine (the tracker's copy of the controller) can miss any part of a topic's deletion: it may
// restart in the middle, or learn of the request only when the topic is gone. So a ledger, which
// outlives the engines, remembers how far each deletion has been reported. Once a topic is gone,
// the ledger reports whatever steps are left. deletion_steps.go works out those steps.

// lateRequestMillis is how long a topic that has vanished stays tracked, in case its deletion
// request is seen late.
const lateRequestMillis = 300_000

// A deletionLedger tracks which steps of each topic deletion have been reported and fills in the
// missing ones. The zero value is an empty ledger.
type deletionLedger struct {
	topics map[string]*deletion
	due    topicSet // topics whose deletion may have finished since the last call to finishDue
}

// A deletion records the progress that has been reported for one topic deletion. It is also used
// for a topic whose znodes are disappearing without a deletion request.
type deletion struct {
	// The topic's znode.
	czxid      int64  // distinguishes it from a later topic of the same name
	assignment []byte // its last known data

	// Times are in Unix milliseconds.
	trackedSince int64
	goneAt       int64 // when the ledger found the topic gone; 0 until then

	// The evidence that the controller deleted the topic, rather than somebody by hand.
	requested   bool           // a deletion request was seen, and was not withdrawn
	seenBrokers map[int32]bool // the brokers that were registered at some time during the deletion

	// The controller's state according to the reported steps.
	queued     bool // the topic is in topicsToBeDeleted
	partitions map[model.TopicPartition]model.PartitionState
	replicas   map[model.Replica]model.ReplicaState
}

// deletionEvidence holds the parts of the tracker's state that a deletionLedger needs.
type deletionEvidence struct {
	now     int64          // Unix milliseconds
	tree    *znodes.Tree   // the znodes as the engine sees them
	changes *changeQueue   // later changes, which are not in the tree yet
	engine  *engine.Engine // nil if none is running

	// reportMissed receives the last steps of a finished deletion, if the engine has not taken them.
	reportMissed func([]model.Record)
}

// track returns the ledger entry for topic's deletion, creating it if necessary. It returns nil if
// the topic neither exists nor is already tracked.
func (l *deletionLedger) track(e deletionEvidence, topic string) *deletion {
	node := e.tree.Find(model.TopicPath(topic))
	existing := l.topics[topic]
	if node == nil || (existing != nil && existing.czxid == node.Czxid) {
		return existing
	}

	// An existing entry belongs to an earlier topic of the same name.
	l.finish(e, topic)

	d := &deletion{
		czxid:        node.Czxid,
		assignment:   node.Data,
		trackedSince: e.now,
		requested:    e.tree.Find(model.DeleteTopicPath(topic)) != nil,
		seenBrokers:  map[int32]bool{},
		partitions:   map[model.TopicPartition]model.PartitionState{},
		replicas:     map[model.Replica]model.ReplicaState{},
	}
	d.addRegisteredBrokers(e.tree)
	if e.engine != nil {
		d.copyStates(e.engine.View(), topic)
	}

	if l.topics == nil {
		l.topics = map[string]*deletion{}
	}
	l.topics[topic] = d
	return d
}

// recordChange updates the ledger for p. It must be called for every change, before the change is
// applied to the tree.
func (l *deletionLedger) recordChange(e deletionEvidence, p *pendingChange) {
	if p.ref.Kind == model.BrokerZnode {
		for topic, d := range l.topics {
			d.seenBrokers[p.ref.Broker] = true
			l.due.add(topic)
		}
		return
	}

	topic := p.ref.Topic
	d := l.topics[topic]
	switch {
	case p.ref.Kind == model.DeleteTopicZnode:
		l.recordRequestChange(e, p)
	case p.removesPartOf(topic):
		l.track(e, topic)
	case d != nil && p.ref.Kind == model.TopicZnode && p.Znode.Stat.Czxid == d.czxid:
		d.assignment = p.Znode.Data
	}

	if l.topics[topic] != nil {
		l.due.add(topic)
	}
}

// recordRequestChange updates the ledger for p, which writes or removes a deletion request.
func (l *deletionLedger) recordRequestChange(e deletionEvidence, p *pendingChange) {
	topic := p.ref.Topic
	d := l.topics[topic]
	if d == nil || p.requestsDeletion() {
		d = l.track(e, topic)
	}
	if d == nil {
		return // there is no such topic
	}

	// A request was withdrawn if it disappears without any sign that the controller acts on it.
	withdrawn := p.Znode.Missing && !d.queued && !d.isGone(e.tree, topic) && !e.changes.removesPartOf(topic)
	d.requested = !withdrawn
}

// resync marks every tracked deletion for rechecking after the tree has been reloaded, since any
// number of changes may have been missed.
func (l *deletionLedger) resync(tree *znodes.Tree) {
	for topic, d := range l.topics {
		d.addRegisteredBrokers(tree)
		l.due.add(topic)
	}
}

// finishDue calls finish for each deletion that may have completed since the last call. It must not
// be called while the engine is handling an event, because that event's steps may not have been
// reported yet.
func (l *deletionLedger) finishDue(e deletionEvidence) {
	if len(l.due) == 0 {
		return
	}
	for _, topic := range slices.Sorted(maps.Keys(l.due)) {
		l.finish(e, topic)
	}
	clear(l.due)
}

// finish reports the remaining steps of topic's deletion, provided that the topic is gone and the
// controller could have deleted it. If the topic disappeared without explanation, the ledger keeps
// it for a while in case its deletion request arrives late.
func (l *deletionLedger) finish(e deletionEvidence, topic string) {
	d := l.topics[topic]
	if d == nil || !d.isGone(e.tree, topic) {
		return
	}
	if !d.foundGone() {
		d.goneAt = e.now
	}

	var missed []model.Record
	if replicas := d.assignedReplicas(topic); d.controllerCouldDelete(replicas) {
		finalStates := map[model.Replica]model.ReplicaState{}
		for _, replica := range replicas {
			finalStates[replica] = model.NonExistentReplica
		}
		missed = l.fillIn(finalStates, e.now)
		delete(l.topics, topic)
	} else {
		l.forgetExpired(e.now)
	}

	if d.queued {
		d.queued = false
		unqueue := &model.Mark{Topic: topic, Set: model.ToBeDeleted, Reason: "its znode is gone"}
		missed = append(missed, inferredRecord(e.now, unqueue))
	}
	if len(missed) > 0 {
		e.reportMissed(missed)
	}
}

// forgetExpired drops the topics that have been gone for longer than lateRequestMillis.
func (l *deletionLedger) forgetExpired(now int64) {
	maps.DeleteFunc(l.topics, func(_ string, d *deletion) bool {
		return d.foundGone() && now-d.goneAt > lateRequestMillis
	})
}

// unqueueAll marks all tracked topics as no longer queued for deletion, for example because
// another controller has taken over.
func (l *deletionLedger) unqueueAll() {
	for _, d := range l.topics {
		d.queued = false
	}
}

// withQueued returns the sorted union of the given topics and those known to be queued for
// deletion. The caller passes the topics that have a deletion request in ZooKeeper. The two sets
// can differ because a running controller keeps a topic queued even if its request is removed
// manually.
func (l *deletionLedger) withQueued(topics []string) []string {
	for topic, d := range l.topics {
		if d.queued {
			topics = append(topics, topic)
		}
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// waitingFor returns the topics whose deletion is waiting for the given broker to start deleting a
// replica.
func (l *deletionLedger) waitingFor(broker int32) map[string]bool {
	topics := map[string]bool{}
	for topic, d := range l.topics {
		for replica, state := range d.replicas {
			if d.requested && replica.Broker == broker && !deletionHasStarted(state) {
				topics[topic] = true
			}
		}
	}
	return topics
}

// isGone reports whether the topic's znode has been deleted, even if a new topic has since been
// created with the same name.
func (d *deletion) isGone(tree *znodes.Tree, topic string) bool {
	node := tree.Find(model.TopicPath(topic))
	return node == nil || node.Czxid != d.czxid
}

// foundGone reports whether finish has already noticed that the topic is gone.
func (d *deletion) foundGone() bool { return d.goneAt != 0 }

// controllerCouldDelete reports whether the controller could have deleted the topic with the given
// replicas. That takes a request, and it takes each replica's broker, because the controller waits
// for a broker that is down.
func (d *deletion) controllerCouldDelete(replicas []model.Replica) bool {
	for _, replica := range replicas {
		if !deletionHasStarted(d.replicas[replica]) && !d.seenBrokers[replica.Broker] {
			return false
		}
	}
	return d.requested
}

// assignedReplicas returns the replicas in the topic's last known assignment. An invalid assignment
// has none.
func (d *deletion) assignedReplicas(topic string) []model.Replica {
	assignment, _, _ := model.DecodeTopic(model.TopicPath(topic), d.assignment)

	var replicas []model.Replica
	for _, p := range assignment.Partitions {
		for _, broker := range p.Replicas {
			replicas = append(replicas, model.Replica{TopicPartition: model.TP(topic, p.Partition), Broker: broker})
		}
	}
	return replicas
}

// copyStates initializes the states of the replicas that the engine knows, and of their partitions.
func (d *deletion) copyStates(view *model.View, topic string) {
	for _, replica := range d.assignedReplicas(topic) {
		tp := replica.TopicPartition
		state := view.ReplicaState(replica)
		if state != model.NoReplicaState && slices.Contains(view.Assignment(tp).Replicas, replica.Broker) {
			d.replicas[replica] = state
			d.partitions[tp] = view.PartitionState(tp)
		}
	}
}

func (d *deletion) addRegisteredBrokers(tree *znodes.Tree) {
	ids := tree.Find(model.BrokerIDsPath)
	if ids == nil {
		return
	}
	for name := range ids.Children() {
		if id, ok := model.ParseID(name); ok {
			d.seenBrokers[id] = true
		}
	}
}
