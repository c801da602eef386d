package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/finding"
)

// A dead broker that is in the ISR of an offline partition may hold the last copy of its records.
// This file calls such a broker a holder. If a holder returns with an empty disk, it becomes the leader
// and the other replicas truncate their logs. kstate can't see a dead broker's disk, so the plan that
// starts the brokers has a case for each possibility: all, some or none of the holders have their data.

// bringBack returns a plan that starts a group of dead brokers, as returned by startGroup. If any
// of them is a partition's last in-sync replica, the plan includes alternatives in case that broker
// has lost its disk.
func (rp *remedyPlanner) bringBack(group []int32) Plan {
	if rp.mustQueryBeforeStarting(group) {
		return sequence(rp.saveLogs(group), queryBeforeStarting(group))
	}

	// The condition that a broker still has its data is no help if a deletion may have emptied it.
	if last := rp.startLast(group); last != nil {
		return sequence(rp.bringBack(model.Without(group, last)), auditBeforeStarting(last))
	}

	plan := rp.startInOrder(group, rp.leaderlessPartitions())
	holders := slices.DeleteFunc(slices.Clone(group), func(id int32) bool { return !rp.holdsLastCopy(id) })

	// If no broker holds the last copy of a partition, the state of the disks doesn't matter.
	if len(holders) == 0 {
		plan.Else = rp.ifBrokersDoNotExist(group)
		if slices.Contains(group, lastStaticID) {
			plan = plan.withCaveat(fmt.Sprintf(
				"only if you really have a broker %d, since kstate control also uses that id", lastStaticID))
		}
		return plan
	}

	// In the first case, all holders still have their data.
	plan = ifDisks(plan, holders, nil)
	if len(holders) == len(group) {
		plan.trailingCondition = singularOrPlural(group, "if it still has its data", "if they still have their data")
	}
	cases := []Plan{plan}

	// In the next cases, only some of them do.
	needed := slices.DeleteFunc(slices.Clone(group), rp.canStayDown)
	if len(holders) == 2 {
		first, second := holders[:1], holders[1:]
		firstLost := ifDisks(rp.startWithLostDisks(needed, first), second, first)
		secondLost := ifDisks(rp.startWithLostDisks(needed, second), first, second)
		cases = append(cases, firstLost, secondLost)
	} else if len(holders) > 2 {
		cases = append(cases, rp.startSurvivors(holders)...)
	}

	// In the last case, none does.
	cases = append(cases, ifDisks(rp.startWithLostDisks(needed, holders), nil, holders))
	return firstThatApplies(cases...)
}

// holdsLastCopy reports whether a dead broker is in the ISR of a replicated offline partition, so
// that it could become the leader with whatever is on its disk. If the disk is empty, the other
// replicas would truncate all their records.
func (rp *remedyPlanner) holdsLastCopy(id int32) bool {
	if rp.isZombie(id) {
		return false // it is running on the same disk as before
	}
	return slices.ContainsFunc(rp.leaderlessPartitions(), func(p leaderless) bool {
		return len(p.replicas) > 1 && slices.Contains(p.deadInSync, id) && !rp.willLoseISR(p.TopicPartition)
	})
}

// canStayDown reports whether a recovery can go ahead without the broker. That is the case if the
// broker may never have run and hosts no offline partition.
func (rp *remedyPlanner) canStayDown(id int32) bool {
	isOnBroker := func(p leaderless) bool { return slices.Contains(p.replicas, id) }
	return rp.onlyTargetOf(id) != nil && !slices.ContainsFunc(rp.leaderlessPartitions(), isOnBroker)
}

// ifDisks returns a copy of p that applies only if the brokers in kept still have their data and
// the brokers in lost don't.
func ifDisks(p Plan, kept, lost []int32) Plan {
	var words []string
	if len(lost) > 0 {
		words = append(words, model.NameBrokers(lost)+singularOrPlural(lost, " has lost its disk", " have lost their disks"))
	}
	if len(kept) > 0 {
		words = append(words, model.NameBrokers(kept)+singularOrPlural(kept, " still has its data", " still have their data"))
	}

	facts := append(factsAbout(finding.FactDiskLost, lost...), factsAbout(finding.FactDiskKept, kept...)...)
	return p.withCondition("if "+strings.Join(words, " and "), facts...)
}

// startSurvivors returns plans to use if some, but not all, of the given brokers have lost their
// disks. There are too many combinations to list, so the plans start only the brokers that still
// have their data. The next audit will cover the rest. The first plan is for human readers, and the
// others are its machine-readable equivalent.
func (rp *remedyPlanner) startSurvivors(holders []int32) []Plan {
	// Any of the brokers may start without the others, so no order can prevent an unclean election.
	var endangered []model.TopicPartition
	for _, p := range rp.leaderlessPartitions() {
		if overlap(p.riskyToStart, holders) {
			endangered = append(endangered, p.TopicPartition)
		}
	}
	disableUnclean := rp.disableUnclean(topicsOf(endangered))

	forHumans := sequence(
		rp.saveLastCopies(start(holders...)),
		disableUnclean,
		manualStartStep(nil, "start only those that still have their data"),
		auditAgain(),
	)
	cases := []Plan{forHumans.withCondition("if some of them have lost their disks")}

	// A series of many commands is too long to repeat for each broker. Give it once and leave the
	// starts to the next audit, which will no longer need it. A plan is "implied" if forHumans
	// already covers it.
	if disableUnclean.hasSeries() {
		return append(cases, sequence(disableUnclean, auditAgain(), Plan{implied: true}).withoutSimulation())
	}

	for _, id := range holders {
		startOne := ifDisks(sequence(disableUnclean, start(id)), []int32{id}, nil).withoutSimulation()
		startOne.implied = true
		cases = append(cases, startOne)
	}
	return cases
}
