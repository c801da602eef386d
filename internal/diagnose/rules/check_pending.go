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
	taskID, inProgressText := pass.taskOf(f)

	// A rule offers no text to describe f as routine work if f affects clients right now.
	canBeRoutine := inProgressText != ""

	switch pass.taskStatus(taskID) {
	case state.InProgress:
		if canBeRoutine {
			markFindingInProgress(f, inProgressText)
		}

	case state.Overdue:
		if canBeRoutine && !hasSeparateOverdueWarning(f) {
			markFindingOverdue(f, pass.whyOverdue(pass.znodes.Backlog().Task(taskID)))
		}

	case state.Stuck, state.Neglected:
		if controllerCauseID := pass.idleControllerCauseID(); controllerCauseID != "" {
			f.Because = controllerCauseID // a report then lists f under the controller's finding
		}
	}
}

// markFindingInProgress turns f into an informational note with the given text.
func markFindingInProgress(f *finding.Finding, inProgressText string) {
	f.InProgress = true
	f.Severity = finding.SeverityInfo
	f.Because = ""

	if !describesOwnProgress(f) {
		f.Text = inProgressText
		f.Headline = ""
	}
}

// markFindingOverdue raises f to at least a warning and adds the reason for the delay to its text, which then
// has the form "<headline>: <reason>" or "<headline>: <earlier details>; <reason>".
func markFindingOverdue(f *finding.Finding, reason string) {
	if f.Severity == finding.SeverityInfo {
		f.Severity = finding.SeverityWarning
	}

	if f.Headline == "" { // so far, the text has no details
		f.Headline = f.Text
		f.Text += ": " + reason
	} else {
		f.Text += "; " + reason
	}
}

// hasSeparateOverdueWarning reports whether another finding warns that f's task is overdue. A preferred election
// has a finding of its own, so its partitions needn't repeat the warning.
func hasSeparateOverdueWarning(f *finding.Finding) bool { return f.Is(LeaderNotPreferred) }

// describesOwnProgress reports whether f's text already says that its task is in progress. A deletion's text does,
// and also says what is left on the disks.
func describesOwnProgress(f *finding.Finding) bool { return f.Is(DeletionNotBlocked) }
