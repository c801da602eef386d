package panes

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// This file lays out the reasons why a partition's replicas won an election or were skipped. They
// appear in full, one to a row, or briefly and side by side.

// briefReasonLines puts the brief reasons side by side, in as many rows of w columns as they need.
// If inferred is set, each reason is marked with "~".
//
//	broker 1  down         ► broker 2  wins           broker 3  not in sync
func briefReasonLines(reasons []replicaReason, w int, inferred bool) []line {
	const columnWidth = 23 // without the marker; three columns fit a terminal of the usual width
	indent := span{plain, "   "}

	var lines []line
	row := line{indent}
	for i, reason := range reasons {
		marker := span{plain, "  "}
		name := span{plain, "broker " + text.Itoa(reason.broker) + "  "}
		if reason.wins {
			marker = span{heading, "► "}
			name.Style = strong
		}
		padded := fmt.Sprintf("%-*s", columnWidth-len(name.Text), words.MarkInferred(reason.brief, inferred))
		column := line{marker, name, {reason.full.Style, padded}}

		if i > 0 && canvas.Width(row.Text()+column.Text()) > w {
			lines = append(lines, row)
			row = line{indent}
		}
		row = append(row, column...)
	}
	return append(lines, row)
}

// reasonIndent sets a replica's row off from the row of its partition.
const reasonIndent = "     "

// reasonLines returns a line for each of the full reasons. If they need more than h lines, the last
// line counts the omitted replicas. The winner is never omitted, so the result can have two lines
// even if h is less. If inferred is set, each reason is marked with "~".
func reasonLines(reasons []replicaReason, h int, inferred bool) []line {
	maxLines := max(h, 2)
	omitted := 0
	if len(reasons) > maxLines {
		omitted = len(reasons) - (maxLines - 1)
		reasons = dropLastSkipped(reasons, omitted)
	}

	idWidth := 0
	for _, reason := range reasons {
		idWidth = max(idWidth, len(text.Itoa(reason.broker)))
	}

	var lines []line
	for _, reason := range reasons {
		marker := span{plain, reasonIndent}
		name := span{plain, "broker " + canvas.Pad(text.Itoa(reason.broker), idWidth+columnGap)}
		if reason.wins {
			marker = span{heading, "   ► "}
			name.Style = strong
		}
		alreadyMarked := strings.HasPrefix(reason.full.Text, "~") // by inferReasons
		sentence := words.MarkInferred(reason.full.Text, inferred && !alreadyMarked)
		lines = append(lines, line{marker, name, {reason.full.Style, sentence}})
	}

	if omitted > 0 {
		lines = append(lines, line{{faint, reasonIndent + "and " + text.Plural(omitted, "more replica")}})
	}
	return lines
}

// dropLastSkipped removes the last n reasons other than the winner's, in place.
func dropLastSkipped(reasons []replicaReason, n int) []replicaReason {
	for range n {
		last := len(reasons) - 1
		if reasons[last].wins {
			last--
		}
		reasons = slices.Delete(reasons, last, last+1)
	}
	return reasons
}
