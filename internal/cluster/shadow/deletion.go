package shadow

import (
	"cmp"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// The engine (the tracker's copy of the controller) can miss any part of a topic's deletion: it may restart in the
// middle, or learn of the request only when the topic is gone. But every deletion passes through the same states, so
// the steps that the engine has left out can be filled in.

// The states through which a deletion takes every replica and every partition, in order.
var (
	replicaDeletionPath   = []model.ReplicaState{model.OfflineReplica, model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful, model.NonExistentReplica}
	partitionDeletionPath = []model.PartitionState{model.OfflinePartition, model.NonExistentPartition}
)

// deletionHasStarted reports whether state is ReplicaDeletionStarted or a later state of a
// successful deletion.
func deletionHasStarted(state model.ReplicaState) bool {
	return slices.Index(replicaDeletionPath, state) > 0
}

const missedStep = "kstate has seen only a later stage of the deletion"

// lateRequestMillis is how long a topic that has vanished stays tracked, in case its deletion request is seen late.
const lateRequestMillis = 300_000

// A deletion records the progress that has been reported for one topic deletion. It is also used
// for a topic whose znodes are disappearing without a deletion request.
type deletion struct {
	czxid        int64          // of the topic's znode
	assignment   []byte         // its last content
	queued       bool           // the reported steps have left the topic in topicsToBeDeleted
	requested    bool           // false if no request was seen: then somebody may have removed the znodes by hand
	trackedSince int64          // when it was first tracked
	goneAt       int64          // 0 while the topic exists
	brokers      map[int32]bool // those that were registered at some time during the deletion

	// The last reported states.
	partitions map[model.TopicPartition]model.PartitionState
	replicas   map[model.Replica]model.ReplicaState
}

// A deletionLedger tracks which steps of each topic deletion have been reported and fills in the
// missing ones. The zero value is an empty ledger.
type deletionLedger struct {
	topics map[string]*deletion
	due    map[string]bool // topics whose deletion may have finished since the last call of finishDue
}

// deletionEvidence holds the parts of the tracker's state that a deletionLedger needs.
type deletionEvidence struct {
	now     int64          // ms since 1970
	tree    *znodes.Tree   // the znodes as the engine sees them
	changes *changeQueue   // later changes, which are not in the tree yet
	engine  *engine.Engine // nil if none runs
	// reportMissed gets the last steps of a finished deletion, if the engine has not taken them.
	reportMissed func([]model.Record)
}

// resync marks every tracked deletion for rechecking after the tree has been reloaded, since any
// number of changes may have been missed.
func (l *deletionLedger) resync(tree *znodes.Tree) {
	for topic, d := range l.topics {
		d.noteBrokers(tree)
		l.due = withTopic(l.due, topic)
	}
}

// unqueueAll marks all tracked topics as no longer queued for deletion, for example because
// another controller has taken over.
func (l *deletionLedger) unqueueAll() {
	for _, d := range l.topics {
		d.queued = false
	}
}

// withQueued returns the sorted union of the given topics and those known to be queued for deletion. The
// caller passes the topics that have a deletion request in ZooKeeper. The two sets can differ because a
// running controller keeps a topic queued even if its request is removed manually.
func (l *deletionLedger) withQueued(requests []string) []string {
	for topic, d := range l.topics {
		if d.queued {
			requests = append(requests, topic)
		}
	}
	slices.Sort(requests)
	return slices.Compact(requests)
}

// track returns the ledger entry for topic's deletion, creating it if necessary. It returns nil if
// the topic neither exists nor is already tracked.
func (l *deletionLedger) track(e deletionEvidence, topic string) *deletion {
	z := e.tree.Find(model.TopicPath(topic))
	d := l.topics[topic]
	if z == nil || d != nil && d.czxid == z.Czxid {
		return d
	}
	l.finish(e, topic) // of an earlier topic with this name
	d = &deletion{czxid: z.Czxid, trackedSince: e.now, assignment: z.Data, requested: e.tree.Find(model.DeleteTopicPath(topic)) != nil, brokers: map[int32]bool{},
		partitions: map[model.TopicPartition]model.PartitionState{}, replicas: map[model.Replica]model.ReplicaState{}}
	if l.topics == nil {
		l.topics = map[string]*deletion{}
	}
	l.topics[topic] = d
	d.noteBrokers(e.tree)
	if e.engine == nil {
		return d
	}
	v := e.engine.View()
	for _, r := range d.assigned(topic) {
		if state := v.ReplicaState(r); slices.Contains(v.Assignment(r.TopicPartition).Replicas, r.Broker) && state != model.NoReplicaState {
			d.replicas[r] = state
			d.partitions[r.TopicPartition] = v.PartitionState(r.TopicPartition)
		}
	}
	return d
}

// assigned returns the replicas in the topic's last known assignment.
func (d *deletion) assigned(topic string) (replicas []model.Replica) {
	a, _, _ := model.DecodeTopic(model.TopicPath(topic), d.assignment) // an invalid one has no replicas
	for _, p := range a.Partitions {
		for _, b := range p.Replicas {
			replicas = append(replicas, model.Replica{TopicPartition: model.TP(topic, p.Partition), Broker: b})
		}
	}
	return replicas
}

func (d *deletion) noteBrokers(tree *znodes.Tree) {
	ids := tree.Find(model.BrokerIDsPath)
	if ids == nil {
		return
	}
	for name := range ids.Children() {
		if id, ok := model.ParseID(name); ok {
			d.brokers[id] = true
		}
	}
}

// waitingFor returns the topics whose deletion is waiting for the given broker to start deleting a replica.
func (l *deletionLedger) waitingFor(broker int32) map[string]bool {
	topics := map[string]bool{}
	for topic, d := range l.topics {
		for r, state := range d.replicas {
			if d.requested && r.Broker == broker && !deletionHasStarted(state) {
				topics[topic] = true
			}
		}
	}
	return topics
}

// recordChange updates the ledger for p. It must be called for every change, before the change is
// applied to the tree.
func (l *deletionLedger) recordChange(e deletionEvidence, p *pendingChange) {
	topic := p.ref.Topic
	d := l.topics[topic]
	switch {
	case p.ref.Kind == model.BrokerZnode:
		for name, d := range l.topics {
			d.brokers[p.ref.Broker] = true
			l.due = withTopic(l.due, name)
		}
		return
	case p.ref.Kind == model.DeleteTopicZnode:
		if d == nil || !p.Znode.Missing {
			d = l.track(e, topic)
		}
		if d != nil {
			withdrawn := p.Znode.Missing && !d.queued && !d.isGone(e.tree, topic) && !e.changes.removesPartOf(topic)
			d.requested = !withdrawn
		}
	case p.removesPartOf(topic):
		d = l.track(e, topic)
	case d != nil && p.ref.Kind == model.TopicZnode && p.Znode.Stat.Czxid == d.czxid:
		d.assignment = p.Znode.Data
	}
	if d != nil {
		l.due = withTopic(l.due, topic)
	}
}

// isGone reports whether the topic's znode has been deleted, even if a new topic has since been
// created with the same name.
func (d *deletion) isGone(tree *znodes.Tree, topic string) bool {
	z := tree.Find(model.TopicPath(topic))
	return z == nil || z.Czxid != d.czxid
}

// finishDue calls finish for each deletion that may have completed since the last call. It must not be called
// while the engine is handling an event, because that event's steps may not have been reported yet.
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
	if d.goneAt == 0 {
		d.goneAt = e.now
	}
	reached := map[model.Replica]model.ReplicaState{}
	explained := d.requested
	for _, r := range d.assigned(topic) {
		reached[r] = model.NonExistentReplica
		started := deletionHasStarted(d.replicas[r])
		explained = explained && (started || d.brokers[r.Broker]) // the controller waits for a broker that is down
	}
	var missed []model.Record
	if explained {
		missed = l.fillIn(reached, e.now)
		delete(l.topics, topic)
	} else {
		maps.DeleteFunc(l.topics, func(_ string, d *deletion) bool { return d.goneAt != 0 && e.now-d.goneAt > lateRequestMillis })
	}
	if d.queued {
		d.queued = false
		missed = append(missed, model.Record{At: e.now, Inferred: true, Step: &model.Mark{Topic: topic, Set: model.ToBeDeleted, Reason: "its znode is gone"}})
	}
	if len(missed) > 0 {
		e.reportMissed(missed)
	}
}

