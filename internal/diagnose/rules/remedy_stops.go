package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file checks what clients would suffer while a remedy has a broker stopped, as
// "kstate check --if-down" does. If starting dead brokers first would soften that, the remedy begins
// with those starts (afterHarmlessStarts). It warns about the effects that remain (WithCostOfStops).

// A downtime describes how clients are affected while some brokers are stopped one at a time.
type downtime struct {
	stopped []int32

	offline   []model.TopicPartition // will have no in-sync replica left
	rejecting []model.TopicPartition // accept acks=all writes now, but will reject them
	atRisk    []model.TopicPartition // will have one in-sync replica, and their min.insync.replicas is unknown
}

// affected returns all the partitions that the downtime will or may affect.
func (d *downtime) affected() []model.TopicPartition {
	return slices.Concat(d.offline, d.rejecting, d.atRisk)
}

// period returns a phrase that describes the downtime, such as "while broker 3 is stopped". If only one
// broker is stopped, the phrase names it to avoid confusion with any dead broker that the plan starts.
func (d *downtime) period() string {
	if len(d.stopped) == 1 {
		return "while " + model.NameBrokers(d.stopped) + " is stopped"
	}
	return "while a broker is stopped"
}

// costs describes the certain effects of the downtime on clients, worst first.
func (d *downtime) costs() (costs []string) {
	if d.offline != nil {
		costs = append(costs, NamePartitions(d.offline)+" will be offline "+d.period())
	}
	if d.rejecting != nil {
		costs = append(costs, "acks=all writes to "+NamePartitions(d.rejecting)+" will be rejected "+d.period())
	}
	return costs
}

// caveats returns a warning about partitions that will have only one in-sync replica during the
// downtime, or nil if there are none. Whether this affects clients depends on min.insync.replicas,
// which is unknown for these partitions.
func (d *downtime) caveats() []string {
	if d.atRisk == nil {
		return nil
	}
	return []string{d.period() + ", " + NamePartitions(d.atRisk) + " will have only one in-sync replica, " +
		"which is too few if min.insync.replicas is 2"}
}

// warnings describes both the certain and the possible effects of the downtime.
func (d *downtime) warnings() []string { return append(d.costs(), d.caveats()...) }

// downtimeOf returns how clients would be affected when p stops brokers. If p waits for a broker to
// catch up, that broker counts as in sync.
func (rp *remedyPlanner) downtimeOf(p Plan) downtime {
	d := downtime{stopped: rp.stoppedBy(p)}
	awaited := p.Brokers(finding.ActionWait)

	for tp, partition := range partitionsNotBeingDeleted(rp.view) {
		if !partition.IsOnline() || !overlap(partition.ISR(), d.stopped) {
			continue
		}

		// The brokers stop one at a time, so the ISR loses only one member.
		isr := rp.isrAfterCatchUp(tp, partition, awaited)
		i := slices.IndexFunc(isr, func(id int32) bool { return slices.Contains(d.stopped, id) })
		if i < 0 {
			continue
		}
		remaining := slices.Delete(isr, i, i+1)

		switch {
		case len(remaining) == 0:
			d.offline = append(d.offline, tp)
		case rp.writeObstacle(tp, partition) != state.NoObstacle:
			// The partition can't accept acks=all writes anyway, so the stop makes nothing worse.
		default:
			writable := rp.minISR.TakesWritesWith(rp.view, tp, remaining)
			minISRUnknown := writable.Missing != nil
			if writable.Obstacle == state.TooFewInSync {
				d.rejecting = append(d.rejecting, tp)
			} else if minISRUnknown && len(remaining) == 1 {
				d.atRisk = append(d.atRisk, tp)
			}
		}
	}
	return d
}

// isrAfterCatchUp returns the online members of p's ISR, plus its out-of-sync replicas on the awaited
// brokers. The caller may modify the result.
func (rp *remedyPlanner) isrAfterCatchUp(tp model.TopicPartition, p *model.Partition, awaited []int32) []int32 {
	isOffline := func(id int32) bool { return !rp.view.IsReplicaOnline(id, tp, false) }
	isr := slices.DeleteFunc(slices.Clone(p.ISR()), isOffline)
	for _, id := range outOfSync(p) {
		if slices.Contains(awaited, id) {
			isr = append(isr, id)
		}
	}
	return isr
}

