package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file predicts how a plan harms clients while the brokers that it stops are down, as
// "kstate check --if-down" does, and puts that harm into words.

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

		remaining, shrinks := rp.isrDuringStop(tp, p, awaited, d.stopped)
		if !shrinks {
			continue
		}
		if len(remaining) == 0 {
			d.offline = append(d.offline, tp)
			continue
		}
		if rp.writeObstacle(tp, p) != state.NoObstacle {
			continue // acks=all writes fail already, so the stop makes nothing worse
		}

		writable := rp.minISR.TakesWritesWith(rp.view, tp, remaining)
		minISRUnknown := writable.Missing != nil // Missing is set for no other reason
		switch {
		case writable.Obstacle == state.TooFewInSync:
			d.rejecting = append(d.rejecting, tp)
		case minISRUnknown && len(remaining) == 1:
			d.atRisk = append(d.atRisk, tp)
		}
	}
	return d
}

// isrDuringStop returns the online in-sync replicas that p would have once the awaited brokers have
// caught up and one of the stopped brokers is down. shrinks is false if no stopped broker would be in sync.
func (rp *remedyPlanner) isrDuringStop(
	tp model.TopicPartition, p *model.Partition, awaited, stopped []int32,
) (remaining []int32, shrinks bool) {
	const includeShuttingDown = false
	isOffline := func(id int32) bool { return !rp.view.IsReplicaOnline(id, tp, includeShuttingDown) }

	isr := slices.DeleteFunc(slices.Clone(p.ISR()), isOffline)
	for _, id := range outOfSync(p) {
		if slices.Contains(awaited, id) {
			isr = append(isr, id)
		}
	}

	// The brokers stop one at a time, so the ISR loses only one member.
	for i, id := range isr {
		if slices.Contains(stopped, id) {
			return slices.Delete(isr, i, i+1), true
		}
	}
	return isr, false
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
