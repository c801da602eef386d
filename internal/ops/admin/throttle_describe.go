package admin

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/internal/util/text"
	"kstate/model"
)

// This file writes the parts of a plan that tell the operator what a replication throttle will do:
// how long the copy will take, whether the rate is too low, and what gets overwritten or removed.

// describeCopying returns a sentence on how much the moves copy, and how long the busiest broker needs for it:
//
//	At 50.0 MB/s for each broker, copying 30.0 GB will take about 10 minutes.
func (d *draft) describeCopying(moves throttle.Moves, rate throttle.Rate) string {
	unknownTime := fmt.Sprintf("Each broker will copy at most %s, for a time that is unknown.", rate)
	cluster := d.planner.queriedCluster
	if cluster == nil {
		return unknownTime // only the brokers know the sizes of their logs
	}
	toCopy := sumReplicationLoad(cluster, moves, cluster.BytesToCopy)
	if toCopy.isPartial && toCopy.total == 0 {
		return unknownTime
	}

	size := text.ByteSize(toCopy.total)
	duration := roughDuration(float64(toCopy.busiest) / float64(rate))
	if toCopy.isPartial {
		return fmt.Sprintf("At %s for each broker, copying more than %s will take at least %s.", rate, size, duration)
	}
	return fmt.Sprintf("At %s for each broker, copying %s will take about %s.", rate, size, duration)
}

// roughDuration formats a duration in the largest unit of which it has at least two: "90 minutes", but "2 hours".
func roughDuration(seconds float64) string {
	units := []struct {
		name   string
		length time.Duration
	}{
		{"days", 24 * time.Hour},
		{"hours", time.Hour},
		{"minutes", time.Minute},
	}
	for _, unit := range units {
		if count := seconds / unit.length.Seconds(); count >= 2 {
			return fmt.Sprintf("%.0f %s", count, unit.name)
		}
	}
	return text.Plural(max(int(seconds+0.5), 1), "second")
}

// warnOfLowRate warns if the rate is so low that the operator has probably forgotten its unit, or if
// the partitions are known to grow at least as fast as they would be copied.
func (d *draft) warnOfLowRate(moves throttle.Moves, rate throttle.Rate) {
	const minPlausibleRate = 1000 // bytes per second
	if rate < minPlausibleRate {
		d.warn("the rate is only %s per second. For megabytes, pass %dMB", text.Plural(int(rate), "byte"), int64(rate))
	}

	cluster := d.planner.queriedCluster
	if cluster == nil {
		return // only the brokers know how fast their logs grow
	}
	bytesPerSecond := func(tp model.TopicPartition, _ int32) int64 {
		leader := cluster.View().Partition(tp).Leader()
		log, _ := cluster.BrokerAnswers().Log(leader, tp)
		return max(log.Growth, 0)
	}
	growth := throttle.Rate(sumReplicationLoad(cluster, moves, bytesPerSecond).busiest)
	if growth >= rate {
		d.warn("the copy will never finish at this rate, because one broker's share of these partitions grows by %s",
			growth)
	}
}

// A replicationLoad is the traffic that reassignments cause, in bytes or in bytes per second.
type replicationLoad struct {
	total     int64 // the sum for all new replicas
	busiest   int64 // the most that one broker sends as a leader, or fetches as a follower
	isPartial bool  // the sums leave out replicas whose load is unknown
}

// sumReplicationLoad adds up loadOf for each new replica of the moves. loadOf may return state.Unknown.
func sumReplicationLoad(
	cluster *state.Cluster, moves throttle.Moves, loadOf func(tp model.TopicPartition, follower int32) int64,
) replicationLoad {
	// A broker has two quotas: one for all that it sends, and one for all that it fetches.
	type quota struct {
		side   throttle.Side
		broker int32
	}
	loadByQuota := map[quota]int64{}

	var sum replicationLoad
	for tp, move := range moves {
		for _, follower := range move.Destinations {
			load := loadOf(tp, follower)
			if load == state.Unknown {
				sum.isPartial = true
				continue
			}

			sum.total += load
			loadByQuota[quota{throttle.Follower, follower}] += load
			if leader := cluster.View().Partition(tp).Leader(); leader != model.NoLeader {
				loadByQuota[quota{throttle.Leader, leader}] += load
			}
		}
	}

	for _, load := range loadByQuota {
		sum.busiest = max(sum.busiest, load)
	}
	return sum
}

