package story

import (
	"cmp"
	"slices"
	"sort"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/graph"
)

// A Deletion describes the progress of one topic's deletion as of a frame. It combines three
// sources: the controller's state in the frame, kstate's findings about the cluster, and the
// milestones that a deletionLog has collected from the history.
type Deletion struct {
	Topic    string
	Stage    DeletionStage
	Census   Census // the replica states are unknown while kstate can't track an observed controller
	Inferred bool   // kstate deduced the progress by observing another controller

	Since     int64             // when the deletion was requested, in Unix milliseconds; 0 if unknown
	Retries   int               // the number of retries that the history shows
	BlockedBy *finding.Blockers // what is blocking the deletion; nil if nothing is known to

	// Uncounted reports that no replica is known to be deleted, although some may be.
	Uncounted bool
	// Sets lists the controller's deletion sets that contain the topic, such as topicsToBeDeleted.
	Sets []model.DeletionSet
}

// Progress returns the number of replicas deleted so far and the total number of replicas.
func (d *Deletion) Progress() (deleted, all int) {
	deleted, all = d.Census.Count(graph.OfReplicas(model.ReplicaDeletionSuccessful))
	return deleted + d.Census.replicas[model.NonExistentReplica], all
}

// isIn reports whether the given deletion set of the controller is known to contain the topic.
func (d *Deletion) isIn(set model.DeletionSet) bool { return slices.Contains(d.Sets, set) }

// Deletion returns the progress of a topic's deletion as of frame f. ok is false if the topic is
// neither being deleted nor already deleted at that point.
func (ix *Index) Deletion(f *frame.Frame, topic string) (d Deletion, ok bool) {
	v := f.Cluster()
	exists := v.KnowsTopic(topic)
	milestones := ix.deletions.byTopic[topic]
	findings := DeletionFindings(f.Attention, topic)
	hasFindings := findings != finding.Deletion{}

	d = Deletion{Topic: topic, Since: findings.Since, BlockedBy: findings.Waits, Sets: deletionSetsOf(v, topic)}
	switch {
	case findings.LeftBehind && f.Past == nil:
		d.Stage = LeftBehind
	case exists && v.IsQueued(topic):
		d.describeQueued(f, milestones)
	case exists && hasFindings:
		d.describeRequested(f)
	case !exists && milestones != nil && (milestones.deletedRecord < f.NextRecord() || isGoneFromZooKeeper(f, topic)):
		d = finishedDeletion(f, topic, milestones)
	default:
		return Deletion{}, false
	}
	return d, true
}

const (
	finishedListedMillis = 60_000 // how long a finished deletion stays in the list
	maxExaminedDeletions = 200    // limits the work of RecentlyDeleted for one frame
)

// RecentlyDeleted returns the deletions that finished in the minute before frame f, newest first, and their number.
// The list has at most limit entries. It leaves out the followed topic, and topics that exist again.
func (ix *Index) RecentlyDeleted(f *frame.Frame, limit int) (list []Deletion, total int) {
	entries := ix.deletions.finished[:ix.deletions.finishedBefore(f.NextRecord())]
	firstRecent := sort.Search(len(entries), func(i int) bool { return f.Now-entries[i].at < finishedListedMillis })
	recent := entries[firstRecent:]

	for i, entry := range slices.Backward(recent) {
		// Thousands of topics can be deleted at once. Count the rest without looking at them.
		if total == maxExaminedDeletions {
			return list, total + i + 1
		}

		m := ix.deletions.byTopic[entry.topic]
		isLatest := m != nil && m.deletedRecord == entry.record
		if !isLatest || entry.topic == ix.Topic() || f.Cluster().KnowsTopic(entry.topic) {
			continue
		}

		total++
		if len(list) < limit {
			list = append(list, finishedDeletion(f, entry.topic, m))
		}
	}
	return list, total
}

// describeRequested completes d for a topic whose deletion request is in ZooKeeper, but which isn't
// in the controller's queue yet.
func (d *Deletion) describeRequested(f *frame.Frame) {
	t := f.Cluster().Topic(d.Topic)
	d.Stage = Requested
	d.Census = Census{partitions: t.PartitionCounts, replicas: t.ReplicaCounts, Known: true}

	// During a failover, an earlier controller may already have deleted some replicas.
	d.Uncounted = f.Event != nil && f.Event.Event.State() == model.StateControllerChange
}

