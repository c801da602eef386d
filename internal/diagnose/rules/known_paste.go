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

// findTopicsWithoutISRs returns the topics for which pasted tool output shows no leader and an
// empty ISR on every partition. It omits a topic if dead brokers could be the reason, because older
// Kafka releases leave dead brokers out of the ISRs they report.
func (c *knownCluster) findTopicsWithoutISRs() map[string]bool {
	if !c.isPastedOutput() {
		return nil
	}

	topics := map[string]bool{}
	for t := range c.view.Topics() {
		if t.PartitionCount() == 0 || c.view.IsQueued(t.Name) || hasAnyLeaderOrISR(t) {
			continue
		}

		// If the paste doesn't list the live brokers, a host may only seem to be down. Assume that a
		// single such host is dead, but not that several are.
		down := c.downOf(c.topicHosts(t.Name))
		deathsAreUnlikely := len(down) > 1 && c.view.BrokersUnknown
		if len(down) == 0 || deathsAreUnlikely {
			topics[t.Name] = true
		}
	}
	return topics
}

func hasAnyLeaderOrISR(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.Leader() != model.NoLeader || len(p.ISR()) > 0 {
			return true
		}
	}
	return false
}

// mayBeMoving reports whether a partition that looks under-replicated in pasted tool output may
// really be undergoing a reassignment. It returns true if the ISR is at least as large as the
// topic's usual replication factor. It returns false if the output has topic IDs, because those
// tool versions show reassignments explicitly.
func (c *knownCluster) mayBeMoving(tp model.TopicPartition, p *model.Partition) bool {
	t := c.view.Topic(tp.Topic)
	if !c.isPastedOutput() || !p.IsUnderReplicated() || p.Reassigning || !t.ID.IsZero() {
		return false
	}
	return len(p.ISR()) >= c.usualReplicas()[t.Name]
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
