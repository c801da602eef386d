package panes

import (
	"cmp"
	"slices"

	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
)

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

	isBrief bool // the blockers have their shorter wording
}

const (
	markerWidth      = canvas.Margin + 2 // for the "► " before the topic that the dashboard follows
	progressBarWidth = 10
	progressBarGap   = 1
	minFixWidth      = len("fix: start broker 10")
)

// FitDeletions chooses the columns for showing the given deletions in rows that are w cells wide.
//
// The topic, the count and the blockers come first. The cells that they leave go to the fix, then to
// the bar, and last to a separate column for the stage.
func FitDeletions(f *frame.Frame, deletions []story.Deletion, w int) DeletionColumns {
	c := contentWidths(f, deletions)
	c.makeRoomForTopic(w)

	isBlocked := func(d story.Deletion) bool { return d.BlockedBy != nil }
	if c.spareWidth(w) >= minFixWidth && slices.ContainsFunc(deletions, isBlocked) {
		c.HasFix = true
	}

	// The bar must leave enough room to widen the blockers' column, in case the stage has to share it.
	widening := c.sharedWidth() - c.blockers
	if c.spareWidth(w) > progressBarWidth+widening {
		c.bar = progressBarWidth
	}

	if c.spareWidth(w) < c.stage {
		c.blockers = c.sharedWidth()
		c.stage = 0
	}
	return c
}

// makeRoomForTopic drops the age and the retries if they don't fit next to a long topic name in a
// row of w cells. If the name is still too wide, it is narrowed, but not below a quarter of the row.
func (c *DeletionColumns) makeRoomForTopic(w int) {
	minTopic := w / 4
	room := w - markerWidth - withGap(c.count) - withGap(c.sharedWidth())
	needed := c.topic + withGap(c.age) + withGap(c.retries)
	if needed <= room || c.topic <= minTopic {
		return
	}

	c.age = 0
	c.retries = 0
	c.topic = min(c.topic, max(room, minTopic))
}

// spareWidth returns how many of a row's w cells are free, not counting the stage's own column.
func (c *DeletionColumns) spareWidth(w int) int {
	used := markerWidth + withGap(c.topic) + withGap(c.count) + withGap(c.blockers) +
		withGap(c.age) + withGap(c.retries)
	if c.HasFix {
		used += minFixWidth
	}
	if c.bar > 0 {
		used += c.bar + progressBarGap
	}
	return w - used
}

// sharedWidth returns the width of a column that can show either the stage or the blockers.
func (c *DeletionColumns) sharedWidth() int { return max(c.stage, c.blockers) }

// withGap returns the number of cells that a column takes up together with the gap next to it.
func withGap(width int) int { return width + columnGap }

// contentWidths returns text columns that are wide enough to show every deletion in full.
func contentWidths(f *frame.Frame, deletions []story.Deletion) DeletionColumns {
	const minAgeWidth = len("59s")

	var c DeletionColumns
	for i := range deletions {
		d := &deletions[i]
		c.topic = max(c.topic, canvas.Width(d.Topic))
		c.count = max(c.count, canvas.Width(deletedCountText(d)))
		c.stage = max(c.stage, len(deletionStageLabels[d.Stage].active))
		c.blockers = max(c.blockers, canvas.Width(c.blockersText(d)))
		c.age = max(c.age, len(deletionAgeText(f, d)), minAgeWidth)
		c.retries = max(c.retries, len(retriesText(d)))
	}
	return c
}

// FitBriefDeletions is like FitDeletions, for a narrow pane that has only one row for each deletion.
// The count gives way if the topic's name needs its room, since similar names must stay apart.
func FitBriefDeletions(deletions []story.Deletion, w int) DeletionColumns {
	const (
		readableTopicWidth = 10
		distinctTopicWidth = 22
	)

	c := DeletionColumns{isBrief: true}
	for i := range deletions {
		d := &deletions[i]
		c.topic = max(c.topic, canvas.Width(d.Topic))
		c.count = max(c.count, canvas.Width(deletedCountText(d)))
		c.blockers = max(c.blockers, canvas.Width(cmp.Or(c.blockersText(d), deletionStageLabels[d.Stage].active)))
	}

	minTopic := min(c.topic, readableTopicWidth)
	room := w - markerWidth - withGap(c.blockers)
	if room-withGap(c.count) >= min(c.topic, distinctTopicWidth) {
		room -= withGap(c.count)
	} else {
		c.count = 0
	}

	c.topic = min(c.topic, max(room, minTopic))
	c.blockers = min(c.blockers, w-markerWidth-withGap(c.topic))
	return c
}

// fitNarrowDeletion chooses the columns for showing one deletion on two rows of w cells each.
func fitNarrowDeletion(d *story.Deletion, w int) (upper, lower DeletionColumns) {
	room := w - markerWidth
	countWidth := canvas.Width(deletedCountText(d))
	upper = DeletionColumns{topic: room - withGap(countWidth), count: countWidth}

	// The blockers matter more than the bar.
	roomBesideBar := room - progressBarWidth - progressBarGap
	if canvas.Width(lower.blockersText(d)) > roomBesideBar {
		return upper, DeletionColumns{blockers: room}
	}
	return upper, DeletionColumns{bar: progressBarWidth, blockers: roomBesideBar}
}