// describeQueued completes d for a topic that is in the controller's deletion queue. m may be nil.
func (d *Deletion) describeQueued(f *frame.Frame, m *deletionMilestones) {
	v := f.Cluster()
	t := v.Topic(d.Topic)
	observing := f.Mode.Observes()

	d.Inferred = observing
	d.Census = Census{
		partitions:           t.PartitionCounts,
		replicas:             t.ReplicaCounts,
		Known:                !observing || v.InferredDeletions.Has(d.Topic),
		Deleting:             true,
		hasUncertainDeletion: v.DoubtedDeletions.Has(d.Topic),
	}
	d.addMilestones(m, f.NextRecord())
	d.setProgress(f, m)
}

// finishedDeletion describes a topic that is gone. The controller has forgotten it, so the counts come
// from the history alone.
func finishedDeletion(f *frame.Frame, topic string, m *deletionMilestones) Deletion {
	d := Deletion{
		Topic:    topic,
		Stage:    Deleted,
		Census:   Census{Known: true, Deleting: true},
		Inferred: f.Mode.Observes(),
	}
	d.Census.partitions[model.NonExistentPartition] = m.partitionsRemoved
	d.addMilestones(m, f.NextRecord())
	return d
}

// deletionSetsOf returns the controller's deletion sets that are known to contain topic.
func deletionSetsOf(v *model.View, topic string) (sets []model.DeletionSet) {
	if v.IsQueued(topic) {
		sets = append(sets, model.ToBeDeleted)
	}
	if v.TopicsWithDeletionStarted.Has(topic) {
		sets = append(sets, model.DeletionStarted)
	}
	if v.TopicsIneligibleForDeletion.Has(topic) && !v.DoubtedDeletions.Has(topic) {
		sets = append(sets, model.IneligibleForDeletion)
	}
	return sets
}

// isDeletionCancelled reports whether a deletion that was under way has been cancelled. This is the
// case if, in the present, the controller is idle and still has the topic but no longer has it queued.
func isDeletionCancelled(f *frame.Frame, topic string) bool {
	isIdle := f.PendingStep == nil && f.Event == nil
	return f.Past == nil && isIdle && f.Cluster().KnowsTopic(topic) && !f.Cluster().IsQueued(topic)
}

// isGoneFromZooKeeper reports whether an observed cluster now has neither the topic nor the request
// to delete it. The znodes can show this before kstate has inferred the deletion's last steps.
func isGoneFromZooKeeper(f *frame.Frame, topic string) bool {
	return f.Mode.Observes() && f.Past == nil && f.View != nil && !f.View.KnowsTopic(topic) && !f.View.IsQueued(topic)
}

// addMilestones adds to d what the history shows before record n. It does nothing if m is nil.
func (d *Deletion) addMilestones(m *deletionMilestones, n int) {
	if m == nil {
		return
	}

	d.Retries = m.droppedRetries + countBefore(m.retryRecords, n)

	// The marker of a stepped deletion is written long after its topic was queued.
	if d.Stage != Deleted && m.queuedRecord < n {
		d.Since = min(cmp.Or(d.Since, m.queuedAt), m.queuedAt)
	}

	// The controller stops tracking a replica once it has removed it, so count those from the history.
	switch {
	case d.Stage == Deleted && m.replicaRemovalRecords == nil:
		// For an observed controller, the history has the removals only once. They may therefore
		// predate the last start of the deletion.
		d.Census.replicas[model.NonExistentReplica] = m.replicasRemovedBefore
	case d.Stage == Deleted || d.isIn(model.DeletionStarted):
		d.Census.replicas[model.NonExistentReplica] += countBefore(m.replicaRemovalRecords, n)
	}
}

// DeletionFindings returns the findings about a topic's deletion, or the zero value if a is nil or has none.
func DeletionFindings(a *finding.Attention, topic string) finding.Deletion {
	if a == nil {
		return finding.Deletion{}
	}
	return a.Deletions[topic]
}
