package panes

import (
	"cmp"
	"slices"

	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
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

	DeletionPane
	names   words.Names
	isBrief bool // the count and the blockers have their shorter wording
}

// A DeletionPane describes the pane in which deletions are listed.
type DeletionPane struct {
	Width        int
	HasCursor    bool // the pane marks the topic that the dashboard follows
	NamesBlocker bool // the pane says once what all rows wait for, so they don't
}

// indent returns the column at which a row's text starts.
func (p DeletionPane) indent() int {
	if p.HasCursor {
		return markerWidth
	}
	return canvas.Margin
}

const (
	markerWidth      = canvas.Margin + 2 // for the "► " before the topic that the dashboard follows
	progressBarWidth = 10
	progressBarGap   = 1
	minFixWidth      = len("fix: start broker 10")
)

// FitDeletions chooses the columns for showing the given deletions in a pane.
//
// The topic, the count, the blockers and the age come first. The cells that they leave go to the retries,
// the fix, the bar, and last to a separate column for the stage.
func FitDeletions(f *frame.Frame, deletions []story.Deletion, pane DeletionPane) DeletionColumns {
	c := contentWidths(f, deletions, DeletionColumns{DeletionPane: pane})
	c.makeRoomForTopic()

	// A fix that all rows share is named once, below the followed topic or among the findings.
	isBlocked := func(d story.Deletion) bool { return d.BlockedBy != nil }
	if c.spareWidth() >= minFixWidth && slices.ContainsFunc(deletions, isBlocked) && !pane.NamesBlocker {
		c.HasFix = true
	}

	// The bar must leave enough room to widen the blockers' column, in case the stage has to share it.
	widening := c.sharedWidth() - c.blockers
	if c.spareWidth() > progressBarWidth+widening {
		c.bar = progressBarWidth
	}

	if c.spareWidth() < c.stage {
		c.blockers = c.sharedWidth()
		c.stage = 0
	}
	return c
}

// makeRoomForTopic drops the retries if they don't fit next to a long topic name. If the name is still too
// wide, it is narrowed. The age gives way before the name becomes hard to read.
func (c *DeletionColumns) makeRoomForTopic() {
	room := c.Width - c.indent() - withGap(c.count) - withGap(c.sharedWidth())
	if c.topic+withGap(c.age)+withGap(c.retries) <= room {
		return
	}

	c.retries = 0
	if room-withGap(c.age) < min(c.topic, readableTopicWidth) {
		c.age = 0
	}
	c.topic = min(c.topic, max(room-withGap(c.age), c.Width/4))
}

// readableTopicWidth is enough for a region and the last words of a name, as in "…eu-central-1…invoice-issued.v1".
const readableTopicWidth = 32

// spareWidth returns how many of a row's cells are free, not counting the stage's own column.
func (c *DeletionColumns) spareWidth() int {
	used := c.indent() + withGap(c.topic) + withGap(c.count) + withGap(c.blockers) +
		withGap(c.age) + withGap(c.retries)
	if c.HasFix {
		used += minFixWidth
	}
	if c.bar > 0 {
		used += c.bar + progressBarGap
	}
	return c.Width - used
}

// sharedWidth returns the width of a column that can show either the stage or the blockers.
func (c *DeletionColumns) sharedWidth() int { return max(c.stage, c.blockers) }

// withGap returns the number of cells that a column takes up together with the gap next to it.
func withGap(width int) int {
	if width == 0 {
		return 0
	}
	return width + columnGap
}

// contentWidths returns c with text columns that are wide enough to show every deletion in full.
func contentWidths(f *frame.Frame, deletions []story.Deletion, c DeletionColumns) DeletionColumns {
	const minAgeWidth = len("59s")

	c.names = words.AmongRows(f.Cluster(), deletions, func(d story.Deletion) string { return d.Topic })
	for i := range deletions {
		d := &deletions[i]
		c.topic = max(c.topic, canvas.Width(d.Topic))
		c.count = max(c.count, canvas.Width(c.countText(d)))
		c.age = max(c.age, len(deletionAgeText(f, d)), minAgeWidth)
		c.retries = max(c.retries, len(retriesText(d)))
		if !c.NamesBlocker {
			c.stage = max(c.stage, len(deletionStageLabels[d.Stage].active))
			c.blockers = max(c.blockers, canvas.Width(c.blockersText(d)))
		}
	}
	return c
}

// FitBriefDeletions is like FitDeletions, for a narrow pane that has only one row for each deletion.
// The count gives way if the topic's name needs its room.
func FitBriefDeletions(f *frame.Frame, deletions []story.Deletion, pane DeletionPane) DeletionColumns {
	const minTopicWidth = 10

	full := contentWidths(f, deletions, DeletionColumns{DeletionPane: pane, isBrief: true})
	c := DeletionColumns{DeletionPane: pane, isBrief: true, names: full.names, count: full.count}
	for i := range deletions {
		if d := &deletions[i]; !pane.NamesBlocker {
			c.blockers = max(c.blockers, canvas.Width(cmp.Or(c.blockersText(d), deletionStageLabels[d.Stage].active)))
		}
	}

	room := pane.Width - pane.indent() - withGap(c.blockers)
	if room-withGap(c.count) >= min(full.topic, 2*minTopicWidth) {
		room -= withGap(c.count)
	} else {
		c.count = 0
	}

	c.topic = min(full.topic, max(room, minTopicWidth))
	c.blockers = min(c.blockers, pane.Width-pane.indent()-withGap(c.topic))
	if room-c.topic > progressBarWidth+progressBarGap {
		c.bar = progressBarWidth
	}
	return c
}

// forTwoRows returns the columns for showing one deletion on two rows. The first has the name and the count.
func (c DeletionColumns) forTwoRows(d *story.Deletion) (upper, lower DeletionColumns) {
	upper = DeletionColumns{DeletionPane: c.DeletionPane, names: c.names}
	lower = upper

	room := c.Width - c.indent()
	upper.count = canvas.Width(upper.countText(d))
	upper.topic = room - withGap(upper.count)

	// The blockers matter more than the bar.
	lower.blockers = room
	roomBesideBar := room - progressBarWidth - progressBarGap
	if canvas.Width(lower.blockersText(d)) <= roomBesideBar {
		lower.bar = progressBarWidth
		lower.blockers = roomBesideBar
	}
	return upper, lower
}
