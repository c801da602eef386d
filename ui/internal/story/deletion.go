package story

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// deletionRecords holds the milestones of one topic's deletion, which appear in the history but not
// in the controller's in-memory state.
type deletionRecords struct {
	first            int    // it has none before
	requested        int    // the beginning of the event that has the first one
	queued, deleted  int    // model.Now if there is no such record
	blocked          int    // where it first became ineligible; 0 if it has not
	queuedAt         int64  // ms since 1970
	retries          []int  // when it was retried, once for each event
	retriedIn        uint64 // the event of the last
	partitions       int    // that were removed
	forgotten        []int  // when each replica was
	forgottenEarlier int    // how many were before the deletion last started
	olderRetries     int    // whose records the history has dropped
	inherited        int    // where a new controller first queued it; model.Now if none has
}

// A deletionLog scans the history incrementally and maintains the deletionRecords for each topic.
type deletionLog struct {
	read   int // how many records
	first  int // the oldest one that the history had then
	topics map[string]*deletionRecords
	newest string // the topic that was queued last
	queued int    // how many were

	abandoned []string // topics, by the records of the last update

	event    uint64 // the last one that has begun
	eventAt  int    // its first record
	failover bool   // it elects a controller
}

func (l *deletionLog) update(h model.HistoryView) {
	l.abandoned = nil
	for n := max(l.read, h.First); n < h.End(); n++ {
		l.note(h.Record(n), n)
	}
	l.read = max(l.read, h.End())
	if h.First == l.first {
		return
	}
	l.first = h.First
	maps.DeleteFunc(l.topics, func(_ string, x *deletionRecords) bool { return x.deleted < h.First })
	for _, x := range l.topics {
		dropped := countBefore(x.retries, h.First)
		x.olderRetries += dropped
		x.retries = x.retries[dropped:]
	}
}

func (l *deletionLog) abandon(topic string) {
	delete(l.topics, topic)
	l.abandoned = append(l.abandoned, topic)
}

