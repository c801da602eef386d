package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model/history"
)

// DescribeSize returns the line at the top of an audit that counts the cluster's brokers, topics and partitions:
//
//	3 brokers, 2 topics, 12 partitions
//	1 of 3 brokers, 2 topics, 12 partitions, 4 of them offline; 8 are rejecting acks=all writes
func DescribeSize(s *state.Cluster) string {
	view := s.View()
	partitions := 0
	for _, n := range view.PartitionCounts {
		partitions += n
	}
	down := 0
	for _, b := range s.Brokers() {
		if b.State == history.BrokerDead {
			down++
		}
	}

	counts := fmt.Sprintf("%s, %s, %s",
		describeBrokerCount(s, down), text.Plural(view.TopicCount, "topic"), text.Plural(partitions, "partition"))

	// If several brokers are down, the report lists each one's share of the damage separately. Add the totals.
	if down > 1 {
		health := s.Health()
		if health.Offline > 0 {
			counts += fmt.Sprintf(", %d of them offline", health.Offline)
		}
		if health.UnderMinISR > 1 {
			counts += fmt.Sprintf("; %d are rejecting acks=all writes", health.UnderMinISR)
		}
	}

	// Say so if the counts may cover only part of the cluster.
	if s.Pasted() {
		return "In the paste: " + counts // the input is the output of a tool such as kafka-topics.sh
	}
	if missing := s.CheckFacts(state.Assignments); missing != nil {
		return "In the readable znodes: " + counts
	}
	return counts
}

// describeBrokerCount returns a phrase such as "3 brokers", or "1 of 3 brokers" if two are down.
func describeBrokerCount(s *state.Cluster, down int) string {
	up := len(s.View().Brokers())
	switch {
	case s.View().BrokersUnknown:
		// The source doesn't list the live brokers, so only those with replicas are known.
		return "replicas on " + text.Plural(len(s.Brokers()), "broker")
	case down > 0:
		return fmt.Sprintf("%d of %s", up, text.Plural(up+down, "broker"))
	default:
		return text.Plural(up, "broker")
	}
}
