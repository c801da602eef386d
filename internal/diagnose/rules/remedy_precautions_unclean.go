package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// Starting or stopping brokers, or replacing the controller, can set off an unclean election by
// accident. For plans that aren't simulated, this file finds the endangered partitions from their ISRs
// and disables unclean election for their topics first.

// withUncleanElectionsPrevented prepends steps to p that disable unclean election for topics in which p
// could trigger one by accident.
func (rp *remedyPlanner) withUncleanElectionsPrevented(p Plan) Plan {
	topics := rp.topicsToProtect(p, rp.endangeredByPlan(p))

	// Skip the topics that the finished plan protects anyway. Besides p's own steps, it will have the
	// prerequisites, whose repair of an invalid config may disable unclean election.
	alreadyDisabled := uncleanDisabledBy(rp.WithPrerequisites(p))
	topics = slices.DeleteFunc(topics, func(topic string) bool { return alreadyDisabled[topic] })

	return sequence(rp.disableUncleanWhereEnabled(topics), p)
}

// endangeredByPlan returns the sorted partitions in which p could trigger an unclean election.
func (rp *remedyPlanner) endangeredByPlan(p Plan) []model.TopicPartition {
	endangered := rp.endangeredByStarts(p)

	// The controller elects leaders when a broker stops. A new controller does so even if none stops.
	if stopped := rp.stoppedBy(p); len(stopped) > 0 || rp.replacesController(p) {
		endangered = append(endangered, rp.endangeredByStops(stopped)...)
	}
	slices.SortFunc(endangered, model.TopicPartition.Compare)
	return endangered
}

// endangeredByStarts returns the offline partitions that risk an unclean election because p starts
// another broker before any of their in-sync replicas.
func (rp *remedyPlanner) endangeredByStarts(p Plan) (endangered []model.TopicPartition) {
	starts := slices.DeleteFunc(slices.Clone(p.actions), func(a action) bool { return !a.startsBrokers() })
	for _, partition := range rp.leaderlessPartitions() {
		if partition.isEndangeredByStarts(starts) {
			endangered = append(endangered, partition.TopicPartition)
		}
	}
	return endangered
}

// isEndangeredByStarts reports whether starting brokers in the given order could elect one of the
// partition's out-of-sync replicas.
func (p leaderlessPartition) isEndangeredByStarts(starts []action) bool {
	if p.awaitsElection { // an in-sync replica is already up
		return false
	}

	// The first start that affects the partition decides.
	for i := range starts {
		started := starts[i].brokers
		switch {
		case overlap(started, p.riskyToStart): // an out-of-sync replica comes up first
			return true
		case overlap(started, p.deadInSync): // an in-sync replica comes up first
			return false
		case p.anyReplicaUp:
			// The controller looks for leaders whenever any broker starts, even one that it has never
			// seen. It would then find the out-of-sync replica that is already up.
			return true
		}
	}
	return false
}

// endangeredByStops returns the partitions that risk an unclean election when the given brokers are
// stopped one at a time. A partition is at risk if it would be left with a live out-of-sync replica
// but no live in-sync one. This includes partitions that are already in that state.
func (rp *remedyPlanner) endangeredByStops(stopped []int32) (endangered []model.TopicPartition) {
	for tp, partition := range partitionsNotBeingDeleted(rp.view) {
		if partition.Leadership == nil {
			continue
		}

		isOnline := func(id int32) bool { return rp.view.IsReplicaOnline(id, tp, false /* includeShuttingDown */) }
		if isrSurvivesStops(partition.ISR(), stopped, isOnline) {
			continue
		}
		outsideISR := model.Without(partition.Assignment.Replicas, partition.ISR())
		if slices.ContainsFunc(outsideISR, isOnline) {
			endangered = append(endangered, tp)
		}
	}
	return endangered
}

// isrSurvivesStops reports whether some member of isr is online at all times while the given brokers
// are stopped one at a time.
func isrSurvivesStops(isr, stopped []int32, isOnline func(id int32) bool) bool {
	online := 0
	for _, id := range isr {
		if !isOnline(id) {
			continue
		}
		if !slices.Contains(stopped, id) {
			return true
		}
		online++
	}

	// Every online member will stop. If there are several, one of them is up while another is down.
	return online > 1
}

// uncleanDisabledBy reports, for each topic whose config p changes, whether the last such change
// disables unclean election.
func uncleanDisabledBy(p Plan) map[string]bool {
	isDisabled := map[string]bool{}
	for _, change := range p.Changes() {
		if ref := znode.ParsePath(change.Path); ref.Kind == znode.ConfigEntityKind {
			settings, _ := znode.DecodeConfig(change.Path, change.Content()) // a deleted znode has no settings
			isDisabled[ref.Topic] = settings[model.UncleanSetting] == "false"
		}
	}
	return isDisabled
}
