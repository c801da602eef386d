package story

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
	requested       int    // the beginning of the event that has the first one
	queued, deleted int    // model.Now if there is no such record
	blocked         int    // where it first became ineligible; 0 if it has not
	queuedAt        int64  // ms since 1970
	retries         []int  // when it was retried, once for each event
	retriedIn       uint64 // the event of the last
	partitions      int    // that were removed
	forgotten       []int  // when each replica was

	// toggles are the records at which it has entered and left each of Kafka's sets, by turns.
	toggles [model.IneligibleForDeletion + 1][]int
}

// deletionLog finds them for each topic.
type deletionLog struct {
	read   int // how many records
	topics map[string]*deletionRecords
	newest string // the topic that was queued last
	queued int    // how many were

	abandoned []string // topics, by the records of the last update

	event   uint64 // the last one that has begun
	eventAt int    // its first record
}

func (l *deletionLog) update(h model.HistoryView) {
	l.abandoned = nil
	for n := max(l.read, h.First); n < h.End(); n++ {
		l.note(h.Record(n), n)
	}
	l.read = max(l.read, h.End())
	maps.DeleteFunc(l.topics, func(_ string, x *deletionRecords) bool { return x.deleted < h.First })
}

func (l *deletionLog) note(r *model.Record, n int) {
	if dropped, ok := r.Input.(*model.StepDropped); ok {
		for _, topic := range dropped.Withdraw.Deletions {
			delete(l.topics, topic)
		}
		l.abandoned = append(l.abandoned, dropped.Withdraw.Deletions...)
	}
	switch s := r.Step.(type) {
	case *model.Begin:
		l.event, l.eventAt = s.Event.Seq, n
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
		x = &deletionRecords{first: n, requested: n, queued: model.Now, deleted: model.Now}
		if r.EventSeq != 0 && r.EventSeq == l.event {
			x.requested = l.eventAt
		}
		if l.topics == nil {
			l.topics = map[string]*deletionRecords{}
		}
		l.topics[s.Topic] = x
	}
	if x.isIn(s.Set, n) != s.On {
		x.toggles[s.Set] = append(x.toggles[s.Set], n)
	}
	switch {
	case s.Set == model.ToBeDeleted && !s.On:
		x.deleted = n
	case s.Set == model.ToBeDeleted && x.queued == model.Now:
		x.queued, x.queuedAt, l.newest = n, r.At, s.Topic
		l.queued++
	case s.Set == model.IneligibleForDeletion && !s.On:
		x.retry(r, n)
	case s.Set == model.IneligibleForDeletion && x.blocked == 0:
		x.blocked = n
	}
}

