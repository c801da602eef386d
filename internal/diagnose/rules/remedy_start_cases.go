package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// A dead broker that is in the ISR of an offline partition may hold the last copy of its records.
// This file calls such a broker a holder. If a holder returns with an empty disk, it becomes the leader
// and the other replicas truncate their logs. kstate can't see a dead broker's disk, so the plan that
// starts the brokers has a case for each possibility: all, some or none of the holders have their data.

// startSafely returns a plan that safely starts a group of dead brokers, as returned by startGroup.
func (rp *remedyPlanner) startSafely(group []int32) Plan {
	// If a topic may be half deleted, any start may lose records. Only the live brokers can tell.
	if rp.mustQueryBeforeStarting(group) {
		return sequence(rp.saveLogs(group), queryBeforeStarting(group))
	}

	// A broker whose logs such a deletion may have removed has an intact disk but no records, so no
	// case about disks would fit it. Leave it to the next audit.
	if maybeEmptied := rp.brokersToStartLast(group); maybeEmptied != nil {
		others := model.Without(group, maybeEmptied)
		return sequence(rp.startSafely(others), auditBeforeStarting(maybeEmptied))
	}

	holders := slices.DeleteFunc(slices.Clone(group), func(id int32) bool { return !rp.holdsLastCopy(id) })
	if len(holders) == 0 {
		return rp.startRegardlessOfDisks(group)
	}

	cases := []Plan{rp.startIfNoDiskLost(group, holders)}
	switch {
	case len(holders) == 2:
		cases = append(cases,
			rp.startIfDisksLost(group, holders, holders[:1]),
			rp.startIfDisksLost(group, holders, holders[1:]))
	case len(holders) > 2:
		cases = append(cases, rp.startIfSomeDisksLost(holders)...)
	}
	cases = append(cases, rp.startIfDisksLost(group, holders, holders))
	return firstThatApplies(cases...)
}

// startRegardlessOfDisks returns the plan for a group without holders. Its only alternative is for
// brokers that a reassignment named by mistake.
func (rp *remedyPlanner) startRegardlessOfDisks(group []int32) Plan {
	plan := rp.startInOrder(group, rp.leaderlessPartitions())
	plan.Else = rp.ifBrokersDoNotExist(group)
	if slices.Contains(group, lastStaticID) {
		return plan.withCaveat(
			fmt.Sprintf("only if you really have a broker %d, since kstate control also uses that id", lastStaticID))
	}
	return plan
}

// startIfNoDiskLost returns the case in which all holders still have their data.
func (rp *remedyPlanner) startIfNoDiskLost(group, holders []int32) Plan {
	plan := rp.startInOrder(group, rp.leaderlessPartitions())

	// If all the brokers are holders, they needn't be named twice: "start broker 2 if it still has its data".
	if len(holders) == len(group) {
		plan.trailingCondition = text.Pluralf(len(group), "if it still has its data", "if they still have their data")
	}
	return withDiskCondition(plan, holders, nil)
}

// startIfDisksLost returns the case in which exactly the holders in lost have lost their disks.
func (rp *remedyPlanner) startIfDisksLost(group, holders, lost []int32) Plan {
	needed := slices.DeleteFunc(slices.Clone(group), rp.canStayDown)
	kept := model.Without(holders, lost)
	return withDiskCondition(rp.startWithLostDisks(needed, lost), kept, lost)
}

// startIfSomeDisksLost returns the cases in which some, but not all, of three or more holders have
// lost their disks. There are too many combinations to list, so the plans start only the brokers that
// still have their data, and the next audit covers the rest.
//
// The first plan is for human readers. The others are its machine-readable equivalent, and are marked
// as coveredByPrevious so that text output omits them.
func (rp *remedyPlanner) startIfSomeDisksLost(holders []int32) []Plan {
	// Any of the brokers may start without the others, so no order can prevent an unclean election.
	var endangered []model.TopicPartition
	for _, p := range rp.leaderlessPartitions() {
		if overlap(p.riskyToStart, holders) {
			endangered = append(endangered, p.TopicPartition)
		}
	}
	disableUnclean := rp.disableUnclean(topicsOf(endangered))

	forHumans := sequence(
		rp.saveLogsBefore(start(holders...)),
		disableUnclean,
		manualStartStep(nil, "start only those that still have their data"),
		auditAgain(),
	)
	cases := []Plan{forHumans.withCondition("if some of them have lost their disks")}
	implied := Plan{coveredByPrevious: true, skipsSimulation: true}

	// If it takes a long series of commands to disable unclean election, don't repeat it for each
	// broker. Give it once and leave the starts to the next audit, which won't need it.
	if disableUnclean.hasSeries() {
		return append(cases, sequence(implied, disableUnclean, auditAgain()))
	}

	for _, id := range holders {
		startOne := sequence(implied, disableUnclean, start(id))
		cases = append(cases, withDiskCondition(startOne, []int32{id}, nil))
	}
	return cases
}

// holdsLastCopy reports whether a dead broker is in the ISR of a replicated offline partition, so
// that it could become the leader with whatever is on its disk. If the disk is empty, the other
// replicas would truncate all their records.
func (rp *remedyPlanner) holdsLastCopy(id int32) bool {
	if rp.isZombie(id) {
		return false // it is running on the same disk as before
	}
	for _, p := range rp.leaderlessPartitions() {
		// The ISR doesn't count if it will be emptied first, by the cancellation of the topic's deletion.
		if len(p.replicas) > 1 && slices.Contains(p.deadInSync, id) && !rp.cancellationEmptiesISR(p.TopicPartition) {
			return true
		}
	}
	return false
}

// canStayDown reports whether a recovery can go ahead without the broker. That is the case if the
// broker may never have run and hosts no offline partition.
func (rp *remedyPlanner) canStayDown(id int32) bool {
	mayNeverHaveRun := rp.reassignmentsToUnusedBroker(id) != nil // it appears only as the target of reassignments
	isOnBroker := func(p leaderlessPartition) bool { return slices.Contains(p.replicas, id) }
	return mayNeverHaveRun && !slices.ContainsFunc(rp.leaderlessPartitions(), isOnBroker)
}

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
