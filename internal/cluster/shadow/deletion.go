package shadow

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
)

// The engine can miss any part of a deletion: it may start again in the middle, or learn of the request when the
// topic is gone. But every deletion takes the same way, so the steps that it has left out are filled in.

var (
	replicaDeletionPath   = []model.ReplicaState{model.OfflineReplica, model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful, model.NonExistentReplica}
	partitionDeletionPath = []model.PartitionState{model.OfflinePartition, model.NonExistentPartition}
)

const missedStep = "kstate has seen only a later stage of the deletion"

// lateRequestMillis is how long a topic that is gone waits for the request that explains that.
const lateRequestMillis = 300_000

// deletion is what has been reported of a topic that is being deleted, or whose znodes disappear.
type deletion struct {
	czxid      int64          // of the topic's znode
	assignment []byte         // its last content
	requested  bool           // otherwise somebody may have removed the znodes, and no replica is deleted
	goneAt     int64          // 0 while the topic exists
	brokers    map[int32]bool // that have been registered meanwhile
	partitions map[model.TopicPartition]model.PartitionState
	replicas   map[model.Replica]model.ReplicaState
}

// trackDeletion is nil if the topic neither exists nor is tracked.
func (f *follower) trackDeletion(topic string) *deletion {
	z := f.tree.Find(model.TopicPath(topic))
	d := f.deletions[topic]
	if z == nil || d != nil && d.czxid == z.Czxid {
		return d
	}
	f.finishDeletion(topic) // of an earlier topic with this name
	d = &deletion{czxid: z.Czxid, assignment: z.Data, requested: f.deleting(topic), brokers: map[int32]bool{},
		partitions: map[model.TopicPartition]model.PartitionState{}, replicas: map[model.Replica]model.ReplicaState{}}
	f.deletions[topic] = d
	f.noteBrokers(d)
	if f.engine == nil {
		return d
	}
	v := f.engine.View()
	for _, r := range d.assigned(topic) {
		if state := v.ReplicaState(r); slices.Contains(v.Assignment(r.TopicPartition).Replicas, r.Broker) && state != model.NoReplicaState {
			d.replicas[r] = state
			d.partitions[r.TopicPartition] = v.PartitionState(r.TopicPartition)
		}
	}
	return d
}

func (d *deletion) assigned(topic string) (replicas []model.Replica) {
	a, _, _ := model.DecodeTopic(model.TopicPath(topic), d.assignment) // an invalid one has no replicas
	for _, p := range a.Partitions {
		for _, b := range p.Replicas {
			replicas = append(replicas, model.Replica{TopicPartition: model.TP(topic, p.Partition), Broker: b})
		}
	}
	return replicas
}

func (f *follower) noteBrokers(d *deletion) {
	ids := f.tree.Find(model.BrokerIDsPath)
	if ids == nil {
		return
	}
	for name := range ids.Children() {
		if id, ok := model.ParseID(name); ok {
			d.brokers[id] = true
		}
	}
}

// noteDeletion sees a change before it enters the tree.
func (f *follower) noteDeletion(p *pendingChange) {
	topic := p.ref.Topic
	d := f.deletions[topic]
	switch {
	case p.ref.Kind == model.BrokerZnode:
		for name, d := range f.deletions {
			d.brokers[p.ref.Broker] = true
			f.deletionsDue[name] = true
		}
		return
	case p.ref.Kind == model.DeleteTopicZnode:
		if d == nil || !p.Znode.Missing {
			d = f.trackDeletion(topic)
		}
		if d != nil {
			withdrawn := p.Znode.Missing && !f.isGone(topic, d) && !f.leaving(topic)
			d.requested = !withdrawn
		}
	case p.removesPartOf(topic):
		d = f.trackDeletion(topic)
	case d != nil && p.ref.Kind == model.TopicZnode && p.Znode.Stat.Czxid == d.czxid:
		d.assignment = p.Znode.Data
	}
	if d != nil {
		f.deletionsDue[topic] = true
	}
}

func (f *follower) isGone(topic string, d *deletion) bool {
	z := f.tree.Find(model.TopicPath(topic))
	return z == nil || z.Czxid != d.czxid
}

