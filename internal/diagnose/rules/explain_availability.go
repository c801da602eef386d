package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file checks a partition's availability, as ZooKeeper shows it, against what the brokers told kstate
// when it queried them. Where they disagree, the explanation gets a new opening (its first sentence and
// provisional verdict). That opening is always unwell, since the disagreement is itself a problem.

// reconcileAvailability corrects e.Availability if the brokers contradict ZooKeeper about tp, and
// returns the new opening. It returns the zero opening if there is no contradiction.
func (e *explanationBuilder) reconcileAvailability(tp model.TopicPartition) opening {
	switch {
	case e.isServedFromOlderState(tp):
		e.Availability = partitionAvailable
		return unhealthyOpening("The brokers are serving %s, but have not heard of its latest state", tp)

	case e.isServedDespiteZnode(tp):
		e.Availability = partitionAvailable
		return unhealthyOpening("The brokers are serving %s, but its state in ZooKeeper is out of date", tp)

	case e.znodes.MayBeServedWithoutZooKeeper(tp):
		e.Availability = notKnown
		return servedWithoutZooKeeper(tp.String())

	case e.Availability == partitionAvailable:
		return e.reconcileLeader(tp)
	}
	return opening{}
}

// reconcileLeader is reconcileAvailability for a partition that is available according to ZooKeeper.
// It checks whether the leader is in fact rejecting requests or unresponsive.
func (e *explanationBuilder) reconcileLeader(tp model.TopicPartition) opening {
	leader := e.view.Partition(tp).Leader()
	fault, leaderIsFaulty := e.brokerFaultCause(leader)
	if leaderIsFaulty {
		e.Causes = append(e.Causes, fault)
	}

	// Put first the cause that shows that the leader isn't serving the partition. A fault of the
	// whole broker shows that only if the broker didn't respond at all.
	isNotServing := func(c finding.Cause) bool { return Kind(c.Kind) == LeaderNotServing }
	switch i := slices.IndexFunc(e.Causes, isNotServing); {
	case i >= 0:
		e.moveCauseToFront(i)
	case leaderIsFaulty && !e.answers().HasAnswered(leader):
		e.moveCauseToFront(len(e.Causes) - 1) // the fault added above
	default:
		return opening{}
	}

	if e.hungOrFirewalled(leader) {
		// A firewall may block kstate and still let the leader's clients through.
		e.Availability = notKnown
	} else {
		e.Availability = partitionUnavailable
	}
	return unhealthyOpening("%s has a leader in ZooKeeper, but %s", tp, e.Causes[0].Text)
}

// moveCauseToFront makes e.Causes[i] the first cause, and keeps the order of the others.
func (e *explanationBuilder) moveCauseToFront(i int) {
	cause := e.Causes[i]
	e.Causes = slices.Delete(e.Causes, i, i+1)
	e.Causes = slices.Insert(e.Causes, 0, cause)
}

// servedWithoutZooKeeper returns the opening for a partition or a topic that is offline only
// according to the znodes.
func servedWithoutZooKeeper(name string) opening {
	return unhealthyOpening("No broker is registered in ZooKeeper, but the brokers may still be serving %s", name)
}

// addUnregisteredLeaderCause adds a cause if a zombie, a broker that is running but not registered, acts as
// tp's leader.
func (e *explanationBuilder) addUnregisteredLeaderCause(tp model.TopicPartition) {
	zombies := e.FindingsOf(ZombieBroker)
	leadsPartition := func(f finding.Finding) bool { return slices.Contains(f.Partitions, tp.String()) }
	if i := slices.IndexFunc(zombies, leadsPartition); i >= 0 {
		e.Causes = append(e.Causes, e.causeFromFinding(&zombies[i]))
	}
}
