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
	rate          throttle.Rate // 0 unless the plan sets a throttle
	edits         []throttle.Edit
	steps         []*Plan        // the transactions that make the edits, before anything else is written or sent
	cluster       *state.Cluster // what the edits were planned from
	isDenied      bool           // ZooKeeper's ACLs don't let kstate make the edits
	replacedRates []string       // the old rates that the edits overwrite, such as "10 MB/s on broker 1"

	cleansUp        bool     // the plan promises to remove the throttle of its partitions once they have moved
	throttledTopics []string // the topics that stay throttled unless kstate does so
}

// SetThrottle prepares an operation that sets the rate of all running reassignments.
func (a *Administrator) SetThrottle(rate throttle.Rate) (*Operation, error) {
	return a.Prepare(func(p *Planner) (*Plan, error) { return p.SetThrottle(rate) })
}

// SetThrottle plans to set the rate of all running reassignments.
func (p *Planner) SetThrottle(rate throttle.Rate) (*Plan, error) {
	d := p.newDraft("throttle the running reassignments to "+rate.String(), "")
	moves := d.surveyMoves()
	if d.refused() {
		return d.finish()
	}
	if len(moves) == 0 {
		d.plan.Nothing = "no partition is being reassigned"
		return d.finish()
	}

	d.plan.Topics = moves.Topics()
	d.planRate(moves, rate)
	if len(d.plan.throttle.edits) == 0 {
		d.plan.Nothing = "the running reassignments already have this throttle"
		return d.finish()
	}

	d.plan.Outcome = fmt.Sprintf("This will throttle %s. %s",
		text.Plural(len(moves), "running reassignment"), d.describeCopying(moves, rate))
	d.plan.throttle.throttledTopics = moves.Topics()
	return d.finish()
}

// surveyMoves reads the cluster into d.lastSurvey, and returns its running and requested reassignments.
func (d *draft) surveyMoves() throttle.Moves {
	// Before Kafka 2.4, the topic's znode doesn't show which replicas are new, but the partition's state does. Read
	// the states of the partitions in /admin/reassign_partitions.
	requested := d.requestedMoves()
	isRequested := func(tp model.TopicPartition) bool { return requested[tp] != nil }
	v := d.survey(nil, isRequested).View
	return throttle.Running(v, requested)
}

// runningAndPlannedMoves is like surveyMoves, but includes the reassignments that the plan starts.
func (d *draft) runningAndPlannedMoves() throttle.Moves {
	moves := d.surveyMoves()
	for _, tp := range d.plan.reassignment.partitions {
		if planned, isPlanned := d.plan.effects.partitions[tp]; isPlanned {
			moves.Add(tp, d.lastSurvey.cluster.View().Assignment(tp), planned.to)
		}
	}
	return moves
}

// planRate plans to throttle the moves to rate. The moves must come from the draft's last survey.
func (d *draft) planRate(moves throttle.Moves, rate throttle.Rate) {
	configs, edits := d.rateEdits(moves, rate)
	d.plan.throttle.rate = rate
	d.planEdits(configs, edits)
	d.warnOfOverwrittenThrottle(configs, moves, rate)
	d.warnOfLowRate(moves, rate)
}

// rateEdits reads the configs of the moves' topics and brokers, and returns them with the edits that throttle the
// moves. It skips the brokers that the last survey found down, because they may never return.
func (d *draft) rateEdits(moves throttle.Moves, rate throttle.Rate) (*configZnodes, []throttle.Edit) {
	v := d.lastSurvey.cluster.View()
	liveBrokers := slices.DeleteFunc(moves.Brokers(), func(id int32) bool { return !v.IsLive(id) })
	configs := d.readConfigs(moves.Topics(), liveBrokers)
	return configs, configs.Set(moves, liveBrokers, rate)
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