// WithCostOfStops adds warnings to p about how clients will be affected while the brokers it stops
// are down. A simulation doesn't reveal this, because it shows only the final state.
func (rp *remedyPlanner) WithCostOfStops(p Plan) Plan {
	if rp.stoppedBy(p) == nil {
		return p
	}

	d := rp.downtimeOf(p)
	for _, cost := range d.costs() {
		p = p.withSideEffect(finding.HarmsWrites, cost)
	}
	for _, caveat := range d.caveats() {
		p = p.withCaveat(caveat)
	}

	// A plan that still looks harmless must not contradict "kstate check --if-down".
	id, objection := rp.objectionToStop(p)
	if objection == "" || p.harm != finding.Harmless {
		return p
	}
	return p.withSideEffect(finding.MayHarmWrites, fmt.Sprintf(
		"writes may fail until broker %d is back (kstate check --if-down %[1]d warns that %s)", id, objection))
}

// objectionToStop checks whether p's first change stops a broker that isn't safe to stop. If so, it
// returns the broker and the reason given by Facts.ObjectionToStop. Otherwise the reason is "". It
// doesn't check later steps, because an earlier change may have made them safe.
func (rp *remedyPlanner) objectionToStop(p Plan) (id int32, objection string) {
	firstChange := slices.IndexFunc(p.actions, func(a action) bool { return !a.isReadOnly() })
	if firstChange < 0 || rp.facts.ObjectionToStop == nil {
		return 0, ""
	}

	for _, id := range rp.stoppedBy(planOf(p.actions[firstChange])) {
		if objection := rp.facts.ObjectionToStop(id, p.cures...); objection != "" {
			return id, objection
		}
	}
	return 0, ""
}

// afterHarmlessStarts prepends steps to p that start dead brokers and wait for them to catch up. It
// does so only if clients would then be less affected when p stops other brokers.
func (rp *remedyPlanner) afterHarmlessStarts(p Plan) Plan {
	if !rp.canWaitForStarts(p) {
		return p
	}

	// Find the dead brokers that host the affected partitions.
	withoutStarts := rp.downtimeOf(p)
	var dead []int32
	for _, tp := range withoutStarts.affected() {
		deadReplicas := rp.downOf(rp.view.Assignment(tp).Origin())
		dead = append(dead, model.Without(deadReplicas, dead)...)
	}
	group := rp.startGroup(slices.DeleteFunc(dead, rp.isOwnController))
	if len(group) == 0 {
		return p
	}

	// Starting a partition's last in-sync replica isn't harmless, because its disk may be empty. Refer
	// to the broker's own remedy, which has a case for each lost disk.
	if slices.ContainsFunc(group, rp.holdsLastCopy) {
		return p.withCaveat(fmt.Sprintf("if you can, bring back %s first (see kstate why broker %d)",
			model.NameBrokers(group), group[0]))
	}

	extended := sequence(rp.startInOrder(group, rp.leaderlessPartitions()), awaitSync(AwaitReplica, group...), p)
	withStarts := rp.downtimeOf(extended)
	if slices.Equal(withStarts.warnings(), withoutStarts.warnings()) {
		return p
	}

	// Tell the operator what the starts prevent.
	for _, warning := range withoutStarts.warnings() {
		if !slices.Contains(withStarts.warnings(), warning) {
			extended = extended.withCaveat(fmt.Sprintf("without %s, %s", model.NameBrokers(group), warning))
		}
	}
	return extended
}

// canWaitForStarts reports whether p can delay stopping brokers until the dead brokers have started and
// caught up. It returns false if a stop is urgent or if the dead brokers couldn't catch up beforehand.
func (rp *remedyPlanner) canWaitForStarts(p Plan) bool {
	stopped := rp.stoppedBy(p)
	if stopped == nil || !rp.view.ShowsWhoIsDown() {
		return false
	}

	// Leave a plan alone if it has its own starts, or stops a broker instead of restarting it.
	if p.Has(StartBroker, StartEmptyBroker) || p.Brokers(finding.ActionStop) != nil {
		return false
	}

	hasProblem := func(id int32) bool {
		return rp.unfitToLead(id) || (rp.facts.ObjectionToStop != nil && rp.facts.ObjectionToStop(id) != "")
	}
	return !slices.ContainsFunc(stopped, hasProblem)
}
