package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file checks a partition's availability, as ZooKeeper shows it, against what the brokers told kstate
// when it queried them. Where they disagree, the explanation gets a new opening (its first sentence and
// provisional verdict). That opening is always unhealthy, since the disagreement is itself a problem.

// reconcileAvailability corrects e.Availability if the brokers contradict ZooKeeper about tp, and
// returns the new opening. It returns noOpening if there is no contradiction.
func (e *explanationBuilder) reconcileAvailability(tp model.TopicPartition) opening {
	switch {
	case e.isServedFromOlderState(tp): // the brokers are behind ZooKeeper
		e.Availability = partitionAvailable
		return unhealthyOpening("The brokers are serving %s, but have not heard of its latest state", tp)

	case e.isServedDespiteZnode(tp): // ZooKeeper is behind the brokers, because it was rolled back
		e.Availability = partitionAvailable
		return unhealthyOpening("The brokers are serving %s, but its state in ZooKeeper is out of date", tp)

	case e.znodes.MayBeServedWithoutZooKeeper(tp):
		e.Availability = notKnown
		return servedWithoutZooKeeper(tp.String())

	case e.Availability == partitionAvailable:
		leader := e.view.Partition(tp).Leader()
		if reason, isServing := e.addLeaderCauses(leader); !isServing {
			e.Availability = e.availabilityWithoutLeader(leader)
			return unhealthyOpening("%s has a leader in ZooKeeper, but %s", tp, reason)
		}
	}
	return noOpening
}

// addLeaderCauses adds the fault of the leader's broker, if it has one. If a cause shows that the leader isn't
// serving the partition, addLeaderCauses puts that cause first and returns its text.
func (e *explanationBuilder) addLeaderCauses(leader int32) (whyNotServing string, isServing bool) {
	faults := e.effectsOfFaultsOn(leader).causes // at most one

	isRejection := func(c finding.Cause) bool { return c.Kind == string(LeaderNotServing) }
	if i := slices.IndexFunc(e.Causes, isRejection); i >= 0 {
		rejection := e.Causes[i]
		otherCauses := slices.Delete(e.Causes, i, i+1)
		e.Causes = slices.Concat([]finding.Cause{rejection}, otherCauses, faults)
		return rejection.Text, false
	}

	// A broker with a fault may still serve the partition, unless it didn't respond at all.
	if len(faults) > 0 && !e.answers().HasAnswered(leader) {
		e.Causes = slices.Concat(faults, e.Causes)
		return faults[0].Text, false
	}

	e.Causes = append(e.Causes, faults...)
	return "", true
}

// availabilityWithoutLeader returns the availability of a partition whose leader didn't serve kstate's queries.
func (e *explanationBuilder) availabilityWithoutLeader(leader int32) string {
	if e.hungOrFirewalled(leader) {
		return notKnown // a firewall may block kstate and still let the leader's clients through
	}
	return partitionUnavailable
}

// servedWithoutZooKeeper returns the opening for a partition or a topic that is offline only
// according to the znodes.
func servedWithoutZooKeeper(name string) opening {
	return unhealthyOpening("No broker is registered in ZooKeeper, but the brokers may still be serving %s", name)
}
