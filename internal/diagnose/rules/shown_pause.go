package rules

import (
	"slices"
	"strings"

	"kstate/model/finding"
)

// kstate can act as a cluster's controller, and the operator can then pause it from the dashboard.
// A paused controller looks stuck but isn't. This file blames the pause for the findings that are only
// waiting for the controller to continue, and removes their remedies.
//
// The controller may be paused in the middle of a request, such as an election that the operator asked for.
// Some remedies then have to abandon this "paused request" as their first step.

// AttributeToPause returns the findings, with those that are waiting for a paused controller marked as effects
// of the ControllerPaused finding. If none are waiting, it drops the ControllerPaused finding instead.
func AttributeToPause(findings []finding.Finding) []finding.Finding {
	if First(findings, ControllerPaused) == nil {
		return findings
	}

	adjusted := adjustedForPause(findings)
	if anyWaitsForPausedController(findings) {
		return adjusted
	}
	return slices.DeleteFunc(adjusted, func(f finding.Finding) bool { return f.Kind == ControllerPaused })
}

// AddPauseCause is like AttributeToPause, but for the findings behind the explanation e, which come worst first.
// It takes the ControllerPaused finding from dashboardFindings. If any finding is waiting for the controller,
// the pause is included in the result and becomes the first of e's causes.
func AddPauseCause(e *finding.Explanation, findings, dashboardFindings []finding.Finding) []finding.Finding {
	pause := First(dashboardFindings, ControllerPaused)
	if pause == nil || pause.Remedies == nil {
		return findings
	}

	withPause := includingPause(findings, pause)
	if !anyWaitsForPausedController(withPause) {
		return adjustedForPause(findings)
	}

	adjusted := adjustedForPause(withPause)
	causesWorstProblem := len(e.Problems) > 0 && adjusted[0].Because == string(ControllerPaused)
	e.Causes = withPauseAsFirstCause(e.Causes, pause, causesWorstProblem)
	return adjusted
}

// includingPause returns the findings followed by pause, unless they already have a finding about it.
func includingPause(findings []finding.Finding, pause *finding.Finding) []finding.Finding {
	if First(findings, ControllerPaused) != nil {
		return findings
	}
	return slices.Concat(findings, []finding.Finding{*pause})
}

// withPauseAsFirstCause puts a cause for pause at the front of causes, in place of any that they had for it.
func withPauseAsFirstCause(causes []finding.Cause, pause *finding.Finding, isUnderlying bool) []finding.Cause {
	pauseCause := finding.Cause{
		Kind:       string(ControllerPaused),
		Text:       pause.Text,
		Blocking:   true,
		Underlying: isUnderlying,
		BlockedBy:  []string{}, // not nil, for JSON
		Evidence:   []finding.Evidence{},
	}
	others := slices.DeleteFunc(causes, func(c finding.Cause) bool { return c.Kind == pauseCause.Kind })
	return slices.Insert(others, 0, pauseCause)
}

// adjustedForPause returns a copy of the findings as they are shown while the controller is paused.
func adjustedForPause(findings []finding.Finding) []finding.Finding {
	adjusted := slices.Clone(findings)
	for i := range adjusted {
		switch f := &adjusted[i]; {
		case waitsForPausedController(f):
			markAsEffectOfPause(f)
		case f.Severity == finding.SeverityInfo && fixAbandonsRequest(f):
			// A mere note isn't worth that, and the request is often the very election that resolves it.
			f.Remedies = nil
		}
	}
	return adjusted
}

func anyWaitsForPausedController(findings []finding.Finding) bool {
	return slices.ContainsFunc(findings, func(f finding.Finding) bool { return waitsForPausedController(&f) })
}

// waitsForPausedController reports whether the paused controller is expected to resolve f once it continues.
func waitsForPausedController(f *finding.Finding) bool {
	hasKnownCause := f.Because != ""
	switch {
	case f.Kind == ElectionPending, f.Kind == DeletionNotBlocked:
		return true
	case f.Kind == PartitionNotInitialized && !hasKnownCause:
		return true
	case f.Kind == NoController && !hasKnownCause:
		return true // kstate claims the vacant role when it continues
	default:
		// If another controller would fix f, so will this one.
		return slices.ContainsFunc(f.Remedies.Fixes(), onlyMovesController)
	}
}

// markAsEffectOfPause makes the pause the cause of f, and removes f's remedies.
func markAsEffectOfPause(f *finding.Finding) {
	// Tone down a finding about routine work, which would otherwise suggest a stuck controller. The new texts
	// have no details, so they need no shorter Headline.
	switch {
	case f.Kind == PartitionNotInitialized && f.Because == "":
		f.Severity = finding.SeverityInfo
		f.Text = f.Partition + " is new and has no leader yet"
		f.Headline = ""
	case f.Kind == ElectionPending:
		f.Severity = finding.SeverityInfo
	case f.Kind == DeletionNotBlocked:
		f.Text = f.Topic + " is being deleted"
		f.Headline = ""
	}

	f.Because = string(ControllerPaused)
	f.Remedies = nil
}

// fixAbandonsRequest reports whether any of f's fixes begins by abandoning the paused request.
func fixAbandonsRequest(f *finding.Finding) bool {
	if f.DashboardOnly {
		// Such a finding is never simulated, so all its remedies count as fixes.
		return slices.ContainsFunc(f.Remedies, beginsByAbandoningRequest)
	}
	return slices.ContainsFunc(f.Remedies.Fixes(), beginsByAbandoningRequest)
}

// beginsByAbandoningRequest reports whether r has several steps, the first of which abandons the paused request.
func beginsByAbandoningRequest(r finding.Remedy) bool {
	firstStep, _, hasMoreSteps := strings.Cut(string(r.Kind), kindSeparator)
	return firstStep == string(AbandonRequest) && hasMoreSteps
}

// onlyMovesController reports whether r just moves the controller, perhaps after abandoning the paused request.
func onlyMovesController(r finding.Remedy) bool {
	return r.Kind == MoveController || r.Kind == JoinRemedyKinds(AbandonRequest, MoveController)
}
