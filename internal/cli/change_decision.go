package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/util/term"
	"kstate/model"
)

// A plan on a terminal is laid out for the smallest usual screen.
const (
	screenColumns = 80
	screenRows    = 24
	planRows      = 96 // the most that it has by default, with the question
	lineRows      = 4  // the most that one line gets on a screen that is too full
)

// A confirmScreen holds a plan formatted for the terminal's confirmation prompt. The essentials are
// printed last so that they appear on the same screen as the prompt. They are the change, the
// cluster, the effect, the verdict and the most serious warnings.
type confirmScreen struct {
	plan     *model.Plan
	head     []model.PlanText
	warnings []model.PlanText // those on that screen
	above    []model.PlanText // the warnings that it has no room for, or only cut short
}

// writeDecision prints at most limit lines of what is expected and of the further warnings; 0 is all, and a negative
// limit as many as planRows allows. The exact writes are left to --dry-run.
func writeDecision(w io.Writer, plan *model.Plan, limit int) error {
	d := layOutConfirmScreen(plan)
	last := slices.Concat(d.head, d.warnings)
	checked := model.PlanText{Kind: model.PlanHolds, Text: checksText(plan)}
	// Each of the three lists may need an empty row, a heading and a row for what it leaves out.
	room := planRows - screenRows - rowsOf(checked) - 2 - 3*3
	fit := func(lines []model.PlanText, most int) []model.PlanText {
		if limit >= 0 {
			return term.First(lines, limit)
		}
		lines = linesThatFit(lines, min(room, most))
		room -= rowsOf(lines...)
		return lines
	}
	allNotes, allExpected := indentedFacts(plan.Notes), indentedFacts(plan.Expect)
	above := fit(d.above, planRows/2)
	notes := allNotes
	if limit < 0 {
		notes = fit(allNotes, screenRows)
	}
	expected := fit(allExpected, defaultLimit)

	p := term.NewPrinter(w)
	printList(p, "expected:", expected, len(allExpected))
	printList(p, "notes:", notes, len(allNotes))
	printList(p, "more warnings:", above, len(d.above))
	p.Line()
	printPlanLines(p, checked)
	p.Line()
	printPlanLines(p, last...)
	if text := d.whereTheRestIs(len(above)); text != "" {
		p.Verdict(term.Warn, term.Warn.Of(text))
	}
	return p.Flush()
}

// layOutConfirmScreen chooses what the last screen has.
func layOutConfirmScreen(plan *model.Plan) *confirmScreen {
	short := *plan
	short.Expect, short.Notes = nil, nil
	short.Checks = term.First(failedChecks(plan), refusalsShown)
	lines := summaryOf(&short)
	headLines := len(lines) - len(plan.Warnings)
	d := &confirmScreen{plan: plan, head: lines[:headLines:headLines]}
	all := lines[headLines:]
	room := screenRows - questionRows(plan)
	if rowsOf(d.head...)+rowsOf(all...) <= room {
		d.warnings = all
		return d
	}
	if plan.Refused() == "" { // a refusal says what to do instead, and no question follows it
		d.head = shortenLines(d.head)
	}
	const rowsOfCount = 2 // see whereTheRestIs
	d.warnings = linesThatFit(shortenLines(all), room-rowsOf(d.head...)-rowsOfCount)
	for i, warning := range all {
		if i >= len(d.warnings) || warning != d.warnings[i] {
			d.above = append(d.above, warning)
		}
	}
	return d
}

// whereTheRestIs counts the warnings that the last screen lacks. printed is how many of d.above are printed.
func (d *confirmScreen) whereTheRestIs(printed int) string {
	missing := len(d.plan.Warnings) - len(d.warnings)
	unprinted := min(missing, len(d.above)-printed)
	switch {
	case missing == 0:
		return ""
	case unprinted == 0:
		return model.Plural(missing, "more warning") + " above"
	}
	return fmt.Sprintf("%s: %d above and %d not shown (%s)", model.Plural(missing, "more warning"), missing-unprinted, unprinted, term.ShowsAll)
}

