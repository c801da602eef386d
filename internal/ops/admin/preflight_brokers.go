package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// These parts of the preflight depend on the brokers rather than on the controller: how fast they
// replicate, whether they agree with ZooKeeper, and when they delete their logs.

// warnOfCopying says whether a throttle will limit how fast the plan's new replicas get their data.
func warnOfCopying(p *Plan, s *state.Cluster) {
	if p.throttle.rate != 0 {
		return // the plan describes its own throttle
	}
	found := findThrottles(p.reassignment.copies, s)

	rest := "the data"
	if len(found.throttled) > 0 {
		rest = "the other data"
		p.warn("an existing throttle will limit replication for %s: %s. To change the rate, pass --throttle",
			text.FirstOf(found.throttled, maxListed, ", "), found.firstLimit)
	}
	if !mayCopyMuch(p, s) {
		return
	}
	if found.missing != nil {
		p.warnOf(sideEffect, "kstate can't tell whether a throttle will limit how fast %s is copied: %s",
			rest, found.missing.Why())
	} else if len(found.throttled) < len(p.reassignment.copies) {
		p.warnOf(sideEffect, "%s will be copied at full speed, which can slow clients down; --throttle limits it", rest)
	}
}

// mayCopyMuch reports whether the plan copies enough to load the brokers for long, or an unknown amount.
func mayCopyMuch(p *Plan, s *state.Cluster) bool {
	const largeCopyBytes = 1_000_000_000

	var total int64
	for _, move := range p.reassignment.copies {
		for _, id := range move.Replicas {
			bytes := s.BytesToCopy(move.TopicPartition, id)
			if bytes == state.Unknown {
				return true
			}
			total += bytes
		}
	}
	return total >= largeCopyBytes
}

// throttleFindings says which replication throttles apply to a plan's new replicas.
type throttleFindings struct {
	throttled  []model.TopicPartition // the partitions that are known to be throttled
	firstLimit string                 // describes the throttle of throttled[0]
	missing    *state.MissingFacts    // the first reason why kstate can't tell for another partition, or nil
}

func findThrottles(copies []znode.PartitionReassignment, s *state.Cluster) (found throttleFindings) {
	checker := rules.OfCluster(s)
	for _, move := range copies {
		if limit := checker.Throttle(move.TopicPartition, move.Replicas); limit != "" {
			if len(found.throttled) == 0 {
				found.firstLimit = limit
			}
			found.throttled = append(found.throttled, move.TopicPartition)
			continue
		}
		if found.missing != nil {
			continue
		}

		// A throttle has two parts: the topic's config lists the replicas, and the brokers' has the rate.
		if checker.HasThrottle(move.Topic) {
			found.missing = s.CheckFacts(state.BrokerSettings)
		} else {
			found.missing = s.CheckTopicFacts(move.Topic, state.TopicSettings)
		}
	}
	return found
}

// warnOfLaggingReplicas warns of the plan's reassignments that didn't finish on the copy, because a
// replica that stays is online but out of sync. It returns the names of their partitions.
func warnOfLaggingReplicas(p *Plan, after *model.View) (delayed map[string]bool) {
	delayed = map[string]bool{}
	var partitions []model.TopicPartition
	var brokers []int32
	for _, tp := range slices.SortedFunc(maps.Keys(p.effects.partitions), model.TopicPartition.Compare) {
		partition := after.Partition(tp)
		if !after.Assignment(tp).IsBeingReassigned() || !partition.IsOnline() {
			continue
		}

		awaited := model.Without(partition.Assignment.Target(), partition.ISR())
		lagging := model.Without(awaited, partition.Assignment.Adding)
		if len(lagging) > 0 && allOnline(after, tp, awaited) {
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

// disputedPartitions returns the partitions for which a trial proves nothing. The copy is made from
// the znodes, so it is wrong wherever the brokers report something else. That matters if the plan
// changes the partition, or if a new controller could elect a replica that the brokers consider out
// of sync.
func disputedPartitions(p *Plan, s *state.Cluster) (disputed []model.TopicPartition) {
	for _, reported := range s.Disputes() {
		tp := reported.TopicPartition()
		if _, isChanged := p.effects.partitions[tp]; isChanged {
			disputed = append(disputed, tp)
			continue
		}
		if !p.startsControllerTerm() || reported.Missing {
			continue
		}
		inSyncOnlyInZooKeeper := model.Without(s.View().Partition(tp).ISR(), reported.ISR)
		if len(inSyncOnlyInZooKeeper) > 0 {
			disputed = append(disputed, tp)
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
	reachable := map[int32]bool{}
	unreachable := map[int32]bool{}
	for n, p := range s.View().Topic(topic).Partitions() {
		for _, id := range p.Assignment.Replicas {
			if s.View().IsReplicaOnline(id, model.TP(topic, n), includeShuttingDown) && s.MayLead(id).Verdict != state.No {
				reachable[id] = true
			} else {
				unreachable[id] = true
			}
		}
	}
	now := slices.Sorted(maps.Keys(reachable))
	later := slices.Sorted(maps.Keys(unreachable))

	if len(now) == 0 {
		return fmt.Sprintf("the logs for %s will be deleted as soon as the controller reaches %s",
			topic, model.NameBrokers(later))
	}
	description := fmt.Sprintf("the logs for %s will be deleted immediately on %s", topic, model.NameBrokers(now))
	switch {
	case len(later) == 1:
		description += fmt.Sprintf(", and on broker %d when it is back", later[0])
	case len(later) > 1:
		description += fmt.Sprintf(", and on %s when they are back", model.NameBrokers(later))
	}
	return description
}
