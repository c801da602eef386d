package ui

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
)

// This file draws the election dialog's pane of partitions. A forecast (a formatted preview) sorts
// the partitions into groups by what would happen to them, and one group at a time is open:
//
//	Will change: 2                        a title
//	 ► orders-0     1 → 2     ISR 2,1     the rows of the open group
//	   orders-3     1 → 2     ISR 2,1
//	Cannot change: 5                      a title that two groups share
//	 3 prefer broker 4, which is down     the reason of each group
//	 2 prefer broker 5, which is down

// A forecastSelection is the part of a forecast that the operator is looking at.
type forecastSelection struct {
	openGroup   int       // the index of the group whose partitions are listed
	rows        list[int] // the cursor in that group
	showReasons bool      // on a narrow screen, explain the selected row instead of showing the brokers
}

// showGroup opens the group with the given index, with the cursor on its first row.
func (e *leaderElectionDialog) showGroup(index int) {
	e.openGroup = index
	e.rows = list[int]{}
}

func (e *leaderElectionDialog) hasSeveralGroups() bool {
	return e.forecast != nil && len(e.forecast.groups) > 1
}

func (e *leaderElectionDialog) showNextGroup() {
	if e.hasSeveralGroups() {
		e.showGroup((e.openGroup + 1) % len(e.forecast.groups))
	}
}

// drawGroups draws the titles of all groups, the reasons that fit, and the rows of the open group.
func (e *leaderElectionDialog) drawGroups(a area, d *dashboard) {
	groups := e.forecast.groups

	partitionsByTitle := map[string]int{}
	for i := range groups {
		partitionsByTitle[groups[i].heading()] += groups[i].count
	}

	// The reasons may take half of the height that the titles leave. The open group gets the rest.
	freeHeight := a.H - len(partitionsByTitle)
	reasons := e.visibleReasons(freeHeight / 2)
	maxRowsHeight := freeHeight - reasons.shown

	for i := range groups {
		group := &groups[i]
		title := group.heading()
		hasReason := group.reason != ""
		keyHint := e.groupKeyHint(i)
		openThisGroup := func(*dashboard) { e.showGroup(i) }

		if i == 0 || title != groups[i-1].heading() {
			// A group with a reason has its key hint beside that reason instead of in the title.
			titleInfo := keyHint
			if hasReason {
				titleInfo = reasons.overflowHint()
			}
			isFocused := title == groups[e.openGroup].heading()
			onClick(a.Sub(0, 0, a.W, 1), openThisGroup)
			a = a.Title(title+": "+itoa(partitionsByTitle[title]), isFocused, titleInfo)
		}

		if hasReason && reasons.includes(i) {
			e.drawGroupReason(a, d, group, keyHint)
			onClick(a.Sub(0, 0, a.W, 1), openThisGroup)
			a = a.Below(1)
		}

		if i == e.openGroup {
			height := min(maxRowsHeight, group.rowCount()+1) // one more for the count of hidden rows
			e.drawGroupRows(a.Sub(0, 0, a.W, height), d.frame, group)
			a = a.Below(height)
		}
	}
}

// A reasonWindow says which groups' reasons are on the screen. The groups with a reason are adjacent.
type reasonWindow struct {
	firstGroup int // the index of the first group whose reason is shown
	shown      int
	total      int
}

// visibleReasons returns a window of at most maxShown reasons, but at least one if there are any. It
// scrolls just far enough to include the open group.
func (e *leaderElectionDialog) visibleReasons(maxShown int) reasonWindow {
	groups := e.forecast.groups
	total := 0
	for i := range groups {
		if groups[i].reason != "" {
			total++
		}
	}
	shown := min(total, max(1, maxShown))

	firstWithReason := slices.IndexFunc(groups, func(g forecastGroup) bool { return g.reason != "" })
	upToOpenGroup := min(e.openGroup-firstWithReason+1, total)
	scrolledOff := max(0, upToOpenGroup-shown)
	return reasonWindow{firstGroup: firstWithReason + scrolledOff, shown: shown, total: total}
}

func (w reasonWindow) includes(group int) bool {
	return group >= w.firstGroup && group < w.firstGroup+w.shown
}

// overflowHint returns a hint that some reasons are hidden, or "" if all are shown.
func (w reasonWindow) overflowHint() string {
	if w.shown == w.total {
		return ""
	}
	return fmt.Sprintf("%d of %d reasons; enter for more", w.shown, w.total)
}

// groupKeyHint names the key that opens the group with the given index, if that group is the next one.
func (e *leaderElectionDialog) groupKeyHint(index int) string {
	next := (e.openGroup + 1) % len(e.forecast.groups)
	switch {
	case index != next || index == e.openGroup:
		return ""
	case e.whatIf: // there, enter stops the broker
		return "tab lists them"
	default:
		return "enter lists them"
	}
}

// drawGroupReason draws why a group's leaders can't change, followed by the keys that apply to it.
func (e *leaderElectionDialog) drawGroupReason(a area, d *dashboard, group *forecastGroup, keyHint string) {
	x := a.Put(1, 0, warn, group.reason) + keyGap
	if group.blockedBy != model.NoBroker && group.blockedBy == e.startableBroker(d) {
		x = a.Put(x, 0, keyName, "f")
		x = a.Put(x, 0, plain, " to start it") + keyGap
	}
	if x+canvas.Width(keyHint) <= a.W {
		a.Put(x, 0, faint, keyHint)
	}
}
