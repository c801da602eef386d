package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// A remedy that stops or restarts a broker can hurt clients until the broker is back. A simulation
// doesn't reveal this, because it shows only the final state. This file predicts the harm, as
// "kstate check --if-down" does, reduces it by starting dead brokers first, and warns about the rest.

// withDeadBrokersStartedFirst prepends steps to p that start dead brokers and wait for them to catch up. It
// does so only if clients would then be less affected when p stops other brokers.
func (rp *remedyPlanner) withDeadBrokersStartedFirst(p Plan) Plan {
	if !rp.canWaitForStarts(p) {
		return p
	}
	withoutStarts := rp.downtimeOf(p)
	dead := rp.deadBrokersToStart(withoutStarts.affected())
	if len(dead) == 0 {
		return p
	}

	// Starting a partition's last in-sync replica can lose data, because its disk may be empty. Leave
	// that to the broker's own remedy, which allows for lost disks.
	if slices.ContainsFunc(dead, rp.holdsLastCopy) {
		return p.withCaveat(fmt.Sprintf("if you can, bring back %s first (see kstate why broker %d)",
			model.NameBrokers(dead), dead[0]))
	}

	startDead := rp.startInOrder(dead, rp.leaderlessPartitions())
	extended := sequence(startDead, awaitSync(AwaitReplica, dead...), p)
	oldWarnings := withoutStarts.warnings()
	newWarnings := rp.downtimeOf(extended).warnings()
	if slices.Equal(newWarnings, oldWarnings) {
		return p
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

// canWaitForStarts reports whether p can delay stopping brokers until the dead brokers have started and
// caught up.
func (rp *remedyPlanner) canWaitForStarts(p Plan) bool {
	stopped := rp.stoppedBy(p)
	if stopped == nil || !rp.view.ShowsWhoIsDown() {
		return false
	}

	// Leave a plan alone if it has its own starts, or stops a broker instead of restarting it.
	if p.Has(StartBroker, StartEmptyBroker) || p.Brokers(finding.ActionStop) != nil {
		return false
	}

	// If a broker has a problem, its stop is urgent, or the dead brokers couldn't catch up beforehand.
	hasProblem := func(id int32) bool { return rp.unfitToLead(id) || rp.whyUnsafeToStop(id) != "" }
	return !slices.ContainsFunc(stopped, hasProblem)
}

// deadBrokersToStart returns the dead brokers that host the given partitions, and any others that
// must be started together with them. Replicas that a reassignment is adding don't count.
func (rp *remedyPlanner) deadBrokersToStart(partitions []model.TopicPartition) []int32 {
	var dead []int32
	for _, tp := range partitions {
		deadReplicas := rp.downBrokersAmong(rp.view.Assignment(tp).Origin())
		dead = append(dead, model.Without(deadReplicas, dead)...)
	}

	// kstate's own controller has a broker ID, but is no broker that could be started.
	dead = slices.DeleteFunc(dead, rp.isOwnController)
	return rp.startGroup(dead)
}

// WithDowntimeWarnings adds warnings to p about how clients will be affected while the brokers it stops
// are down.
func (rp *remedyPlanner) WithDowntimeWarnings(p Plan) Plan {
	if rp.stoppedBy(p) == nil {
		return p
	}

	d := rp.downtimeOf(p)
	for _, effect := range d.certainEffects() {
		p = p.withSideEffect(finding.HarmsWrites, effect)
	}
	for _, effect := range d.possibleEffects() {
		p = p.withCaveat(effect)
	}

	// A plan that still looks harmless must not contradict "kstate check --if-down".
	if id, reason := rp.unsafeFirstStop(p); reason != "" && p.harm == finding.Harmless {
		return p.withSideEffect(finding.MayHarmWrites, fmt.Sprintf(
			"writes may fail until broker %d is back (kstate check --if-down %d warns that %s)", id, id, reason))
	}
	return p
}

// unsafeFirstStop returns a broker that p's first change stops although that isn't safe, and the
// reason. The reason is "" if there is no such broker. Later steps aren't checked, because an earlier
// change may have made them safe.
func (rp *remedyPlanner) unsafeFirstStop(p Plan) (id int32, reason string) {
	firstChange := slices.IndexFunc(p.actions, func(a action) bool { return !a.isReadOnly() })
	if firstChange < 0 {
		return 0, ""
	}

	for _, id := range rp.stoppedBy(planOf(p.actions[firstChange])) {
		if reason := rp.whyUnsafeToStop(id, p.repairedBrokers...); reason != "" {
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

// A downtime describes how clients are affected while some brokers are stopped one at a time.
type downtime struct {
	stopped []int32

	offline   []model.TopicPartition // will have no in-sync replica left
	rejecting []model.TopicPartition // accept acks=all writes now, but will reject them
	atRisk    []model.TopicPartition // will have one in-sync replica, and their min.insync.replicas is unknown
}

// downtimeOf returns how clients would be affected when plan stops brokers. If the plan waits for a
// broker to catch up, that broker counts as in sync.
func (rp *remedyPlanner) downtimeOf(plan Plan) downtime {
	d := downtime{stopped: rp.stoppedBy(plan)}
	awaited := plan.Brokers(finding.ActionWait)

	for tp, p := range partitionsNotBeingDeleted(rp.view) {
		if !p.IsOnline() || !overlap(p.ISR(), d.stopped) {
			continue
		}

		// The brokers stop one at a time, so the ISR loses only one member.
		isr := rp.isrAfterCatchUp(tp, p, awaited)
		i := slices.IndexFunc(isr, func(id int32) bool { return slices.Contains(d.stopped, id) })
		if i < 0 {
			continue
		}
		remaining := slices.Delete(isr, i, i+1)

		if len(remaining) == 0 {
			d.offline = append(d.offline, tp)
			continue
		}
		if rp.writeObstacle(tp, p) != state.NoObstacle {
			continue // acks=all writes fail already, so the stop makes nothing worse
		}

		writable := rp.minISR.TakesWritesWith(rp.view, tp, remaining)
		minISRUnknown := writable.Missing != nil
		switch {
		case writable.Obstacle == state.TooFewInSync:
			d.rejecting = append(d.rejecting, tp)
		case minISRUnknown && len(remaining) == 1:
			d.atRisk = append(d.atRisk, tp)
		}
	}
	return d
}

// isrAfterCatchUp returns the online members of p's ISR, plus its out-of-sync replicas on the awaited
// brokers. The caller may modify the result.
func (rp *remedyPlanner) isrAfterCatchUp(tp model.TopicPartition, p *model.Partition, awaited []int32) []int32 {
	const includeShuttingDown = false
	isOffline := func(id int32) bool { return !rp.view.IsReplicaOnline(id, tp, includeShuttingDown) }

	isr := slices.DeleteFunc(slices.Clone(p.ISR()), isOffline)
	for _, id := range outOfSync(p) {
		if slices.Contains(awaited, id) {
			isr = append(isr, id)
		}
	}
	return isr
}

// affected returns all the partitions that the downtime will or may affect.
func (d downtime) affected() []model.TopicPartition {
	return slices.Concat(d.offline, d.rejecting, d.atRisk)
}

// warnings describes all the effects of the downtime on clients, worst first.
func (d downtime) warnings() []string { return append(d.certainEffects(), d.possibleEffects()...) }

func (d downtime) certainEffects() (effects []string) {
	if d.offline != nil {
		effects = append(effects, fmt.Sprintf("%s will be offline while %s is stopped",
			NamePartitions(d.offline), d.stoppedBrokerName()))
	}
	if d.rejecting != nil {
		effects = append(effects, fmt.Sprintf("acks=all writes to %s will be rejected while %s is stopped",
			NamePartitions(d.rejecting), d.stoppedBrokerName()))
	}
	return effects
}

func (d downtime) possibleEffects() []string {
	if d.atRisk == nil {
		return nil
	}
	return []string{fmt.Sprintf(
		"while %s is stopped, %s will have only one in-sync replica, which is too few if min.insync.replicas is 2",
		d.stoppedBrokerName(), NamePartitions(d.atRisk))}
}

// stoppedBrokerName returns a name such as "broker 3", or "a broker" if several are stopped. Naming the
// broker avoids confusion with any dead broker that the plan starts.
func (d downtime) stoppedBrokerName() string {
	if len(d.stopped) == 1 {
		return model.NameBrokers(d.stopped)
	}
	return "a broker"
}
