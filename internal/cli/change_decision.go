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

// This file prints the short form of a plan, which precedes the confirmation prompt on a terminal.
// The essentials come last, so that they are on the same screen as the prompt:
//
//	expected: ...           three lists, which may scroll off the screen
//	notes: ...
//	more warnings: ...
//	5 checks passed
//
//	the change, the cluster, the effect and the risk      the confirmScreen
//	the most serious warnings
//	the prompt
//
// A "line" is a model.PlanText. It takes several "rows" of the screen if it has to be wrapped.

// The layout assumes the smallest usual screen.
const (
	screenColumns = 80
	screenRows    = 24

	maxPlanRows = 96 // for everything including the prompt, unless --limit is given
	maxLineRows = 4  // for one line on a confirmScreen that would otherwise overflow
)

// fitToScreen is the limit that makes writeShortPlan print as many lines as fit into maxPlanRows.
const fitToScreen = -1

// maxFailedChecksShown limits the failed checks on a confirmScreen. A list of partitions may fail
// one check for each.
const maxFailedChecksShown = 3

// writeShortPlan prints the short form of a plan, which omits the exact writes. limit is the maximum
// number of lines for the expected outcome and for the further warnings, or noLimit or fitToScreen.
func writeShortPlan(w io.Writer, plan *model.Plan, limit int) error {
	screen := layOutConfirmScreen(plan)
	checks := model.PlanText{Kind: model.PlanHolds, Text: checksText(plan)}

	warnings := screen.overflow
	notes := indentedFacts(plan.Notes)
	expected := indentedFacts(plan.Expect)
	if limit == fitToScreen {
		const blankRows = 2        // around the line about the checks
		const listOverhead = 3 * 3 // each list may have a blank row, a heading and an "and N more"
		freeRows := maxPlanRows - screenRows - rowsOf(checks) - blankRows - listOverhead

		// The lists share the free rows in order of importance, and each has a maximum of its own.
		warnings = linesThatFit(warnings, min(freeRows, maxPlanRows/2))
		freeRows -= rowsOf(warnings...)
		notes = linesThatFit(notes, min(freeRows, screenRows))
		freeRows -= rowsOf(notes...)
		expected = linesThatFit(expected, min(freeRows, defaultListLimit))
	} else {
		warnings = term.First(warnings, limit)
		expected = term.First(expected, limit)
	}

	p := term.NewPrinter(w)
	printList(p, "expected:", expected, len(plan.Expect))
	printList(p, "notes:", notes, len(plan.Notes))
	printList(p, "more warnings:", warnings, len(screen.overflow))
	p.Line()
	printPlanLines(p, checks)
	p.Line()

	printPlanLines(p, screen.head...)
	printPlanLines(p, screen.warnings...)
	if text := screen.overflowText(len(warnings)); text != "" {
		p.Verdict(term.Warn, term.Warn.Of(text))
	}
	return p.Flush()
}

// A confirmScreen holds the lines that are visible together with the prompt.
type confirmScreen struct {
	plan     *model.Plan
	head     []model.PlanText // the change, the cluster, the effect and the risk
	warnings []model.PlanText // the warnings that fit on the screen, possibly shortened
	overflow []model.PlanText // the full text of the warnings that didn't fit or were shortened
}

// layOutConfirmScreen chooses the lines of a plan that fit on one screen with the prompt.
func layOutConfirmScreen(plan *model.Plan) *confirmScreen {
	essentials := *plan
	essentials.Expect = nil
	essentials.Notes = nil
	essentials.Checks = term.First(failedChecks(plan), maxFailedChecksShown)

	// The summary ends with one line for each warning.
	lines := summaryOf(&essentials)
	headLen := len(lines) - len(plan.Warnings)
	screen := &confirmScreen{plan: plan, head: lines[:headLen]}
	allWarnings := lines[headLen:]

	freeRows := screenRows - questionRows(plan)
	if rowsOf(screen.head...)+rowsOf(allWarnings...) <= freeRows {
		screen.warnings = allWarnings
		return screen
	}

	// A refusal stays whole, because it says what to do instead and no prompt follows it.
	if plan.Refused() == "" {
		screen.head = shortenLines(screen.head)
	}

	const overflowTextRows = 2
	freeRows -= rowsOf(screen.head...) + overflowTextRows
	screen.warnings = linesThatFit(shortenLines(allWarnings), freeRows)
	for i, warning := range allWarnings {
		shownInFull := i < len(screen.warnings) && screen.warnings[i] == warning
		if !shownInFull {
			screen.overflow = append(screen.overflow, warning)
		}
	}
	return screen
}

// overflowText returns a line that counts the warnings that aren't on the screen, or "" if there
// are none. printedAbove is the number of lines of s.overflow that were printed before the screen.
func (s *confirmScreen) overflowText(printedAbove int) string {
	offScreen := len(s.plan.Warnings) - len(s.warnings)
	if offScreen == 0 {
		return ""
	}

	count := model.Plural(offScreen, "more warning")
	notShown := min(offScreen, len(s.overflow)-printedAbove)
	if notShown == 0 {
		return count + " above"
	}
	return fmt.Sprintf("%s: %d above and %d not shown (%s)", count, offScreen-notShown, notShown, term.ShowsAll)
}

