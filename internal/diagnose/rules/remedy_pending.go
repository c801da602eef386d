package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// This file has the remedies for controller work that isn't finishing, such as a topic deletion.
// The usual remedy is to move the controller. But simulated brokers are all healthy, so in a simulation
// that would seem to help even if the controller isn't at fault. Without proof against the controller,
// delayOf therefore classifies the delay, and adviseOnDelay replaces the remedies of the finding's rule.

// A delayKind classifies stalled work that can't be blamed on the controller with certainty. Each
// kind gets different plans. A marker is the znode that requests a topic's deletion.
type delayKind uint8

const (
	noDelay                 delayKind = iota
	delaySkippedWork                  // the controller is doing other work, but not this
	delayCauseUnclear                 // a deletion has begun, and is waiting for a broker or the controller
	delayMarkerRemoved                // a deletion has lost its marker and left partitions offline
	delayMarkerMayBeRemoved           // the same is suspected, but only the brokers' logs can confirm it
	delayOnFailedDir                  // a partition is offline, and its broker has reported a failed log directory
	delayHeldByBroker                 // a deletion is waiting for brokers that still have its logs

	delayKindCount
)

// delayOfTask classifies a task in the controller's backlog.
func delayOfTask(task state.Task) delayKind {
	switch {
	case task.Status == state.Blocked:
		return delayHeldByBroker
	case task.Status != state.Overdue:
		return noDelay
	case task.AwaitsBrokers:
		return delayCauseUnclear
	}
	return delaySkippedWork
}

// delayOf classifies the stalled work that underlies f. It returns noDelay if f should get its
// rule's usual remedies. In general, only warnings are classified. The exception is a partition
// that is offline because of a partial deletion or a failed log directory.
func (rp *remedyPlanner) delayOf(f *finding.Finding) delayKind {
	if f.Is(OfflinePartition) {
		tp := partitionOf(f)
		halfDeleted, suspected := rp.suspectsDeletion(tp.Topic)
		switch {
		case halfDeleted == state.Yes || rp.doubtfulOutages()[tp.Topic]:
			return delayMarkerRemoved
		case rp.inSyncWithDirFailure(tp) != nil:
			return delayOnFailedDir
		case suspected:
			return delayMarkerMayBeRemoved
		}
	}

	if f.Severity != finding.SeverityWarning {
		return noDelay
	}
	taskID, _ := rp.taskOf(f)
	return delayOfTask(rp.znodes.Backlog().Task(taskID))
}

// GroupForRemedies is like GroupByKind but puts findings about stalled work in separate groups,
// because they get different remedies.
func (rp *remedyPlanner) GroupForRemedies(list []*finding.Finding) (groups [][]*finding.Finding) {
	// Usually nothing is delayed, and the findings needn't be classified one by one.
	anyDirFailed := slices.ContainsFunc(rp.view.Live(), rp.hasUnlocatedDirFailure)
	suspectsAnyDeletion := len(rp.halfDeleted()) > 0 || len(rp.doubtfulOutages()) > 0
	if rp.tasks(state.Blocked, state.Overdue) == nil && !suspectsAnyDeletion && !anyDirFailed {
		return GroupByKind(list)
	}

	var byDelay [delayKindCount][]*finding.Finding
	for _, f := range list {
		kind := rp.delayOf(f)
		byDelay[kind] = append(byDelay[kind], f)
	}
	for _, findings := range byDelay {
		groups = append(groups, GroupByKind(findings)...)
	}
	return groups
}