// withMissedSteps returns the engine's records, adjusted for reporting. It prepends any unreported
// deletion steps that must have come first, and removes steps that were already reported.
func (l *deletionLedger) withMissedSteps(records []model.Record, now int64) []model.Record {
	reached := map[model.Replica]model.ReplicaState{}
	for _, r := range slices.Backward(records) { // so that the first move of each replica counts
		if move, ok := r.Step.(*model.MoveReplica); ok && l.topics[move.Topic] != nil {
			reached[move.Replica] = move.From
		}
	}
	maps.DeleteFunc(reached, func(r model.Replica, from model.ReplicaState) bool {
		return from == model.NonExistentReplica || !l.topics[r.Topic].requested
	})
	all := slices.Grow(l.fillIn(reached, now), len(records))
	for _, r := range records {
		repeated := l.noteStep(r.Step)
		if !repeated {
			all = append(all, r)
		}
	}
	return all
}

// noteStep records the given step's state transition in the ledger if the topic is being tracked.
// It reports whether the step is a duplicate, meaning that the replica's deletion has already been
// reported as complete.
func (l *deletionLedger) noteStep(step model.Step) (repeated bool) {
	switch move := step.(type) {
	case *model.Mark:
		if d := l.topics[move.Topic]; d != nil {
			d.queued = move.On || move.Set != model.ToBeDeleted
		}
	case *model.MovePartition:
		if d := l.topics[move.Topic]; d != nil && d.goneAt == 0 {
			d.partitions[move.TopicPartition] = move.To
		}
	case *model.MoveReplica:
		if d := l.topics[move.Topic]; d != nil && d.goneAt == 0 {
			if d.replicas[move.Replica] == model.NonExistentReplica && move.From != model.NonExistentReplica {
				return true // an engine that has started again repeats the end
			}
			d.replicas[move.Replica] = move.To
		}
	}
	return false
}

