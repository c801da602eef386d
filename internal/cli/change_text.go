package cli

import (
	"io"
	"slices"
	"strings"

	"kstate/internal/ops/admin"
	"kstate/internal/util/term"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// planStyles has the style for each kind of line in a plan. The other kinds are plain.
var planStyles = map[command.PlanTextKind]term.Style{
	command.PlanTitle:   term.Heading,
	command.PlanHeading: term.Heading,
	command.PlanOutcome: term.Strong,
	command.PlanOp:      term.Strong,
	command.PlanSafe:    term.Good,
	command.PlanWarning: term.Warn,
	command.PlanFails:   term.Bad,
	command.PlanHolds:   term.Faint,
	command.PlanOld:     term.Removed,
	command.PlanNew:     term.Good,
}

// writeFullPlan prints a plan with its checks and exact writes.
func writeFullPlan(w io.Writer, plan *command.Plan, limit int) error {
	p := term.NewPrinter(w)
	printPlanLines(p, summaryOf(withExpectationsCut(plan, limit))...)
	printPlanLines(p, plan.Details(payloadLimit(plan))...)
	if p.OnTerminal() {
		p.Line()
	}
	return p.Flush()
}

// writeUnattendedPlan prints what the log of a script needs: the summary, the warnings and the notes that
// aren't routine. The expected outcome is part of it only if it may say which data is at risk.
func writeUnattendedPlan(w io.Writer, whole *command.Plan, limit int) error {
	plan := withExpectationsCut(whole, limit)
	plan.Routine = nil
	if plan.Risk == command.NoDataLoss || plan.Nothing != "" {
		plan.Expect = nil
	}

	p := term.NewPrinter(w)
	printPlanLines(p, summaryOf(plan)...)
	return p.Flush()
}

// withExpectationsCut returns a copy of a plan whose expected outcome has at most limit lines, unless limit
// is noLimit or the change may lose data.
func withExpectationsCut(whole *command.Plan, limit int) *command.Plan {
	plan := *whole
	shown := term.First(plan.Expect, limit)
	if omitted := len(plan.Expect) - len(shown); omitted > 0 && plan.Risk != command.MayLoseData {
		more := command.Expectation{Kind: command.OmittedExpectation, Text: term.MoreText(omitted)}
		plan.Expect = append(slices.Clone(shown), more)
	}
	return &plan
}

// payloadLimit returns how many bytes of each write's data to print. Only the data of a large
// batch is shortened. The audit log and the JSON output have all of it.
func payloadLimit(plan *command.Plan) int {
	const (
		manyPartitions = 50
		bytesShown     = 200
	)
	if plan.Leaders != nil && len(plan.Leaders.Changes) > manyPartitions {
		return bytesShown
	}
	return noLimit
}

// summaryOf returns the plan's summary. If the command will wait for a change that was requested
// earlier, the outcome reads "in progress" instead of "nothing to do".
func summaryOf(plan *command.Plan) []command.PlanText {
	lines := plan.Summary()
	for i := range lines {
		if lines[i].Kind == command.PlanOutcome && admin.UnderWay(plan) {
			lines[i].Text = "in progress: " + plan.Nothing
		}
	}
	return lines
}

func printPlanLines(p *term.Printer, lines ...command.PlanText) {
	for _, line := range lines {
		style := planStyles[line.Kind]
		isVerdict := line.Kind == command.PlanSafe || line.Kind == command.PlanWarning || line.Kind == command.PlanFails
		isIndented := strings.HasPrefix(line.Text, " ")

		switch {
		case line.Kind == command.PlanHeading && p.OnTerminal():
			p.Section("%s", line.Text)
		case isVerdict && !isIndented:
			p.Verdict(style, style.Of(line.Text))
		default:
			p.Line(style.Of(line.Text))
		}
	}
}

func progressStyle(update *admin.Progress) term.Style {
	switch {
	case update.Result == admin.Refused:
		return term.Bad
	case update.Result == admin.PartlyDone || update.Blocked:
		return term.Warn
	case update.Result == admin.Done:
		return term.Good
	}
	return term.Strong
}

// printElected lists the results of an election, those with an issue first. The limit cuts off only
// results without an issue.
func printElected(p *term.Printer, outcomes []admin.ElectionOutcome, limit int) {
	outcomes = slices.SortedStableFunc(slices.Values(outcomes), func(a, b admin.ElectionOutcome) int {
		return finding.TrueLast(electedWithoutIssue(a), electedWithoutIssue(b))
	})

	for i, o := range outcomes {
		if limit != noLimit && i >= limit && electedWithoutIssue(o) {
			p.Line(term.Faint.Sprintf("... and %d more elected", len(outcomes)-i))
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
	p.Flush() // a write error must not affect the change's exit code
}

// electedWithoutIssue reports whether a partition got its planned leader, with no caveat to print.
func electedWithoutIssue(o admin.ElectionOutcome) bool {
	return o.Error == "" && (o.Verified || o.Why == "")
}
