package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// addBlockedDeletion adds and returns a finding that describes what is blocking the named topic's
// deletion. The first blocker is treated as the root cause.
func (r *finder) addBlockedDeletion(name string, blockers []blocker) *model.Finding {
	first := blockers[0]
	ids, others := r.splitBlockers(blockers)
	f := model.Finding{Topic: name, Because: first.root(), Waits: &model.Blockers{Brokers: ids, Other: model.FirstOf(others, 1, "")}}
	f.Waits.Doubted = first.doubted
	switch {
	case first.kind == disabledDeletion:
		_, setting := r.znodes.DeletionSwitch()
		return r.add(f, "%s will not be deleted: %s is false", name, setting)
	case first.isStall():
		return detailed(r.add(f, "the deletion of %s is stuck", name), ": %s", first.stallText())
	case first.doubted:
		return r.add(f, "the deletion of %s is probably waiting for %s", name, r.blockersText(blockers))
	}
	return r.add(f, "the deletion of %s is waiting for %s", name, r.blockersText(blockers))
}

// root returns the Finding.Because value that identifies b's underlying problem, such as a dead
// broker. It returns "" if there is none.
func (b blocker) root() string {
	switch b.kind {
	case downHost:
		return because(b.broker)
	case failedHostDir:
		return logDirRoot(b.broker)
	case unreachableHost:
		return rootOf(AddressNotRoutable, b.broker)
	case silentHost:
		return rootOf(BrokerSilent, b.broker)
	}
	return ""
}

func (b blocker) stallText() string {
	switch b.kind {
	case unconfirmedReplica:
		return fmt.Sprintf("broker %d responded but did not confirm that it deleted replica %s", b.broker, model.Replica{TopicPartition: b.partition, Broker: b.broker})
	case missingState:
		return "the controller needs the state znode for " + b.partition.String() + ", which is gone"
	case leftoverMark:
		return "the cause is gone, but the controller is not retrying"
	}
	return "the controller stopped after an error, such as a rejected write; see its log"
}

// blockersText returns a list of the blockers, worded to follow "is waiting for".
func (c *knownCluster) blockersText(blockers []blocker) string {
	ids, words := c.splitBlockers(blockers)
	if ids != nil {
		words = slices.Insert(words, 0, state.NameFirstBrokers(ids, numbersShown))
	}
	return model.FirstOf(words, numbersShown, ", ")
}

// splitBlockers divides a deletion's blockers into two groups. It returns the IDs of the
// unavailable or slow brokers, and descriptions of all other blockers.
func (c *knownCluster) splitBlockers(blockers []blocker) (ids []int32, others []string) {
	named := map[int32]bool{}
	for _, b := range blockers {
		switch b.kind {
		case downHost, stoppingHost, unreachableHost, slowHost, silentHost:
			ids = append(ids, b.broker)
			named[b.broker] = true
		case disabledDeletion:
			_, setting := c.znodes.DeletionSwitch()
			others = append(others, setting+", which is false")
		case failedHostDir:
			others = append(others, logDirOf(b.broker))
			named[b.broker] = true
		case movingPartition:
			others = append(others, "the reassignment of "+b.partition.String())
		case failedReplica, unconfirmedReplica:
			if !named[b.broker] {
				others = append(others, heldByWords[model.ReplicaDeletionFailed])
			}
		case unseenResponse:
			others = append(others, "a broker's response (probably)")
		case missingState:
			others = append(others, "a missing state znode")
		case leftoverMark:
			others = append(others, "a new controller")
		case failedEvent:
			others = append(others, "a new controller (after an error)")
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids), slices.Compact(others)
}

func logDirOf(id int32) string { return fmt.Sprintf("a log directory on broker %d", id) }