// finishDeletions must not run during an event, whose steps may not have been reported yet.
func (f *follower) finishDeletions() {
	if len(f.deletionsDue) == 0 {
		return
	}
	for _, topic := range slices.Sorted(maps.Keys(f.deletionsDue)) {
		f.finishDeletion(topic)
	}
	clear(f.deletionsDue)
}

// finishDeletion reports the remaining steps if the controller has deleted the topic.
func (f *follower) finishDeletion(topic string) {
	d := f.deletions[topic]
	if d == nil || !f.isGone(topic, d) {
		return
	}
	if d.goneAt == 0 {
		d.goneAt = f.now
	}
	reached := map[model.Replica]model.ReplicaState{}
	explained := d.requested
	for _, r := range d.assigned(topic) {
		reached[r] = model.NonExistentReplica
		started := slices.Index(replicaDeletionPath, d.replicas[r]) > 0
		explained = explained && (started || d.brokers[r.Broker]) // the controller waits for a broker that is down
	}
	if !explained {
		maps.DeleteFunc(f.deletions, func(_ string, d *deletion) bool { return d.goneAt != 0 && f.now-d.goneAt > lateRequestMillis })
		return
	}
	reported := len(f.news.Records)
	f.fillIn(reached)
	delete(f.deletions, topic)
	if len(f.news.Records) > reported && f.engine != nil {
		f.planRestart() // it still has the states of the topic
	}
}

// report adds steps of the engine to the news, after those of a deletion that must have come before them.
func (f *follower) report(records []model.Record) {
	reached := map[model.Replica]model.ReplicaState{}
	for _, r := range slices.Backward(records) { // so that the first move of each replica counts
		if move, ok := r.Step.(*model.MoveReplica); ok && f.deletions[move.Topic] != nil {
			reached[move.Replica] = move.From
		}
	}
	maps.DeleteFunc(reached, func(r model.Replica, from model.ReplicaState) bool {
		return from == model.NonExistentReplica || !f.deletions[r.Topic].requested
	})
	f.fillIn(reached)
	for _, r := range records {
		f.addRecord(r)
	}
}

func (f *follower) addRecord(r model.Record) {
	switch move := r.Step.(type) {
	case *model.MovePartition:
		if d := f.deletions[move.Topic]; d != nil && d.goneAt == 0 {
			d.partitions[move.TopicPartition] = move.To
		}
	case *model.MoveReplica:
		if d := f.deletions[move.Topic]; d != nil && d.goneAt == 0 {
			if d.replicas[move.Replica] == model.NonExistentReplica && move.From != model.NonExistentReplica {
				return // an engine that has started again repeats the end
			}
			d.replicas[move.Replica] = move.To
		}
	}
	f.news.Records = append(f.news.Records, r)
}

// fillIn reports the way of replicas from their last reported state to one that they have reached, phase by phase.
// Kafka: TopicDeletionManager.onTopicDeletion, onPartitionDeletion, completeDeleteTopic.
func (f *follower) fillIn(reached map[model.Replica]model.ReplicaState) {
	replicas := slices.SortedFunc(maps.Keys(reached), model.Replica.Compare)
	infer := func(s model.Step) {
		f.news.Records = append(f.news.Records, model.Record{At: f.now, Inferred: true, Step: s})
	}
	for stage, to := range partitionDeletionPath {
		for _, r := range replicas {
			states := f.deletions[r.Topic].partitions
			from := cmp.Or(states[r.TopicPartition], model.OnlinePartition)
			started := slices.Index(replicaDeletionPath, reached[r]) > 0
			if started && slices.Index(partitionDeletionPath, from) < stage {
				infer(&model.MovePartition{TopicPartition: r.TopicPartition, From: from, To: to, Reason: missedStep})
				states[r.TopicPartition] = to
			}
		}
	}
	for stage, to := range replicaDeletionPath {
		for _, r := range replicas {
			states := f.deletions[r.Topic].replicas
			from := cmp.Or(states[r], model.OnlineReplica)
			if slices.Index(replicaDeletionPath, from) < stage && stage <= slices.Index(replicaDeletionPath, reached[r]) {
				infer(&model.MoveReplica{Replica: r, From: from, To: to, Reason: missedStep})
				states[r] = to
			}
		}
	}
}