func (l *deletionLog) note(r *model.Record, n int) {
	if dropped, ok := r.Input.(*model.StepDropped); ok {
		for _, topic := range dropped.Withdraw.Deletions {
			l.abandon(topic)
		}
	}
	switch s := r.Step.(type) {
	case *model.Begin:
		l.event, l.eventAt = s.Event.Seq, n
		l.failover = s.Event.Event.State() == model.StateControllerChange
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
	isQueued := s.Set == model.ToBeDeleted && s.On
	if x == nil || (isQueued && !l.failover) { // an earlier deletion may have been cancelled
		x = &deletionRecords{first: n, requested: n, queued: model.Now, deleted: model.Now, inherited: model.Now}
		if r.EventSeq != 0 && r.EventSeq == l.event {
			x.requested = l.eventAt
		}
		if l.topics == nil {
			l.topics = map[string]*deletionRecords{}
		}
		l.topics[s.Topic] = x
	}
	if isQueued && l.failover {
		x.inherited = min(x.inherited, n)
	}
	switch {
	case s.Set == model.DeletionStarted:
		x.forgottenEarlier = max(x.forgottenEarlier, len(x.forgotten))
		x.forgotten = nil // by an earlier controller, or after a reassignment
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

// A Stage indicates how far a topic deletion has progressed.
type Stage uint8

const (
	Queued Stage = iota
	RemovesPartitions
	DeletesReplicas
	RemovesZnodes
	Deleted
	Requested    // the controller has not read the request yet
	StageUnknown // the znodes show only the request
	Inherited    // this controller has not begun it, but an earlier one may have
	LeftBehind   // only the request remains, and the controller is not going to remove it
)

// A Deletion describes the progress of one topic's deletion as of a frame.
type Deletion struct {
	Topic    string
	Stage    Stage
	Census   Census // its replicas are unknown while another controller can't be followed
	Inferred bool
	Since    int64           // ms since 1970; 0 if it is not known
	Retries  int             // -1 if that is not known
	Waits    *model.Blockers // nil if nothing is known to block it
	// Uncounted reports that no replica is known to be deleted, although some may be.
	Uncounted bool
	Sets      []model.DeletionSet
}

// Progress returns the number of replicas deleted so far and the total number of replicas.
func (x *Deletion) Progress() (deleted, all int) {
	deleted, all = x.Census.Count(graph.OfReplicas(model.ReplicaDeletionSuccessful))
	return deleted + x.Census.replicas[model.NonExistentReplica], all
}

// Deletion returns the progress of a topic's deletion as of frame f. ok is false if the topic is
// neither being deleted nor already deleted at that point.
func (w *Following) Deletion(f *model.Frame, topic string) (x Deletion, ok bool) {
	v := f.Cluster()
	records := w.deletions.topics[topic]
	found := FoundAbout(f.Attention, topic)
	x = Deletion{Topic: topic, Retries: -1, Since: found.Since, Waits: found.Waits, Sets: setsOf(v, topic)}
	t := v.Topic(topic)
	switch known := v.KnowsTopic(topic); {
	case found.LeftBehind && f.Past == nil:
		x.Stage = LeftBehind
	case known && v.IsQueued(topic):
		x.Inferred = f.Mode.Beside()
		x.Census = Census{partitions: t.PartitionCounts, replicas: t.ReplicaCounts, Deleting: true}
		x.Census.Known = !x.Inferred || v.InferredDeletions.Has(topic)
		x.Census.doubted = v.DoubtedDeletions.Has(topic)
		x.addRecords(records, f.Moment())
		x.setStage(f, records)
	case known && found != model.Deletion{}:
		x.Stage = Requested
		x.Census = Census{partitions: t.PartitionCounts, replicas: t.ReplicaCounts, Known: true}
		x.Uncounted = f.Event != nil && f.Event.Event.State() == model.StateControllerChange
	case !known && records != nil && (records.deleted < f.Moment() || isGoneNow(f, topic)):
		x = Deletion{Topic: topic, Stage: Deleted, Census: Census{Known: true, Deleting: true}, Inferred: f.Mode.Beside()}
		x.Census.partitions[model.NonExistentPartition] = records.partitions
		x.addRecords(records, f.Moment())
	default:
		return Deletion{}, false
	}
	return x, true
}

func setsOf(v *model.View, topic string) (sets []model.DeletionSet) {
	for set, has := range []bool{model.ToBeDeleted: v.IsQueued(topic), model.DeletionStarted: v.TopicsWithDeletionStarted.Has(topic),
		model.IneligibleForDeletion: v.TopicsIneligibleForDeletion.Has(topic) && !v.DoubtedDeletions.Has(topic)} {
		if has {
			sets = append(sets, model.DeletionSet(set))
		}
	}
	return sets
}

// isCancelled reports whether a topic exists at present, and a controller at rest does not have it queued.
func isCancelled(f *model.Frame, topic string) bool {
	return f.Past == nil && f.At == nil && f.Event == nil && f.Cluster().KnowsTopic(topic) && !f.Cluster().IsQueued(topic)
}

// isGoneNow reports whether the present znodes have neither a topic nor the request to delete it. They may be ahead of
// the steps that an observer infers from them.
func isGoneNow(f *model.Frame, topic string) bool {
	return f.Mode.Beside() && f.Past == nil && f.View != nil && !f.View.KnowsTopic(topic) && !f.View.IsQueued(topic)
}

// addRecords adds what has happened before record n. records may be nil.
func (x *Deletion) addRecords(records *deletionRecords, n int) {
	if records == nil {
		return
	}
	x.Retries = records.olderRetries + countBefore(records.retries, n)
	if x.Stage == Deleted || slices.Contains(x.Sets, model.DeletionStarted) {
		x.Census.replicas[model.NonExistentReplica] += countBefore(records.forgotten, n)
	}
	if x.Stage == Deleted && records.forgotten == nil { // an observer reports that step only once
		x.Census.replicas[model.NonExistentReplica] = records.forgottenEarlier
	}
	if x.Since == 0 && x.Stage != Deleted && records.queued < n {
		x.Since = records.queuedAt
	}
}

// setStage is for a queued topic. records may be nil.
func (x *Deletion) setStage(f *model.Frame, records *deletionRecords) {
	deleted, all := x.Progress()
	gone, partitions := x.Census.Count(graph.OfPartitions(model.NonExistentPartition))
	hasLostLeaders := x.Census.partitions[model.OnlinePartition] < partitions
	isStarted := slices.Contains(x.Sets, model.DeletionStarted)
	isHalted := slices.Contains(x.Sets, model.IneligibleForDeletion)
	isInherited := isHalted && !isStarted // Kafka: KafkaController.fetchTopicDeletionsInProgress
	if records != nil && records.first <= f.Moment() {
		isInherited = records.inherited <= f.Moment()
	}
	switch {
	case !x.Census.Known:
		x.Stage = StageUnknown
	case isStarted && deleted == all:
		x.Stage = RemovesZnodes
	case isStarted, gone == partitions && gone > 0:
		x.Stage = DeletesReplicas
	case isInherited && hasLostLeaders && gone == 0:
		x.Stage = Inherited
	case gone > 0, hasLostLeaders && !isHalted && x.Waits == nil:
		x.Stage = RemovesPartitions
	}
	mayHaveResponded := x.Inferred && f.Past == nil && x.Census.replicas[model.ReplicaDeletionStarted] > 0
	x.Uncounted = deleted == 0 && (isInherited || mayHaveResponded || x.Census.doubted)
}

// FoundAbout returns the findings about a topic's deletion, or the zero value if a is nil or has none.
func FoundAbout(a *model.Attention, topic string) model.Deletion {
	if a == nil {
		return model.Deletion{}
	}
	return a.Deletions[topic]
}
