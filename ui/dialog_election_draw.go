package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// This file draws the election dialog. From top to bottom, the dialog has a tab for each method of
// changing leaders, a summary of the forecast (the formatted preview), and three panes:
//   - the groups of partitions, sorted by what would happen to them (dialog_election_groups.go)
//   - a bar for each broker, with the number of partitions that it leads now and afterwards
//   - the reasons for the result of the selected partition
//
// A wide screen shows the bars and the reasons beside the partitions. A narrow one shows either the
// bars or the reasons, above the partitions.

const (
	electionTwoColumnWidth = 110 // the least width of a wide screen
	reasonsRows            = 8   // the usual height of the pane of reasons

	// The shares of the panes, in percent.
	partitionsWidthPercent  = 55 // of a wide screen's width
	maxReasonsHeightPercent = 60 // of the height that a narrow screen has for the panes
	maxBarsHeightPercent    = 40 // likewise
)

func (e *leaderElectionDialog) draw(a area, d *dashboard) {
	belowTabs := e.drawMethodTabs(a.Indented())
	body := a.Below(belowTabs.Y - a.Y)

	noPreview := e.whyNoPreview(d)
	if e.listsBrokers() && noPreview == nil {
		body = e.drawBrokerList(body, d.frame)
	}

	switch {
	case noPreview != nil:
		e.drawNoPreview(body, d, noPreview)
	case e.forecast != nil:
		e.drawForecast(body, d)
	case e.requests.pending != nil:
		text := body.Indented()
		d.drawWaiting(text, "computing the preview …", e.requests.pending.lastNoticeSeq)
		text.Put(0, 1, e.message.Style, e.message.Text)
	default:
		// A preview has become possible while another dialog is on top, so none has been requested yet.
	}
}

// drawNoPreview draws the note that replaces a preview, and the brokers' current leader counts.
func (e *leaderElectionDialog) drawNoPreview(body area, d *dashboard, note *noPreviewNote) {
	text := body.Indented()
	lines := canvas.WrapText(strong, note.text, text.W, 0)
	if d.demoAwaitingElection() != nil { // the election demo has an instruction here
		lines = append(lines, line{e.remark(d)})
	}
	text.PutLines(lines)

	panes.DrawBrokerBars(framed(body.Below(len(lines)+1)), d.frame)
}

// drawForecast draws the summary of the forecast and the panes below it.
func (e *leaderElectionDialog) drawForecast(body area, d *dashboard) {
	// A y counts only after the operator has seen the forecast, and its plan if it needs one.
	if e.hasRequestedPlan() && !e.planReady() {
		e.guard.markChanged()
	} else {
		e.guard.markDrawn()
	}

	text := body.Indented()
	risk, warnings := e.riskAndWarnings(d)
	summary := e.summaryLines(d, risk, len(warnings) > 0, text.W)
	summary, e.hiddenWarnings = e.appendWarnings(summary, warnings, text)
	text.PutLines(summary)

	panesY := len(summary)
	if text.H > 2*reasonsRows {
		panesY++ // there is room for a blank row
	}
	e.drawPanes(body.Below(panesY), d)
}

// summaryLines returns the outcome and the risk of the change, and any remarks on how to run it.
func (e *leaderElectionDialog) summaryLines(d *dashboard, risk line, hasWarnings bool, width int) []line {
	// Green says that nothing does harm, so don't use it beside another risk or a warning.
	risk = slices.Clone(risk)
	for i := range risk {
		if risk[i].Style == good && (hasWarnings || len(risk) > 1) {
			risk[i].Style = plain
		}
	}

	lines := e.forecast.losslessFixLines(d.frame, width)
	lines = append(lines, canvas.Wrap(slices.Concat(e.forecast.outcome, risk), width, 0)...)
	if remark := e.remark(d); remark.Text != "" {
		lines = append(lines, canvas.WrapText(remark.Style, remark.Text, width, 0)...)
	}

	// Say where the change can be stepped through, or what stepping through it would mean.
	if !canStepThrough(d) && e.forecast.canRun() {
		lines = append(lines, canvas.WrapText(faint, stepElsewhere("L"), width, 0)...)
	} else if e.planReady() && e.planDialog.awaitsConfirmation() {
		note := d.stepNote(e.planDialog.command, e.planDialog.plan)
		lines = append(lines, canvas.WrapText(faint, note, width, 0)...)
	}
	return lines
}