func checksText(plan *model.Plan) string {
	failed := len(failedChecks(plan))
	passed := model.Plural(len(plan.Checks)-failed, "check") + " passed"
	if failed > 0 {
		return fmt.Sprintf("%s, %d failed. Pass --dry-run to see them all.", passed, failed)
	}
	return passed + ". Pass --dry-run to see the full plan and its exact writes."
}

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

// printList prints a heading and the first lines of a list that has total lines in all.
func printList(p *term.Printer, heading string, lines []model.PlanText, total int) {
	if total == 0 {
		return
	}

	p.Section("%s", heading)
	printPlanLines(p, lines...)
	if omitted := total - len(lines); omitted > 0 {
		p.Line(term.Faint.Sprintf("  ... and %s: %s", model.Plural(omitted, "more line"), term.ShowsAll))
	}
}

// printQuestion prints the confirmation prompt, and leaves the cursor at its end.
func printQuestion(p *term.Printer, plan *model.Plan) {
	const (
		beforeAnswer = "Type "
		cancelHint   = "Anything else cancels: "
	)
	answer := plan.Asks()
	afterAnswer := " to write this change."
	if plan.Erases || onlyDeletes(plan) {
		afterAnswer = " to write this deletion."
	}
	p.Prompt(term.Plain.Of(beforeAnswer), term.Heading.Of(answer), term.Plain.Of(afterAnswer))

	// Break the line if the typed answer wouldn't fit at its end.
	widthOnceTyped := len(beforeAnswer + answer + afterAnswer + " " + cancelHint + answer)
	if p.OnTerminal() && widthOnceTyped >= screenColumns {
		p.Line()
	} else {
		p.Prompt(term.Plain.Of(" "))
	}
	p.Prompt(term.Plain.Of(cancelHint))
}

// onlyDeletes reports whether a plan does nothing but delete znodes.
func onlyDeletes(plan *model.Plan) bool {
	isOtherWrite := func(w model.PlannedWrite) bool { return w.Op.Kind.Writes() && w.Op.Kind != model.OpDelete }
	return len(plan.Writes) > 0 && !slices.ContainsFunc(plan.Writes, isOtherWrite)
}

// linesThatFit returns the longest prefix of lines that fits into the given number of rows.
func linesThatFit(lines []model.PlanText, rows int) []model.PlanText {
	for i, line := range lines {
		rows -= rowsOf(line)
		if rows < 0 {
			return lines[:i]
		}
	}
	return lines
}

// shortenLines returns a copy of lines in which those with more than maxLineRows have lost their
// middle. The middle of a long line is usually a list of names.
func shortenLines(lines []model.PlanText) []model.PlanText {
	const step = screenColumns / 10

	lines = slices.Clone(lines)
	for i := range lines {
		// Wrapping at words wastes part of each row, so keep less and less until the line fits.
		whole := []rune(lines[i].Text)
		keep := min(len(whole), maxLineRows*screenColumns) / 2
		for keep > 0 && rowsOf(lines[i]) > maxLineRows {
			lines[i].Text = elideMiddle(whole, keep)
			keep -= step
		}
	}
	return lines
}

// elideMiddle keeps up to keep runes at each end of text, and replaces the rest with "[...]". It
// cuts between words, unless that would lose about half of an end or more.
func elideMiddle(text []rune, keep int) string {
	start := string(text[:keep])
	if space := strings.LastIndexByte(start, ' '); space > len(start)/2 {
		start = start[:space]
	}

	end := string(text[len(text)-keep:])
	if space := strings.IndexByte(end, ' '); space >= 0 && space < len(end)/2 {
		end = end[space+1:]
	}
	return start + " [...] " + end
}

// rowsOf returns the number of rows that lines take on the screen.
func rowsOf(lines ...model.PlanText) int {
	return countRows(func(p *term.Printer) { printPlanLines(p, lines...) })
}

// questionRows returns the number of rows that the prompt and the typed answer take.
func questionRows(plan *model.Plan) int {
	return countRows(func(p *term.Printer) {
		printQuestion(p, plan)
		p.Prompt(term.Plain.Of(plan.Asks()))
	})
}

// countRows returns the number of rows that write fills on a screen with screenColumns.
func countRows(write func(*term.Printer)) int {
	var text strings.Builder
	p := term.NewPrinter(&term.Terminal{Writer: &text, Width: screenColumns})
	write(p)
	p.Flush() // writing to a Builder cannot fail

	// The printer doesn't break a long path or name, but the terminal does.
	rows := 0
	for line := range strings.Lines(text.String()) {
		wrappedRows := (ansi.StringWidth(line) + screenColumns - 1) / screenColumns // rounded up
		rows += max(1, wrappedRows)
	}
	return rows
}
