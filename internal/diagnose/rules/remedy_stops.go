package rules

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/finding"
)

// A remedy that stops or restarts a broker can hurt clients until the broker is back. A simulation
// doesn't reveal this, because it shows only the final state. This file reduces the harm by starting
// dead brokers first, and warns about the rest. downtimeOf predicts the harm.

// withDeadBrokersStartedFirst prepends steps to plan that start dead brokers and wait for them to catch up.
// It does so only if that changes the warnings about the brokers that plan stops.
func (rp *remedyPlanner) withDeadBrokersStartedFirst(plan Plan) Plan {
	if !rp.canWaitForStarts(plan) {
		return plan
	}
	withoutStarts := rp.downtimeOf(plan)
	dead := rp.deadBrokersToStart(withoutStarts.affected())
	if len(dead) == 0 {
		return plan
	}

	// Starting a partition's last in-sync replica can lose data, because its disk may be empty. Leave
	// that to the broker's own remedy, which allows for lost disks.
	if slices.ContainsFunc(dead, rp.holdsLastCopy) {
		return plan.withCaveat(fmt.Sprintf("if you can, bring back %s first (see kstate why broker %d)",
			model.NameBrokers(dead), dead[0]))
	}

	startDead := rp.startInOrder(dead, rp.leaderlessPartitions())
	extended := sequence(startDead, awaitSync(AwaitReplica, dead...), plan)
	oldWarnings := withoutStarts.warnings()
	newWarnings := rp.downtimeOf(extended).warnings()
	if slices.Equal(newWarnings, oldWarnings) {
		return plan // the operator would see no benefit in the extra steps
	}

	// Tell the operator what the starts prevent, as in
	// "without broker 2, orders-0 will be offline while broker 3 is stopped".
	for _, warning := range oldWarnings {
		if !slices.Contains(newWarnings, warning) {
			extended = extended.withCaveat(fmt.Sprintf("without %s, %s", model.NameBrokers(dead), warning))
		}
	}
	return extended
}

// canWaitForStarts reports whether plan restarts brokers, and can put that off until the dead brokers
// have started and caught up.
func (rp *remedyPlanner) canWaitForStarts(plan Plan) bool {
	stopped := rp.stoppedBy(plan)
	if stopped == nil || !rp.view.ShowsWhoIsDown() {
		return false
	}

	hasOwnStarts := plan.Has(StartBroker, StartEmptyBroker)
	stopsWithoutRestart := plan.Brokers(finding.ActionStop) != nil
	if hasOwnStarts || stopsWithoutRestart {
		return false
	}

	// Only a healthy broker can wait. A faulty one may need its restart urgently, or may keep the dead
	// brokers from catching up.
	isFaulty := func(id int32) bool { return rp.unfitToLead(id) || rp.whyUnsafeToStop(id) != "" }
	return !slices.ContainsFunc(stopped, isFaulty)
}

// deadBrokersToStart returns the dead brokers that host the given partitions, and any others that must be
// started together with them. It lists each broker once, and ignores replicas that a reassignment is adding.
func (rp *remedyPlanner) deadBrokersToStart(partitions []model.TopicPartition) []int32 {
	var dead []int32
	for _, tp := range partitions {
		originalReplicas := rp.view.Assignment(tp).Origin()
		dead = append(dead, rp.downBrokersAmong(originalReplicas)...)
	}

	// kstate's own controller has a broker ID, but is no broker that could be started.
	dead = slices.DeleteFunc(dead, rp.isOwnController)
	return rp.brokersToStartTogether(dead)
}

// WithDowntimeWarnings adds warnings to plan about how clients will be affected while the brokers that
// it stops are down.
func (rp *remedyPlanner) WithDowntimeWarnings(plan Plan) Plan {
	if rp.stoppedBy(plan) == nil {
		return plan
	}

	d := rp.downtimeOf(plan)
	for _, effect := range d.certainEffects() {
		plan = plan.withSideEffect(finding.HarmsWrites, effect)
	}
	for _, effect := range d.possibleEffects() {
		plan = plan.withCaveat(effect)
	}

	// A plan that still looks harmless must not contradict "kstate check --if-down".
	id, reason := rp.unsafeFirstStop(plan)
	if reason != "" && plan.harm == finding.Harmless {
		return plan.withSideEffect(finding.MayHarmWrites, fmt.Sprintf(
			"writes may fail until broker %d is back (kstate check --if-down %d warns that %s)", id, id, reason))
	}
	return plan
}

// unsafeFirstStop returns a broker that plan's first change stops although that isn't safe, and the
// reason. The reason is "" if there is no such broker. Later steps aren't checked, because an earlier
// change may have made them safe.
func (rp *remedyPlanner) unsafeFirstStop(plan Plan) (id int32, reason string) {
	firstChange := slices.IndexFunc(plan.actions, func(a action) bool { return !a.isReadOnly() })
	if firstChange < 0 {
		return 0, ""
	}

	for _, id := range rp.stoppedBy(planOf(plan.actions[firstChange])) {
		if reason := rp.whyUnsafeToStop(id, plan.repairedBrokers...); reason != "" {
			return id, reason
		}
	}
	return 0, ""
}

// whyUnsafeToStop returns the reason why "kstate check --if-down" rejects stopping a broker regardless
// of its partitions, or "" if none is known. It ignores the faults of the brokers being repaired.
func (rp *remedyPlanner) whyUnsafeToStop(id int32, beingRepaired ...int32) string {
	if rp.facts.ObjectionToStop == nil {
		return ""
	}
	return rp.facts.ObjectionToStop(id, beingRepaired...)
}
