package cli

import (
	"fmt"
	"io"
	"slices"

	"kstate/internal/util/term"
	"kstate/internal/util/text"
	"kstate/model/command"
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
// A "line" is a command.PlanText. It takes several "rows" of the screen if it has to be wrapped.

// The layout assumes the smallest usual screen.
const (
	screenColumns = 80
	screenRows    = 24

	maxPlanRows = 96 // for everything including the prompt, unless --limit is given
	maxLineRows = 4  // for one line on a confirmScreen that would otherwise overflow
)

// The most rows that each list above the confirmScreen may take, unless --limit is given.
const (
	maxWarningRows  = 48
	maxNoteRows     = 24
	maxExpectedRows = 40
)

// fitToScreen is the limit that makes writeShortPlan print as many lines as fit into maxPlanRows.
const fitToScreen = -1

// maxFailedChecksShown limits the failed checks on a confirmScreen. A list of partitions may fail
// one check for each.
const maxFailedChecksShown = 3

// writeShortPlan prints the short form of a plan, which omits the exact writes. limit is the maximum
// number of lines for the expected outcome and for the further warnings, or noLimit or fitToScreen.
func writeShortPlan(w io.Writer, plan *command.Plan, limit int) error {
	screen := layOutConfirmScreen(plan)
	checks := command.PlanText{Kind: command.PlanHolds, Text: checksText(plan)}

	warnings := screen.overflow
	notes := indentedFacts(plan.AllNotes())
	expected := indentedFacts(plan.ExpectedLines())
	if limit == fitToScreen {
		const (
			blankRows       = 2 // around the line about the checks
			lists           = 3
			overheadPerList = 3 // a blank row, a heading and an "and N more"
		)
		freeRows := maxPlanRows - screenRows - rowsOf(checks) - blankRows - lists*overheadPerList

		// The lists share the free rows in order of importance.
		warnings = linesThatFit(warnings, min(freeRows, maxWarningRows))
		freeRows -= rowsOf(warnings...)
		notes = linesThatFit(notes, min(freeRows, maxNoteRows))
		freeRows -= rowsOf(notes...)
		expected = linesThatFit(expected, min(freeRows, maxExpectedRows))
	} else {
		warnings = term.First(warnings, limit)
		expected = term.First(expected, limit)
	}

	p := term.NewPrinter(w)
	printList(p, "expected:", expected, len(plan.Expect))
	printList(p, "notes:", notes, len(plan.AllNotes()))
	printList(p, "more warnings:", warnings, len(screen.overflow))
	p.Line()
	printPlanLines(p, checks)
	p.Line()

	printPlanLines(p, screen.head...)
	printPlanLines(p, screen.warnings...)
	if overflow := screen.overflowText(len(warnings)); overflow != "" {
		p.Verdict(term.Warn, term.Warn.Of(overflow))
	}
	return p.Flush()
}

// A confirmScreen holds the lines that are visible together with the prompt.
type confirmScreen struct {
	plan     *command.Plan
	head     []command.PlanText // the change, the cluster, the effect and the risk
	warnings []command.PlanText // the warnings that fit on the screen, possibly shortened
	overflow []command.PlanText // the full text of the warnings that didn't fit or were shortened
}

// layOutConfirmScreen chooses the lines of a plan that fit on one screen with the prompt.
func layOutConfirmScreen(plan *command.Plan) *confirmScreen {
	essentials := *plan
	essentials.Expect = nil
	essentials.Notes = nil
	essentials.Routine = nil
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
	if refused := plan.Refused() != ""; !refused {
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

	count := text.Plural(offScreen, "more warning")
	notShown := min(offScreen, len(s.overflow)-printedAbove)
	if notShown == 0 {
		return count + " above"
	}
	return fmt.Sprintf("%s: %d above and %d not shown (%s)", count, offScreen-notShown, notShown, term.ShowsAll)
}

func checksText(plan *command.Plan) string {
	failed := len(failedChecks(plan))
	passed := text.Plural(len(plan.Checks)-failed, "check") + " passed"
	if failed > 0 {
		return fmt.Sprintf("%s, %d failed. Pass --dry-run to see them all.", passed, failed)
	}
	return passed + ". Pass --dry-run to see the full plan and its exact writes."
}

func failedChecks(plan *command.Plan) []command.PlanCheck {
	return slices.DeleteFunc(slices.Clone(plan.Checks), func(c command.PlanCheck) bool { return c.OK })
}

func indentedFacts(texts []string) []command.PlanText {
	lines := make([]command.PlanText, len(texts))
	for i, fact := range texts {
		lines[i] = command.PlanText{Kind: command.PlanFact, Text: "  " + fact}
	}
	return lines
}

// printList prints a heading and the first lines of a list that has total lines in all.
func printList(p *term.Printer, heading string, lines []command.PlanText, total int) {
	if total == 0 {
		return
	}

	p.Section("%s", heading)
	printPlanLines(p, lines...)
	if omitted := total - len(lines); omitted > 0 {
		p.Line(term.Faint.Sprintf("  ... and %s: %s", text.Plural(omitted, "more line"), term.ShowsAll))
	}
}
