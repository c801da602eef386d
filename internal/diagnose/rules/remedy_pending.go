package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file words work that stands still without proof against the controller. Its remedies replace those of the
// finding's rule: on a copy every broker answers, so moving the controller would always seem to help.

// A delayKind classifies stalled work that can't be blamed on the controller with certainty. Each
// kind gets different advice.
type delayKind uint8

const (
	noDelay                 delayKind = iota
	delaySkippedWork                  // the controller does other work, and not this
	delayCauseUnclear                 // a deletion has begun, and waits for a broker or for the controller
	delayMarkerRemoved                // a deletion has lost its marker, and left partitions offline
	delayMarkerMayBeRemoved           // only the brokers' logs can show that
	delayOnFailedDir                  // a partition is offline, and its broker has reported a failure that no copy has
	delayHeldByBroker                 // a deletion waits for brokers that still have its logs
)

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
func (adv *adviser) delayOf(f *model.Finding) delayKind {
	if f.Is(OfflinePartition) {
		switch verdict, listed := adv.suspectsDeletion(partitionOf(f).Topic); {
		case verdict == state.Yes:
			return delayMarkerRemoved
		case adv.inSyncWithDirFailure(partitionOf(f)) != nil:
			return delayOnFailedDir
		case listed:
			return delayMarkerMayBeRemoved
		}
	}
	if f.Severity != model.SeverityWarning {
		return noDelay
	}
	id, _ := adv.taskOf(f)
	return delayOfTask(adv.znodes.Backlog().Task(id))
}

// GroupForRemedies is like GroupByKind but puts findings about stalled work in separate groups,
// because they get different remedies.
func (adv *adviser) GroupForRemedies(list []*model.Finding) (out [][]*model.Finding) {
	anyDirFailed := slices.ContainsFunc(adv.view.Live(), adv.hasUnlocatedDirFailure)
	if adv.tasks(state.Blocked, state.Overdue) == nil && len(adv.halfDeleted()) == 0 && !anyDirFailed {
		return GroupByKind(list)
	}
	var parts [delayHeldByBroker + 1][]*model.Finding
	for _, f := range list {
		kind := adv.delayOf(f)
		parts[kind] = append(parts[kind], f)
	}
	for _, part := range parts {
		out = append(out, GroupByKind(part)...)
	}
	return out
}

// adviseOnDelay returns the proposals for findings that all have the same delayKind.
func (adv *adviser) adviseOnDelay(same []*model.Finding) (out []Proposal) {
	switch adv.delayOf(same[0]) {
	case delayHeldByBroker:
		return each(func(adv *adviser, f *model.Finding) []Plan {
			return adv.reachDeletingBroker(adv.deletionTask(f.Topic).Undeleted[0])
		})(adv, same)
	case delayOnFailedDir:
		return each(func(adv *adviser, f *model.Finding) []Plan {
			return []Plan{adv.repairLogDir(adv.inSyncWithDirFailure(partitionOf(f))[0])}
		})(adv, same)
	case delayMarkerRemoved:
		return []Proposal{{Plan: adv.cancelHalfDeletions(), Proven: true}}
	case delayMarkerMayBeRemoved:
		return adv.lookForLogs(same)
	case delayCauseUnclear:
		for _, plan := range adv.findDeleter() {
			out = append(out, Proposal{Plan: plan})
		}
		return out
	}
	return []Proposal{{Plan: adv.moveUnlessBehind(), Proven: true}}
}

// reachDeletingBroker returns the plans for a broker that responds to kstate but hasn't carried out the
// controller's request to delete a log.
func (adv *adviser) reachDeletingBroker(id int32) []Plan {
	controller := adv.status().ID
	words := fmt.Sprintf("fix the cause so that the controller (broker %d) can reach broker %d", controller, id)
	return []Plan{
		then(adv.findCauseAtController(id, connectionFaults), repairNetwork(words, controller, id)),
		adv.restart(id).adding(" if it is hung or failed to delete the logs, so that the controller resends its request").withoutTrial(),
	}
}

