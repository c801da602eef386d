package panes

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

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

// DeletionColumns holds the column widths for a row of the deletion queue. If a column doesn't fit,
// its field has the zero value. The fields are in the order of the columns:
//
//	► orders  ▰▰▰▰▰▰▱▱▱▱ 6 of 9  deleting replicas  waiting for broker 3  8s  1 retry  fix: …
type DeletionColumns struct {
	topic    int
	bar      int
	count    int
	stage    int
	blockers int // if the stage has no column, this one shows the stage of an unblocked deletion
	age      int
	retries  int
	HasFix   bool // the rest of the row shows how to unblock the deletion
}

const (
	markerWidth      = canvas.Margin + 2 // for the "► " before the topic that the dashboard follows
	progressBarWidth = 10
	progressBarGap   = 1
	minFixWidth      = len("fix: start broker 10")
)

// FitDeletions chooses the columns for showing the given deletions in rows that are w cells wide.
func FitDeletions(f *model.Frame, deletions []story.Deletion, w int) DeletionColumns {
	c := contentWidths(f, deletions)

	// The topic's name matters more than the age and the retries. If all three don't fit, keep only
	// the name, and truncate it to no less than a quarter of the row.
	minTopic := w / 4
	room := w - markerWidth - c.count - max(c.stage, c.blockers) - 2*columnGap
	if c.topic+c.age+c.retries+2*columnGap > room && c.topic > minTopic {
		c.topic = min(c.topic, max(room, minTopic))
		c.age = 0
		c.retries = 0
	}

	// The spare cells go to the fix first, then to the bar, and last to the stage.
	spare := w - markerWidth - c.topic - c.count - c.blockers - c.age - c.retries - 5*columnGap
	isBlocked := func(d story.Deletion) bool { return d.BlockedBy != nil }
	if spare >= minFixWidth && slices.ContainsFunc(deletions, isBlocked) {
		c.HasFix = true
		spare -= minFixWidth
	}

	// The bar must leave enough room for the stage to share the blockers' column.
	if spare > progressBarWidth+max(0, c.stage-c.blockers) {
		c.bar = progressBarWidth
		spare -= progressBarWidth + progressBarGap
	}
	if spare < c.stage {
		c.blockers = max(c.stage, c.blockers)
		c.stage = 0
	}
	return c
}

// contentWidths returns text columns that are wide enough to show every deletion in full.
func contentWidths(f *model.Frame, deletions []story.Deletion) DeletionColumns {
	const minAgeWidth = len("59s")

	var c DeletionColumns
	for i := range deletions {
		d := &deletions[i]
		c.topic = max(c.topic, canvas.Width(d.Topic))
		c.count = max(c.count, canvas.Width(deletedCountText(d)))
		c.stage = max(c.stage, len(deletionStageLabels[d.Stage].active))
		c.blockers = max(c.blockers, canvas.Width(blockersText(d)))
		c.age = max(c.age, len(deletionAgeText(f, d)), minAgeWidth)
		c.retries = max(c.retries, len(retriesText(d)))
	}
	return c
}

