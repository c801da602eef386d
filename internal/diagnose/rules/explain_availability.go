package rules

import (
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// This file checks a partition's availability, as ZooKeeper shows it, against what the brokers told kstate
// when it queried them.

// reconcileAvailability checks whether the brokers contradict ZooKeeper about tp's availability. For
// example, the leader may be unresponsive or rejecting requests, or the brokers may be serving a
// partition whose znode is out of date. If there is a contradiction, it corrects e.Availability and
// returns a new opening statement for the explanation. Otherwise it returns the zero value.
func (e *explanationBuilder) reconcileAvailability(tp model.TopicPartition) opening {
	if e.servedAsBefore(tp) {
		e.Availability = available
		return unwell("The brokers are serving %s, but have not heard of its latest state", tp)
	}
	if e.servedAnyway(tp) {
		e.Availability = available
		return unwell("The brokers are serving %s, but its state in ZooKeeper is out of date", tp)
	}
	if e.znodes.MayBeServedWithoutZooKeeper(tp) {
		e.Availability = notKnown
		return servedWithoutZooKeeper(tp.String())
	}
	if e.Availability != available {
		return opening{}
	}

	leader := e.view.Partition(tp).Leader()
	fault, leaderIsFaulty := e.brokerFaultCause(leader)
	if leaderIsFaulty {
		e.Causes = append(e.Causes, fault)
	}

	// Look for a cause that shows that the leader isn't serving the partition. The fault that was
	// just added counts only if the leader didn't respond at all.
	i := slices.IndexFunc(e.Causes, func(c finding.Cause) bool { return Kind(c.Kind) == LeaderNotServing })
	if i < 0 && leaderIsFaulty && !e.answers().HasAnswered(leader) {
		i = len(e.Causes) - 1
	}
	if i < 0 {
		return opening{}
	}

	// Move that cause to the front.
	cause := e.Causes[i]
	e.Causes = slices.Delete(e.Causes, i, i+1)
	e.Causes = slices.Insert(e.Causes, 0, cause)

	e.Availability = unavailable
	if e.hungOrFirewalled(leader) {
		// A firewall may block kstate and still let the leader's clients through.
		e.Availability = notKnown
	}
	return unwell("%s has a leader in ZooKeeper, but %s", tp, cause.Text)
}

// servedWithoutZooKeeper is the opening statement about a partition or a topic that only the znodes show to be offline.
func servedWithoutZooKeeper(name string) opening {
	return unwell("No broker is registered in ZooKeeper, but the brokers may still be serving %s", name)
}

// addUnregisteredLeaderCause adds the cause for a broker that acts as tp's leader although it isn't registered.
func (e *explanationBuilder) addUnregisteredLeaderCause(tp model.TopicPartition) {
	zombies := e.FindingsOf(ZombieBroker)
	leadsIt := func(f finding.Finding) bool { return slices.Contains(f.Partitions, tp.String()) }
	if i := slices.IndexFunc(zombies, leadsIt); i >= 0 {
		e.Causes = append(e.Causes, e.causeOf(&zombies[i]))
	}
}
