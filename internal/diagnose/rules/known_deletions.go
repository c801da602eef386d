package rules

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file detects half-deleted topics. A topic is half deleted if somebody removed its request from
// /admin/delete_topics after the controller had begun to delete it. The topic still exists, but it has no
// leaders and some of its logs are gone.
//
// That can look like an ordinary outage, whose remedy is to start the dead brokers. Here that is dangerous: a
// broker that has deleted its log may be elected, and the other replicas would then truncate theirs. So the
// deletion must be cancelled first.
//
// Two questions are answered separately, and a topic can be in both results:
//
//   - halfDeletedTopics: does the topic look half deleted? It has no leaders, and its logs are or may be gone.
//   - topicsAtRiskOfErasure: short of that certainty, could starting a broker erase a partition's last copy?

// findHalfDeleted returns the topics that are (state.Yes) or may be (state.Undecided) half deleted.
// halfDeletedTopics caches the result.
func (c *knownCluster) findHalfDeleted() map[string]state.Verdict {
	if c.isPastedOutput() || c.view.OfflinePartitionCount == 0 {
		return nil
	}
	verdicts := c.znodes.HalfDeleted()

	// Drop the uncertain cases in which something else explains why the topic has no leaders. As none of
	// its partitions has one, the first serves as a sample.
	maps.DeleteFunc(verdicts, func(topic string, verdict state.Verdict) bool {
		return verdict == state.Undecided && c.electionMayBeBlocked(model.TP(topic, 0))
	})

	// Add the fully offline topics that the controller still has queued for deletion. The brokers'
	// responses may be missing, or may be older than the removal of the logs.
	for _, topic := range c.deletionsWithoutRequest() {
		if verdicts[topic] != state.Yes && isEveryPartitionOffline(c.view.Topic(topic)) {
			verdicts[topic] = state.Undecided
		}
	}
	return verdicts
}

func isEveryPartitionOffline(t *model.Topic) bool {
	return t.PartitionCounts[model.OfflinePartition] == t.PartitionCount()
}

// deletionsWithoutRequest returns the sorted topics that the controller will delete even though their
// deletion requests have been removed.
func (c *knownCluster) deletionsWithoutRequest() (topics []string) {
	// Compare the controller's memory (Facts.Blockers) with ZooKeeper (c.view).
	for topic, inMemory := range c.facts.Blockers {
		isQueuedInZooKeeper := c.view.IsQueued(topic)
		if inMemory.isQueued && !isQueuedInZooKeeper && c.view.KnowsTopic(topic) {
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

// findTopicsAtRiskOfErasure returns the topics in which starting a broker may erase the last copy of an offline
// partition, because the topic may be half deleted. It omits the topics that certainly are. topicsAtRiskOfErasure
// caches the result.
func (c *knownCluster) findTopicsAtRiskOfErasure() map[string]bool {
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
		if c.view.KnowsTopic(topic) && c.halfDeletedTopics()[topic] != state.Yes {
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

// halfDeletionToReport looks up topic in halfDeletedTopics, for use in a finding. It ignores a topic that may lack
// leaders only because the controller has yet to elect them. Warnings on plans must not wait for that, so they
// use halfDeletedTopics directly.
func (c *knownCluster) halfDeletionToReport(topic string) (verdict state.Verdict, found bool) {
	verdict, found = c.halfDeletedTopics()[topic]
	if found && c.mayStillElectLeadersOf(topic) {
		return state.No, false
	}
	return verdict, found
}

// mayStillElectLeadersOf reports whether the controller has an election pending for topic, and isn't known to
// have queued its deletion.
func (c *knownCluster) mayStillElectLeadersOf(topic string) bool {
	return c.znodes.Backlog().AwaitsElection(topic) && !slices.Contains(c.deletionsWithoutRequest(), topic)
}

// mentionHalfDeletion takes the usual explanation of why a partition of topic is offline. It returns another
// one if the topic is half deleted, adds a sentence if it may be, and otherwise returns it unchanged.
func (c *knownCluster) mentionHalfDeletion(topic, explanation string) string {
	verdict, looksHalfDeleted := c.halfDeletionToReport(topic)
	switch {
	case verdict == state.Yes:
		return "the live brokers no longer have its records, " +
			"probably because the topic was being deleted and the request was removed by hand"
	case looksHalfDeleted || c.topicsAtRiskOfErasure()[topic]:
		return explanation + ". Its log may be gone if the topic was being deleted and the request was removed by hand"
	}
	return explanation
}

// mustCancelBeforeStart reports whether topic has no deletion request, but its deletion has to be cancelled before its
// brokers start.
func (c *knownCluster) mustCancelBeforeStart(topic string) bool {
	return c.halfDeletedTopics()[topic] == state.Yes || c.topicsAtRiskOfErasure()[topic]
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