// Draw draws deletion d in the area's first row. It marks the row if the dashboard follows d's topic.
func (c DeletionColumns) Draw(a area, f *model.Frame, d *story.Deletion, followed bool) {
	if followed {
		a.Put(canvas.Margin, 0, heading, "►")
	}

	x := markerWidth
	putColumn := func(width int, st style, text string) {
		if width > 0 {
			a.PutIn(x, 0, width, st, text)
			x += width + columnGap
		}
	}

	putColumn(c.topic, strong, words.ShortName(f.Cluster(), d.Topic, c.topic))
	if c.bar > 0 {
		drawProgressBar(a, x, c.bar, d)
		x += c.bar + progressBarGap
	}
	putColumn(c.count, plain, deletedCountText(d))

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
		putColumn(c.blockers, warn, blockersText(d))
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
func drawDeletionFix(a area, f *model.Frame, topic string) {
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

// DrawNarrowDeletion draws a topic deletion on two rows, for use when the pane is too narrow to fit it on a
// single row. The first row has the topic name and replica count, and the second has the progress.
func DrawNarrowDeletion(first, second area, f *model.Frame, d *story.Deletion, followed bool) {
	room := first.W - markerWidth

	countWidth := canvas.Width(deletedCountText(d))
	upper := DeletionColumns{topic: room - columnGap - countWidth, count: countWidth}
	upper.Draw(first, f, d, followed)

	// The blockers matter more than the bar.
	lower := DeletionColumns{bar: progressBarWidth, blockers: room - progressBarWidth - progressBarGap}
	if canvas.Width(blockersText(d)) > lower.blockers {
		lower = DeletionColumns{blockers: room}
	}
	lower.Draw(second, f, d, false)
}

// deletedCountText says how many of the topic's replicas are deleted, as in "6 of 9".
func deletedCountText(d *story.Deletion) string {
	deleted, total := d.Progress()
	switch {
	case d.Stage == story.LeftBehind:
		return ""
	case d.Uncounted && total == 0:
		// After a failover, the new controller has yet to give the replicas their states.
		return "?"
	case d.Uncounted || !d.Census.Known:
		return fmt.Sprintf("? of %d", total)
	}
	return words.MarkInferred(fmt.Sprintf("%d of %d", deleted, total), d.Inferred)
}

func blockersText(d *story.Deletion) string {
	if d.BlockedBy == nil {
		return ""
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
	return itoa(d.Retries) + " retries"
}

func deletionAgeText(f *model.Frame, d *story.Deletion) string {
	if d.Since == 0 {
		return ""
	}
	return words.AgeText(f.Now - d.Since)
}

// deletionFixLine returns the best fix for a topic's blocked deletion and its cost, or nil if there is no fix.
func deletionFixLine(f *model.Frame, topic string) line {
	fix := facts.BestFix(f, topic)
	if fix == nil {
		return nil
	}

	// The usual label for a harmless fix promises "no data loss". That holds only for the other
	// topics, so it would mislead here.
	cost := FixCostLabel(fix, &model.Concern{})
	if cost.Style == good {
		cost = span{faint, "the topic will be deleted"}
	}
	return line{{faint, "fix: "}, {strong, words.FixTitle(&fix.Remedy) + "  "}, cost}
}

// deletionDetailIndent aligns a detail line with the topic's name in the row above.
const deletionDetailIndent = "   "

// DeletionLines returns the detail lines for a deletion, most useful first.
func DeletionLines(f *model.Frame, d *story.Deletion) []line {
	lines := []line{deletionStagesLine(d.Stage)}
	if fix := deletionFixLine(f, d.Topic); fix != nil && d.BlockedBy != nil {
		lines = append(lines, append(line{{plain, deletionDetailIndent}}, fix...))
	}
	return lines
}

// deletionStagesLine returns the row of a deletion's stages, or a sentence if the deletion is
// outside their usual sequence.
func deletionStagesLine(stage story.Stage) line {
	indent := span{plain, deletionDetailIndent}
	switch stage {
	case story.StageUnknown:
		return line{indent, {faint, "Progress unknown: kstate missed some steps, and ZooKeeper doesn't show them"}}
	case story.Inherited:
		return line{indent, {warn, "Logs may already be gone. A new controller can't tell, so it starts over."}}
	case story.LeftBehind:
		return line{indent, {warn, "The topic's znodes are gone, but the brokers may still have its logs."}}
	}

	current := int(stage)
	if stage == story.Requested {
		current = -1 // the first stage hasn't begun
	}
	var stages []line
	for i, label := range deletionStageLabels[:story.Deleted] {
		stages = append(stages, stageLine(label, i, current))
	}
	return joinStages(stages...)
}

// DeletionSetsLine names the controller's deletion sets that contain d's topic, such as topicsToBeDeleted.
func DeletionSetsLine(d *story.Deletion) line {
	names := model.FirstOf(d.Sets, len(d.Sets), ", ")
	return line{{plain, deletionDetailIndent}, {faint, words.MarkInferred("in "+names, d.Inferred)}}
}

// WithIneligibleCount appends the number of topics that are ineligible for deletion to the deletion
// queue's title text. If no topics are ineligible, it returns the text unchanged.
func WithIneligibleCount(text string, f *model.Frame, deletions []story.Deletion) string {
	ineligible := 0
	for i := range deletions {
		if slices.Contains(deletions[i].Sets, model.IneligibleForDeletion) {
			ineligible++
		}
	}
	if ineligible == 0 {
		return text
	}

	howMany := "all"
	if ineligible < len(deletions) {
		howMany = itoa(ineligible)
	} else if ineligible == 2 {
		howMany = "both"
	}
	inferred := f.Mode.Beside() // kstate can't see the sets of a controller that it only observes
	return text + ", " + words.MarkInferred(howMany+" ineligible", inferred)
}

// DeletionSetsTitle returns the title text for a deletion queue whose only entry is d. The text names each
// of the controller's deletion sets that contains d's topic, such as topicsToBeDeleted. To fit w
// columns, DeletionSetsTitle omits sets from the front, since those are the least informative. If there are
// no sets or none fits, it returns the fallback text.
func DeletionSetsTitle(fallback string, d *story.Deletion, w int) string {
	prefix := "in "
	for first := range d.Sets {
		names := model.FirstOf(d.Sets[first:], len(d.Sets), ", ")
		text := words.MarkInferred(prefix+names, d.Inferred)
		if canvas.Width(text) <= w {
			return text
		}
		prefix = canvas.Ellipsis + ", "
	}
	return fallback
}