// warnOfOverwrittenRates adds a warning for each existing rate that differs from newRate. It also
// records these rates in the plan, so that changedThrottle notices one that is set after the
// operator has seen the plan.
func (d *draft) warnOfOverwrittenRates(configs *configZnodes, newRate throttle.Rate) {
	brokersByRate := map[throttle.Rate][]int32{}
	for _, id := range slices.Sorted(maps.Keys(configs.Brokers)) {
		for _, side := range throttle.Sides {
			old, isSet := configs.Brokers[id].Rate(side)
			if !isSet || old == newRate {
				continue
			}
			if slices.Contains(brokersByRate[old], id) {
				continue // its leader and follower rates are the same
			}

			brokersByRate[old] = append(brokersByRate[old], id)
			replaced := fmt.Sprintf("%s on broker %d", old, id)
			d.plan.throttle.replacedRates = append(d.plan.throttle.replacedRates, replaced)
		}
	}

	for _, old := range slices.Sorted(maps.Keys(brokersByRate)) {
		d.warnOf(sideEffect, "this will overwrite the rate of %s on %s", old, model.NameBrokers(brokersByRate[old]))
	}
}

// addNoteOnUnthrottledPartitions names the partitions that lose their throttle, because their topic's
// lists of throttled replicas will hold only those of the moves.
func (d *draft) addNoteOnUnthrottledPartitions(configs *configZnodes, moves throttle.Moves) {
	var dropped []model.TopicPartition
	for _, topic := range moves.Topics() {
		for _, partition := range configs.Topics[topic].ListedPartitions() {
			if tp := model.TP(topic, partition); !moves.Has(tp) {
				dropped = append(dropped, tp)
			}
		}
	}
	if len(dropped) > 0 {
		d.addNote("these partitions are not being reassigned, and will no longer be throttled: %s",
			text.FirstOf(dropped, maxListed, ", "))
	}
}

// describeThrottleRemoval adds the outcome, warnings and notes to a plan whose edits remove a throttle.
func (d *draft) describeThrottleRemoval(configs *configZnodes, edits []throttle.Edit, stillThrottled []string) {
	d.plan.Outcome = fmt.Sprintf("This will remove %s.", nameRemovedThrottles(edits))

	for _, edit := range edits {
		old := configs.Topics[edit.Name]
		removesWildcard := edit.IsForTopic() && old.ListsAll() && !edit.Apply(old).ListsAll()
		if removesWildcard {
			d.warn("topic %s throttles all its replicas (*), which somebody may have set on purpose", edit.Name)
		}
	}
	if len(stillThrottled) > 0 {
		d.addNote("the running reassignments of %s will stay throttled", text.FirstOf(stillThrottled, maxListed, ", "))
	}
}

// nameRemovedThrottles returns a phrase such as "the throttle of orders, and the rates of brokers 1 and 2".
func nameRemovedThrottles(edits []throttle.Edit) string {
	var topics []string
	var brokers []int32
	for _, edit := range edits {
		if edit.IsForTopic() {
			topics = append(topics, edit.Name)
		} else if ids, err := model.ParseIDs(edit.Name, ","); err == nil { // a broker's name is its ID
			brokers = append(brokers, ids...)
		}
	}

	var parts []string
	if len(topics) > 0 {
		parts = append(parts, "the throttle of "+text.FirstOf(topics, maxListed, ", "))
	}
	if len(brokers) > 0 {
		parts = append(parts, "the rates of "+model.NameFirstBrokers(brokers, maxBrokersNamed))
	}
	return strings.Join(parts, ", and ")
}
