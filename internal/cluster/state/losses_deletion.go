package state

import (
	"maps"
	"slices"

	"kstate/model"
)

// A topic deletion that is interrupted can lose records. The live brokers have deleted their logs,
// so the last copies are on the brokers that were down. If the deletion marker is then removed and
// a new controller elects one of the emptied replicas, those copies are truncated too.
//
// A LossTracker therefore records the holders of the last copies as soon as a deletion begins. It
// reports a suspected loss once the marker is gone, until no records are at risk any more.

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
	controllerEpoch int32 // the epoch of the controller that has the topic queued
	wasMarked       bool  // kstate saw the deletion marker
	leaderWrites    int32 // leaderWriteCount when the deletion was first seen
}

// leaderWriteCount returns the number of writes to a partition's state that did not come from a
// controller. Every write raises the partition epoch, but only a controller's write raises the
// leader epoch.
func leaderWriteCount(l *model.LeaderIsrAndControllerEpoch) int32 {
	return l.PartitionEpoch - l.LeaderEpoch
}

// NoteDeletions records which replicas may hold the last copies of topics that are being deleted. If kstate
// is the controller, pass its in-memory state as controller. Otherwise pass nil.
func (t *LossTracker) NoteDeletions(s *Cluster, controller *model.View, now int64) {
	if t.deletions == nil {
		t.deletions = map[model.TopicPartition]*begunDeletion{}
	}

	risks := s.ElectionRisks()
	for topic := range s.View().Topics() {
		// The znodes only suggest that logs were deleted, but kstate's own controller knows it.
		if !hasBegunDeletion(topic) || (controller != nil && !hasDeletedLogs(controller.Topic(topic.Name))) {
			continue
		}
		// Without a marker, suspect a deletion only for lack of a better explanation.
		if !s.cluster.IsQueued(topic.Name) && s.explainsMissingLeaders(topic) {
			continue
		}
		for n := range topic.Partitions() {
			t.noteDeletion(risks, model.TP(topic.Name, n), now)
		}
	}

	for tp, d := range t.deletions {
		atRisk := d.update(s)
		if !atRisk {
			delete(t.deletions, tp)
		}
	}
}

// hasDeletedLogs reports whether the controller has seen a broker delete a log of t, which may be nil.
func hasDeletedLogs(t *model.Topic) bool {
	return t != nil && t.ReplicaCounts[model.ReplicaDeletionSuccessful] > 0
}

// noteDeletion records which replicas may hold the last copy of tp. Only the first result is kept,
// because any replica that goes down later has already been told to delete its log.
func (t *LossTracker) noteDeletion(risks ElectionRisks, tp model.TopicPartition, now int64) {
	s := risks.cluster
	isQueued := s.cluster.IsQueued(tp.Topic)

	holders := risks.mayHaveLastCopy(tp)
	if isQueued && len(holders) == 0 && s.looksDeleted(tp) {
		// No replica is down, but any of them may be slow to delete its log.
		holders = s.cluster.Assignment(tp).Replicas
	}
	if len(holders) == 0 {
		return
	}

	d := t.deletions[tp]
	if d == nil {
		leadership := s.cluster.Leadership(tp)
		d = &begunDeletion{
			Loss: Loss{
				TopicPartition: tp,
				At:             now,
				Holders:        holders,
				Deletion:       Forgotten, // unfinishedDeletions reports StillQueued while that applies
				topicCzxid:     s.TopicCzxid(tp.Topic),
			},
			controllerEpoch: leadership.ControllerEpoch,
			leaderWrites:    leaderWriteCount(leadership),
		}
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

		lastInSync := p.ISR()[0]
		answer := s.Answer(lastInSync)
		hasFailedDir := s.ReportedFailedDir(lastInSync) || (answer != nil && answer.HasFailedDir())
		hasRestarted := s.RegisteredAt(lastInSync) >= s.StateWrittenAt(t.Name)
		if !hasFailedDir && !hasRestarted {
			return false
		}
	}
	return found
}

// update removes any replica from d.Holders that has rejoined a leader's ISR. It reports whether
// any records are still at risk.
func (d *begunDeletion) update(s *Cluster) (atRisk bool) {
	current := s.cluster.Leadership(d.TopicPartition)
	if current == nil || d.topicCzxid != s.TopicCzxid(d.Topic) {
		return false // the partition is gone, or its topic was recreated
	}

	// Before an election, the records are safe if the replica that would be elected still has them.
	if current.Leader == model.NoLeader {
		onlyHolderMayLead := len(d.Holders) == 1 && slices.Equal(current.ISR, d.Holders)

		// Without a leader, only a cancellation writes the ISR. It has chosen among the holders.
		wasCancelled := leaderWriteCount(current) > d.leaderWrites &&
			len(current.ISR) == 1 && slices.Contains(d.Holders, current.ISR[0])

		// A response from before the deletion shows a log that may be gone by now.
		answersAreNewer := !d.wasMarked || (!s.cluster.IsQueued(d.Topic) && s.answers.At > d.At)
		leaderHasLog := answersAreNewer && s.anyShowsKeptLog(d.TopicPartition, current.ISR)
		return !onlyHolderMayLead && !wasCancelled && !leaderHasLog
	}

	d.Holders = model.Without(d.Holders, current.ISR)

	// An election leaves the leader alone in the ISR. If the ISR is larger although the leader has
	// not written it, the deletion was abandoned in time and the former ISR was restored.
	isAbandoned := len(current.ISR) > 1 && leaderWriteCount(current) == d.leaderWrites
	return len(d.Holders) > 0 && !isAbandoned
}

// anyShowsKeptLog reports whether any of the given brokers has shown that it never deleted its log for tp.
func (s *Cluster) anyShowsKeptLog(tp model.TopicPartition, ids []int32) bool {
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

		// A deletion whose marker kstate never saw is reported only after the controller has changed.
		if !s.cluster.IsQueued(tp.Topic) && (d.wasMarked || loss.Deletion == Forgotten) {
			list = append(list, loss)
		}
	}
	return list
}
