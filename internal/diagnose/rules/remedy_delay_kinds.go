package rules

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file determines why the controller's work, such as a topic deletion, is delayed.
//
// Delayed work can't be given its rule's usual remedies. A simulation would suggest that moving the
// controller helps even if a broker is at fault, because simulated brokers are all healthy. Instead,
// adviseOnDelay chooses the remedies by the reason for the delay.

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

// delayOf returns why the work that f is waiting for is delayed.
func (rp *remedyPlanner) delayOf(f *finding.Finding) delayKind {
	// If nothing about an offline partition itself explains the delay, the controller's task still may.
	if f.Is(OfflinePartition) {
		if delay := rp.delayOfOfflinePartition(partitionOf(f)); delay != noDelay {
			return delay
		}
	}
	if f.Severity != finding.SeverityWarning {
		return noDelay
	}

	taskID, _ := rp.taskOf(f)
	return rp.delayOfTask(taskID)
}

// delayOfOfflinePartition returns the delay that a half-finished deletion or a failed log directory causes for tp.
func (rp *remedyPlanner) delayOfOfflinePartition(tp model.TopicPartition) delayKind {
	verdict, mayBeHalfDeleted := rp.halfDeletionToReport(tp.Topic)
	isHalfDeleted := verdict == state.Yes
	startMayEraseLastCopy := rp.topicsAtRiskOfErasure()[tp.Topic]

	switch {
	case isHalfDeleted || startMayEraseLastCopy:
		return delayHalfDeleted
	case len(rp.isrMaybeOnFailedDirs(tp)) > 0:
		return delayFailedLogDir
	case mayBeHalfDeleted:
		return delayPossiblyHalfDeleted
	default:
		return noDelay
	}
}

// delayOfTask returns why a task in the controller's backlog is late, or noDelay if it isn't.
func (rp *remedyPlanner) delayOfTask(id state.TaskID) delayKind {
	switch task := rp.znodes.Backlog().Task(id); {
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

// mayHaveDelays reports whether the cluster has a failed log directory, a possibly half-deleted topic
// or a late task. Checking that is cheaper than calling delayOf on every finding.
func (rp *remedyPlanner) mayHaveDelays() bool {
	anyDirFailed := slices.ContainsFunc(rp.view.Live(), func(id int32) bool {
		response := rp.answerOf(id)
		return rp.hasUnidentifiedFailedDir(id) || (response != nil && response.HasFailedDir())
	})
	anyHalfDeleted := len(rp.halfDeletedTopics()) > 0 || len(rp.topicsAtRiskOfErasure()) > 0
	anyTaskLate := len(rp.tasksWithStatus(state.Blocked, state.Overdue)) > 0
	return anyDirFailed || anyHalfDeleted || anyTaskLate
}
