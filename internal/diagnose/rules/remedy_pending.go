package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// This file has the remedies for controller work that isn't finishing, such as a topic deletion.
//
// The usual remedy is to move the controller. In a simulation that seems to help even if a broker is
// at fault, because simulated brokers are all healthy. So if the controller may not be to blame, a
// finding doesn't get its rule's usual remedies. Instead, delayOf determines why the work is
// delayed, and adviseOnDelay proposes remedies for that reason.

// A delayKind says why work is delayed. A topic is "half-deleted" if its deletion request was removed
// by hand after the deletion had begun, which leaves its partitions offline.
type delayKind uint8

const (
	noDelay                  delayKind = iota // the rule's usual remedies apply
	delaySkippedWork                          // the controller is doing other work, but not this
	delayCauseUnclear                         // a deletion has begun, and is waiting for a broker or the controller
	delayHalfDeleted                          // a partition is offline, and its topic must be treated as half-deleted
	delayPossiblyHalfDeleted                  // the same is suspected, but only the brokers' logs can confirm it
	delayFailedLogDir                         // a partition is offline, and its broker reports a failed log directory
	delayBlockedByBroker                      // a deletion is waiting for brokers that still have its logs

	delayKindCount
)

// delayOf returns why the work that f is waiting for is delayed. Apart from offline partitions, it
// considers only warnings.
func (rp *remedyPlanner) delayOf(f *finding.Finding) delayKind {
	if f.Is(OfflinePartition) {
		tp := partitionOf(f)
		halfDeleted, suspected := rp.suspectsDeletion(tp.Topic)
		startMayEraseLastCopy := rp.doubtfulOutages()[tp.Topic] // so a suspicion is enough
		switch {
		case halfDeleted == state.Yes || startMayEraseLastCopy:
			return delayHalfDeleted
		case rp.isrMaybeOnFailedDirs(tp) != nil:
			return delayFailedLogDir
		case suspected:
			return delayPossiblyHalfDeleted
		}
	}
	if f.Severity != finding.SeverityWarning {
		return noDelay
	}

	taskID, _ := rp.taskOf(f)
	task := rp.znodes.Backlog().Task(taskID)
	switch {
	case task.Status == state.Blocked:
		return delayBlockedByBroker
	case task.Status == state.Overdue && task.AwaitsBrokers:
		return delayCauseUnclear
	case task.Status == state.Overdue:
		return delaySkippedWork
	default:
		return noDelay
	}
}

// GroupForRemedies groups findings by kind and by delayKind, so that each group can share its remedies.
func (rp *remedyPlanner) GroupForRemedies(findings []*finding.Finding) (groups [][]*finding.Finding) {
	if !rp.mayHaveDelays() { // the usual case
		return GroupByKind(findings)
	}

	var byDelay [delayKindCount][]*finding.Finding
	for _, f := range findings {
		delay := rp.delayOf(f)
		byDelay[delay] = append(byDelay[delay], f)
	}
	for _, sameDelay := range byDelay {
		groups = append(groups, GroupByKind(sameDelay)...)
	}
	return groups
}

// mayHaveDelays reports whether the cluster shows any of the causes that delayOf looks for. It is
// cheaper than classifying every finding.
func (rp *remedyPlanner) mayHaveDelays() bool {
	anyDirFailed := slices.ContainsFunc(rp.view.Live(), rp.hasUnidentifiedFailedDir)
	anyHalfDeleted := len(rp.halfDeleted()) > 0 || len(rp.doubtfulOutages()) > 0
	anyTaskLate := rp.tasksWithStatus(state.Blocked, state.Overdue) != nil
	return anyDirFailed || anyHalfDeleted || anyTaskLate
}

// adviseOnDelay returns the proposals for findings that share a delayKind other than noDelay. Those
// marked as Proven are offered even if no simulation confirms that they help.
func (rp *remedyPlanner) adviseOnDelay(findings []*finding.Finding) []Proposal {
	switch rp.delayOf(findings[0]) {
	case delayCauseUnclear:
		var proposals []Proposal
		for _, plan := range rp.diagnoseOverdueDeletion() {
			proposals = append(proposals, Proposal{Plan: plan})
		}
		return proposals
	case delayHalfDeleted:
		return []Proposal{{Plan: rp.cancelHalfDeletions(), Proven: true}}
	case delayPossiblyHalfDeleted:
		return rp.proposeCheckingLogs(findings)
	case delayFailedLogDir:
		return perFinding((*remedyPlanner).repairInSyncLogDir)(rp, findings)
	case delayBlockedByBroker:
		return perFinding((*remedyPlanner).reachDeletingBroker)(rp, findings)
	default: // delaySkippedWork
		return []Proposal{{Plan: rp.moveControllerUnlessBehind(), Proven: true}}
	}
}

// diagnoseOverdueDeletion returns the plans for an overdue deletion whose cause is unclear. The first
// determines whether a broker or the controller is at fault, and the second moves the controller.
func (rp *remedyPlanner) diagnoseOverdueDeletion() []Plan {
	var diagnose Plan
	if anyBrokerResponded := rp.answers().Informative(); anyBrokerResponded {
		const causes = "requests to a broker are failing, or the controller has stopped"
		diagnose = rp.findCauseAtController(rp.firstResponder(), causes)
	} else {
		diagnose = askBrokers("query the brokers to see which one still has logs to delete")
	}

	move := sequence(Plan{condition: "if no broker is blocking the deletion"}, moveController()).withoutSimulation()
	return []Plan{diagnose, rp.withCaveatIfOwnController(move)}
}

// repairInSyncLogDir returns the plan for an offline partition whose in-sync replica may be on a failed
// log directory.
func (rp *remedyPlanner) repairInSyncLogDir(f *finding.Finding) []Plan {
	broker := rp.isrMaybeOnFailedDirs(partitionOf(f))[0]
	return []Plan{rp.repairLogDir(broker)}
}

// reachDeletingBroker returns the plans for the first broker that blocks the deletion of f's topic. It
// responds to kstate, but hasn't carried out the controller's request to delete a log.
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

// moveControllerUnlessBehind returns a plan that moves the controller, provided that it isn't just working through a
// long event queue. The condition is only text, so programs see the plan as unconditional. That is
// harmless, because a new controller would complete the queued work anyway.
func (rp *remedyPlanner) moveControllerUnlessBehind() Plan {
	const condition = "if the controller is not just behind (its EventQueueSize metric is near 0)"
	return sequence(Plan{condition: condition}, moveController())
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