// appendWarnings appends as many warnings to lines as fit into a, and a count of the rest. It also
// returns that count.
func (e *leaderElectionDialog) appendWarnings(lines []line, warnings []string, a area) (_ []line, hidden int) {
	const hangingIndent = len("! ")

	// Leave half of the height to the panes, unless the warnings are about a real cluster's plan.
	maxLines := a.H / 2
	howToSeeAll := ""
	if e.planReady() {
		maxLines = a.H - 1
		howToSeeAll = "; p shows the whole plan"
	}

	for i, warning := range warnings {
		wrapped := canvas.WrapText(warn, "! "+strings.TrimSuffix(warning, ".")+".", a.W, hangingIndent)
		if len(lines)+len(wrapped) > maxLines {
			hidden = len(warnings) - i
			return append(lines, line{{warn, "and " + model.Plural(hidden, "more warning") + howToSeeAll}}), hidden
		}
		lines = append(lines, wrapped...)
	}
	return lines, 0
}

// remark returns the line below the outcome. Its text is empty if there is nothing to say.
func (e *leaderElectionDialog) remark(d *dashboard) span {
	if e.message.Text != "" {
		return e.message
	}

	if script := d.demoAwaitingElection(); script != nil {
		return script.dialogHint(e.method)
	}

	f := d.frame
	queriesAreOff := f.Asking != nil && !f.Asking.On
	switch {
	case e.whatIf:
		return span{}
	case !e.forecast.canRun():
		return span{faint, e.howToTry(d)}
	case f.Mode == model.ObserveMode:
		return span{warn, "Preview only: observe mode is read-only. To apply it, run kstate admin."}
	case cannotWrite(d) != "":
		return span{warn, "Preview only: " + cannotWrite(d) + "."}
	case queriesAreOff && f.Mode != model.ControlMode: // in control mode, a plan queries the brokers anyway
		return span{faint, "Brokers were not queried. To query them, close this and press a."}
	}
	return span{}
}

// drawMethodTabs draws a row of tabs for Kafka's strategies, another for the methods that reorder
// replicas, and an explanation of the selected method. It returns the area below.
func (e *leaderElectionDialog) drawMethodTabs(a area) area {
	const fullNamesWidth = 75 // the least width at which the strategies' full names fit into one row

	var labels []string
	var indexes []int
	for i, m := range electionMethods {
		label := itoa(i+1) + " " + m.name
		if a.W < fullNamesWidth {
			label = strings.Replace(label, "controlled ", "", 1)
		}
		labels = append(labels, label)
		indexes = append(indexes, i)
	}
	secondRow := len(model.Strategies) // the index of its first tab
	a = drawTabRow(a, labels[:secondRow], e.method, indexes[:secondRow])
	a = drawTabRow(a, labels[secondRow:], e.method-secondRow, indexes[secondRow:])

	// Explain the method, and name Kafka's class for it if that fits.
	if e.method != undecidedMethod {
		chosen := e.chosenMethod()
		x := a.Put(0, 0, faint, chosen.explanation) + keyGap
		if class := panes.StrategyClass(chosen.strategy); x+len(class) <= a.W {
			a.Put(x, 0, jsonWord, class)
		}
	}

	// Follow the explanation with a blank row, unless the screen is low.
	if a.H < usualViewHeight {
		return a.Below(1)
	}
	return a.Below(2)
}

// drawPanes divides the area among the partitions, the brokers' bars and the reasons.
func (e *leaderElectionDialog) drawPanes(a area, d *dashboard) {
	// The height of the bars or the reasons includes a title and a blank row below.
	const paneChrome = 2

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
	selectedRow := group.row(d.frame, e.rows.cursor)

	barsHeight := len(fc.leaders) + paneChrome
	switch {
	case d.w >= electionTwoColumnWidth:
		// Go by the screen's width, so that a list of brokers takes no room from the partitions' names.
		var side area
		a, side = framedColumns(a, d.w*partitionsWidthPercent/100)
		barsHeight = min(barsHeight, side.H-reasonsRows)
		panes.DrawLeaderChanges(side.Sub(0, 0, side.W, barsHeight-1), d.frame, panes.NowAndAfter, fc.leaders)
		drawReasons(side.Below(barsHeight), &selectedRow)

	case e.showReasons:
		height := min(reasonsRows, len(selectedRow.why)+paneChrome, a.H*maxReasonsHeightPercent/100)
		drawReasons(a.Sub(0, 0, a.W, height), &selectedRow)
		a = a.Below(height)

	default:
		// Show all the bars if they are few and leave room for the partitions. Otherwise limit them.
		if barsHeight > min(reasonsRows, a.H-panes.MinGridHeight) {
			barsHeight = min(barsHeight, a.H*maxBarsHeightPercent/100)
		}
		panes.DrawLeaderChanges(a.Sub(0, 0, a.W, barsHeight-1), d.frame, panes.NowAndAfter, fc.leaders)
		a = a.Below(barsHeight)
	}
	e.drawGroups(a, d)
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