// adviseOnDelay returns the proposals for findings that all have the same delayKind.
func (rp *remedyPlanner) adviseOnDelay(findings []*finding.Finding) (proposals []Proposal) {
	switch rp.delayOf(findings[0]) {
	case delayHeldByBroker:
		propose := perFinding(func(rp *remedyPlanner, f *finding.Finding) []Plan {
			broker := rp.deletionTask(f.Topic).Undeleted[0]
			return rp.reachDeletingBroker(broker)
		})
		return propose(rp, findings)

	case delayOnFailedDir:
		propose := perFinding(func(rp *remedyPlanner, f *finding.Finding) []Plan {
			broker := rp.inSyncWithDirFailure(partitionOf(f))[0]
			return []Plan{rp.repairLogDir(broker)}
		})
		return propose(rp, findings)

	case delayMarkerRemoved:
		return []Proposal{{Plan: rp.cancelHalfDeletions(), Proven: true}}

	case delayMarkerMayBeRemoved:
		return rp.lookForLogs(findings)

	case delayCauseUnclear:
		for _, plan := range rp.diagnoseOverdueDeletion() {
			proposals = append(proposals, Proposal{Plan: plan})
		}
		return proposals

	default: // delaySkippedWork
		return []Proposal{{Plan: rp.moveUnlessBehind(), Proven: true}}
	}
}

// reachDeletingBroker returns the plans for a broker that responds to kstate but hasn't carried out the
// controller's request to delete a log.
func (rp *remedyPlanner) reachDeletingBroker(id int32) []Plan {
	controller := rp.controllerStatus().ID
	words := fmt.Sprintf("fix the cause so that the controller (broker %d) can reach broker %d", controller, id)
	reconnect := sequence(rp.findCauseAtController(id, connectionFaults), repairNetwork(words, controller, id))
	restart := rp.restart(id).
		withTextAppended(" if it is hung or failed to delete the logs, so that the controller resends its request")
	return []Plan{reconnect, restart.withoutSimulation()}
}

// diagnoseOverdueDeletion returns the plans for an overdue deletion whose cause is unclear. The first plan
// determines whether a broker or the controller is at fault.
func (rp *remedyPlanner) diagnoseOverdueDeletion() []Plan {
	diagnose := askBrokers("query the brokers to see which one still has logs to delete")
	if rp.answers().Informative() {
		const causes = "requests to a broker are failing, or the controller has stopped"
		diagnose = rp.findCauseAtController(rp.firstResponder(), causes)
	}

	move := sequence(Plan{condition: "if no broker is blocking the deletion"}, moveController()).withoutSimulation()
	if rp.isOwnController(rp.controllerStatus().ID) {
		move = move.withCaveat(mayBePausedCaveats...)
	}
	return []Plan{diagnose, move}
}

// moveUnlessBehind returns a plan that moves the controller, provided that it isn't just working through a
// long event queue. This condition appears only in the plan's text and has no finding.Condition. Ignoring it is
// harmless, because a new controller would complete the queued work anyway.
func (rp *remedyPlanner) moveUnlessBehind() Plan {
	const condition = "if the controller is not just behind (its EventQueueSize metric is near 0)"
	return sequence(Plan{condition: condition}, moveController())
}

// workStatus returns the status of the controller task that f is waiting for.
func (rp *remedyPlanner) workStatus(f *finding.Finding) state.TaskStatus {
	taskID, _ := rp.taskOf(f)
	return rp.statusOf(taskID)
}

// StuckSample returns a topic that a simulation needs to reproduce a stuck controller, or nil if it
// needs none.
func (rp *remedyPlanner) StuckSample() []string {
	for _, task := range rp.tasks(state.Stuck, state.Neglected) {
		// A missed broker restart has no topic of its own, but shows in any that the broker leads.
		if task.Kind == state.HandleReturn {
			if led := rp.znodes.LedBy(task.Broker); led != nil {
				return []string{led[0].Topic}
			}
		}
		if task.Topic != "" && !task.AwaitsBrokers {
			return []string{task.Topic}
		}
	}
	return nil
}

// awaitController is the Proposer for findings that the controller is about to resolve. It proposes
// waiting. For a topic deletion in progress, it also proposes cancelling the deletion.
func awaitController(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	proposals := []Proposal{{Plan: waitStep("wait for the controller to finish").withCaveat(rp.IfControllerFails())}}
	for _, f := range findings[:min(len(findings), maxFindingsWithPlans)] {
		if f.Is(DeletionNotBlocked) {
			cancel := rp.cancelDeletion(f.Topic).withTextAppended(" to keep what is left of it").withLowerRank().withoutSimulation()
			proposals = append(proposals, Proposal{For: f, Plan: cancel})
		}
	}
	return proposals
}
