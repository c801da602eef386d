package ui

import (
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
)

// The header is the top pane of the Step view. It shows either the current job or the queue of
// topics that are being deleted.

// Heights of the Step view's header.
const (
	minStepHeaderHeight = 3 // the deletion queue's title, one topic and that topic's stages
	// stepHeaderDetailRows is what the header gains if it shows a deletion's other details too.
	stepHeaderDetailRows = maxDeletionDetails - 1
)

// shownJob returns the job in the Step view's header. It returns nil if the header shows the
// deletion queue, or if the history has no job.
func (d *dashboard) shownJob() *story.Job {
	if d.showsDeletionQueue() {
		return nil
	}
	return d.index.Job(d.frame)
}

// showsDeletionQueue reports whether the Step view's header shows the deletion queue instead of a job.
func (d *dashboard) showsDeletionQueue() bool {
	f := d.frame
	if d.view == &d.deletion || d.index.FollowsDeletion(f) {
		return true
	}

	job := d.index.Job(f)
	hasNotableJob := job != nil && job.Kind != story.OtherWork
	return !hasNotableJob && d.deletion.count(f) > 0
}

func (d *dashboard) drawStepHeader(a area) {
	if d.showsDeletionQueue() {
		d.drawView(a, &d.deletion)
	} else {
		panes.DrawJob(a, d.frame, &d.index, d.shownJob(), d.formatTime)
	}
}

// largeStepHeaderHeight returns the header's height on a large screen, in a column of the given height.
func (d *dashboard) largeStepHeaderHeight(columnHeight int) int {
	height := minStepHeaderHeight

	// Add rows for a deletion's details if the complete graphs, a grid and an election still fit.
	otherPanes := d.allStatesHeight() + panes.MinGridHeight + panes.MinElectionHeight
	if columnHeight >= minStepHeaderHeight+maxDeletionDetails+otherPanes {
		height += stepHeaderDetailRows
	}

	if d.view == &d.deletion {
		return max(height, d.focusedQueueHeight(columnHeight))
	}
	return height
}

// smallStepHeaderHeight is like largeStepHeaderHeight, for the single column of a small screen.
func (d *dashboard) smallStepHeaderHeight(columnHeight int) int {
	switch {
	case d.view == &d.deletion:
		return d.focusedQueueHeight(columnHeight)
	case d.showsDeletionQueue():
		return d.unfocusedQueueHeight(columnHeight)
	}
	return panes.JobHeight
}

// focusedQueueHeight returns the height of the deletion queue while it has the keyboard. Its topics may
// then fill half of the column.
func (d *dashboard) focusedQueueHeight(columnHeight int) int {
	const minTopicRows = 3
	topicRows := max(minTopicRows, columnHeight/2)
	height := d.deletion.height(d.frame, topicRows, maxDeletionDetails)
	return min(height, maxQueueHeight(columnHeight))
}

// unfocusedQueueHeight returns the height of the deletion queue at other times. It grows with the rows
// that the graphs and the grid can spare.
func (d *dashboard) unfocusedQueueHeight(columnHeight int) int {
	const spareRowsPerTopic = 5
	spareRows := columnHeight - panes.MinGridHeight - d.allStatesHeight()
	topics := max(1, spareRows/spareRowsPerTopic)

	height := minStepHeaderHeight + topics - 1 // the minimum includes one topic
	if spareRows > 2*spareRowsPerTopic {
		height += stepHeaderDetailRows
	}
	return min(height, maxQueueHeight(columnHeight))
}

// maxQueueHeight returns the height that leaves just enough room for the count of each state.
func maxQueueHeight(columnHeight int) int { return columnHeight - panes.CountsHeight }
