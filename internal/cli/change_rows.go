package cli

import (
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"kstate/internal/util/term"
	"kstate/model/command"
)

// This file measures and shortens the lines of a plan so that they fit on a screen. A "line" is a
// command.PlanText. It takes several "rows" of the screen if it has to be wrapped.

// linesThatFit returns the longest prefix of lines that fits into the given number of rows.
func linesThatFit(lines []command.PlanText, rows int) []command.PlanText {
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
func shortenLines(lines []command.PlanText) []command.PlanText {
	const runesDroppedPerTry = screenColumns / 10

	lines = slices.Clone(lines)
	for i := range lines {
		// Wrapping at words wastes part of each row, so keep less and less until the line fits.
		whole := []rune(lines[i].Text)
		keep := min(len(whole), maxLineRows*screenColumns) / 2 // runes at each end
		for keep > 0 && rowsOf(lines[i]) > maxLineRows {
			lines[i].Text = elideMiddle(whole, keep)
			keep -= runesDroppedPerTry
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
func rowsOf(lines ...command.PlanText) int {
	return countRows(func(p *term.Printer) { printPlanLines(p, lines...) })
}

// questionRows returns the number of rows that the prompt and the typed answer take.
func questionRows(plan *command.Plan) int {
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
