package ui

import (
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// This file lays out the three panes of the election dialog:
//   - partitions: grouped by what would happen to them (dialog_election_groups.go)
//   - bars: the number of partitions that each broker leads, now and afterwards
//   - reasons: why the selected partition gets its result
//
//	 a wide screen                a narrow screen
//	┌────────────┬─────────┐     ┌─────────────────┐
//	│ partitions │ bars    │     │ bars or reasons │
//	│            ├─────────┤     ├─────────────────┤
//	│            │ reasons │     │ partitions      │
//	└────────────┴─────────┘     └─────────────────┘

const (
	electionTwoColumnWidth = 110 // the least width of a wide screen
	reasonsRows            = 8   // the usual height of the pane of reasons
	electionPaneExtraRows  = 2   // a pane's title, and a blank row below the pane

	// The shares of the panes, in percent.
	partitionsWidthPercent  = 55 // of a wide screen's width
	maxReasonsHeightPercent = 60 // of the height that a narrow screen has for the panes
	maxBarsHeightPercent    = 40 // likewise
)

// drawPanes draws the panes that fit the forecast and the screen.
func (e *leaderElectionDialog) drawPanes(a area, d *dashboard) {
	fc := e.forecast
	if fc.leaders == nil {
		if e.whatIf {
			return // the broker's stop could not be simulated
		}
		fc.leaders = panes.LeadersNow(d.frame)
	}
	if len(fc.groups) == 0 {
		panes.DrawLeaderChanges(framed(a), d.frame, panes.NowAndAfter, fc.leaders)
		return
	}

	// Find the selected row. A new forecast may have fewer groups or rows than the previous one.
	e.openGroup = min(e.openGroup, len(fc.groups)-1)
	group := &fc.groups[e.openGroup]
	e.rows.ensureCursor(group.rows)
	selected := group.row(d.frame, e.rows.cursor)

	if d.w >= electionTwoColumnWidth {
		e.drawWidePanes(a, d, &selected)
	} else {
		e.drawNarrowPanes(a, d, &selected)
	}
}

func (e *leaderElectionDialog) drawWidePanes(a area, d *dashboard, selected *forecastRow) {
	// Go by the screen's width, so that a list of brokers takes no room from the partitions' names.
	left, right := framedColumns(a, d.w*partitionsWidthPercent/100)
	barsHeight := min(e.forecast.fullBarsHeight(), right.H-reasonsRows)

	e.forecast.drawBars(right, d.frame, barsHeight)
	drawReasons(right.Below(barsHeight), selected)
	e.drawGroups(left, d)
}

func (e *leaderElectionDialog) drawNarrowPanes(a area, d *dashboard, selected *forecastRow) {
	var upperHeight int
	if e.showReasons {
		fullHeight := len(selected.why) + electionPaneExtraRows
		upperHeight = min(fullHeight, reasonsRows, a.H*maxReasonsHeightPercent/100)
		drawReasons(a.Sub(0, 0, a.W, upperHeight), selected)
	} else {
		upperHeight = e.forecast.narrowBarsHeight(a.H)
		e.forecast.drawBars(a, d.frame, upperHeight)
	}
	e.drawGroups(a.Below(upperHeight), d)
}

// fullBarsHeight returns the height at which the pane of bars shows every broker.
func (fc *forecast) fullBarsHeight() int { return len(fc.leaders) + electionPaneExtraRows }

// narrowBarsHeight returns the bars' part of the height that a narrow screen has for the panes.
func (fc *forecast) narrowBarsHeight(available int) int {
	full := fc.fullBarsHeight()
	areFew := full <= reasonsRows
	leaveRoomForPartitions := available-full >= panes.MinGridHeight
	if areFew && leaveRoomForPartitions {
		return full
	}
	return min(full, available*maxBarsHeightPercent/100)
}

// drawBars draws the pane of bars at the top of a. The last row of the given height stays blank.
func (fc *forecast) drawBars(a area, f *model.Frame, height int) {
	panes.DrawLeaderChanges(a.Sub(0, 0, a.W, height-1), f, panes.NowAndAfter, fc.leaders)
}

// drawReasons draws the pane that explains the result for one partition.
func drawReasons(a area, row *forecastRow) {
	const hangingIndent = 3

	var title string
	switch {
	case row.newLeader == model.NoLeader:
		title = "Why " + row.String() + " gets no leader"
	case row.newLeader == row.oldLeader:
		title = "Why " + row.String() + " stays on broker " + itoa(row.newLeader)
	default:
		title = "Why " + row.String() + " goes to broker " + itoa(row.newLeader)
	}
	shortTitle := words.WithoutTopic(line{{plain, title}}, row.Topic, a.W-frameWidth)
	a = a.Title(shortTitle.Text(), false, "")

	var lines []line
	for _, reason := range row.why {
		indented := append(line{{plain, " "}}, reason...)
		lines = append(lines, canvas.Wrap(indented, a.W, hangingIndent)...)
	}
	a.PutLines(lines)
}
