package rules

import (
	"fmt"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for unevenly spread leadership, and the reasons why a partition's preferred
// replica, the first in its assignment, can't be elected.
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

	if draining := leaders.LookPartlyDrained(rp.view); draining != nil {
		// A simulation would reject this plan, because a finished drain leaves the leadership uneven.
		finish := rp.finishIfDraining(draining).withoutSimulation()
		return []Plan{finish, rp.balanceUnlessDrained()}
	}
	if drained := leaders.LookDrained(rp.view); drained != nil {
		// This step is manual, because the replica order before the drain is only in the operator's file.
		restore := manualStep("restore the saved order when you are done (kstate elect restore FILE)").
			withCondition("if you have drained " + model.NameBrokers(drained))
		return []Plan{restore, rp.balanceUnlessDrained()}
	}
	return []Plan{rp.balanceLeaders()}
}

// balanceUnlessDrained returns a plan that balances the leaders. If some brokers appear to have been
// drained of their leaders on purpose, the plan applies only if they weren't.
func (rp *remedyPlanner) balanceUnlessDrained() Plan {
	if drained := leaders.LookDrained(rp.view); drained != nil {
		return rp.balanceLeaders().withCondition("if you have not drained " + model.NameBrokers(drained))
	}
	return rp.balanceLeaders()
}

// whyNotElectable returns the reason why tp's preferred replica can't or shouldn't be elected, or ""
// if there is none.
func (rp *remedyPlanner) whyNotElectable(tp model.TopicPartition) string {
	preferred := rp.view.Assignment(tp).Replicas[0]
	if rp.view.KRaft && !rp.view.IsLive(preferred) {
		return rp.whyKafkaWouldNotElect(tp) // which calls the broker out of sync, whatever else is known of it
	}

	// kstate's own safety checks come before Kafka's conditions.
	if why := rp.whyUnfitToLead(tp, preferred); why != "" {
		return why
	}
	if rp.flappingRootCause(tp, preferred) != "" {
		return fmt.Sprintf("broker %d is flapping", preferred)
	}
	return rp.whyKafkaWouldNotElect(tp)
}

// whyKafkaWouldNotElect returns the reason why Kafka's preferred election wouldn't elect tp's
// preferred replica, or "" if it would. Unlike whyNotElectable, it ignores kstate's own safety checks.
func (rp *remedyPlanner) whyKafkaWouldNotElect(tp model.TopicPartition) string {
	preferred := rp.view.Assignment(tp).Replicas[0]
	if rp.view.KRaft && !rp.view.IsLive(preferred) {
		return fmt.Sprintf("broker %d is not in sync", preferred)
	}

	// A broker may be running without a registration. The dry run below can't say so if its view is the
	// controller's in-memory state.
	if !rp.view.IsLiveOrShuttingDown(preferred) && rp.runsUnregistered(preferred) {
		return rp.describeDown(preferred)
	}

	dryRun := rp.previewElection(tp, model.PreferredStrategy)
	return dryRun.Why
}
