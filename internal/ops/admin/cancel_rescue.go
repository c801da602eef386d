package admin

import (
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/model/finding"
)

// rescueOfLastCopies reports whether a deletion is waiting for a broker that is hung or cut off from the
// controller. Such a broker may have the last copy of a partition, and would delete it on recovering. The
// rescue lists the steps that keep the copy. Only the brokers' responses can show the need for one.
func (d *draft) rescueOfLastCopies(topics []string) (rescue finding.Remedy, needed bool) {
	if !d.planner.hasBrokerResponses() {
		return finding.Remedy{}, false
	}

	return rescueIn(d.planner.queriedSnapshot, d.planner.queriedCluster, topics)
}

// rescueIn is like audit.Rescue, but skips the topics that are newer than the snapshot.
func rescueIn(snap *state.Snapshot, cluster *state.Cluster, topics []string) (rescue finding.Remedy, needed bool) {
	knownTopics := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		return !cluster.View().KnowsTopic(topic)
	})
	return audit.Rescue(snap, cluster, knownTopics)
}

// refuseInFavorOfRescue refuses the plan, and describes the rescue instead of the cancellation.
func (d *draft) refuseInFavorOfRescue(rescue finding.Remedy) {
	d.refuseToKeepLastCopy("a broker that is hung or cut off from the controller may have the last copy, " +
		"which cancelling now would lose. To keep it, follow the steps in the plan's notes")
	d.addRescueNotes(rescue)
}

// refuseToKeepLastCopy refuses a cancellation that could lose the last copy of a partition.
func (d *draft) refuseToKeepLastCopy(why string) {
	// The warnings and expected results so far describe a cancellation that won't happen.
	d.plan.Warnings = nil
	d.plan.Expect = nil

	const precondition = "every live broker has deleted its logs, or can keep them"
	d.refuse(precondition, "%s", why)
}

// addRescueNotes lists the steps and side effects of a rescue. One of its steps is the cancellation itself.
func (d *draft) addRescueNotes(rescue finding.Remedy) {
	for i, step := range rescue.Order {
		if isCancellation := strings.Contains(step.Command.String(), "--cancel"); isCancellation {
			d.addNote("%d. %s: repeat this cancellation (--yes needs --accept-data-loss), "+
				"and go on only if it succeeds", i+1, step.Do)
		} else {
			d.addNote("%d. %s", i+1, step.Do)
		}
	}
	for _, effect := range rescue.SideEffects {
		d.addNote("side effect: %s", effect)
	}
}
