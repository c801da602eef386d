package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// Starting or stopping brokers, or replacing the controller, can set off an unclean election by
// accident. For plans that aren't simulated, this file finds the endangered partitions from their ISRs
// and disables unclean election for their topics first.

// withoutUncleanElections prepends steps to p that disable unclean election for topics in which p
// could trigger one by accident.
func (rp *remedyPlanner) withoutUncleanElections(p Plan) Plan {
	endangered := rp.endangeredByStarts(p)
	stopped := rp.stoppedBy(p)
	if stopped != nil || rp.replacesController(p) {
		endangered = append(endangered, rp.endangeredByStops(stopped)...)
	}
	slices.SortFunc(endangered, model.TopicPartition.Compare)

	alreadyDisabled := uncleanDisabledBy(rp.WithPrerequisites(p))
	topics := rp.topicsToProtect(p, endangered)
	topics = slices.DeleteFunc(topics, func(topic string) bool { return alreadyDisabled[topic] })
	return sequence(rp.disableUncleanWhereEnabled(topics), p)
}

// endangeredByStarts returns the offline partitions that risk an unclean election because p starts
// another broker before any of their in-sync replicas.
func (rp *remedyPlanner) endangeredByStarts(p Plan) (endangered []model.TopicPartition) {
	starts := slices.DeleteFunc(slices.Clone(p.actions), func(a action) bool { return !a.startsBrokers() })
	for _, partition := range rp.leaderlessPartitions() {
		if startsRiskUncleanElection(starts, partition) {
			endangered = append(endangered, partition.TopicPartition)
		}
	}
	return endangered
}

// startsRiskUncleanElection reports whether starting brokers in the given order could elect an
// out-of-sync replica of an offline partition.
func startsRiskUncleanElection(starts []action, partition leaderless) bool {
	if partition.awaitsElection { // an in-sync replica is already up
		return false
	}

	for i := range starts {
		ids := starts[i].brokers
		if overlap(ids, partition.riskyToStart) {
			return true
		}
		if overlap(ids, partition.deadInSync) {
			return false
		}
		// The controller looks for leaders whenever any broker starts, even one that it has never
		// seen. It would then find the out-of-sync replica that is already up.
		if partition.anyReplicaUp {
			return true
		}
	}
	return false
}

// endangeredByStops returns the partitions that risk an unclean election when the given brokers are
// stopped one at a time. A partition is at risk if it would be left with a live out-of-sync replica
// but no live in-sync one. This includes partitions that are already in that state.
func (rp *remedyPlanner) endangeredByStops(stopped []int32) (endangered []model.TopicPartition) {
	for tp, p := range partitionsNotBeingDeleted(rp.view) {
		if p.Leadership == nil {
			continue
		}
		isOnline := func(id int32) bool { return rp.view.IsReplicaOnline(id, tp, false) }

		// The brokers stop one at a time, so either of two online in-sync replicas covers for the other.
		isr := p.ISR()
		if first := slices.IndexFunc(isr, isOnline); first >= 0 {
			keepsInSyncReplica := !slices.Contains(stopped, isr[first]) || slices.ContainsFunc(isr[first+1:], isOnline)
			if keepsInSyncReplica {
				continue
			}
		}

		if slices.ContainsFunc(model.Without(p.Assignment.Replicas, isr), isOnline) {
			endangered = append(endangered, tp)
		}
	}
	return endangered
}

// uncleanDisabledBy returns the set of topics for which p already disables unclean election.
func uncleanDisabledBy(p Plan) map[string]bool {
	topics := map[string]bool{}
	for _, change := range p.Changes() {
		if ref := znode.ParsePath(change.Path); ref.Kind == znode.ConfigEntityKind {
			settings, _ := znode.DecodeConfig(change.Path, change.Content()) // a deleted znode has no settings
			topics[ref.Topic] = settings[model.UncleanSetting] == "false"
		}
	}
	return topics
}
