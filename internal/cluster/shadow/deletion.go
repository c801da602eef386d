package shadow

import (
	"slices"

	"kstate/engine"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// The engine (the tracker's copy of the controller) can miss any part of a topic's deletion: it may
// restart in the middle, or learn of the request only when the topic is gone. So a ledger, which
// outlives the engines, remembers how far each deletion has been reported. Once a topic is gone,
// the ledger reports whatever steps are left (see deletion_finish.go).

// A deletionLedger tracks which steps of each topic deletion have been reported and fills in the
// missing ones. The zero value is an empty ledger.
type deletionLedger struct {
	topics map[string]*deletion
	due    topicSet // topics whose deletion may have finished since the last call to finishDue
}

// deletionEvidence holds the parts of the tracker's state that a deletionLedger needs.
type deletionEvidence struct {
	now     int64          // Unix milliseconds
	tree    *znodes.Tree   // the znodes as the engine sees them
	changes *changeQueue   // later changes, which are not in the tree yet
	engine  *engine.Engine // nil if none is running

	// reportMissed receives the last steps of a finished deletion, if the engine has not taken them.
	reportMissed func([]history.Record)
}

// track returns the ledger entry for topic's deletion, creating it if necessary. It returns nil if
// the topic neither exists nor is already tracked.
func (l *deletionLedger) track(e deletionEvidence, topic string) *deletion {
	node := e.tree.Find(znode.TopicPath(topic))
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
		requested:    e.tree.Find(znode.DeleteTopicPath(topic)) != nil,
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
	if p.ref.Kind == znode.BrokerKind {
		for topic, d := range l.topics {
			d.seenBrokers[p.ref.Broker] = true
			l.due.add(topic)
		}
		return
	}

	topic := p.ref.Topic
	d := l.topics[topic]
	switch {
	case p.ref.Kind == znode.DeleteTopicKind:
		l.recordRequestChange(e, p)
	case p.removesPartOf(topic):
		l.track(e, topic)
	case d != nil && p.ref.Kind == znode.TopicKind && p.Znode.Stat.Czxid == d.czxid:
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

func (tr *tracker) deletionEvidence() deletionEvidence {
	return deletionEvidence{
		now:          tr.clock.now,
		tree:         &tr.tree,
		changes:      &tr.changes,
		engine:       tr.run.engine,
		reportMissed: tr.reportMissedDeletion,
	}
}
