package rules

import (
	"fmt"

	"kstate/model"
)

// This file draws conclusions from a paste, which is tool output that the user gave kstate in place of
// access to ZooKeeper.

// isPastedOutput reports whether the cluster was reconstructed from the pasted output of a tool such as
// kafka-topics.sh --describe or kcat -L, which shows less than the znodes do.
func (c *knownCluster) isPastedOutput() bool { return c.znodes.Pasted() }

// knowsOnlyLeaderAndISR reports whether partitions have to be judged from their state alone. That is so for
// pasted tool output and under KRaft, where there are no broker registrations to read and no
// ZooKeeper-mode controller to reason about.
func (c *knownCluster) knowsOnlyLeaderAndISR() bool { return c.isPastedOutput() || c.view.KRaft }

// findTopicsWithoutISRs returns the topics whose state znodes may never have been written: the paste shows no
// leader and an empty ISR on every partition, and dead brokers don't explain that.
func (c *knownCluster) findTopicsWithoutISRs() map[string]bool {
	if !c.isPastedOutput() {
		return nil
	}

	topics := map[string]bool{}
	for t := range c.view.Topics() {
		if t.PartitionCount() == 0 || c.view.IsQueued(t.Name) || hasAnyLeaderOrISR(t) {
			continue
		}
		if !c.deadBrokersExplainEmptyISRs(t.Name) {
			topics[t.Name] = true
		}
	}
	return topics
}

// deadBrokersExplainEmptyISRs reports whether the topic's ISRs could look empty because its brokers are dead.
// Older Kafka releases leave dead brokers out of the ISRs that they report.
func (c *knownCluster) deadBrokersExplainEmptyISRs(topic string) bool {
	down := c.downBrokersAmong(c.topicHosts(topic))
	if c.view.BrokersUnknown {
		// The paste doesn't list the live brokers, so these may only seem to be down. One dead broker is
		// plausible, but several are not.
		return len(down) == 1
	}
	return len(down) > 0
}

func hasAnyLeaderOrISR(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.Leader() != model.NoLeader || len(p.ISR()) > 0 {
			return true
		}
	}
	return false
}

// mayHideReassignment reports whether a partition that looks under-replicated in a paste may really be undergoing a
// reassignment. That is possible if its ISR is at least as large as the topic's usual replication factor.
func (c *knownCluster) mayHideReassignment(tp model.TopicPartition, p *model.Partition) bool {
	if !c.isPastedOutput() || !p.IsUnderReplicated() || p.Reassigning {
		return false
	}

	t := c.view.Topic(tp.Topic)
	if !t.ID.IsZero() {
		return false // a tool that is new enough to show topic IDs also shows reassignments
	}
	return len(p.ISR()) >= c.usualReplicaCounts()[t.Name]
}

// countUsualReplicas estimates each topic's normal replication factor, not counting replicas added
// by a reassignment. The estimate is the length of the shortest replica list, up to usualReplicationFactor.
func (c *knownCluster) countUsualReplicas() map[string]int {
	factors := map[string]int{}
	for t := range c.view.Topics() {
		factor := usualReplicationFactor
		for _, p := range t.Partitions() {
			factor = min(factor, len(p.Assignment.Replicas))
		}
		factors[t.Name] = factor
	}
	return factors
}

// similarNamesInPaste returns existing names to suggest when s isn't found in pasted tool output. Unlike
// knownCluster.similarNames, it suggests brokers even if they aren't known to be up.
func (c *knownCluster) similarNamesInPaste(s model.Subject) (names []string) {
	if s.Kind != model.BrokerSubject {
		return c.similarNames(s)
	}
	for _, b := range c.znodes.Brokers() {
		names = append(names, fmt.Sprint(b.ID))
	}
	return names
}
