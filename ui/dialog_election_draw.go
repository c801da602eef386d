package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/panes"
)

// This file draws the election dialog. From top to bottom, the dialog has a tab for each method of
// changing leaders, a summary of the forecast (the formatted preview), and the panes that give the
// details (dialog_election_panes.go).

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
	warningLines, hidden := e.fitWarnings(warnings, text, len(summary))
	e.hiddenWarnings = hidden
	summary = append(summary, warningLines...)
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

// fitWarnings returns as many warnings as fit into a below its first usedRows, followed by a line that
// counts the rest. It also returns that count.
func (e *leaderElectionDialog) fitWarnings(warnings []string, a area, usedRows int) (lines []line, hidden int) {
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
		if usedRows+len(lines)+len(wrapped) > maxLines {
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
