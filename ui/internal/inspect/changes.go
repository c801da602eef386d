package inspect

import (
	"fmt"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/ui/internal/canvas"
)

// changedSince says what the marks mean. While nobody steps the controller, they are about a whole event.
func (in *Inspector) changedSince() string {
	if statetree.FollowsZnodes(in.frame) || (in.frame.Run == model.Running && in.frame.Pace == 0) {
		return "by the last event"
	}
	return "since the last stop"
}

func (in *Inspector) isUpdating() bool {
	x := in.inspection
	return x == nil || (in.frame.Run == model.Paused && x.Record != in.frame.Moment())
}

// DrawChanges draws the pane that summarizes recent changes, with one entry per kind of change. If
// some entries don't fit, the title shows how many were omitted and ends with the given hint.
func (in *Inspector) DrawChanges(a area, hint string) {
	lines, omitted := in.tallyLines(a.W-canvas.Margin, a.H-1)
	info := ""
	if in.isUpdating() {
		info = "updating …"
	} else if omitted > 0 {
		info = fmt.Sprintf("%d more%s", omitted, hint)
	}
	a = a.Pane("Changed "+in.changedSince(), false, info)
	switch {
	case lines != nil, in.inspection == nil:
		a.PutLines(lines)
	case in.inspection.Before == nil:
		a.PutText(faint, "Nothing to compare: the controller has just started, or the previous state was not kept.")
	case !in.tree.IsCompared(statetree.ZooKeeper):
		a.PutText(faint, "No changes in memory. Znode changes are unknown.")
	default:
		a.PutText(faint, "Nothing.")
	}
}

func (in *Inspector) tallyLines(w, h int) (lines []line, omitted int) {
	tallies := in.tree.Tallies()
	column := 0
	for _, x := range tallies[:max(0, min(h, len(tallies)))] {
		column = max(column, canvas.Width(x.Rows())+canvas.Gap)
	}
	for i, x := range tallies {
		l := line{{strong, canvas.Pad(x.Rows(), column)}}
		if inferred(in.frame, x.First) != "" {
			l = append(l, span{faint, "~"})
		}
		if x.First.IsZnode() { // the path is a name
			x.Text = canvas.ShortMiddle(x.Text, max(w/2, w-column-len(x.Label)-1))
		}
		if x.OfState && column+canvas.Width(phraseLine(x.Phrase, plain).Text()) >= w {
			x.Former = statetree.ShortState(x.Former)
			x.Text = statetree.ShortState(x.Text)
		}
		wrapped := canvas.Wrap(append(l, phraseLine(x.Phrase, plain)...), w, canvas.Gap)
		if i > 0 && len(lines)+len(wrapped) > h {
			return lines, len(tallies) - i
		}
		lines = append(lines, wrapped...)
	}
	return lines, 0
}