// findDeleter returns the plans for an overdue deletion whose cause is unclear. The first plan
// determines whether a broker or the controller is at fault.
func (adv *adviser) findDeleter() []Plan {
	first := askBrokers("query the brokers to see which one still has logs to delete")
	if adv.answers().Asked() {
		first = adv.findCauseAtController(adv.anyAnswering(), "requests to a broker are failing, or the controller has stopped")
	}
	move := then(Plan{condition: "if no broker is blocking the deletion"}, moveController()).withoutTrial()
	if adv.isOwnController(adv.status().ID) {
		move = move.noting(mayBePausedCaveat)
	}
	return []Plan{first, move}
}

// moveUnlessBehind returns a plan that moves the controller, provided that it isn't just working through a
// long event queue. This condition appears only in the plan's text and has no model.Condition. Ignoring it is
// harmless, because a new controller would complete the queued work anyway.
func (adv *adviser) moveUnlessBehind() Plan {
	return then(Plan{condition: "if the controller is not just behind (its EventQueueSize metric is near 0)"}, moveController())
}

func (adv *adviser) workStatus(f *model.Finding) state.TaskStatus {
	id, _ := adv.taskOf(f)
	return adv.statusOf(id)
}

// StuckSample returns a topic that a simulation needs to reproduce a stuck controller, or nil if it
// needs none.
func (adv *adviser) StuckSample() []string {
	for _, task := range adv.tasks(state.Stuck, state.Neglected) {
		if led := adv.znodes.LedBy(task.Broker); task.Kind == state.HandleReturn && led != nil {
			return []string{led[0].Topic}
		}
		if task.Topic != "" && !task.AwaitsBrokers {
			return []string{task.Topic}
		}
	}
	return nil
}

// ifItLasts makes p apply only if the problem has lasted two minutes. Use it when it is unknown how
// long the controller's work has been pending. The condition isn't machine-readable, because p is
// harmless even if the work is recent.
func ifItLasts(p Plan) Plan { return then(Plan{condition: "if this has lasted for two minutes"}, p) }

// movingForWork decides whether moving the controller would help with the given findings, based on
// the status of the controller's pending work. It returns p, the plan for the move, with any
// necessary condition or caveat added. It also reports whether to move the controller, which is
// usually unnecessary if the work is in progress.
func (adv *adviser) movingForWork(p Plan, same []*model.Finding) (_ Plan, ok bool) {
	every := func(status state.TaskStatus) bool {
		return !slices.ContainsFunc(same, func(f *model.Finding) bool { return adv.workStatus(f) != status })
	}
	stuck := adv.tasks(state.Stuck, state.Neglected)
	switch {
	case same[0].Is(LeaderNotPreferred) && adv.anyFlaps(): // a new controller balances the leaders
		return p, false
	case same[0].Is(LeaderNotPreferred) && adv.statusOf(state.TaskID{Kind: state.HandleElection}) == state.InProgress:
		return p, false
	case len(stuck) > 0 && adv.isOwnController(adv.status().ID):
		return p.noting(mayBePausedCaveat), true
	case len(stuck) > 0:
		return p, true
	case same[0].Is(ControllerNotDraining): // the source has no times
		return ifItLasts(p), true
	case every(state.AgeUnknown) && !same[0].Is(OfflinePartition):
		return ifItLasts(p), true
	}
	return p, !every(state.InProgress)
}

const mayBePausedCaveat = "the controller is kstate; if it is only paused, let it continue instead"

// awaitController is the Proposer for findings that the controller is about to resolve. It proposes
// waiting. For a topic deletion in progress, it also proposes cancelling the deletion.
func awaitController(adv *adviser, same []*model.Finding) []Proposal {
	out := []Proposal{{Plan: wait("wait for the controller to finish")}}
	for _, f := range same[:min(len(same), maxOneByOne)] {
		if f.Is(DeletionNotBlocked) {
			out = append(out, Proposal{For: f, Plan: adv.cancelDeletion(f.Topic).adding(" to keep what is left of it").asRetreat().withoutTrial()})
		}
	}
	return out
}
