package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
)

// The preflight tests a plan on a simulated cluster that is built from the znodes. This file covers what
// depends on the brokers instead: whether their replicas are in sync, whether they agree with ZooKeeper,
// and when they delete their logs.

// warnOfLaggingReplicas warns of the plan's reassignments that are still unfinished after the simulation,
// because a replica that the partition keeps is online but out of sync. It returns the set of their
// partitions' names.
func warnOfLaggingReplicas(p *Plan, after *model.View) (delayed map[string]bool) {
	delayed = map[string]bool{}
	var partitions []model.TopicPartition
	var brokers []int32
	for _, tp := range slices.SortedFunc(maps.Keys(p.effects.partitions), model.TopicPartition.Compare) {
		partition := after.Partition(tp)
		if !after.Assignment(tp).IsBeingReassigned() || !partition.IsOnline() {
			continue
		}

		// A reassignment finishes once all its target replicas are in sync, not only the new ones.
		outOfSync := model.Without(partition.Assignment.Target(), partition.ISR())
		lagging := model.Without(outOfSync, partition.Assignment.Adding)
		if len(lagging) > 0 && allOnline(after, tp, outOfSync) {
			delayed[tp.String()] = true
			partitions = append(partitions, tp)
			brokers = append(brokers, lagging...)
		}
	}

	if len(partitions) > 0 {
		slices.Sort(brokers)
		p.warn("the reassignment of %s will wait for the out-of-sync replicas on %s",
			text.FirstOf(partitions, maxListed, ", "), model.NameBrokers(slices.Compact(brokers)))
	}
	return delayed
}

// The values for the last argument of model.View.IsReplicaOnline.
const (
	includeShuttingDown = true
	excludeShuttingDown = false
)

// allOnline reports whether the replicas of tp are online on all the given brokers.
func allOnline(v *model.View, tp model.TopicPartition, brokers []int32) bool {
	for _, id := range brokers {
		if !v.IsReplicaOnline(id, tp, excludeShuttingDown) {
			return false
		}
	}
	return true
}

// disputedPartitions returns the partitions for which the simulation proves nothing, because the
// brokers' metadata disagrees with the znodes in a way that matters to the plan.
func disputedPartitions(p *Plan, s *state.Cluster) (disputed []model.TopicPartition) {
	for _, metadata := range s.Disputes() {
		tp := metadata.TopicPartition()
		if _, planChangesIt := p.effects.partitions[tp]; planChangesIt {
			disputed = append(disputed, tp)
			continue
		}

		// A new controller could elect a replica that the brokers consider out of sync.
		brokersKnowIt := !metadata.Missing
		if p.startsControllerTerm() && brokersKnowIt {
			inSyncOnlyInZooKeeper := model.Without(s.View().Partition(tp).ISR(), metadata.ISR)
			if len(inSyncOnlyInZooKeeper) > 0 {
				disputed = append(disputed, tp)
			}
		}
	}
	return disputed
}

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
	view := s.View()
	reached := map[int32]bool{}
	missed := map[int32]bool{}
	for number, partition := range view.Topic(topic).Partitions() {
		tp := model.TP(topic, number)
		for _, id := range partition.Assignment.Replicas {
			// A broker that is registered but unable to lead is not counted on to delete its logs either.
			if view.IsReplicaOnline(id, tp, includeShuttingDown) && s.MayLead(id).Verdict != state.No {
				reached[id] = true
			} else {
				missed[id] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(reached)), slices.Sorted(maps.Keys(missed))
}
