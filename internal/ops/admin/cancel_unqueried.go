package admin

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// If no broker can be queried, kstate can't tell two cases apart. Usually the brokers serve behind a firewall, and
// have deleted their logs as the znodes suggest. But they may all hang, and then a cancellation can lose the last
// copy. Only the operator can find out which it is.

// refuseIfHostsAreUnqueried refuses to cancel the deletion of topics if no broker could be queried, and reports
// whether it has. It allows the cancellation once none of their brokers is registered, as at the end of a rescue.
func (d *draft) refuseIfHostsAreUnqueried(topics []string, remains []topicRemains) bool {
	if !d.planner.heardFromNoBroker() || d.refused() {
		return false
	}
	hosts := d.registeredHosts(remains)
	if len(hosts) == 0 {
		return false
	}

	d.plan.needsBrokerResponses = true
	d.refuseToKeepLastCopy("no broker could be queried, and a hung one may have the last copy, " +
		"which cancelling now would lose. First check from another host whether the brokers serve clients, " +
		"and then follow the plan's notes")
	if why := d.planner.queryFailure.Why; why != "" {
		d.addNote("%s", why)
	}
	d.addNote("first, check from another host whether clients can use %s", model.NameBrokers(hosts))
	d.addNote("if each one serves, repeat this cancellation with --zookeeper-only " +
		"(on a dashboard, turn the queries off with a)")
	d.addNote("if only some serve, repeat it on that host, or with a --command-config that lets kstate query them")
	d.addNotesForHungBrokers(topics)
	return true
}

// registeredHosts returns the registered brokers that have a replica of any of the topics. It skips a topic whose
// request was removed by hand, because its plan counts every unqueried broker as still having its logs.
func (d *draft) registeredHosts(remains []topicRemains) []int32 {
	var hosts []int32
	for _, topic := range remains {
		if topic.hasRequest {
			hosts = model.SortedUnion(hosts, topic.hosts)
		}
	}

	registered := model.BrokerIDs(d.brokers())
	return slices.DeleteFunc(hosts, func(id int32) bool { return !slices.Contains(registered, id) })
}

// addNotesForHungBrokers says what to do if it turns out that no broker serves.
func (d *draft) addNotesForHungBrokers(topics []string) {
	// The failed queries say nothing about the brokers, so the rescue must not rest on them.
	snap := d.planner.failedSnapshot.WithAnswers(state.BrokerAnswers{})

	rescue, needed := rescueIn(snap, state.ClusterOf(snap), topics)
	if !needed {
		d.addNote("if none serves, --zookeeper-only applies too, because the deletion has not reached their replicas")
		return
	}
	d.addNote("only if none serves, keep the last copy with these steps:")
	d.addRescueNotes(rescue)
}
