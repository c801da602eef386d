package ui

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/words"
)

// This file draws the planDialog, which asks the operator to confirm a change to a real cluster. The upper part of the
// dialog shows one of two pages: the plan's summary, or its exact details. Below a horizontal rule comes the foot,
// which has the question and, once the operator has confirmed, the change's progress.

// Sizes in cells.
const (
	planDialogWidth   = 100
	planRowWidth      = 80 - frameWidth // the inside of a dialog on a terminal of 80 columns
	awaitedPlanHeight = 6               // the whole dialog, until the plan arrives
	planProgressRows  = 5
)

// maxPlanPayloadBytes is how much of a znode's data the details show.
const maxPlanPayloadBytes = 4000

// planTexts returns the lines of a plan's summary and of its details. To keep the summary short, it moves some long
// lists to the details.
func planTexts(f *model.Frame, p *model.Plan) (summary, details []model.PlanText) {
	short := *p
	details = p.Details(maxPlanPayloadBytes)

	// Replace the warnings about unknown configs with one note that lists their names.
	short.Warnings = nil
	var unknownConfigs []string
	for _, warning := range p.Warnings {
		config := p.UnknownSettings[warning]
		if config == "" {
			short.Warnings = append(short.Warnings, warning)
			continue
		}
		unknownConfigs = append(unknownConfigs, config)
		text := panes.WithAskKey(f, warning, panes.AskKeyFromDialog)
		details = append(details, model.PlanText{Kind: model.PlanWarning, Text: text})
	}
	if unknownConfigs != nil {
		note := "unknown: " + strings.Join(unknownConfigs, ", ") + " (tab for details)"
		short.Notes = append(slices.Clip(p.Notes), note) // Clip keeps append from writing into the immutable plan
	}

	// Replace a long list of expected results, one for each partition, with one line for each topic.
	if byTopic := words.ExpectedByTopic(p); byTopic != nil {
		short.Expect = byTopic
		details = append(details, model.PlanText{Kind: model.PlanHeading, Text: "expected:"})
		for _, expected := range p.Expect {
			details = append(details, model.PlanText{Kind: model.PlanFact, Text: "  " + expected})
		}
	}

	// The plan is worded for the command line. Adapt the summary to the dashboard, but leave the details exact.
	summary = short.Summary()
	for i := range summary {
		text := strings.ReplaceAll(summary[i].Text, " -> ", " → ")
		summary[i].Text = panes.WithAskKey(f, text, panes.AskKeyFromDialog)
	}
	return summary, details
}

// shortenDeletionSummary replaces a long topic name with "the topic", because the question below shows the name in
// full. The name stays in shell commands, and in the title if that fits into one row.
func shortenDeletionSummary(summary []model.PlanText, topic string) (short []model.PlanText) {
	for _, l := range summary {
		hasShellCommand := strings.Contains(l.Text, " --")
		switch {
		case l.Kind == model.PlanTitle:
			l.Text = words.WithoutTopic(line{{plain, l.Text}}, topic, planRowWidth).Text()
		case !hasShellCommand:
			l.Text = words.WithoutTopic(line{{plain, l.Text}}, topic, 0).Text()
		}
		short = append(short, l)
	}
	return short
}

// planPages returns the lines of a plan as styled, scrollable text.
func planPages(lines []model.PlanText) pages {
	p := pages{indent: canvas.OwnIndent}
	for _, l := range lines {
		p.addLine(span{planStyle(l.Kind), l.Text})
	}
	return p
}

func planStyle(kind model.PlanTextKind) style {
	switch kind {
	case model.PlanTitle, model.PlanOp, model.PlanOutcome:
		return strong
	case model.PlanSafe:
		return good
	case model.PlanHeading:
		return heading
	case model.PlanHolds:
		return faint
	case model.PlanFails:
		return bad
	case model.PlanOld:
		return removed
	case model.PlanNew:
		return added
	case model.PlanWarning:
		return warn
	}
	return plain
}

func (c *planDialog) currentPage() *pages {
	if c.showsDetails {
		return &c.details
	}
	return &c.summary
}

func (c *planDialog) title() string {
	switch c.stage() {
	case planAwaited:
		return "Planning"
	case planNotWritable:
		return "Plan"
	case planConfirmed:
		return "Confirmed"
	}
	return "Confirm"
}

