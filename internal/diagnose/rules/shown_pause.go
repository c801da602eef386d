package rules

import (
	"slices"
	"strings"

	"kstate/model/finding"
)

// kstate can act as a cluster's controller, and the operator can then pause it from the dashboard.
// A paused controller looks stuck but isn't. This file blames the pause for the findings that are only
// waiting for the controller to continue, and removes their remedies.

// BehindPause marks findings that are waiting for a paused controller as effects of the
// ControllerPaused finding, and removes their remedies. If no findings are waiting, it drops the
// ControllerPaused finding instead.
func BehindPause(list []finding.Finding) []finding.Finding {
	if First(list, ControllerPaused) == nil {
		return list
	}

	list = slices.Clone(list)
	spareHeldRequest(list)

	anyWaiting := false
	for i := range list {
		if f := &list[i]; waitsForPausedController(f) {
			markAsEffectOfPause(f)
			anyWaiting = true
		}
	}

	if !anyWaiting {
		list = slices.DeleteFunc(list, func(f finding.Finding) bool { return f.Kind == ControllerPaused })
	}
	return list
}

// spareHeldRequest removes the remedies of notes that would abandon the paused controller's request. A note isn't
// worth that, and the request is often the very election that resolves it.
func spareHeldRequest(list []finding.Finding) {
	abandons := func(r finding.Remedy) bool { return strings.HasPrefix(string(r.Kind), string(AbandonRequest)+"+") }
	for i := range list {
		f := &list[i]
		isNote := f.Severity == finding.SeverityInfo && !waitsForPausedController(f)
		if !isNote {
			continue
		}

		offered := f.Remedies.Fixes()
		if f.DashboardOnly { // its remedies can't be simulated, so none is a fix
			offered = f.Remedies
		}
		if slices.ContainsFunc(offered, abandons) {
			f.Remedies = nil
		}
	}
}

// waitsForPausedController reports whether the paused controller is expected to resolve f once it continues.
func waitsForPausedController(f *finding.Finding) bool {
	switch f.Kind {
	case ElectionPending, DeletionNotBlocked:
		return true
	case PartitionNotInitialized, NoController: // kstate claims a vacant controller role when it continues
		if f.Because == "" {
			return true
		}
	}
	return slices.ContainsFunc(f.Remedies.Fixes(), onlyMovesController)
}

func onlyMovesController(r finding.Remedy) bool {
	return r.Kind == MoveController || r.Kind == InOrder(AbandonRequest, MoveController)
}

// markAsEffectOfPause makes the pause f's cause and removes f's remedies. It also tones down findings
// about routine work, which would otherwise suggest a stuck controller.
func markAsEffectOfPause(f *finding.Finding) {
	switch kind := f.Kind; {
	case kind == PartitionNotInitialized && f.Because == "":
		f.Severity = finding.SeverityInfo
		f.Text = f.Partition + " is new and has no leader yet"
		f.Headline = ""
	case kind == ElectionPending:
		f.Severity = finding.SeverityInfo
	case kind == DeletionNotBlocked:
		f.Text = f.Topic + " is being deleted"
		f.Headline = ""
	}

	f.Because = string(ControllerPaused)
	f.Remedies = nil
}

// BlamePause adds the controller's pause to e as its first cause, if any of the findings that e is
// based on is waiting for the paused controller. Those findings must already have their remedies.
// BlamePause looks for the pause in frameFindings, and returns findings after applying BehindPause.
func BlamePause(e *finding.Explanation, findings, frameFindings []finding.Finding) []finding.Finding {
	pause := First(frameFindings, ControllerPaused)
	if pause == nil || pause.Remedies == nil {
		return findings
	}

	findings = slices.Clone(findings)
	spareHeldRequest(findings)

	// BehindPause needs the pause in its list, and removes it if nothing is waiting.
	marked := findings
	if First(marked, ControllerPaused) == nil {
		marked = append(slices.Clip(marked), *pause)
	}
	marked = BehindPause(marked)
	if First(marked, ControllerPaused) == nil {
		return findings
	}

	// The explanation's answer is about its worst problem, which is the first finding.
	causesWorstProblem := len(e.Problems) > 0 && marked[0].Because == string(pause.Kind)
	e.Causes = slices.DeleteFunc(e.Causes, func(c finding.Cause) bool { return c.Kind == string(pause.Kind) })
	e.Causes = slices.Insert(e.Causes, 0, finding.Cause{
		Kind:       string(pause.Kind),
		Text:       pause.Text,
		Blocking:   true,
		Underlying: causesWorstProblem,
		BlockedBy:  []string{},
		Evidence:   []finding.Evidence{},
	})
	return marked
}
