package rules

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file detects half-deleted topics. A topic is half deleted if somebody removed its request from
// /admin/delete_topics after the controller had begun to delete it. The topic still exists, but it has no
// leaders and some of its logs are gone.
//
// That can look like an ordinary outage, whose remedy is to start the dead brokers. Here that is dangerous: a
// broker that has deleted its log may be elected, and the other replicas would then truncate theirs. So the
// deletion must be cancelled first.

// findHalfDeleted returns the topics that are (state.Yes) or may be (state.Undecided) half deleted.
// halfDeleted caches the result.
func (c *knownCluster) findHalfDeleted() map[string]state.Verdict {
	if c.isPastedOutput() || c.view.OfflinePartitionCount == 0 {
		return nil
	}
	verdicts := c.znodes.HalfDeleted()

	// Drop the uncertain cases in which something else explains why the topic has no leaders.
	maps.DeleteFunc(verdicts, func(topic string, verdict state.Verdict) bool {
		return verdict != state.Yes && c.cannotElect(model.TP(topic, 0))
	})

	// Add the fully offline topics that the controller still has queued for deletion. The brokers'
	// responses may be missing, or may be older than the removal of the logs.
	for _, topic := range c.queuedWithoutRequest() {
		t := c.view.Topic(topic)
		if verdicts[topic] != state.Yes && t.PartitionCounts[model.OfflinePartition] == t.PartitionCount() {
			verdicts[topic] = state.Undecided
		}
	}
	return verdicts
}

// cannotElect reports whether something may be keeping the controller from electing any leader for tp.
func (c *knownCluster) cannotElect(tp model.TopicPartition) bool {
	if _, err := c.electionFailure(); err != nil {
		return true
	}
	if c.controllerStatus().Status != model.ControllerActive || c.facts.Hold.Paused {
		return true
	}

	// The controller must be able to update the state znode. An ACL or a later controller epoch prevents that.
	aclDenies := c.znodes.Writers(znode.TopicPartitionStatePath(tp)) != nil
	if aclDenies || c.unverifiedStateWriters(tp) != nil {
		return true
	}
	p := c.view.Partition(tp)
	return p != nil && c.hasStateFromLaterEpoch(p)
}

// queuedWithoutRequest returns the sorted topics that the controller will delete even though their
// deletion requests have been removed.
func (c *knownCluster) queuedWithoutRequest() (topics []string) {
	// Facts.Blockers describes the deletions in the controller's memory.
	for topic, inMemory := range c.facts.Blockers {
		hasRequest := c.view.IsQueued(topic)
		if inMemory.isQueued && c.view.KnowsTopic(topic) && !hasRequest {
			topics = append(topics, topic)
		}
	}

	// Facts.Blockers misses a topic if kstate only observes the controller and has lost track of its steps.
	// The record of suspected data losses still has it.
	for _, loss := range c.facts.Losses {
		if loss.Deletion == state.StillQueued {
			topics = append(topics, loss.Topic)
		}
	}

	slices.Sort(topics)
	return slices.Compact(topics)
}

// findDoubtfulOutages returns the topics in which starting a broker may erase the last copy of an offline
// partition, because the topic may be half deleted. It omits the topics that certainly are. doubtfulOutages
// caches the result.
func (c *knownCluster) findDoubtfulOutages() map[string]bool {
	if c.facts.Snapshot == nil {
		return nil
	}

	// The znodes reveal some of these topics. For others, kstate saw signs of a deletion while it was running.
	candidates := state.DoubtfulOutages(c.facts.Snapshot, c.znodes)
	for _, loss := range c.facts.Losses {
		if loss.Deletion != state.NoDeletion && c.startMayTruncateOthers(loss.TopicPartition, loss.Holders) {
			candidates = append(candidates, loss.Topic)
		}
	}

	topics := map[string]bool{}
	for _, topic := range candidates {
		if c.view.KnowsTopic(topic) && c.halfDeleted()[topic] != state.Yes {
			topics[topic] = true
		}
	}
	return topics
}

// startMayTruncateOthers reports whether tp is offline until its only in-sync replica starts, while another
// broker may have its records. That broker would truncate its log to match the new leader's.
func (c *knownCluster) startMayTruncateOthers(tp model.TopicPartition, mayHaveRecords []int32) bool {
	l := c.view.Leadership(tp)
	if l == nil || l.Leader != model.NoLeader || len(l.ISR) != 1 {
		return false
	}
	nextLeaderIsDown := !c.view.IsLiveOrShuttingDown(l.ISR[0])
	return nextLeaderIsDown && len(model.Without(mayHaveRecords, l.ISR)) > 0
}

// suspectsDeletion returns the topic's entry in halfDeleted, if findings should mention it yet. Warnings on
// plans must not wait, so they use halfDeleted directly.
func (c *knownCluster) suspectsDeletion(topic string) (verdict state.Verdict, suspected bool) {
	verdict, suspected = c.halfDeleted()[topic]

	// The controller may still elect the topic's leaders, unless kstate has seen it queue the deletion.
	if suspected && c.znodes.Backlog().AwaitsElection(topic) && !slices.Contains(c.queuedWithoutRequest(), topic) {
		return state.No, false
	}
	return verdict, suspected
}

// blameHalfDeletion amends cause, which explains why tp is offline. It replaces the text if the topic is
// half deleted, and adds a sentence if it may be.
func (c *knownCluster) blameHalfDeletion(cause *finding.Cause, tp model.TopicPartition) {
	verdict, suspected := c.suspectsDeletion(tp.Topic)
	switch {
	case verdict == state.Yes:
		cause.Text = "the live brokers no longer have its records, " +
			"probably because the topic was being deleted and the request was removed by hand"
	case suspected || c.doubtfulOutages()[tp.Topic]:
		cause.Text += ". Its log may be gone if the topic was being deleted and the request was removed by hand"
	}
}

// needsCancelling reports whether topic has no deletion request, but its deletion has to be cancelled before its
// brokers start.
func (c *knownCluster) needsCancelling(topic string) bool {
	return c.halfDeleted()[topic] == state.Yes || c.doubtfulOutages()[topic]
}

// cancellationNeedsElection reports whether cancelling topic's deletion would leave a partition offline until the
// operator elects a leader.
func (c *knownCluster) cancellationNeedsElection(topic string) bool {
	for n := range c.view.Topic(topic).Partitions() {
		if c.cancellationOf(model.TP(topic, n)).NeedsElection() {
			return true
		}
	}
	return false
}

// cancellationOf returns what cancelling its topic's deletion would do to tp.
func (c *knownCluster) cancellationOf(tp model.TopicPartition) state.Cancellation {
	p := c.view.Partition(tp)
	if p.Leadership == nil {
		return state.Cancellation{}
	}

	liveWithoutRecords := model.Without(c.view.Live(), c.znodes.LiveHolders(tp))
	return state.CancellationOf(&p.Leadership.LeaderAndIsr, p.Assignment.Replicas, liveWithoutRecords)
}
