package state

import (
	"maps"
	"slices"

	"kstate/model"
)

// A DeletionFate is the outcome of a topic deletion whose marker was removed after the deletion had begun.
type DeletionFate uint8

// The fates.
const (
	NoDeletion  DeletionFate = iota
	StillQueued              // the controller will finish it
	Forgotten                // a new controller has kept the topic, and may elect a replica that has deleted its log
)

// A begunDeletion is a LossTracker's record of a partition whose deletion has begun or may have
// begun. It is needed because the next election erases the evidence from the znodes.
type begunDeletion struct {
	Loss
	controllerEpoch int32 // of the controller that has it queued
	wasMarked       bool  // the request was seen
	isrChanges      int32 // see isrChangesOf
}

// isrChangesOf returns the number of writes to a partition's state that did not come from a controller. Every
// write raises the partition epoch, but only a controller's write raises the leader epoch.
func isrChangesOf(l *model.LeaderIsrAndControllerEpoch) int32 {
	return l.PartitionEpoch - l.LeaderEpoch
}

// NoteDeletions records which replicas may hold the last copies of topics that are being deleted. If kstate
// is the controller, pass the controller's in-memory state as the view. Otherwise pass nil.
func (t *LossTracker) NoteDeletions(s *Cluster, own *model.View, now int64) {
	if t.deletions == nil {
		t.deletions = map[model.TopicPartition]*begunDeletion{}
	}
	risks := s.ElectionRisks()
	for topic := range s.View().Topics() {
		if !hasBegunDeletion(topic) || (own != nil && !hasDeletedLogs(own.Topic(topic.Name))) {
			continue
		}
		if !s.cluster.IsQueued(topic.Name) && s.explainsMissingLeaders(topic) {
			continue
		}
		for n := range topic.Partitions() {
			t.noteDeletion(risks, model.TP(topic.Name, n), now)
		}
	}
	maps.DeleteFunc(t.deletions, func(_ model.TopicPartition, d *begunDeletion) bool { return !d.update(s) })
}

func hasDeletedLogs(t *model.Topic) bool {
	return t != nil && t.ReplicaCounts[model.ReplicaDeletionSuccessful] > 0
}

// noteDeletion records which replicas may hold the last copy of tp. Only the first result is kept,
// because any replica that goes down later has already been told to delete its log.
func (t *LossTracker) noteDeletion(risks ElectionRisks, tp model.TopicPartition, now int64) {
	s := risks.cluster
	isQueued := s.cluster.IsQueued(tp.Topic)
	holders := risks.mayHaveLastCopy(tp)
	if isQueued && len(holders) == 0 && s.looksDeleted(tp) { // any of them may be slow to obey
		holders = s.cluster.Assignment(tp).Replicas
	}
	if len(holders) == 0 {
		return
	}
	l := s.cluster.Leadership(tp)
	d := t.deletions[tp]
	if d == nil {
		d = &begunDeletion{controllerEpoch: l.ControllerEpoch, isrChanges: isrChangesOf(l)}
		d.Loss = Loss{TopicPartition: tp, At: now, Holders: holders, Deletion: Forgotten, topicCzxid: s.TopicCzxid(tp.Topic)}
		t.deletions[tp] = d
	}
	if isQueued {
		d.controllerEpoch = s.cluster.Epoch
		d.wasMarked = true
	}
}

// explainsMissingLeaders reports whether something other than a deletion explains each of a topic's partitions that
// has a live in-sync replica but no leader. It checks for a controller at work, a broker restart and a failed log
// directory. It returns false if there is no such partition, because the suspicion then rests on other evidence.
func (s *Cluster) explainsMissingLeaders(t *model.Topic) bool {
	if s.backlog.AwaitsElection(t.Name) {
		return true
	}

	found := false
	for n, p := range t.Partitions() {
		if !s.looksDeleted(model.TP(t.Name, n)) || !s.cluster.IsLive(p.ISR()[0]) {
			continue
		}
		found = true

		last := p.ISR()[0]
		hasFailedDir := s.ReportedFailedDir(last) || (s.Answer(last) != nil && s.Answer(last).HasFailedDir())
		hasRestarted := s.RegisteredAt(last) >= s.StateWrittenAt(t.Name)
		if !hasFailedDir && !hasRestarted {
			return false
		}
	}
	return found
}

// update removes any replica from d.Holders that has rejoined a leader's ISR. It reports whether
// any records are still at risk.
func (d *begunDeletion) update(s *Cluster) (atRisk bool) {
	l := s.cluster.Leadership(d.TopicPartition)
	if l == nil || d.topicCzxid != s.TopicCzxid(d.Topic) {
		return false
	}
	if l.Leader == model.NoLeader {
		onlyHolderMayLead := len(d.Holders) == 1 && slices.Equal(l.ISR, d.Holders)
		return !onlyHolderMayLead && !s.hasKeptLog(d.TopicPartition, l.ISR)
	}
	d.Holders = model.Without(d.Holders, l.ISR)
	// An election leaves the leader alone in the ISR. Only abandoning a deletion in time puts the others back.
	isAbandoned := len(l.ISR) > 1 && isrChangesOf(l) == d.isrChanges
	return len(d.Holders) > 0 && !isAbandoned
}

func (s *Cluster) hasKeptLog(tp model.TopicPartition, ids []int32) bool {
	return slices.ContainsFunc(ids, func(id int32) bool { return s.showsKeptLog(id, tp) })
}

// unfinishedDeletions returns a suspected loss for each tracked deletion whose marker no longer exists.
func (t *LossTracker) unfinishedDeletions(s *Cluster) (list []Loss) {
	for _, tp := range slices.SortedFunc(maps.Keys(t.deletions), model.TopicPartition.Compare) {
		d := t.deletions[tp]
		loss := d.Loss
		if s.cluster.Epoch <= d.controllerEpoch {
			loss.Deletion = StillQueued
		}
		if !s.cluster.IsQueued(tp.Topic) && (d.wasMarked || loss.Deletion == Forgotten) {
			list = append(list, loss)
		}
	}
	return list
}
