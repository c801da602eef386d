package panes

import (
	"kstate/internal/util/text"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// This file draws one row of the queue of topic deletions. See DeletionColumns for an example.

// deletionStageLabels names each stage of a topic deletion, while it is in progress and once it is done.
var deletionStageLabels = [...]stageLabel{
	story.Queued:            {"queued", "queued"},
	story.RemovesPartitions: {"removing partitions", "partitions gone"},
	story.DeletesReplicas:   {"deleting replicas", "replicas deleted"},
	story.RemovesZnodes:     {"removing znodes", "znodes removed"},
	story.Deleted:           {"deleted", "deleted"},
	story.Requested:         {"requested", "requested"},
	story.Inherited:         {"inherited", "inherited"},
	story.LeftBehind:        {"request left behind", "request left behind"},
	story.StageUnknown:      {"requested", "requested"},
}

// Draw draws deletion d in the area's first row. It marks the row if the dashboard follows d's topic.
func (c DeletionColumns) Draw(a area, f *frame.Frame, d *story.Deletion, followed bool) {
	if followed && c.HasCursor {
		a.Put(canvas.Margin, 0, heading, "►")
	}

	x := c.indent()
	putColumn := func(width int, st style, text string) {
		if width > 0 {
			a.PutIn(x, 0, width, st, text)
			x += width + columnGap
		}
	}

	if c.topic > 0 {
		putColumn(c.topic, strong, c.names.Topic(d.Topic, c.topic))
	}
	if c.bar > 0 {
		drawProgressBar(a, x, c.bar, d)
		x += c.bar + progressBarGap
	}
	putColumn(c.count, plain, c.countText(d))

	stage := span{plain, deletionStageLabels[d.Stage].active}
	if d.Stage == story.Deleted {
		stage.Style = good
	}
	putColumn(c.stage, stage.Style, stage.Text)

	// If the two share a column, the blockers win because they say more than the stage.
	isBlocked := d.BlockedBy != nil
	if c.stage == 0 && !isBlocked {
		putColumn(c.blockers, stage.Style, stage.Text)
	} else {
		putColumn(c.blockers, warn, c.blockersText(d))
	}

	putColumn(c.age, faint, deletionAgeText(f, d))
	putColumn(c.retries, faint, retriesText(d))
	if c.HasFix && isBlocked {
		drawDeletionFix(a.Sub(x, 0, a.W, 1), f, d.Topic)
	}
}

// drawProgressBar draws the share of deleted replicas as a bar that starts in column x.
func drawProgressBar(a area, x, width int, d *story.Deletion) {
	a.Fill(x, 0, width, faint, "▱")
	if d.Census.Known {
		deleted, total := d.Progress()
		a.Fill(x, 0, width*deleted/max(total, 1), good, "▰")
	}
}

// drawDeletionFix draws the best fix for a topic's blocked deletion, if there is one.
func drawDeletionFix(a area, f *frame.Frame, topic string) {
	fix := deletionFixLine(f, topic)
	if fix == nil {
		return
	}

	// The last span is the fix's cost. Drop it if it doesn't fit, unless it is a warning.
	cost := len(fix) - 1
	if fix[cost].Style == faint && canvas.Width(fix.Text()) > a.W {
		fix = fix[:cost]
	}
	a.PutLine(0, fix)
}

// DrawOnTwoRows draws a topic deletion on two rows, for use when the pane is too narrow to fit it on a
// single row. The first row has the topic name and replica count, and the second has the progress.
func (c DeletionColumns) DrawOnTwoRows(first, second area, f *frame.Frame, d *story.Deletion, followed bool) {
	upper, lower := c.forTwoRows(d)
	upper.Draw(first, f, d, followed)
	lower.Draw(second, f, d, false)
}

// countText says how many of the topic's replicas are deleted, as in "6 of 9", or briefly "6/9".
func (c DeletionColumns) countText(d *story.Deletion) string {
	of := " of "
	if c.isBrief {
		of = "/"
	}

	deleted, total := d.Progress()
	switch {
	case d.Stage == story.LeftBehind:
		return ""
	case d.Uncounted && total == 0:
		// After a failover, the new controller has yet to give the replicas their states.
		return "?"
	case d.Uncounted || !d.Census.Known:
		return "?" + of + text.Itoa(total)
	}

	count := words.MarkInferred(text.Itoa(deleted)+of+text.Itoa(total), d.Inferred)
	if c.NamesBlocker && !c.isBrief { // no stage follows that would say what is counted
		count += " deleted"
	}
	return count
}

func (c DeletionColumns) blockersText(d *story.Deletion) string {
	switch {
	case d.BlockedBy == nil:
		return ""
	case c.isBrief:
		return "awaits " + words.BlockersText(d.BlockedBy)
	}
	return "waiting for " + words.BlockersText(d.BlockedBy)
}

func retriesText(d *story.Deletion) string {
	switch d.Retries {
	case 0:
		return ""
	case 1:
		return "1 retry"
	}
	return text.Itoa(d.Retries) + " retries"
}

func deletionAgeText(f *frame.Frame, d *story.Deletion) string {
	if d.Since == 0 {
		return ""
	}
	return words.AgeText(f.Now - d.Since)
}

// deletionFixLine returns the best fix for a topic's blocked deletion and its cost, or nil if there is no fix.
func deletionFixLine(f *frame.Frame, topic string) line {
	fix := facts.BestFix(f, topic)
	if fix == nil {
		return nil
	}

	// The usual label for a harmless fix promises "no data loss". That holds only for the other
	// topics, so it would mislead here.
	cost := FixCostLabel(fix, &finding.Concern{})
	if cost.Style == good {
		cost = span{faint, "this finishes the deletion"}
	}
	return line{{faint, "fix: "}, {strong, words.FixTitle(&fix.Remedy) + "  "}, cost}
}
