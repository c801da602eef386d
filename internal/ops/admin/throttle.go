package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/internal/util/text"
	"kstate/model"
)

// A replication throttle has two parts: each topic's config lists its throttled replicas, and each broker's config
// has the rate (see package throttle). This file plans the config edits that throttle a set of moves, which are the
// reassignments of single partitions. The other throttle_*.go files write those edits, and remove them again.

// throttleDetails describes what a plan does to throttles.
type throttleDetails struct {
	// The change that the plan makes before anything else is written or sent.
	rate    throttle.Rate // 0 unless the plan sets a throttle
	edits   []throttle.Edit
	steps   []*Plan        // the transactions that make the edits
	cluster *state.Cluster // what the edits were planned from

	// What the operator must know about that change.
	isDenied      bool     // ZooKeeper's ACLs don't let kstate make the edits
	replacedRates []string // the old rates that the edits overwrite, such as "10 MB/s on broker 1"

	// What happens once the reassignments have ended.
	throttledTopics []string // the topics whose throttle somebody will have to remove
	promisesRemoval bool     // kstate will remove the throttle of the plan's partitions
}

// SetThrottle prepares an operation that sets the rate of all running reassignments.
func (a *Administrator) SetThrottle(rate throttle.Rate) (*Operation, error) {
	return a.Prepare(func(p *Planner) (*Plan, error) { return p.SetThrottle(rate) })
}

// SetThrottle plans to set the rate of all running reassignments.
func (p *Planner) SetThrottle(rate throttle.Rate) (*Plan, error) {
	d := p.newDraft("throttle the running reassignments to "+rate.String(), "" /* confirmWord */)
	running, cluster := d.surveyMoves()
	if !d.refused() {
		d.planRateOfRunningMoves(cluster, running, rate)
	}
	return d.finish()
}

// planRateOfRunningMoves completes the plan for SetThrottle, or gives the reason why it has nothing to do.
func (d *draft) planRateOfRunningMoves(cluster *state.Cluster, running throttle.Moves, rate throttle.Rate) {
	if len(running) == 0 {
		d.plan.Nothing = "no partition is being reassigned"
		return
	}

	d.plan.Topics = running.Topics()
	d.planRate(cluster, running, rate)
	if len(d.plan.throttle.edits) == 0 {
		d.plan.Nothing = "the running reassignments already have this throttle"
		return
	}

	d.plan.Outcome = fmt.Sprintf("This will throttle %s. %s",
		text.Plural(len(running), "running reassignment"), d.describeCopying(running, rate))
	d.plan.throttle.throttledTopics = running.Topics()
}

// surveyMoves returns the running and requested reassignments, and the cluster state in which it found them.
func (d *draft) surveyMoves() (throttle.Moves, *state.Cluster) {
	// Before Kafka 2.4, the topic's znode doesn't show which replicas are new, but the partition's state does. Read
	// the states of the partitions in /admin/reassign_partitions.
	requested := d.requestedMoves()
	isRequested := func(tp model.TopicPartition) bool { return requested[tp] != nil }
	cluster := d.surveyEveryTopic(isRequested).cluster
	return throttle.Running(cluster.View(), requested), cluster
}

// runningAndPlannedMoves is like surveyMoves, but includes the reassignments that the plan starts.
func (d *draft) runningAndPlannedMoves() (throttle.Moves, *state.Cluster) {
	moves, cluster := d.surveyMoves()
	for _, tp := range d.plan.reassignment.partitions {
		if planned, isPlanned := d.plan.effects.partitions[tp]; isPlanned {
			moves.Add(tp, cluster.View().Assignment(tp), planned.to)
		}
	}
	return moves, cluster
}

// planRate plans to throttle the moves to rate.
func (d *draft) planRate(cluster *state.Cluster, moves throttle.Moves, rate throttle.Rate) {
	configs, edits := d.planner.rateEdits(cluster, moves, rate)
	d.plan.throttle.rate = rate
	d.planEdits(cluster, configs, edits)

	d.warnOfOverwrittenRates(configs, rate)
	d.addNoteOnUnthrottledPartitions(configs, moves)
	d.warnOfLowRate(moves, rate)
}

// rateEdits reads the configs of the moves' topics and brokers, and returns them with the edits that throttle the
// moves. It skips the brokers that are down, because they may never return.
func (p *Planner) rateEdits(
	cluster *state.Cluster, moves throttle.Moves, rate throttle.Rate,
) (configs *configZnodes, edits []throttle.Edit) {
	isDown := func(id int32) bool { return !cluster.View().IsLive(id) }
	liveBrokers := slices.DeleteFunc(moves.Brokers(), isDown)
	configs = p.readConfigs(moves.Topics(), liveBrokers)
	edits = configs.Set(moves, liveBrokers, rate)
	return configs, edits
}

// changedThrottle compares the plan that the operator confirmed with a fresh one, made right before the write. It
// describes how their throttles differ, or returns "" if the confirmation still holds.
func changedThrottle(confirmed, fresh *Plan) string {
	for _, oldRate := range fresh.throttle.replacedRates {
		if !slices.Contains(confirmed.throttle.replacedRates, oldRate) {
			return "the throttle would now overwrite " + oldRate
		}
	}

	// The writes that set a throttle may differ. They list the replicas of all running reassignments, and some of
	// those may end while the operator reads the plan.
	if setsThrottle := fresh.throttle.rate != 0; setsThrottle {
		return ""
	}
	return changedWrite(&Plan{Writes: confirmed.ThrottleWrites}, &Plan{Writes: fresh.ThrottleWrites})
}