// isIn reports whether the steps before a record have left the topic in a set. x may be nil.
func (x *deletionRecords) isIn(set model.DeletionSet, n int) bool {
	return x != nil && countBefore(x.toggles[set], n)%2 == 1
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

// Stage is how far a deletion is.
type Stage uint8

const (
	Queued Stage = iota
	RemovesPartitions
	DeletesReplicas
	RemovesZnodes
	Deleted
	Requested    // the controller has not read the request yet
	StageUnknown // the znodes show only the request
	Inherited    // it is blocked, and an earlier controller may have begun it
)

// Deletion is the deletion of one topic at the moment of a frame.
type Deletion struct {
	Topic    string
	Stage    Stage
	Census   Census // its replicas are unknown while another controller can't be followed
	Inferred bool
	Since    int64           // ms since 1970; 0 if it is not known
	Retries  int             // -1 if that is not known
	Waits    *model.Blockers // nil if nothing is known to block it
	Remark   string          // why it does not go on, if no finding says so
	Sets     []model.DeletionSet
}

// Progress is how many replicas are deleted, and how many there were.
func (x *Deletion) Progress() (deleted, all int) {
	deleted, all = x.Census.Count(graph.OfReplicas(model.ReplicaDeletionSuccessful))
	return deleted + x.Census.replicas[model.NonExistentReplica], all
}

// deletionOf tells how far the deletion of a topic is. t is the topic with the states that the controller
// has, or nil if it is gone. ok is false if the topic is not being deleted at that moment, nor was.
func (l *deletionLog) deletionOf(f *model.Frame, topic string, t *model.Topic, inferred bool) (x Deletion, ok bool) {
	v, n, records := f.Cluster(), f.Moment(), l.topics[topic]
	switch {
	case t != nil && (v.IsQueued(topic) || inferred):
		x = Deletion{Topic: topic, Retries: -1, Census: Census{t.PartitionCounts, t.ReplicaCounts, !f.Mode.Beside() || inferred, true}, Inferred: inferred}
	case t != nil && FoundAbout(f.Attention, topic) != model.Deletion{}:
		x = Deletion{Topic: topic, Stage: Requested, Retries: -1, Census: Census{t.PartitionCounts, t.ReplicaCounts, true, false}}
		x.takeNews(f, nil)
		return x, true
	case t == nil && records != nil && (records.deleted < n || isGoneNow(f, topic)):
		x = Deletion{Topic: topic, Stage: Deleted, Census: Census{Known: true, Deleting: true}, Inferred: f.Mode.Beside()}
		x.Census.partitions[model.NonExistentPartition] = records.partitions
	default:
		return x, false
	}
	if records != nil {
		x.Retries = countBefore(records.retries, n)
		if !inferred {
			x.Census.replicas[model.NonExistentReplica] += countBefore(records.forgotten, n)
		}
	}
	if x.Stage != Deleted {
		x.takeNews(f, records)
		x.Stage = x.stageNow()
	}
	return x, true
}

// isGoneNow reports whether the present znodes have neither a topic nor the request to delete it. They may be ahead of
// the steps that an observer infers from them.
func isGoneNow(f *model.Frame, topic string) bool {
	return f.Mode.Beside() && f.Past == nil && f.View != nil && !f.View.KnowsTopic(topic) && !f.View.IsQueued(topic)
}

// takeNews adds what the findings and an observer know.
func (x *Deletion) takeNews(f *model.Frame, records *deletionRecords) {
	v := f.Cluster()
	for set, has := range []bool{model.ToBeDeleted: v.IsQueued(x.Topic), model.DeletionStarted: v.TopicsWithDeletionStarted.Has(x.Topic),
		model.IneligibleForDeletion: v.TopicsIneligibleForDeletion.Has(x.Topic)} {
		if has || (x.Inferred && records.isIn(model.DeletionSet(set), f.Moment())) { // the znodes show only the first set
			x.Sets = append(x.Sets, model.DeletionSet(set))
		}
	}
	found := FoundAbout(f.Attention, x.Topic)
	x.Waits = found.Waits
	if found.Since > 0 {
		x.Since = found.Since
	} else if records != nil && records.queued < f.Moment() {
		x.Since = records.queuedAt
	}
	if v.TopicsIneligibleForDeletion.Has(x.Topic) { // the findings may not be ready
		x.Remark = v.IneligibleReason(x.Topic).Text()
	}
	if f.Following == nil {
		return
	}
	seen := f.Following.Deletions[x.Topic]
	x.Remark = cmp.Or(seen.Why, x.Remark)
	if seen.Replicas != nil && records != nil && records.queued != model.Now { // of an older one, it is a guess
		x.Census.replicas, x.Census.Known, x.Inferred = *seen.Replicas, true, true
		if records.partitions > 0 { // they go all at once
			x.Census.partitions = [5]int{model.NonExistentPartition: records.partitions}
		}
	}
}

func (x *Deletion) stageNow() Stage {
	deleted, all := x.Progress()
	r, gone := &x.Census.replicas, x.Census.partitions[model.NonExistentPartition]
	_, partitions := x.Census.Count(graph.OfPartitions(model.NonExistentPartition))
	switch {
	case !x.Census.Known:
		return StageUnknown
	case deleted == all:
		return RemovesZnodes
	case gone == partitions || deleted+r[model.ReplicaDeletionStarted] > 0:
		return DeletesReplicas
	case x.isBlockedBeforeItsStart() && x.Census.partitions[model.OfflinePartition] > 0:
		return Inherited
	case gone > 0 || x.Census.partitions[model.OnlinePartition] < partitions && x.Waits == nil:
		return RemovesPartitions
	}
	return Queued
}

// isBlockedBeforeItsStart reports whether the controller has marked the topic ineligible before doing anything to it. A new
// controller does that, and finds the partitions of a deletion that has begun without leaders.
// Kafka: KafkaController.fetchTopicDeletionsInProgress.
func (x *Deletion) isBlockedBeforeItsStart() bool {
	return slices.Contains(x.Sets, model.IneligibleForDeletion) && !slices.Contains(x.Sets, model.DeletionStarted)
}

// FoundAbout is what the findings say about the deletion of a topic; zero if they are not ready.
func FoundAbout(a *model.Attention, topic string) model.Deletion {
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
func inferredTopic(f *model.Frame, s *Story, topic string, records *deletionRecords) *model.Topic {
	n := f.Moment()
	if records == nil || n < records.first || n > records.deleted || records.partitions > mostInferred {
		return nil
	}
	if t := f.Cluster().Topic(topic); t != nil && t.PartitionCount() > mostInferred {
		return nil
	}
	c := model.NewCluster()
	c.AddTopic(topic)
	for number, p := range f.Cluster().Topic(topic).Partitions() {
		c.UpdateAssignment(model.TP(topic, number), *p.Assignment)
		c.PutPartitionState(model.TP(topic, number), p.State)
		for _, r := range p.Replicas {
			c.PutReplicaState(model.Replica{TopicPartition: model.TP(topic, number), Broker: r.Broker}, r.State)
		}
	}
	seen := map[model.Replica]bool{}
	for _, p := range s.Phases {
		if p.Topic != topic && p.Topic != "" {
			continue
		}
		for i := max(p.First, records.first, f.History.First); i <= min(p.Last, records.deleted, f.History.End()-1); i++ {
			switch t, ok := graph.TransitionOf(f.History.Record(i).Step); {
			case !ok || t.Refused || t.Subject.Topic != topic:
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
	return c.Freeze().Topic(topic)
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
