package inspect

import (
	"fmt"

	"kstate/internal/statetree"
	"kstate/model/frame"
	"kstate/model/znode"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// changePeriod names the period that the reported changes cover, as a phrase to follow "changed".
// Unless the operator is stepping through the controller, that is a whole event.
func (in *Inspector) changePeriod() string {
	runsAtFullSpeed := in.frame.Run == frame.Running && in.frame.Pace == 0
	if statetree.FollowsZnodes(in.frame) || runsAtFullSpeed {
		return "by the last event"
	}
	return "since the last stop"
}

// isUpdating reports whether the inspector is waiting for its first inspection, or for the one that
// describes the step at which the controller is now paused.
func (in *Inspector) isUpdating() bool {
	if !in.hasInspection() {
		return true
	}
	return in.frame.Run == frame.Paused && in.inspection.Record != in.frame.NextRecord()
}

// DrawChanges draws the pane that summarizes recent changes, with one entry per kind of change. If
// some entries don't fit, the title shows how many were omitted and ends with the given hint.
func (in *Inspector) DrawChanges(a area, hint string) {
	// The title depends on the lines, so lay them out first, allowing for the margin and title bar.
	lines, omitted := in.changeLines(a.W-canvas.Margin, a.H-1)
	info := ""
	if in.isUpdating() {
		info = "updating …"
	} else if omitted > 0 {
		info = fmt.Sprintf("%d more%s", omitted, hint)
	}
	a = a.Pane("Changed "+in.changePeriod(), false, info)

	if lines != nil || !in.hasInspection() {
		a.PutLines(lines)
		return
	}

	// Explain why the pane is empty.
	switch {
	case in.inspection.Before == nil:
		a.PutText(faint, "Nothing to compare: the controller has just started, or the previous state was not kept.")
	case !in.tree.IsCompared(statetree.ZooKeeper):
		a.PutText(faint, "No changes in memory. Znode changes are unknown.")
	default:
		a.PutText(faint, "Nothing.")
	}
}

// changeLines formats as many tallies as fit in w by h cells, and returns how many it omitted. A
// tally is one kind of change with the rows that it affected, as in "3 partitions  Online → Offline".
// The first tally is included even if it doesn't fit.
func (in *Inspector) changeLines(w, h int) (lines []line, omitted int) {
	tallies := in.tree.Tallies()

	// Align the descriptions of all tallies that could be visible.
	maxVisible := max(0, min(h, len(tallies)))
	textColumn := 0
	for _, tally := range tallies[:maxVisible] {
		textColumn = max(textColumn, canvas.Width(tally.Rows())+canvas.Gap)
	}

	topicOf := func(tally statetree.Tally) string { return znode.ParsePath(tally.Phrase.Text).Topic }
	names := words.AmongRows(in.frame.Cluster(), tallies[:maxVisible], topicOf)
	for i, tally := range tallies {
		wrapped := canvas.Wrap(in.tallyLine(tally, names, textColumn, w), w, canvas.Gap)
		if i > 0 && len(lines)+len(wrapped) > h {
			return lines, len(tallies) - i
		}
		lines = append(lines, wrapped...)
	}
	return lines, 0
}

// tallyLine formats a tally, with the description of the change starting at textColumn. It
// abbreviates the description if the line would otherwise be too long for w columns.
func (in *Inspector) tallyLine(tally statetree.Tally, names words.Names, textColumn, w int) line {
	l := line{{strong, canvas.Pad(tally.Rows(), textColumn)}}
	if isInferred(in.frame, tally.First) {
		l = append(l, span{faint, "~"})
	}

	phrase := tally.Phrase
	if tally.First.IsZnode() {
		// The text is a path, which is shortened like a name rather than wrapped.
		room := w - textColumn - len(phrase.Label) - 1
		phrase.Text = names.Path(phrase.Text, max(w/2, room))
	}
	if tally.OfState && textColumn+canvas.Width(phraseLine(phrase, plain).Text()) >= w {
		phrase.Former = statetree.ShortState(phrase.Former)
		phrase.Text = statetree.ShortState(phrase.Text)
	}
	return append(l, phraseLine(phrase, plain)...)
}
