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
func (adv *adviser) delayOf(f *finding.Finding) delayKind {
	if f.Is(OfflinePartition) {
		tp := partitionOf(f)
		halfDeleted, suspected := adv.suspectsDeletion(tp.Topic)
		switch {
		case halfDeleted == state.Yes || adv.doubtfulOutages()[tp.Topic]:
			return delayMarkerRemoved
		case adv.inSyncWithDirFailure(tp) != nil:
			return delayOnFailedDir
		case suspected:
			return delayMarkerMayBeRemoved
		}
	}

	if f.Severity != finding.SeverityWarning {
		return noDelay
	}
	taskID, _ := adv.taskOf(f)
	return delayOfTask(adv.znodes.Backlog().Task(taskID))
}

// GroupForRemedies is like GroupByKind but puts findings about stalled work in separate groups,
// because they get different remedies.
func (adv *adviser) GroupForRemedies(list []*finding.Finding) (groups [][]*finding.Finding) {
	// Usually nothing is delayed, and the findings needn't be classified one by one.
	anyDirFailed := slices.ContainsFunc(adv.view.Live(), adv.hasUnlocatedDirFailure)
	suspectsAnyDeletion := len(adv.halfDeleted()) > 0 || len(adv.doubtfulOutages()) > 0
	if adv.tasks(state.Blocked, state.Overdue) == nil && !suspectsAnyDeletion && !anyDirFailed {
		return GroupByKind(list)
	}

	var byDelay [delayKindCount][]*finding.Finding
	for _, f := range list {
		kind := adv.delayOf(f)
		byDelay[kind] = append(byDelay[kind], f)
	}
	for _, findings := range byDelay {
		groups = append(groups, GroupByKind(findings)...)
	}
	return groups
}

// adviseOnDelay returns the proposals for findings that all have the same delayKind.
func (adv *adviser) adviseOnDelay(findings []*finding.Finding) (proposals []Proposal) {
	switch adv.delayOf(findings[0]) {
	case delayHeldByBroker:
		propose := each(func(adv *adviser, f *finding.Finding) []Plan {
			broker := adv.deletionTask(f.Topic).Undeleted[0]
			return adv.reachDeletingBroker(broker)
		})
		return propose(adv, findings)

	case delayOnFailedDir:
		propose := each(func(adv *adviser, f *finding.Finding) []Plan {
			broker := adv.inSyncWithDirFailure(partitionOf(f))[0]
			return []Plan{adv.repairLogDir(broker)}
		})
		return propose(adv, findings)

	case delayMarkerRemoved:
		return []Proposal{{Plan: adv.cancelHalfDeletions(), Proven: true}}

	case delayMarkerMayBeRemoved:
		return adv.lookForLogs(findings)

	case delayCauseUnclear:
		for _, plan := range adv.diagnoseOverdueDeletion() {
			proposals = append(proposals, Proposal{Plan: plan})
		}
		return proposals

	default: // delaySkippedWork
		return []Proposal{{Plan: adv.moveUnlessBehind(), Proven: true}}
	}
}

// reachDeletingBroker returns the plans for a broker that responds to kstate but hasn't carried out the
// controller's request to delete a log.
func (adv *adviser) reachDeletingBroker(id int32) []Plan {
	controller := adv.controllerStatus().ID
	words := fmt.Sprintf("fix the cause so that the controller (broker %d) can reach broker %d", controller, id)
	reconnect := then(adv.findCauseAtController(id, connectionFaults), repairNetwork(words, controller, id))
	restart := adv.restart(id).
		withTextAppended(" if it is hung or failed to delete the logs, so that the controller resends its request")
	return []Plan{reconnect, restart.withoutTrial()}
}

// diagnoseOverdueDeletion returns the plans for an overdue deletion whose cause is unclear. The first plan
// determines whether a broker or the controller is at fault.
func (adv *adviser) diagnoseOverdueDeletion() []Plan {
	diagnose := askBrokers("query the brokers to see which one still has logs to delete")
	if adv.answers().Informative() {
		const causes = "requests to a broker are failing, or the controller has stopped"
		diagnose = adv.findCauseAtController(adv.firstResponder(), causes)
	}

	move := then(Plan{condition: "if no broker is blocking the deletion"}, moveController()).withoutTrial()
	if adv.isOwnController(adv.controllerStatus().ID) {
		move = move.withCaveat(mayBePausedCaveats...)
	}
	return []Plan{diagnose, move}
}

// moveUnlessBehind returns a plan that moves the controller, provided that it isn't just working through a
// long event queue. This condition appears only in the plan's text and has no finding.Condition. Ignoring it is
// harmless, because a new controller would complete the queued work anyway.
func (adv *adviser) moveUnlessBehind() Plan {
	const condition = "if the controller is not just behind (its EventQueueSize metric is near 0)"
	return then(Plan{condition: condition}, moveController())
}

// workStatus returns the status of the controller task that f is waiting for.
func (adv *adviser) workStatus(f *finding.Finding) state.TaskStatus {
	taskID, _ := adv.taskOf(f)
	return adv.statusOf(taskID)
}

// StuckSample returns a topic that a simulation needs to reproduce a stuck controller, or nil if it
// needs none.
func (adv *adviser) StuckSample() []string {
	for _, task := range adv.tasks(state.Stuck, state.Neglected) {
		// A missed broker restart has no topic of its own, but shows in any that the broker leads.
		if task.Kind == state.HandleReturn {
			if led := adv.znodes.LedBy(task.Broker); led != nil {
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
func awaitController(adv *adviser, findings []*finding.Finding) []Proposal {
	proposals := []Proposal{{Plan: wait("wait for the controller to finish").withCaveat(adv.IfControllerFails())}}
	for _, f := range findings[:min(len(findings), maxOneByOne)] {
		if f.Is(DeletionNotBlocked) {
			cancel := adv.cancelDeletion(f.Topic).withTextAppended(" to keep what is left of it").asRetreat().withoutTrial()
			proposals = append(proposals, Proposal{For: f, Plan: cancel})
		}
	}
	return proposals
}
