package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file words work that stands still without proof against the controller. Its remedies replace those of the
// finding's rule: on a copy every broker answers, so moving the controller would always seem to help.

// delayKind sorts such work by the advice that it gets.
type delayKind uint8

const (
	noDelay            delayKind = iota
	passedOver                   // the controller does other work, and not this
	causeUnclear                 // a deletion has begun, and waits for a broker or for the controller
	markerRemoved                // a deletion has lost its marker, and left partitions offline
	markerMayBeRemoved           // only the brokers' logs can show that
	onFailedDir                  // a partition is offline, and its broker has reported a failure that no copy has
	heldByBroker                 // a deletion waits for brokers that still have its logs
)

func delayOfTask(task state.Task) delayKind {
	switch {
	case task.Status == state.Blocked:
		return heldByBroker
	case task.Status != state.Overdue:
		return noDelay
	case task.AwaitsBrokers:
		return causeUnclear
	}
	return passedOver
}

// delayOf is noDelay for mere infos, and for what clients meet now unless a deletion or a failed log
// directory has caused it: their own remedies apply.
func (adv *adviser) delayOf(f *model.Finding) delayKind {
	if f.Is(OfflinePartition) {
		switch verdict, listed := adv.halfDeleted()[partitionOf(f).Topic]; {
		case verdict == state.Yes:
			return markerRemoved
		case adv.inSyncWithDirFailure(partitionOf(f)) != nil:
			return onFailedDir
		case listed:
			return markerMayBeRemoved
		}
	}
	if f.Severity != model.SeverityWarning {
		return noDelay
	}
	id, _ := adv.taskOf(f)
	return delayOfTask(adv.znodes.Backlog().Task(id))
}

// GroupForRemedies is GroupByKind, with the work that stands still set apart.
func (adv *adviser) GroupForRemedies(list []*model.Finding) (out [][]*model.Finding) {
	anyDirFailed := slices.ContainsFunc(adv.view.Live(), adv.hasUnlocatedDirFailure)
	if adv.tasks(state.Blocked, state.Overdue) == nil && len(adv.halfDeleted()) == 0 && !anyDirFailed {
		return GroupByKind(list)
	}
	var parts [heldByBroker + 1][]*model.Finding
	for _, f := range list {
		kind := adv.delayOf(f)
		parts[kind] = append(parts[kind], f)
	}
	for _, part := range parts {
		out = append(out, GroupByKind(part)...)
	}
	return out
}

// adviseOnDelay has the proposals for findings of one kind of standstill.
func (adv *adviser) adviseOnDelay(same []*model.Finding) (out []Proposal) {
	switch adv.delayOf(same[0]) {
	case heldByBroker:
		return each(func(adv *adviser, f *model.Finding) []Plan {
			return adv.reachDeleter(adv.deletionTask(f.Topic).Undeleted[0])
		})(adv, same)
	case onFailedDir:
		return each(func(adv *adviser, f *model.Finding) []Plan {
			return []Plan{adv.repairLogDir(adv.inSyncWithDirFailure(partitionOf(f))[0])}
		})(adv, same)
	case markerRemoved:
		return []Proposal{{Plan: adv.cancelHalfDeletions(), Proven: true}}
	case markerMayBeRemoved:
		return adv.lookForLogs(same)
	case causeUnclear:
		for _, plan := range adv.findDeleter() {
			out = append(out, Proposal{Plan: plan})
		}
		return out
	}
	return []Proposal{{Plan: adv.moveUnlessBehind(), Proven: true}}
}

// reachDeleter is for a broker that answers kstate, and does not carry out the controller's request to delete a log.
func (adv *adviser) reachDeleter(id int32) []Plan {
	controller := adv.status().ID
	words := fmt.Sprintf("fix the cause so that the controller (broker %d) can reach broker %d", controller, id)
	return []Plan{
		then(adv.findCauseAtController(id, connectionFaults), repairNetwork(words, controller, id)),
		adv.restart(id).adding(" if it is hung or failed to delete the logs, so that the controller resends its request").withoutTrial(),
	}
}

// findDeleter begins with the look that tells a broker's fault from the controller's.
func (adv *adviser) findDeleter() []Plan {
	first := askBrokers("query the brokers to see which one still has logs to delete")
	if adv.answers().Asked() {
		first = adv.findCauseAtController(adv.anyAnswering(), "requests to a broker are failing, or the controller has stopped")
	}
	move := then(Plan{condition: "if no broker is blocking the deletion"}, moveController()).withoutTrial()
	if adv.isOwnController(adv.status().ID) {
		move = move.noting(mayBePaused)
	}
	return []Plan{first, move}
}

// moveUnlessBehind has no facts for programs, because a new controller also works off a long queue.
func (adv *adviser) moveUnlessBehind() Plan {
	return then(Plan{condition: "if the controller is not just behind (its EventQueueSize metric is near 0)"}, moveController())
}

func (adv *adviser) workStatus(f *model.Finding) state.TaskStatus {
	id, _ := adv.taskOf(f)
	return adv.statusOf(id)
}

// StuckSample names a topic that a copy needs to show that the controller is stuck, if it needs any.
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

// ifItLasts is for a remedy against work of unknown age. It has no facts for programs, because it does no harm if the
// work is young.
func ifItLasts(p Plan) Plan { return then(Plan{condition: "if this has lasted for two minutes"}, p) }

// movingForWork adjusts a plan that moves the controller to what is known of the work behind some findings. ok is
// false if the controller is at it.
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
		return p.noting(mayBePaused), true
	case len(stuck) > 0:
		return p, true
	case same[0].Is(ControllerNotDraining): // the source has no times
		return ifItLasts(p), true
	case same[0].Is(ISRMemberDown) && adv.znodes.Backlog().BrokerJustFailed():
		return p, false
	case every(state.AgeUnknown) && !same[0].Is(OfflinePartition):
		return ifItLasts(p), true
	}
	return p, !every(state.InProgress)
}

// isAboutToElect reports whether an offline partition's in-sync replica has returned a moment ago.
func (adv *adviser) isAboutToElect() bool {
	isElection := func(task state.Task) bool { return task.Kind == state.ElectLeader }
	return adv.controllerTrouble() == "" && slices.ContainsFunc(adv.tasks(state.InProgress), isElection)
}

const mayBePaused = "the controller is kstate; if it is only paused, let it continue instead"

// awaitController is the Proposer for such findings.
func awaitController(adv *adviser, same []*model.Finding) []Proposal {
	out := []Proposal{{Plan: wait("wait for the controller to finish")}}
	for _, f := range same[:min(len(same), maxOneByOne)] {
		if f.Is(DeletionNotBlocked) {
			out = append(out, Proposal{For: f, Plan: adv.cancelDeletion(f.Topic).adding(" to keep what is left of it").asRetreat().withoutTrial()})
		}
	}
	return out
}
