package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
)

// The preflight tests a plan on a simulated cluster that is built from the znodes. This file adds what a topic's
// deletion does to the brokers' logs.

// withoutLogs returns a copy of snap in which the brokers have deleted their logs of the given topics.
func withoutLogs(snap *state.Snapshot, topics []string) *state.Snapshot {
	fork := snap.Fork()

	// The fork shares the brokers' responses with snap, so copy them before changing them.
	responses := maps.Clone(snap.Brokers.Brokers)
	for id, original := range responses {
		response := *original
		response.Logs = maps.Clone(original.Logs)
		for _, topic := range topics {
			delete(response.Logs, topic)
		}
		responses[id] = &response
	}
	fork.Brokers.Brokers = responses
	return fork
}

// describeLogDeletion says when each broker will delete its logs, for a topic whose deletion will
// start but not finish.
func describeLogDeletion(s *state.Cluster, topic string) string {
	now, later := splitBrokersByReachability(s, topic)
	switch {
	case len(now) == 0:
		return fmt.Sprintf("the logs for %s will be deleted as soon as the controller reaches %s",
			topic, model.NameBrokers(later))
	case len(later) == 0:
		return fmt.Sprintf("the logs for %s will be deleted immediately on %s", topic, model.NameBrokers(now))
	}
	return text.Pluralf(len(later),
		"the logs for %s will be deleted immediately on %s, and on %s when it is back",
		"the logs for %s will be deleted immediately on %s, and on %s when they are back",
		topic, model.NameBrokers(now), model.NameBrokers(later))
}

// splitBrokersByReachability returns the sorted brokers on which the controller can and can't reach a
// replica of the topic. A broker with a failed log directory may be in both lists.
func splitBrokersByReachability(s *state.Cluster, topic string) (reachable, unreachable []int32) {
	reached := map[int32]bool{}
	missed := map[int32]bool{}
	for number, partition := range s.View().Topic(topic).Partitions() {
		tp := model.TP(topic, number)
		for _, id := range partition.Assignment.Replicas {
			if willDeleteLogNow(s, id, tp) {
				reached[id] = true
			} else {
				missed[id] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(reached)), slices.Sorted(maps.Keys(missed))
}

// willDeleteLogNow reports whether a broker would act on the controller's request to delete its replica of tp.
// One that is registered but known to be unfit to lead is not counted on to do that either.
func willDeleteLogNow(s *state.Cluster, broker int32, tp model.TopicPartition) bool {
	if !s.View().IsReplicaOnline(broker, tp, true /* includeShuttingDown */) {
		return false
	}
	isUnfit := s.MayLead(broker).Verdict == state.No
	return !isUnfit
}
