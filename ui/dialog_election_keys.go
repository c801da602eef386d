package ui

import (
	"cmp"

	"charm.land/bubbles/v2/key"

	"kstate/model"
)

var (
	strategyKeys = key.Help{Key: "← →", Desc: "strategy"}
	brokerKeys   = key.Help{Key: "↑ ↓", Desc: "broker"}
	tryOnCopyKey = key.Help{Key: "L", Desc: "try on a copy"}
)

// keys are in the order of their use, because a narrow screen drops the last ones.
func (e *election) keys(d *dashboard) (keys []key.Help) {
	if c := e.cause(d); c != nil {
		if c.dialog != nil {
			keys = append(keys, key.Help{Key: "enter", Desc: c.does})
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
	if c := e.forecast; c != nil && c.rescues(d.frame) != nil {
		keys = append(keys, key.Help{Key: "f", Desc: "fix without data loss"})
	}
	if c := e.forecast; c != nil && c.better != nil {
		keys = append(keys, key.Help{Key: "b", Desc: "best replica"})
	}
	if c := e.forecast; c != nil && c.run != nil && cannotWrite(d) == "" && (e.planDialog == nil || e.planDialog.asking()) {
		yes := key.Help{Key: "y", Desc: c.verb}
		if e.plansOnRequest(d) {
			yes.Desc = "show the plan"
		}
		keys = append(keys, yes)
		if canStepThrough(d) {
			keys = append(keys, stepThroughKey)
		}
	}
	if e.planReady() {
		keys = append(keys, key.Help{Key: "p", Desc: "plan"})
	}
	if e.chosen().goal == model.DrainLeaders {
		keys = append(keys, key.Help{Key: "b", Desc: "brokers or rack"})
	}
	if !d.demoWaitsForS() { // there, → steps
		keys = append(keys, strategyKeys)
	}
	if e.scoped() && len(e.scopes) > 1 {
		keys = append(keys, key.Help{Key: "tab", Desc: cmp.Or(e.nextScope().Subject.Kind.String(), "all")})
	}
	if e.scoped() {
		keys = append(keys, key.Help{Key: "/", Desc: "filter"})
	}
	keys = append(keys, e.whyKeys(d)...)
	keys = append(keys, rowKeys)
	if e.forecast != nil && len(e.forecast.groups) > 1 {
		keys = append(keys, key.Help{Key: "enter", Desc: "next group"})
	}
	return append(keys, tryOnCopyKey, cancelKey)
}

// whyKeys is empty if the screen has room for both the brokers and the reasons.
func (e *election) whyKeys(d *dashboard) []key.Help {
	switch {
	case d.w >= electionWide:
		return nil
	case e.explains:
		return []key.Help{{Key: "w", Desc: "brokers"}}
	}
	return []key.Help{{Key: "w", Desc: "why"}}
}
