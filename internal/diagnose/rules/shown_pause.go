package rules

import (
	"slices"
	"strings"

	"kstate/model/finding"
)

// kstate can act as a cluster's controller, and the operator can then pause it from the dashboard.
// A paused controller looks stuck but isn't. This file blames the pause for the findings that are only
// waiting for the controller to continue, and removes their remedies.

// AddPauseCause makes the pause the first cause in e, if any of findings is waiting for the paused controller.
// These are the findings that e is based on, worst first and with their remedies. The pause itself
// is looked up in dashboardFindings. AddPauseCause returns findings as AttributeToPause updates them.
func AddPauseCause(e *finding.Explanation, findings, dashboardFindings []finding.Finding) []finding.Finding {
	pause := First(dashboardFindings, ControllerPaused)
	if pause == nil || pause.Remedies == nil {
		return findings
	}

	findings = slices.Clone(findings)
	dropRemediesThatAbandonRequest(findings)

	// The pause joins the findings only if something is waiting for it.
	withPause := findings
	if First(findings, ControllerPaused) == nil {
		withPause = append(slices.Clip(findings), *pause)
	}
	if !anyWaitsForPausedController(withPause) {
		return findings
	}
	findings = AttributeToPause(withPause)

	// The explanation's answer is about its worst problem, which is the first finding.
	causesWorstProblem := len(e.Problems) > 0 && findings[0].Because == string(ControllerPaused)
	pauseCause := finding.Cause{
		Kind:       string(ControllerPaused),
		Text:       pause.Text,
		Blocking:   true,
		Underlying: causesWorstProblem,
		BlockedBy:  []string{}, // not nil, for JSON
		Evidence:   []finding.Evidence{},
	}
	otherCauses := slices.DeleteFunc(e.Causes, func(c finding.Cause) bool { return c.Kind == pauseCause.Kind })
	e.Causes = slices.Insert(otherCauses, 0, pauseCause)
	return findings
}

// AttributeToPause returns the findings, with those that are waiting for a paused controller marked as effects
// of the ControllerPaused finding. If none are waiting, it drops the ControllerPaused finding instead.
func AttributeToPause(findings []finding.Finding) []finding.Finding {
	if First(findings, ControllerPaused) == nil {
		return findings
	}

	findings = slices.Clone(findings)
	dropRemediesThatAbandonRequest(findings)
	if !anyWaitsForPausedController(findings) {
		return slices.DeleteFunc(findings, func(f finding.Finding) bool { return f.Kind == ControllerPaused })
	}

	markEffectsOfPause(findings)
	return findings
}

// dropRemediesThatAbandonRequest removes all remedies of an informational finding if fixing it would first
// abandon the request during which the controller was paused. Such a finding isn't worth that, and the
// request is often the very election that resolves it.
func dropRemediesThatAbandonRequest(findings []finding.Finding) {
	for i := range findings {
		f := &findings[i]
		if f.Severity != finding.SeverityInfo || waitsForPausedController(f) {
			continue
		}

		// The fixes are normally the remedies that worked in a simulation, but a finding that only
		// the dashboard can see is never simulated.
		fixes := f.Remedies.Fixes()
		if f.DashboardOnly {
			fixes = f.Remedies
		}
		if slices.ContainsFunc(fixes, beginsByAbandoningRequest) {
			f.Remedies = nil
		}
	}
}

// beginsByAbandoningRequest reports whether r has several steps, the first of which abandons the request.
// The kind of such a remedy joins the kinds of its steps with "+".
func beginsByAbandoningRequest(r finding.Remedy) bool {
	return strings.HasPrefix(string(r.Kind), string(AbandonRequest)+"+")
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

func onlyMovesController(r finding.Remedy) bool {
	return r.Kind == MoveController || r.Kind == JoinRemedyKinds(AbandonRequest, MoveController)
}

// markEffectsOfPause makes the pause the cause of the findings that are waiting for the controller, and
// removes their remedies.
func markEffectsOfPause(findings []finding.Finding) {
	for i := range findings {
		if f := &findings[i]; waitsForPausedController(f) {
			toneDownDuringPause(f)
			f.Because = string(ControllerPaused)
			f.Remedies = nil
		}
	}
}

// toneDownDuringPause rewords or downgrades a finding about routine work, which would otherwise suggest
// a stuck controller. A new Text has no details, so it needs no shorter Headline.
func toneDownDuringPause(f *finding.Finding) {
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
}