func checksText(plan *model.Plan) string {
	failed := len(failedChecks(plan))
	passed := model.Plural(len(plan.Checks)-failed, "check") + " passed"
	if failed > 0 {
		return fmt.Sprintf("%s, %d failed. Pass --dry-run to see them all.", passed, failed)
	}
	return passed + ". Pass --dry-run to see the full plan and its exact writes."
}

// refusalsShown is how many failed checks are printed. A list of partitions may fail one for each.
const refusalsShown = 3

func failedChecks(plan *model.Plan) []model.PlanCheck {
	return slices.DeleteFunc(slices.Clone(plan.Checks), func(c model.PlanCheck) bool { return c.OK })
}

func indentedFacts(texts []string) []model.PlanText {
	lines := make([]model.PlanText, len(texts))
	for i, text := range texts {
		lines[i] = model.PlanText{Kind: model.PlanFact, Text: "  " + text}
	}
	return lines
}

// printList prints the first lines of a list that has total.
func printList(p *term.Printer, heading string, lines []model.PlanText, total int) {
	if total == 0 {
		return
	}
	p.Section("%s", heading)
	printPlanLines(p, lines...)
	if left := total - len(lines); left > 0 {
		p.Line(term.Faint.Sprintf("  ... and %s: %s", model.Plural(left, "more line"), term.ShowsAll))
	}
}

// rowsOf counts the rows of lines on a screen of screenColumns.
func rowsOf(lines ...model.PlanText) int {
	return countRows(func(p *term.Printer) { printPlanLines(p, lines...) })
}

// questionRows has room for the answer, too.
func questionRows(plan *model.Plan) int {
	return countRows(func(p *term.Printer) {
		printQuestion(p, plan)
		p.Prompt(term.Plain.Of(plan.Asks()))
	})
}

func countRows(write func(*term.Printer)) (rows int) {
	var text strings.Builder
	p := term.NewPrinter(&term.Terminal{Writer: &text, Width: screenColumns})
	write(p)
	p.Flush() // a Builder cannot fail
	for line := range strings.Lines(text.String()) {
		rows += max(1, (ansi.StringWidth(line)+screenColumns-1)/screenColumns) // the terminal breaks a long path or name
	}
	return rows
}

// linesThatFit are the first lines that fit into so many rows.
func linesThatFit(lines []model.PlanText, rows int) []model.PlanText {
	for i, line := range lines {
		if rows -= rowsOf(line); rows < 0 {
			return lines[:i]
		}
	}
	return lines
}

// shortenLines leaves out the middle of each line that has more than lineRows. That is where a list of names is.
func shortenLines(lines []model.PlanText) []model.PlanText {
	lines = slices.Clone(lines)
	for i := range lines {
		whole := []rune(lines[i].Text)
		for keep := min(len(whole), lineRows*screenColumns) / 2; keep > 0 && rowsOf(lines[i]) > lineRows; keep -= screenColumns / 10 {
			start, end := string(whole[:keep]), string(whole[len(whole)-keep:])
			if space := strings.LastIndexByte(start, ' '); space > len(start)/2 {
				start = start[:space]
			}
			if space := strings.IndexByte(end, ' '); space >= 0 && space < len(end)/2 {
				end = end[space+1:]
			}
			lines[i].Text = start + " [...] " + end
		}
	}
	return lines
}

// printQuestion leaves the cursor behind the question.
func printQuestion(p *term.Printer, plan *model.Plan) {
	const before, otherwise = "Type ", "Anything else cancels: "
	word, after := plan.Asks(), " to write this change."
	if plan.Erases || onlyDeletes(plan) {
		after = " to write this deletion."
	}
	p.Prompt(term.Plain.Of(before), term.Heading.Of(word), term.Plain.Of(after))
	if p.OnTerminal() && len(before+word+after+" "+otherwise+word) >= screenColumns {
		p.Line()
	} else {
		p.Prompt(term.Plain.Of(" "))
	}
	p.Prompt(term.Plain.Of(otherwise))
}

// onlyDeletes tells that a plan does nothing but delete znodes.
func onlyDeletes(plan *model.Plan) bool {
	other := func(w model.PlannedWrite) bool { return w.Op.Kind.Writes() && w.Op.Kind != model.OpDelete }
	return len(plan.Writes) > 0 && !slices.ContainsFunc(plan.Writes, other)
}
