package rules

import (
	"kstate/internal/cluster/state"
	"kstate/model/finding"
)

// The same znodes can mean routine work or a real problem, depending on how long they have been
// unchanged. For example, a deletion request is normal a second after it was made, but not an hour
// later. state.Backlog gives each of the controller's pending tasks a status, such as in progress,
// overdue or stuck. This file applies that status to the findings that the task would resolve.

// applyTaskStatus adjusts f according to the status of the controller task that would resolve it:
//   - in progress: f becomes informational.
//   - overdue: f becomes at least a warning.
//   - stuck, or neglected after a broker died or returned: the controller is recorded as f's root cause.
func (pass *checkPass) applyTaskStatus(f *finding.Finding) {
	// The rule supplies the text that describes f as routine work. It supplies none if f affects
	// clients right now, because the severity of such a finding doesn't depend on its age.
	taskID, inProgressText := pass.taskOf(f)
	severityDependsOnAge := inProgressText != ""

	switch pass.taskStatus(taskID) {
	case state.InProgress:
		if severityDependsOnAge {
			markFindingInProgress(f, inProgressText)
		}

	case state.Overdue:
		// An overdue preferred election has a warning of its own, so its partitions needn't repeat it.
		if severityDependsOnAge && !f.Is(LeaderNotPreferred) {
			markFindingOverdue(f, pass.whyOverdue(pass.znodes.Backlog().Task(taskID)))
		}

	case state.Stuck, state.Neglected:
		if rootCause := pass.idleControllerRootCause(); rootCause != "" {
			f.Because = rootCause
		}
	}
}

// markFindingInProgress turns f into an informational note with the given text.
func markFindingInProgress(f *finding.Finding, inProgressText string) {
	f.InProgress = true
	f.Severity = finding.SeverityInfo
	f.Because = ""

	// A deletion's own text already says that it is in progress, and also what is left on the disks.
	if !f.Is(DeletionNotBlocked) {
		f.Text = inProgressText
		f.Headline = ""
	}
}

// markFindingOverdue raises f to at least a warning and appends the reason for the delay to its text.
func markFindingOverdue(f *finding.Finding, reason string) {
	if f.Severity == finding.SeverityInfo {
		f.Severity = finding.SeverityWarning
	}

	// If f has a headline, its text already has details after it, and the reason joins those.
	if f.Headline == "" {
		appendDetails(f, ": %s", reason)
	} else {
		f.Text += "; " + reason
	}
}

// topicTask returns the ID of the task of the given kind for f's topic.
func topicTask(kind state.TaskKind, f *finding.Finding) state.TaskID {
	return state.TaskID{Kind: kind, Topic: f.About().Topic}
}

// awaitsController reports whether f will be resolved by a step that the controller is about to take.
// That excludes reassignments and their throttles, which are waiting for the brokers to replicate.
func awaitsController(f *finding.Finding) bool {
	return f.InProgress && !f.Is(ReassignmentInProgress, ReassignmentThrottled, LeftoverThrottle)
}

// workInProgress is a pseudo-rule that isn't in the rule table. Findings that are in progress share
// one line of output whatever their kinds, and this rule supplies that line's wording.
var workInProgress = &Rule{
	Severity: finding.SeverityInfo,
	Summary:  "%d changes are in progress",
	Label:    "in progress",
}
