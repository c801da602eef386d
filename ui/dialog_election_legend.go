package ui

import (
	"cmp"

	"charm.land/bubbles/v2/key"
)

// This file lists the keys of the election dialog for its footer. They depend on the tab, and on what
// the forecast (the formatted preview of the change) allows.

var (
	strategyKeys = key.Help{Key: "← →", Desc: "strategy"}
	brokerKeys   = key.Help{Key: "↑ ↓", Desc: "broker"}
	tryOnCopyKey = key.Help{Key: "L", Desc: "try on a copy"}
)

// keys returns the keys for the footer. The most useful come first, because a narrow screen drops
// the later ones.
func (e *leaderElectionDialog) keys(d *dashboard) []key.Help {
	var keys []key.Help
	if noPreview := e.whyNoPreview(d); noPreview != nil {
		if noPreview.openDialog != nil {
			keys = append(keys, key.Help{Key: "enter", Desc: noPreview.enterLabel})
		}
		return append(keys, strategyKeys, tryOnCopyKey, cancelKey)
	}
	if e.whatIf {
		return e.whatIfKeys(d)
	}

	rowKeys := key.Help{Key: "↑ ↓", Desc: "row"}
	if e.listsBrokers() {
		keys = append(keys, brokerKeys)
		rowKeys.Key = "j k"
	}

	// Add the keys that act on the forecast.
	if e.forecast != nil {
		keys = e.appendForecastKeys(keys, d)
	}
	if e.planReady() {
		keys = append(keys, key.Help{Key: "p", Desc: "plan"})
	}

	// Add the keys that choose what to preview.
	if e.method == drainMethod {
		keys = append(keys, key.Help{Key: "b", Desc: "brokers or rack"})
	}
	if !d.demoAwaitsStepKey() { // in a demo, → steps through the election instead
		keys = append(keys, strategyKeys)
	}
	if e.canChooseScope() {
		if len(e.scopes.all) > 1 {
			keys = append(keys, key.Help{Key: "tab", Desc: cmp.Or(e.nextScope().Subject.Kind.String(), "all")})
		}
		keys = append(keys, key.Help{Key: "/", Desc: "filter"})
	}

	// Add the keys that browse the forecast.
	keys = append(keys, e.toggleReasonsKeys(d)...)
	keys = append(keys, rowKeys)
	if e.hasSeveralGroups() {
		keys = append(keys, key.Help{Key: "enter", Desc: "next group"})
	}
	return append(keys, tryOnCopyKey, cancelKey)
}

// appendForecastKeys appends the keys that run the previewed change, after those for safer alternatives.
func (e *leaderElectionDialog) appendForecastKeys(keys []key.Help, d *dashboard) []key.Help {
	fc := e.forecast
	if fc.losslessFixes(d.frame) != nil {
		keys = append(keys, key.Help{Key: "f", Desc: "fix without data loss"})
	}
	if fc.betterReplica != nil {
		keys = append(keys, key.Help{Key: "b", Desc: "best replica"})
	}

	planAllowsYes := !e.hasRequestedPlan() || e.planDialog.awaitsConfirmation()
	if !fc.canRun() || cannotWrite(d) != "" || !planAllowsYes {
		return keys
	}

	yes := key.Help{Key: "y", Desc: fc.verb}
	if e.plansOnRequest(d) {
		yes.Desc = "show the plan"
	}
	keys = append(keys, yes)
	if canStepThrough(d) {
		keys = append(keys, stepThroughKey)
	}
	return keys
}

// toggleReasonsKeys returns the key that switches between the brokers' leader counts and the reasons
// for the selected row. It returns nil if the screen has room for both.
func (e *leaderElectionDialog) toggleReasonsKeys(d *dashboard) []key.Help {
	switch {
	case d.w >= electionTwoColumnWidth:
		return nil
	case e.showReasons:
		return []key.Help{{Key: "w", Desc: "brokers"}}
	default:
		return []key.Help{{Key: "w", Desc: "why"}}
	}
}
