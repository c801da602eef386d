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

// This file tells the operator what a throttle means: how long the copy takes, and what it overwrites.

// A quota is one of a broker's two limits. All of its throttled replicas on that side share it.
type quota struct {
	side   throttle.Side
	broker int32
}

// loadPerQuota adds up an amount for each replica that the moves copy, once for its leader and once for its own
// broker. It reports whether every amount is known.
func loadPerQuota(
	cluster *state.Cluster, moves throttle.Moves, amountOf func(tp model.TopicPartition, id int32) int64,
) (loads map[quota]int64, total int64, isComplete bool) {
	loads = map[quota]int64{}
	isComplete = true
	for tp, move := range moves {
		for _, id := range move.Destinations {
			amount := amountOf(tp, id)
			if amount == state.Unknown {
				isComplete = false
				continue
			}

			total += amount
			loads[quota{throttle.Follower, id}] += amount
			if leader := cluster.View().Partition(tp).Leader(); leader != model.NoLeader {
				loads[quota{throttle.Leader, leader}] += amount
			}
		}
	}
	return loads, total, isComplete
}

func heaviest(loads map[quota]int64) (most int64) {
	for _, load := range loads {
		most = max(most, load)
	}
	return most
}

// describeCopying returns a sentence on how much the moves copy, and how long the busiest broker needs for it.
func (d *draft) describeCopying(moves throttle.Moves, rate throttle.Rate) string {
	unknown := fmt.Sprintf("Each broker will copy at most %s, for a time that is unknown.", rate)
	cluster := d.planner.queried
	if cluster == nil {
		return unknown
	}
	loads, total, isComplete := loadPerQuota(cluster, moves, cluster.BytesToCopy)
	if !isComplete && total == 0 {
		return unknown
	}

	sentence := "At %s for each broker, copying %s will take about %s."
	if !isComplete {
		sentence = "At %s for each broker, copying more than %s will take at least %s."
	}
	seconds := float64(heaviest(loads)) / float64(rate)
	return fmt.Sprintf(sentence, rate, text.ByteSize(total), roughly(seconds))
}

// roughly returns a duration in the largest unit of which it has at least two.
func roughly(seconds float64) string {
	units := []struct {
		name   string
		length time.Duration
	}{{"day", 24 * time.Hour}, {"hour", time.Hour}, {"minute", time.Minute}}
	for _, unit := range units {
		if count := seconds / unit.length.Seconds(); count >= 2 {
			return fmt.Sprintf("%.0f %ss", count, unit.name)
		}
	}
	return text.Plural(max(int(seconds+0.5), 1), "second")
}

// warnOfLowRate warns if the copy is known not to gain on the producers, or if the rate lacks its unit.
func (d *draft) warnOfLowRate(moves throttle.Moves, rate throttle.Rate) {
	const leastUsefulRate = 1000
	if rate < leastUsefulRate {
		d.warn("the rate is only %s per second. For megabytes, pass %sMB", text.Plural(int(rate), "byte"), rate.Value())
	}

	cluster := d.planner.queried
	if cluster == nil {
		return
	}
	loads, _, _ := loadPerQuota(cluster, moves, func(tp model.TopicPartition, _ int32) int64 {
		log, _ := cluster.BrokerAnswers().Log(cluster.View().Partition(tp).Leader(), tp)
		return max(log.Growth, 0)
	})
	if produced := throttle.Rate(heaviest(loads)); produced >= rate {
		d.warn("the copy will never finish at this rate, because one broker's share of these partitions grows by %s",
			produced)
	}
}

// warnOfReplaced warns of the rates and the throttled replicas that a new throttle overwrites.
func (d *draft) warnOfReplaced(configs *configZnodes, moves throttle.Moves, rate throttle.Rate) {
	brokersByRate := map[throttle.Rate][]int32{}
	for _, id := range slices.Sorted(maps.Keys(configs.Brokers)) {
		for _, side := range throttle.Sides {
			old, isSet := configs.Brokers[id].Rate(side)
			if isSet && old != rate && !slices.Contains(brokersByRate[old], id) {
				brokersByRate[old] = append(brokersByRate[old], id)
				d.plan.throttle.replaced = append(d.plan.throttle.replaced, fmt.Sprintf("%s on broker %d", old, id))
			}
		}
	}
	for _, old := range slices.Sorted(maps.Keys(brokersByRate)) {
		d.warnOf(sideEffect, "this will overwrite the rate of %s on %s", old, model.NameBrokers(brokersByRate[old]))
	}

	var dropped []model.TopicPartition
	for _, topic := range moves.Topics() {
		for _, n := range configs.Topics[topic].ListedPartitions() {
			if tp := model.TP(topic, n); !moves.Has(tp) {
				dropped = append(dropped, tp)
			}
		}
	}
	if len(dropped) > 0 {
		d.addNote("these partitions are not being reassigned, and will no longer be throttled: %s",
			text.FirstOf(dropped, maxListed, ", "))
	}
}

// describeRemoval describes edits that remove a throttle. The topics in kept stay throttled.
func (d *draft) describeRemoval(configs *configZnodes, edits []throttle.Edit, kept []string) {
	d.plan.Outcome = "This will remove " + describeRemoved(edits) + "."

	for _, edit := range edits {
		old := configs.Topics[edit.Name]
		if edit.IsForTopic() && old.ListsAll() && !edit.Apply(old).ListsAll() {
			d.warn("topic %s throttles all its replicas (*), which somebody may have set on purpose", edit.Name)
		}
	}
	if len(kept) > 0 {
		d.addNote("the running reassignments of %s will stay throttled", text.FirstOf(kept, maxListed, ", "))
	}
}

// describeRemoved returns a phrase such as "the throttle of orders, and the rates of brokers 1 and 2".
func describeRemoved(edits []throttle.Edit) string {
	var topics []string
	var brokers []int32
	for _, edit := range edits {
		if edit.IsForTopic() {
			topics = append(topics, edit.Name)
		} else if ids, err := model.ParseIDs(edit.Name, ","); err == nil {
			brokers = append(brokers, ids...)
		}
	}

	var parts []string
	if len(topics) > 0 {
		parts = append(parts, "the throttle of "+text.FirstOf(topics, maxListed, ", "))
	}
	if len(brokers) > 0 {
		parts = append(parts, "the rates of "+model.NameFirstBrokers(brokers, brokersNamed))
	}
	return strings.Join(parts, ", and ")
}
