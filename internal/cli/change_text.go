package cli

import (
	"io"
	"slices"
	"strings"

	"kstate/internal/ops/admin"
	"kstate/internal/util/term"
	"kstate/model"
)

// planStyles are the styles of a plan's lines. The others are plain.
var planStyles = map[model.PlanTextKind]term.Style{
	model.PlanTitle: term.Heading, model.PlanHeading: term.Heading, model.PlanOutcome: term.Strong, model.PlanOp: term.Strong,
	model.PlanSafe: term.Good, model.PlanWarning: term.Warn, model.PlanFails: term.Bad, model.PlanHolds: term.Faint,
	model.PlanOld: term.Removed, model.PlanNew: term.Good,
}

// writePlan prints the whole plan, with at most limit lines of what is expected (0: all). If data can be lost, it
// prints all.
func writePlan(w io.Writer, whole *model.Plan, limit int) error {
	p, plan := term.NewPrinter(w), *whole
	if shown := term.First(plan.Expect, limit); len(shown) < len(plan.Expect) && plan.Risk != model.MayLoseData {
		plan.Expect = append(slices.Clone(shown), term.MoreText(len(plan.Expect)-len(shown)))
	}
	printPlanLines(p, summaryOf(&plan)...)
	printPlanLines(p, plan.Details(payloadLimit(whole))...)
	if p.OnTerminal() {
		p.Line()
	}
	return p.Flush()
}

// summaryOf does not call it "nothing to do" if the command waits for work that was requested earlier.
func summaryOf(plan *model.Plan) []model.PlanText {
	lines := plan.Summary()
	for i := range lines {
		if lines[i].Kind == model.PlanOutcome && admin.UnderWay(plan) {
			lines[i].Text = "in progress: " + plan.Nothing
		}
	}
	return lines
}

func printPlanLines(p *term.Printer, lines ...model.PlanText) {
	for _, l := range lines {
		style := planStyles[l.Kind]
		switch {
		case l.Kind == model.PlanHeading && p.OnTerminal():
			p.Section("%s", l.Text)
		case (l.Kind == model.PlanSafe || l.Kind == model.PlanWarning || l.Kind == model.PlanFails) && !strings.HasPrefix(l.Text, " "):
			p.Verdict(style, style.Of(l.Text))
		default:
			p.Line(style.Of(l.Text))
		}
	}
}

func progressStyle(o *admin.Progress) term.Style {
	switch {
	case o.Result == admin.Refused:
		return term.Bad
	case o.Result == admin.Partly || o.Blocked:
		return term.Warn
	case o.Result == admin.Done:
		return term.Good
	}
	return term.Strong
}

func electedWithoutIssue(o admin.ElectionOutcome) bool {
	return o.Error == "" && (o.Verified || o.Why == "")
}

// printElected lists the partitions of an election, first those that it has failed for. The limit
// (0: none) is only for the others.
func printElected(p *term.Printer, list []admin.ElectionOutcome, limit int) {
	list = slices.SortedStableFunc(slices.Values(list), func(a, b admin.ElectionOutcome) int {
		return term.TrueLast(electedWithoutIssue(a), electedWithoutIssue(b))
	})
	for i, o := range list {
		if limit > 0 && i >= limit && electedWithoutIssue(o) {
			p.Line(term.Faint.Sprintf("... and %d more elected", len(list)-i))
			break
		}
		result := term.Good.Of("elected")
		switch {
		case o.Error != "":
			result = term.Bad.Of(o.Error + ": " + o.Why)
		case o.Verified:
			result.Text += " and serving as leader"
		case o.Why != "":
			result = term.Warn.Of("elected; " + o.Why)
		}
		p.Line(term.Plain.Sprintf("%s  leader %s, isr %v: ", o.TopicPartition, model.LeaderName(o.Leader), o.ISR), result)
	}
	p.Flush() // the exit code is that of the change
}
