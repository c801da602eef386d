package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
)

// A dead broker that is in the ISR of an offline partition may hold the last copy of its records.
// This file calls such a broker a holder. If a holder returns with an empty disk, it becomes the leader
// and the other replicas truncate their logs. kstate can't see a dead broker's disk, so the plan that
// starts the brokers has a case for each possibility: all, some or none of the holders have their data.

// startSafely returns a plan that safely starts a group of dead brokers, as returned by brokersToStartTogether.
func (rp *remedyPlanner) startSafely(group []int32) Plan {
	// If a topic may be half deleted, any start may lose records. Only the live brokers can tell.
	if rp.mustQueryBeforeStarting(group) {
		return sequence(rp.saveLogs(group), queryBeforeStarting(group))
	}

	// The deletion may have emptied some brokers. They have lost their records but not their disks, so
	// none of the cases fits them. Start the others, and leave these to the next audit.
	if startLast := rp.brokersToStartLast(group); len(startLast) > 0 {
		others := model.Without(group, startLast)
		return sequence(rp.startSafely(others), auditBeforeStarting(startLast))
	}

	holders := slices.DeleteFunc(slices.Clone(group), func(id int32) bool { return !rp.holdsLastCopy(id) })
	if len(holders) == 0 {
		return rp.startRegardlessOfDisks(group)
	}
	cases := diskLossCases{rp: rp, group: group, holders: holders}
	return firstThatApplies(cases.all()...)
}

// startRegardlessOfDisks returns the plan for a group without holders. Its only alternative is for
// brokers that a reassignment named by mistake.
func (rp *remedyPlanner) startRegardlessOfDisks(group []int32) Plan {
	plan := rp.startInOrder(group, rp.leaderlessPartitions())
	plan.Else = rp.alternativeForUnknownBrokers(group)

	// "kstate control" acts as the controller under the ID lastStaticID, which may then look like a dead broker's.
	if slices.Contains(group, lastStaticID) {
		return plan.withCaveat(
			fmt.Sprintf("only if you really have a broker %d, since kstate control also uses that id", lastStaticID))
	}
	return plan
}

// diskLossCases builds the plans that start a group of dead brokers, for each outcome of the holders' disks.
type diskLossCases struct {
	rp      *remedyPlanner
	group   []int32 // the brokers to start
	holders []int32 // those of them that may hold a last copy; never empty
}

// all returns every case, from no lost disk to the loss of them all.
func (c diskLossCases) all() []Plan {
	cases := []Plan{c.noneLost()}
	switch {
	case len(c.holders) == 2:
		cases = append(cases, c.exactlyLost(c.holders[0]), c.exactlyLost(c.holders[1]))
	case len(c.holders) > 2:
		cases = append(cases, c.someOfManyLost()...)
	}
	return append(cases, c.exactlyLost(c.holders...))
}

// noneLost returns the case in which all holders still have their data.
func (c diskLossCases) noneLost() Plan {
	plan := c.rp.startInOrder(c.group, c.rp.leaderlessPartitions())

	// If all the brokers are holders, they needn't be named twice: "start broker 2 if it still has its data".
	if len(c.holders) == len(c.group) {
		plan.trailingCondition = text.Pluralf(len(c.group),
			"if it still has its data", "if they still have their data")
	}
	return plan.ifDisksKept(c.holders...)
}

// exactlyLost returns the case in which the given holders, and no others, have lost their disks.
func (c diskLossCases) exactlyLost(lost ...int32) Plan {
	needed := slices.DeleteFunc(slices.Clone(c.group), c.rp.canStayDown)
	kept := model.Without(c.holders, lost)
	return withDiskCondition(c.rp.startWithLostDisks(needed, lost), kept, lost)
}

// someOfManyLost returns the cases in which some, but not all, of three or more holders have lost their
// disks. There are too many combinations to list, so the plans start only the brokers that still have
// their data, and the next audit covers the rest.
func (c diskLossCases) someOfManyLost() []Plan {
	// Any of the holders may start without the others, so no order can prevent an unclean election.
	var endangered []model.TopicPartition
	for _, p := range c.rp.leaderlessPartitions() {
		if overlap(p.riskyToStart, c.holders) {
			endangered = append(endangered, p.TopicPartition)
		}
	}
	disableUnclean := c.rp.disableUnclean(topicsOf(endangered))

	forOperator := sequence(
		c.rp.saveLogsBefore(start(c.holders...)),
		disableUnclean,
		manualStartStep(nil, "start only those that still have their data"),
		auditAgain(),
	)
	cases := []Plan{forOperator.withCondition("if some of them have lost their disks")}

	// A program can't follow that wording, so it gets equivalent cases that the text output omits.
	for _, forPrograms := range c.startEachIntactHolder(disableUnclean) {
		forPrograms.coveredByPrevious = true
		cases = append(cases, forPrograms.withoutSimulation())
	}
	return cases
}

// startEachIntactHolder returns a case for each holder, which runs disableUnclean and starts that broker
// if it still has its data. If disableUnclean is a long series of commands, it isn't repeated: a single
// case runs it and leaves the starts to the next audit.
func (c diskLossCases) startEachIntactHolder(disableUnclean Plan) (cases []Plan) {
	if disableUnclean.hasSeries() {
		return []Plan{sequence(disableUnclean, auditAgain())}
	}
	for _, id := range c.holders {
		cases = append(cases, sequence(disableUnclean, start(id)).ifDisksKept(id))
	}
	return cases
}

// canStayDown reports whether a recovery can go ahead without the broker. That is the case if the
// broker may never have run and hosts no offline partition.
func (rp *remedyPlanner) canStayDown(id int32) bool {
	if rp.isKnownToHaveRun(id) {
		return false
	}
	isOnBroker := func(p leaderlessPartition) bool { return slices.Contains(p.replicas, id) }
	return !slices.ContainsFunc(rp.leaderlessPartitions(), isOnBroker)
}