func (c *planDialog) size(d *dashboard) (w, h int) {
	if c.stage() == planAwaited {
		return planDialogWidth, awaitedPlanHeight
	}
	width := min(planDialogWidth, d.w-frameWidth)
	return planDialogWidth, len(c.currentPage().wrapped(width)) + c.footHeight(d, width)
}

// footHeight returns the number of rows in the foot, including the rule above it.
func (c *planDialog) footHeight(d *dashboard, width int) int {
	const ruleRows, inputRows, errorRows = 1, 1, 1

	switch c.stage() {
	case planAsksName:
		return ruleRows + len(c.questionLines(d, width)) + inputRows + errorRows
	case planAsksAnswer:
		return ruleRows + len(c.questionLines(d, width)) + errorRows
	case planConfirmed:
		return ruleRows + planProgressRows
	}
	return 0
}

// questionLines returns a note on what stepping means, followed by the prompt. There is no prompt if a single key is
// enough, because the key legend names that key.
func (c *planDialog) questionLines(d *dashboard, width int) (lines []line) {
	if note := d.stepNote(c.command, c.plan); note != "" && c.answer != atOnce {
		lines = canvas.WrapText(plain, note, width, 0)
	}

	switch {
	case c.needsName():
		// The name is wrapped, not truncated, however long it is.
		prompt := line{{plain, "To confirm, type "}, {strong, c.nameToType()}}
		return append(lines, canvas.Wrap(prompt, width, 0)...)

	case c.nameAccepted:
		effectOfY := " to " + c.confirmVerb() + " now."
		if d.frame.Run == model.Paused {
			effectOfY = " to queue it; the controller stays paused."
		}
		return append(lines, line{
			{strong, "Press "}, {keyName, "s"}, {strong, " to step through it, or "},
			{keyName, "y"}, {strong, effectOfY},
		})
	}
	return lines
}

func (c *planDialog) draw(a area, d *dashboard) {
	if c.stage() == planAwaited {
		d.drawWaiting(a, "planning …", c.noticeSeqAtOpen)
		return
	}
	c.guard.markDrawn() // from now on, a key can confirm the plan

	foot := a.Below(a.H - c.footHeight(d, a.W))
	c.currentPage().draw(a.Sub(0, 0, a.W, a.H-foot.H), d)

	foot.Fill(0, 0, a.W, border, "─")
	foot = foot.Below(1)
	if c.stage() == planConfirmed {
		foot.PutLines(c.progressLines(d, foot.W, foot.H))
	} else {
		c.drawQuestion(foot, d)
	}
}

// drawQuestion draws the question, the input for the name if one is needed, and any error.
func (c *planDialog) drawQuestion(a area, d *dashboard) {
	lines := c.questionLines(d, a.W)
	a.Take(len(lines)).PutLines(lines)
	if c.needsName() {
		c.nameInput.draw(a.Take(1), true)
	}

	problem := c.err
	if facts.IsStale(d.frame) && !c.dropsStep() {
		problem = "Nothing can be written: " + staleReason + "."
	}
	a.Put(0, 0, bad, problem)
}

// progressLines returns the latest messages about the confirmed change, as many as fit.
func (c *planDialog) progressLines(d *dashboard, width, height int) []line {
	progress := facts.OutcomeOf(d.frame, c.plan)
	if progress == nil {
		// The change hasn't started. If it was rejected, a notice says why.
		if warning := d.lastNoticeAfter(c.noticeSeqAtOpen, model.Warn); warning != "" {
			return canvas.WrapText(bad, warning, width, 0)
		}
		return []line{{{faint, "writing …"}}}
	}

	var lines []line
	for i := range progress.Lines {
		message := &progress.Lines[i]
		st := plain
		switch {
		case message.Level >= model.Error:
			st = bad
		case message.Level == model.Warn:
			st = warn
		case progress.Done && i == len(progress.Lines)-1:
			st = good
		}
		timestamped := line{{faint, d.formatTime(message.At) + " "}, {st, message.Text}}
		lines = append(lines, canvas.Wrap(timestamped, width, noticeIndent)...)
	}
	return lines[max(0, len(lines)-height):]
}
