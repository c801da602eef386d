package ui

import (
	"cmp"
	"maps"
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// deletionRecords are the records of one topic's deletion that its memory does not show.
type deletionRecords struct {
	first           int    // it has none before
	queued, deleted int    // model.Now if there is no such record
	queuedAt        int64  // ms since 1970
	retries         []int  // when it was retried, once for each event
	retriedIn       uint64 // the event of the last
	partitions      int    // that were removed
	forgotten       []int  // when each replica was
}

// deletionLog finds them for each topic.
type deletionLog struct {
	read   int // how many records
	topics map[string]*deletionRecords
	newest string // the topic that was queued last
	queued int    // how many were
}

func (l *deletionLog) update(h model.HistoryView) {
	for n := max(l.read, h.First); n < h.End(); n++ {
		l.note(h.Record(n), n)
	}
	l.read = max(l.read, h.End())
	maps.DeleteFunc(l.topics, func(_ string, x *deletionRecords) bool { return x.deleted < h.First })
}

func (l *deletionLog) note(r *model.Record, n int) {
	switch s := r.Step.(type) {
	case *model.Mark:
		l.noteMark(s, r, n)
	case *model.MovePartition:
		if x := l.underWay(s.Topic); x != nil && s.To == model.NonExistentPartition {
			x.partitions = max(x.partitions, int(s.Partition)+1) // a new controller removes them once more
		}
	case *model.MoveReplica:
		switch x := l.underWay(s.Topic); {
		case x == nil:
		case s.To == model.NonExistentReplica:
			x.forgotten = append(x.forgotten, n)
		case s.From == model.ReplicaDeletionIneligible && s.To == model.OfflineReplica: // Kafka: TopicDeletionManager.retryDeletionForIneligibleReplicas
			x.retry(r, n)
		}
	}
}

func (l *deletionLog) noteMark(s *model.Mark, r *model.Record, n int) {
	x := l.underWay(s.Topic)
	if x == nil {
		x = &deletionRecords{first: n, queued: model.Now, deleted: model.Now}
		if l.topics == nil {
			l.topics = map[string]*deletionRecords{}
		}
		l.topics[s.Topic] = x
	}
	switch {
	case s.Set == model.ToBeDeleted && !s.On:
		x.deleted = n
	case s.Set == model.ToBeDeleted && x.queued == model.Now:
		x.queued, x.queuedAt, l.newest = n, r.At, s.Topic
		l.queued++
	case s.Set == model.IneligibleForDeletion && !s.On:
		x.retry(r, n)
	}
}

func (x *deletionRecords) retry(r *model.Record, n int) {
	if x.retries == nil || r.EventSeq != x.retriedIn {
		x.retries, x.retriedIn = append(x.retries, n), r.EventSeq
	}
}

func (l *deletionLog) underWay(topic string) *deletionRecords {
	if x := l.topics[topic]; x != nil && x.deleted == model.Now {
		return x
	}
	return nil
}

// countBefore is how many of some records come before one.
func countBefore(records []int, n int) int {
	i, _ := slices.BinarySearch(records, n)
	return i
}

// deletionStage is how far a deletion is.
type deletionStage uint8

const (
	isQueued deletionStage = iota
	removesPartitions
	deletesReplicas
	removesZnodes
	isDeleted
	isRequested  // the controller has not read the request yet
	stageUnknown // the znodes show only the request
)

// deletion is the deletion of one topic at the moment of a frame.
type deletion struct {
	topic    string
	stage    deletionStage
	census   census // its replicas are unknown while another controller can't be followed
	inferred bool
	since    int64           // ms since 1970; 0 if it is not known
	retries  int             // -1 if that is not known
	waits    *model.Blockers // nil if nothing is known to block it
	remark   string          // why it does not go on, if no finding says so
	sets     []model.DeletionSet
}

// progress is how many replicas are deleted, and how many there were.
func (x *deletion) progress() (deleted, all int) {
	deleted, all = x.census.count(graph.OfReplicas(model.ReplicaDeletionSuccessful))
	return deleted + x.census.replicas[model.NonExistentReplica], all
}

// deletionOf tells how far the deletion of a topic is. t is the topic with the states that the controller
// has, or nil if it is gone. ok is false if the topic is not being deleted at that moment, nor was.
func (l *deletionLog) deletionOf(f *model.Frame, topic string, t *model.Topic, inferred bool) (x deletion, ok bool) {
	v, n, records := f.Cluster(), f.Moment(), l.topics[topic]
	switch {
	case t != nil && (v.IsQueued(topic) || inferred):
		x = deletion{topic: topic, retries: -1, census: census{t.PartitionCounts, t.ReplicaCounts, !f.Mode.Beside() || inferred, true}, inferred: inferred}
	case t != nil && foundAbout(f.Attention, topic) != model.Deletion{}:
		x = deletion{topic: topic, stage: isRequested, retries: -1, census: census{t.PartitionCounts, t.ReplicaCounts, true, false}}
		x.takeNews(f, nil)
		return x, true
	case t == nil && records != nil && records.deleted < n:
		x = deletion{topic: topic, stage: isDeleted, census: census{known: true, deleting: true}, inferred: f.Mode.Beside()}
		x.census.partitions[model.NonExistentPartition] = records.partitions
	default:
		return x, false
	}
	if records != nil {
		x.retries = countBefore(records.retries, n)
		if !inferred {
			x.census.replicas[model.NonExistentReplica] += countBefore(records.forgotten, n)
		}
	}
	if x.stage != isDeleted {
		x.takeNews(f, records)
		x.stage = x.stageNow()
	}
	return x, true
}

// takeNews adds what the findings and an observer know.
func (x *deletion) takeNews(f *model.Frame, records *deletionRecords) {
	v := f.Cluster()
	for set, has := range []bool{model.ToBeDeleted: v.IsQueued(x.topic), model.DeletionStarted: v.TopicsWithDeletionStarted.Has(x.topic),
		model.IneligibleForDeletion: v.TopicsIneligibleForDeletion.Has(x.topic)} {
		if has {
			x.sets = append(x.sets, model.DeletionSet(set))
		}
	}
	found := foundAbout(f.Attention, x.topic)
	if x.waits = found.Waits; found.Since > 0 {
		x.since = found.Since
	} else if records != nil && records.queued < f.Moment() {
		x.since = records.queuedAt
	}
	if v.TopicsIneligibleForDeletion.Has(x.topic) { // the findings may not be ready
		x.remark = v.IneligibleReason(x.topic).Text()
	}
	if f.Following == nil {
		return
	}
	seen := f.Following.Deletions[x.topic]
	if x.remark = cmp.Or(seen.Why, x.remark); seen.Replicas != nil && records != nil && records.queued != model.Now { // of an older one, it is a guess
		x.census.replicas, x.census.known, x.inferred = *seen.Replicas, true, true
	}
}

func (x *deletion) stageNow() deletionStage {
	deleted, all := x.progress()
	r, gone := &x.census.replicas, x.census.partitions[model.NonExistentPartition]
	_, partitions := x.census.count(graph.OfPartitions(model.NonExistentPartition))
	switch {
	case !x.census.known:
		return stageUnknown
	case deleted == all:
		return removesZnodes
	case gone == partitions || deleted+r[model.ReplicaDeletionStarted] > 0:
		return deletesReplicas
	case gone > 0 || x.census.partitions[model.OnlinePartition] < partitions && x.waits == nil:
		return removesPartitions
	}
	return isQueued
}

// foundAbout is what the findings say about the deletion of a topic; zero if they are not ready.
func foundAbout(a *model.Attention, topic string) model.Deletion {
	if a == nil {
		return model.Deletion{}
	}
	return a.Deletions[topic]
}

// mostInferred is the most partitions of an inferredTopic.
const mostInferred = 2000

// inferredTopic is a topic with the states that another controller had at the moment of a frame, as far
// as they follow from the steps of its deletion. The znodes show none of these states. It is nil if no
// such steps are known, or if working them out would hold up the screen.
func inferredTopic(f *model.Frame, s *story, records *deletionRecords) *model.Topic {
	n := f.Moment()
	if records == nil || n < records.first || n > records.deleted || records.partitions > mostInferred {
		return nil
	}
	if t := f.Cluster().Topic(s.topic); t != nil && t.PartitionCount() > mostInferred {
		return nil
	}
	c := model.NewCluster()
	c.AddTopic(s.topic)
	for number, p := range f.Cluster().Topic(s.topic).Partitions() {
		c.UpdateAssignment(model.TP(s.topic, number), *p.Assignment)
		c.PutPartitionState(model.TP(s.topic, number), p.State)
		for _, r := range p.Replicas {
			c.PutReplicaState(model.Replica{TopicPartition: model.TP(s.topic, number), Broker: r.Broker}, r.State)
		}
	}
	seen := map[model.Replica]bool{}
	for _, p := range s.phases {
		for i := max(p.first, records.first, f.History.First); i <= min(p.last, records.deleted, f.History.End()-1); i++ {
			switch t, ok := graph.TransitionOf(f.History.Record(i).Step); {
			case !ok || t.Refused || t.Subject.Topic != s.topic:
			case i < n:
				putState(c, t.Subject, t.To)
				seen[t.Subject] = true
			case !seen[t.Subject]:
				putState(c, t.Subject, t.From)
				seen[t.Subject] = true
			}
		}
	}
	if len(seen) == 0 && records.queued == model.Now {
		return nil
	}
	return c.Freeze().Topic(s.topic)
}

// putState also assigns what has no place yet: a quick deletion has removed the znodes before its steps are known.
func putState(c *model.Cluster, r model.Replica, s graph.State) {
	replicas := c.Assignment(r.TopicPartition).Replicas
	if r.Broker != model.NoBroker && !slices.Contains(replicas, r.Broker) {
		replicas = append(slices.Clip(replicas), r.Broker)
	}
	c.UpdateAssignment(r.TopicPartition, model.ReplicaAssignment{Replicas: replicas})
	if r.Broker == model.NoBroker {
		c.PutPartitionState(r.TopicPartition, s.Partition)
	} else {
		c.PutReplicaState(r, s.Replica)
	}
}
