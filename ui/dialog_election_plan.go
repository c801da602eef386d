package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// On a real cluster, the election dialog asks for the plan of what it previews, and y confirms that plan.
//
// The broker under the list's cursor is an exception. A plan rereads the cluster, which moving the cursor must not do, and
// the cursor starts on a broker that nobody has chosen. So y only opens the plan, which needs its own confirmation.

// canPlan reports whether the previewed change needs a plan that kstate could carry out.
func (e *election) canPlan(d *dashboard) bool {
	return e.forecast != nil && needsPlan(d, e.forecast.run) && cannotWrite(d) == ""
}

func (e *election) plansOnRequest(d *dashboard) bool { return e.isAboutCursor() && e.canPlan(d) }

// requestPlan is called with each new forecast.
func (e *election) requestPlan(d *dashboard) {
	if e.planDialog == nil && e.asked == nil && !e.isAboutCursor() && e.canPlan(d) {
		e.planDialog = newConsent(d, e.forecast.run)
		d.sendCommand(e.forecast.run)
	}
}

// openPlan replaces the dialog with the plan of the previewed change, which is requested if necessary.
func (e *election) openPlan(d *dashboard, how answer) outcome {
	if e.planDialog == nil {
		e.planDialog = newConsent(d, e.forecast.run)
		d.sendCommand(e.forecast.run)
	}
	e.planDialog.guard.ignoreHeldKey()
	e.planDialog.answer = how
	return outcome{close: 1, open: e.planDialog}
}

// followPlan shows the plan's own changes if they are not those of the preview: the plan has read the cluster
// later, and leaves out replicas that must not lead.
func (e *election) followPlan(f *model.Frame) {
	if !e.planDialog.takePlan(f) {
		return
	}
	e.guard.markChanged()
	p := e.planDialog.plan.Leaders
	if p == nil || !e.planDialog.writable() {
		return
	}
	if after := leadersAfter(f, p); e.forecast.of == nil || !slices.Equal(after, e.forecast.leaders) {
		e.forecast = forecastOfPlan(f, p)
		if e.forecast.leaders == nil {
			e.forecast.leaders = after
		}
	}
}

// leadersAfter counts the leaders of the whole cluster, before and after a plan.
func leadersAfter(f *model.Frame, p *model.LeaderPlan) []model.LeaderCount {
	gains, loses := map[int32]int{}, map[int32]int{}
	for i := range p.Changes {
		if c := &p.Changes[i]; c.Moves() {
			gains[c.Leader]++
			loses[c.OldLeader]++
		}
	}
	counts := panes.LeadersNow(f)
	for i := range counts {
		c := &counts[i]
		c.Gains, c.Loses = gains[c.Broker], loses[c.Broker]
	}
	return counts
}

// verdict is what the change costs, and what to consider first: by the plan, if it needs one.
func (e *election) verdict(d *dashboard) (risk line, warnings []string) {
	c := e.forecast
	if e.planDialog == nil {
		return c.risk, c.warnings
	}
	if c.harm != "" {
		risk = slices.Clone(c.risk)
	}
	p := e.planDialog.plan
	switch {
	case p == nil:
		if why := e.refusal(d); why != "" {
			return append(risk, span{warn, "No plan: " + why + "."}), c.warnings
		}
		return append(risk, span{faint, "Testing it on a copy …"}), c.warnings
	case p.Refused() != "":
		return line{{bad, words.Sentence("not possible: " + p.Refused())}}, nil
	case p.Nothing != "":
		return line{{warn, words.Sentence("nothing to do: " + p.Nothing)}}, nil
	case p.Risk == model.NoDataLoss:
		risk = append(risk, span{good, p.RiskText()})
	default:
		risk = append(risk, span{bad, p.RiskText()})
	}
	own := slices.DeleteFunc(slices.Clone(p.Warnings), func(text string) bool {
		repeatsBetter := c.better != nil && strings.HasPrefix(text, model.WarnBetterReplica)
		repeatsUneven := c.of != nil && c.of.Uneven && strings.HasPrefix(text, lessEven)
		return repeatsBetter || repeatsUneven // the preview says how to act on these in the dialog
	})
	for _, text := range slices.Concat(own, c.warnings) {
		if strings.HasPrefix(text, unknownLogs) && knowsLosses(p.Leaders) { // a plan always asks the brokers
			continue
		}
		if text = panes.WithAskKey(d.frame, text, panes.CloseAndAsk); !slices.Contains(warnings, text) {
			warnings = append(warnings, text)
		}
	}
	return risk, warnings
}

// knowsLosses reports whether a plan, which may be nil, has the loss of each of its unclean elections.
func knowsLosses(p *model.LeaderPlan) bool {
	return p != nil && !slices.ContainsFunc(p.Changes, func(c model.LeaderChange) bool { return c.Unclean && c.Loss == "" })
}

// refusal is why the plan that was asked for will not come; empty if it has come, or still may.
func (e *election) refusal(d *dashboard) string {
	if e.planDialog == nil || e.planDialog.plan != nil {
		return ""
	}
	return d.lastNoticeAfter(e.planDialog.seen, model.Warn)
}

// confirm agrees to the plan if a key is enough, and all its warnings were on the screen. Otherwise it opens the plan.
func (e *election) confirm(d *dashboard, how answer) outcome {
	c := e.planDialog
	if !c.asking() || c.needsName() || e.hidden > 0 {
		return e.openPlan(d, how)
	}
	o := c.agree(d, how)
	o.close = 1
	return o
}

// planReady tells that the plan has come.
func (e *election) planReady() bool { return e.planDialog != nil && e.planDialog.plan != nil }
