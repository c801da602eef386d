package rules

import (
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// A dead broker may have the last copy of an offline partition's records. If it returns with an empty
// disk, it becomes the leader and the other replicas truncate their logs. kstate can't see a dead broker's
// disk, so a plan that starts such a broker has a condition that says what it assumes about the disk.

// holdsLastCopy reports whether a dead broker is in the ISR of a replicated offline partition, so
// that it could become the leader with whatever is on its disk.
func (rp *remedyPlanner) holdsLastCopy(id int32) bool {
	if rp.isZombie(id) {
		return false // it is running on the same disk as before
	}
	for _, p := range rp.leaderlessPartitions() {
		// If the topic's deletion has to be cancelled first, that may empty the ISR before the broker starts.
		if len(p.replicas) > 1 && slices.Contains(p.deadInSync, id) && !rp.cancellationEmptiesISR(p.TopicPartition) {
			return true
		}
	}
	return false
}

// withIntactDiskCondition adds a condition such as "if broker 2 still has its data" to p if p starts a
// broker that holds a last copy. It also adds an alternative for a lost disk, unless p has an alternative.
func (rp *remedyPlanner) withIntactDiskCondition(p Plan) Plan {
	// A manual step (ActionOther) that works on a dead broker may end by starting it.
	var mustHaveData []int32
	for _, id := range rp.downBrokersAmong(p.Brokers(finding.ActionStart, finding.ActionOther)) {
		if !p.hasConditionOnBroker(id) && !rp.hasUnparsableRegistration(id) && rp.holdsLastCopy(id) {
			mustHaveData = append(mustHaveData, id)
		}
	}
	if len(mustHaveData) == 0 {
		return p
	}

	if p.Else == nil {
		p.Else = new(rp.postponeStartIfDiskLost(mustHaveData))
	}
	return p.ifDisksKept(mustHaveData...)
}

// postponeStartIfDiskLost returns the plan for the case that one of the given brokers has lost its disk.
func (rp *remedyPlanner) postponeStartIfDiskLost(brokers []int32) Plan {
	var advice string
	switch {
	case rp.isPastedOutput():
		advice = "pass --zookeeper to see what to do first"
	case rp.view.KRaft:
		advice = "elect other leaders first (kafka-leader-election.sh)"
	default:
		advice = "run kstate audit to see what to do first"
	}
	postpone := inspectionStep("do not start it yet, or the other replicas will delete their records: %s", advice)

	if len(brokers) > 1 {
		return postpone.withCondition("if one of them has lost its disk")
	}
	return postpone.ifDisksLost(brokers...)
}

// ifDisksKept returns a copy of p that applies only if the given brokers still have their data.
func (p Plan) ifDisksKept(ids ...int32) Plan { return withDiskCondition(p, ids, nil) }

// ifDisksLost returns a copy of p that applies only if the given brokers have lost their disks.
func (p Plan) ifDisksLost(ids ...int32) Plan { return withDiskCondition(p, nil, ids) }

// withDiskCondition returns a copy of p that applies only if the brokers in kept still have their data and
// the brokers in lost don't, as in "if broker 1 has lost its disk and broker 2 still has its data".
func withDiskCondition(p Plan, kept, lost []int32) Plan {
	var clauses []string
	if len(lost) > 0 {
		clauses = append(clauses,
			text.Pluralf(len(lost), "%s has lost its disk", "%s have lost their disks", model.NameBrokers(lost)))
	}
	if len(kept) > 0 {
		clauses = append(clauses,
			text.Pluralf(len(kept), "%s still has its data", "%s still have their data", model.NameBrokers(kept)))
	}

	facts := append(factsAbout(finding.FactDiskLost, lost...), factsAbout(finding.FactDiskKept, kept...)...)
	return p.withCondition("if "+strings.Join(clauses, " and "), facts...)
}
