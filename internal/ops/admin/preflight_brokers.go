package admin

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// warnOfCopying says how fast the new replicas of a plan get their data.
func warnOfCopying(p *Plan, s *state.Cluster) {
	checker := rules.OfCluster(s)
	var throttled []model.TopicPartition
	var limit string
	var missing *state.MissingFacts
	for _, move := range p.copies {
		why := checker.Throttle(move.TopicPartition, move.Replicas)
		switch {
		case why != "":
			throttled, limit = append(throttled, move.TopicPartition), cmp.Or(limit, why)
		case checker.HasThrottle(move.Topic):
			missing = cmp.Or(missing, s.CheckFacts(state.BrokerSettings))
		default:
			missing = cmp.Or(missing, s.CheckTopicFacts(move.Topic, state.TopicSettings))
		}
	}
	rest := "the data"
	if throttled != nil {
		rest = "the other data"
		p.warn("an existing throttle will limit replication for %s: %s. Use kafka-configs to change it", model.FirstOf(throttled, maxListed, ", "), limit)
	}
	if missing != nil {
		p.warnOf(sideEffect, "kstate can't tell whether a throttle will limit how fast %s is copied: %s", rest, missing.Why())
	} else if len(throttled) < len(p.copies) {
		p.warnOf(sideEffect, "%s will be copied at full speed%s", rest, howToThrottle(p))
	}
}

// warnOfLaggingReplicas warns of the plan's moves that have not ended on a copy, because a replica that stays is up but
// out of sync. It returns the names of their partitions.
func warnOfLaggingReplicas(p *Plan, after *model.View) (heldUp map[string]bool) {
	heldUp = map[string]bool{}
	var partitions []model.TopicPartition
	var brokers []int32
	for _, tp := range slices.SortedFunc(maps.Keys(p.effects.partitions), model.TopicPartition.Compare) {
		part := after.Partition(tp)
		if !after.Assignment(tp).IsBeingReassigned() || !part.IsOnline() {
			continue
		}
		missing := model.Without(part.Assignment.Target(), part.ISR())
		lagging := model.Without(missing, part.Assignment.Adding)
		if len(lagging) > 0 && !slices.ContainsFunc(missing, func(id int32) bool { return !after.IsReplicaOnline(id, tp, false) }) {
			heldUp[tp.String()] = true
			partitions = append(partitions, tp)
			brokers = append(brokers, lagging...)
		}
	}
	if partitions != nil {
		slices.Sort(brokers)
		p.warn("the reassignment of %s will wait for the out-of-sync replicas on %s", model.FirstOf(partitions, maxListed, ", "), state.NameBrokers(slices.Compact(brokers)))
	}
	return heldUp
}

func howToThrottle(p *Plan) string {
	switch {
	case p.byTool:
		return " unless you throttle it"
	case p.repair != nil:
		return "; pass --out FILE to save the plan and print throttled commands instead"
	}
	return "; kafka-reassign-partitions --throttle can limit it"
}

// disputedPartitions lists the partitions for which the copy proves nothing, because it has what the znodes say, and the brokers
// have something else: those that the plan changes, and those that a new controller would give to a replica that
// the brokers don't have in sync.
func disputedPartitions(p *Plan, s *state.Cluster) (list []model.TopicPartition) {
	for _, told := range s.Disputes() {
		tp := told.TopicPartition()
		_, changed := p.effects.partitions[tp]
		if changed || p.movesController() && !told.Missing && len(model.Without(s.View().Partition(tp).ISR(), told.ISR)) > 0 {
			list = append(list, tp)
		}
	}
	return list
}

// withoutLogs returns a snapshot whose brokers have deleted their logs of these topics.
func withoutLogs(snap *state.Snapshot, topics []string) *state.Snapshot {
	f := snap.Fork()
	f.Brokers.Brokers = maps.Clone(snap.Brokers.Brokers)
	for id, b := range f.Brokers.Brokers {
		after := *b
		after.Logs = maps.Clone(b.Logs)
		for _, topic := range topics {
			delete(after.Logs, topic)
		}
		f.Brokers.Brokers[id] = &after
	}
	return f
}

// describeLogDeletion is for a deletion that begins, and does not finish.
func describeLogDeletion(s *state.Cluster, topic string) string {
	now, later := map[int32]bool{}, map[int32]bool{}
	for n, p := range s.View().Topic(topic).Partitions() {
		for _, id := range p.Assignment.Replicas {
			if s.View().IsReplicaOnline(id, model.TP(topic, n), true) && s.MayLead(id).Verdict != state.No {
				now[id] = true
			} else {
				later[id] = true
			}
		}
	}
	if len(now) == 0 {
		return fmt.Sprintf("the logs for %s will be deleted as soon as "+
			"the controller reaches %s", topic, state.NameBrokers(slices.Sorted(maps.Keys(later))))
	}
	text := fmt.Sprintf("the logs for %s will be deleted immediately on %s", topic, state.NameBrokers(slices.Sorted(maps.Keys(now))))
	switch ids := slices.Sorted(maps.Keys(later)); {
	case len(ids) == 1:
		text += fmt.Sprintf(", and on broker %d when it is back", ids[0])
	case len(ids) > 1:
		text += fmt.Sprintf(", and on %s when they are back", state.NameBrokers(ids))
	}
	return text
}
