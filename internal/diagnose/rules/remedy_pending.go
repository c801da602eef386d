package rules

import (
	"fmt"

	"kstate/model/finding"
)

// This file has the remedies for controller work that hasn't finished, such as a topic deletion. They
// depend on why the work is delayed; see delayKind.

// adviseOnDelay returns the proposals for a group of findings that share a delayKind.
func (rp *remedyPlanner) adviseOnDelay(findings []*finding.Finding) []Proposal {
	switch rp.delayOf(findings[0]) {
	case delayCauseUnclear:
		return groupWideProposals(rp.diagnoseOverdueDeletion())
	case delayHalfDeleted:
		return proposeEvenIfUntested(rp.cancelHalfDeletions())
	case delayPossiblyHalfDeleted:
		return rp.proposeCheckingLogs(findings)
	case delayFailedLogDir:
		proposeForEach := perFinding((*remedyPlanner).repairInSyncLogDir)
		return proposeForEach(rp, findings)
	case delayBlockedByBroker:
		proposeForEach := perFinding((*remedyPlanner).reachDeletingBroker)
		return proposeForEach(rp, findings)
	default: // delaySkippedWork
		return proposeEvenIfUntested(rp.moveControllerUnlessBehind())
	}
}

// groupWideProposals returns a proposal for each plan, which is offered to every finding that it resolves.
func groupWideProposals(plans []Plan) (proposals []Proposal) {
	for _, plan := range plans {
		proposals = append(proposals, Proposal{Plan: plan})
	}
	return proposals
}

// proposeEvenIfUntested proposes a plan that is safe by construction, so that it needs no simulation to confirm it.
func proposeEvenIfUntested(plan Plan) []Proposal {
	return []Proposal{{Plan: plan, OfferIfUnconfirmed: true}}
}

// diagnoseOverdueDeletion returns the plans for an overdue deletion whose cause is unclear. The first
// determines whether a broker or the controller is at fault, and the second moves the controller.
func (rp *remedyPlanner) diagnoseOverdueDeletion() []Plan {
	var diagnose Plan
	if rp.answers().Informative() {
		const causes = "requests to a broker are failing, or the controller has stopped"
		diagnose = rp.findCauseAtController(rp.firstResponder(), causes)
	} else {
		diagnose = askBrokers("query the brokers to see which one still has logs to delete")
	}

	move := moveControllerOnlyIf("if no broker is blocking the deletion").withoutSimulation()
	return []Plan{diagnose, rp.withCaveatIfOwnController(move)}
}

// repairInSyncLogDir returns the plan for a finding with delayFailedLogDir, which means that at least one
// in-sync replica of its partition may be on a failed log directory.
func (rp *remedyPlanner) repairInSyncLogDir(f *finding.Finding) []Plan {
	broker := rp.isrMaybeOnFailedDirs(partitionOf(f))[0]
	return []Plan{rp.planForFailedDir(broker)}
}

// reachDeletingBroker returns the plans for a finding with delayBlockedByBroker, which means that at least
// one broker responds to kstate but hasn't deleted its logs of f's topic. The plans are for the first such broker.
func (rp *remedyPlanner) reachDeletingBroker(f *finding.Finding) []Plan {
	broker := rp.deletionTask(f.Topic).Undeleted[0]
	controller := rp.controllerStatus().ID

	description := fmt.Sprintf("fix the cause so that the controller (broker %d) can reach broker %d",
		controller, broker)
	reconnect := sequence(
		rp.findCauseAtController(broker, connectionFaults),
		repairNetwork(description, controller, broker),
	)
	restart := rp.restart(broker).
		withTextAppended(" if it is hung or failed to delete the logs, so that the controller resends its request").
		withoutSimulation()
	return []Plan{reconnect, restart}
}

// moveControllerUnlessBehind returns a plan that moves the controller, unless it is merely working through
// a long event queue. Moving it even then does no harm, because the next controller completes the work.
func (rp *remedyPlanner) moveControllerUnlessBehind() Plan {
	return moveControllerOnlyIf("if the controller is not just behind (its EventQueueSize metric is near 0)")
}

// moveControllerOnlyIf returns a plan that moves the controller under a condition that only the text
// shows. Programs see the plan as unconditional, which they wouldn't with Plan.withCondition.
func moveControllerOnlyIf(condition string) Plan {
	move := moveController()
	move.condition = condition
	return move
}

// awaitController proposes waiting, for findings that the controller is about to resolve. For a topic
// deletion in progress, it also proposes cancelling the deletion.
func awaitController(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	await := waitStep("wait for the controller to finish").withCaveat(rp.ControllerLoopCaveat())
	proposals := []Proposal{{Plan: await}}

	for _, f := range findings[:min(len(findings), maxFindingsWithPlans)] {
		if f.Is(DeletionNotBlocked) {
			cancel := rp.cancelDeletion(f.Topic).
				withTextAppended(" to keep what is left of it").
				withLowerRank().
				withoutSimulation()
			proposals = append(proposals, Proposal{For: f, Plan: cancel})
		}
	}
	return proposals
}
