package rules

import (
	"cmp"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// The same znodes can mean routine work or a real problem, depending on how long they have been
// unchanged. For example, a deletion request is normal a second after it was made, but not an hour
// later. state.Backlog gives each of the controller's pending tasks a status, such as in progress,
// overdue or stuck. This file applies that status to the findings that the task would resolve.

// topicTask returns the ID of the task of the given kind for f's topic.
func topicTask(kind state.TaskKind, f *finding.Finding) state.TaskID {
	return state.TaskID{Kind: kind, Topic: f.About().Topic}
}

// applyTaskStatus adjusts f according to the status of the controller task that would resolve it. If
// the task is in progress, f becomes informational. If the task is overdue, f becomes at least a
// warning. If it is stuck, the controller is recorded as f's cause.
func (pass *checkPass) applyTaskStatus(f *finding.Finding) {
	id, progressText := pass.taskOf(f)

	// A finding has no progress text if it affects clients right now. Its severity doesn't depend on its age.
	dependsOnAge := progressText != ""

	switch pass.statusOf(id) {
	case state.Stuck, state.Neglected:
		f.Because = cmp.Or(pass.idleControllerRoot(), f.Because)

	case state.Overdue:
		// An overdue preferred election has a warning of its own, so its partitions needn't repeat it.
		if dependsOnAge && !f.Is(LeaderNotPreferred) {
			pass.markOverdue(f, pass.znodes.Backlog().Task(id))
		}

	case state.InProgress:
		if dependsOnAge {
			markFindingInProgress(f, progressText)
		}
	}
}

// markFindingInProgress turns f into an informational note with the given text.
func markFindingInProgress(f *finding.Finding, progressText string) {
	f.InProgress = true
	f.Severity = finding.SeverityInfo
	f.Because = ""

	// A deletion's own text already says that it is in progress, and also what is left on the disks.
	if !f.Is(DeletionNotBlocked) {
		f.Text = progressText
		f.Headline = ""
	}
}

// requestPaths returns the path of the request znode if f reports an election or deletion in
// progress. It returns nil for other findings. The znode helps to date the finding, because the
// work can't have begun before it was requested.
func (pass *checkPass) requestPaths(f *finding.Finding) []string {
	if !f.InProgress {
		return nil
	}
	id, progressText := pass.taskOf(f)
	if progressText == "" {
		return nil
	}

	switch id.Kind {
	case state.HandleElection:
		return []string{znode.PreferredReplicaElectionPath}
	case state.DeleteTopic:
		return []string{znode.DeleteTopicPath(id.Topic)}
	}
	return nil
}

// findControllerNotDraining adds a finding if the controller has stopped processing its work.
func findControllerNotDraining(pass *checkPass) {
	if pass.controllerTrouble() != ControllerNotDraining {
		return
	}
	id := pass.controllerStatus().ID
	f := pass.reportf(aboutBroker(id), "the controller, broker %d, has stopped working", id)
	pass.addUnfinishedTasks(f, pass.tasks(state.Stuck))
}

// addUnfinishedTasks appends the controller's unfinished tasks to f's text and sets f.Since from the task
// that has been idle longest.
func (pass *checkPass) addUnfinishedTasks(f *finding.Finding, tasks []state.Task) {
	if len(tasks) == 0 {
		return
	}
	appendDetails(f, ": it %s", state.Undone(tasks))

	longest := slices.MaxFunc(tasks, func(a, b state.Task) int { return cmp.Compare(a.Idle, b.Idle) })
	f.Since = pass.znodes.Timing().Now - longest.Idle.Milliseconds()
}

// awaitsController reports whether f will be resolved by a step that the controller is about to take.
// That excludes reassignments and their throttles, which are waiting for the brokers to replicate.
func awaitsController(f *finding.Finding) bool {
	return f.InProgress && !f.Is(ReassignmentInProgress, ReassignmentThrottled, LeftoverThrottle)
}

// workInProgress is a pseudo-rule that isn't in the rule table. Findings that are in progress share
// one line of output whatever their kinds, and this rule supplies that line's wording.
var workInProgress = &Rule{Severity: finding.SeverityInfo, Summary: "%d changes are in progress", Label: "in progress"}

// markOverdue raises f to at least a warning and appends the possible causes of the delay to its text.
func (pass *checkPass) markOverdue(f *finding.Finding, task state.Task) {
	if f.Severity == finding.SeverityInfo {
		f.Severity = finding.SeverityWarning
	}

	hasDetails := f.Headline != ""
	if hasDetails {
		f.Text += "; " + pass.whyOverdue(task)
	} else {
		appendDetails(f, ": %s", pass.whyOverdue(task))
	}
}

// addProgress adds the followers' replication progress on tp to f, if it is known.
func (pass *checkPass) addProgress(f *finding.Finding, tp model.TopicPartition, followers []int32) {
	if progress := pass.Progress(tp, followers); progress != nil {
		f.Reported = &finding.Reported{CopyProgress: progress}
		appendDetails(f, ": %s", progress)
	}
}
