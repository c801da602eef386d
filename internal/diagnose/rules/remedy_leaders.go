package rules

import (
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for unevenly spread leadership.
//
// The imbalance may be deliberate. "kstate elect drain" takes leadership off a broker by putting it last in
// its replica lists and then running elections. ZooKeeper keeps no record of a drain, so the plans can only
// go by how the assignments look, and leave it to the operator to confirm.

// evenOutLeaders returns the plans for leadership that is unevenly spread over the brokers. It proposes
// nothing while a broker or replica is flapping, because it might become a leader.
func (rp *remedyPlanner) evenOutLeaders(*finding.Finding) []Plan {
	if rp.anyFlapping() {
		return nil
	}

	seemDrained := leaders.LookDrained(rp.view)
	seemPartlyDrained := leaders.LookPartlyDrained(rp.view)
	balance := unlessDrainedOnPurpose(rp.balanceLeaders(), seemDrained)

	switch {
	case seemPartlyDrained != nil:
		// A simulation would reject this plan, because a finished drain leaves the leadership uneven.
		finish := rp.finishPresumedDrain(seemPartlyDrained).withoutSimulation()
		return []Plan{finish, balance}

	case seemDrained != nil:
		// This step is manual, because the replica order before the drain is only in the operator's file.
		restore := manualStep("restore the saved order when you are done (kstate elect restore FILE)").
			withCondition("if you have drained " + model.NameBrokers(seemDrained))
		return []Plan{restore, balance}
	}
	return []Plan{balance}
}

// balanceUnlessDrained returns a plan that balances the leaders, unless the operator has drained brokers.
func (rp *remedyPlanner) balanceUnlessDrained() Plan {
	return unlessDrainedOnPurpose(rp.balanceLeaders(), leaders.LookDrained(rp.view))
}

// unlessDrainedOnPurpose makes p apply only if the operator hasn't drained the brokers that seem drained.
// It returns p unchanged if there are none.
func unlessDrainedOnPurpose(p Plan, seemDrained []int32) Plan {
	if seemDrained == nil {
		return p
	}
	return p.withCondition("if you have not drained " + model.NameBrokers(seemDrained))
}