// fillIn returns inferred records for the deletion steps that were missed. The steps take each
// replica from its last reported state to the state given in the map. They include the matching
// partition transitions. Kafka: TopicDeletionManager.onTopicDeletion, onPartitionDeletion,
// completeDeleteTopic.
func (l *deletionLedger) fillIn(reached map[model.Replica]model.ReplicaState, now int64) (missed []model.Record) {
	replicas := slices.SortedFunc(maps.Keys(reached), model.Replica.Compare)
	infer := func(s model.Step) {
		missed = append(missed, model.Record{At: now, Inferred: true, Step: s})
	}
	for stage, to := range partitionDeletionPath {
		for _, r := range replicas {
			states := l.topics[r.Topic].partitions
			from := cmp.Or(states[r.TopicPartition], model.OnlinePartition)
			started := deletionHasStarted(reached[r])
			if started && slices.Index(partitionDeletionPath, from) < stage {
				infer(&model.MovePartition{TopicPartition: r.TopicPartition, From: from, To: to, Reason: missedStep})
				states[r.TopicPartition] = to
			}
		}
	}
	for stage, to := range replicaDeletionPath {
		for _, r := range replicas {
			states := l.topics[r.Topic].replicas
			from := cmp.Or(states[r], model.OnlineReplica)
			if slices.Index(replicaDeletionPath, from) < stage && stage <= slices.Index(replicaDeletionPath, reached[r]) {
				infer(&model.MoveReplica{Replica: r, From: from, To: to, Reason: missedStep})
				states[r] = to
			}
		}
	}
	return missed
}

func allTopics(string) bool { return true }

// reportLostDeletions notes in the history that kstate has lost track of some topic deletions. It adds a
// record for each queued topic for which isAffected returns true. It is called when the real
// controller has taken steps that can't be reconstructed.
func (tr *tracker) reportLostDeletions(isAffected func(topic string) bool) {
	for _, topic := range slices.Sorted(maps.Keys(tr.deletions.topics)) {
		if tr.deletions.topics[topic].queued && isAffected(topic) && !tr.changes.deletesTopic(topic) { // the end is filled in
			tr.out.addRecords(model.Record{At: tr.clock.now, Inferred: true, Untraced: topic,
				Step: &model.Log{Logger: "shadow", Level: model.Info, Text: "kstate has lost track of the deletion of " + topic}})
		}
	}
}
