package ui

import (
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/graph"
	"kstate/ui/internal/panes"
)

// This file draws the health strip, a row near the top of the screen that counts the cluster's problems:
//
//	2 offline  5 under-replicated  1 broker down            3 brokers, 4 topics, 12 partitions
//
// The counts come from health_counts.go.

// drawStrip draws the health strip. The cluster's size is on the right, if there is room for it.
func (d *dashboard) drawStrip(a area) {
	f := d.frame
	x := canvas.Margin
	switch {
	case f.Attention == nil:
		x = a.Put(x, 0, faint, "health: not checked yet")
	case facts.IsStale(f):
		x = a.Put(x, 0, warn, "health unknown; showing the state as of "+d.formatTime(f.Connection.Since))
	case f.Attention.Unknown != "":
		x = a.Put(x, 0, warn, "health unknown: "+f.Attention.Unknown)
	default:
		x = d.drawHealthCounts(a, x)
	}

	if size := clusterSizeText(f); x+canvas.Width(size) < a.W {
		a.PutRight(a.W, 0, faint, size)
	}
}

// drawHealthCounts draws the counts from column x on, and returns the first column that is still free.
func (d *dashboard) drawHealthCounts(a area, x int) int {
	isMidEvent := d.isPausedMidEvent()
	if isMidEvent {
		x = a.Put(x, 0, faint, "in ZooKeeper: ")
	}

	counts := d.healthCounts()
	labels := d.fitHealthLabels(counts, a.W-x)
	for i, c := range counts {
		caption := text.Itoa(c.number) + " " + labels[i]
		overflows := i > 0 && x+canvas.Width(caption) > a.W
		if overflows {
			caption = canvas.Ellipsis
		}
		st := c.style
		if c.number == 0 || isMidEvent {
			st = faint
		}

		end := a.Put(x, 0, st, caption)
		onClick(a.Sub(x, 0, end-x, 1), c.open)
		if overflows {
			return a.W
		}
		x = end + keyGap
	}

	// If the counts are all zero, the cluster may still have a problem of another kind. Show the worst one, but leave
	// a pause to the status row.
	allZero := !slices.ContainsFunc(counts, func(c healthCount) bool { return c.number > 0 })
	isProblem := func(c finding.Concern) bool { return c.Severity != finding.SeverityInfo && c.Kind != pauseCause }
	concerns := d.frame.Attention.Concerns
	if worst := slices.IndexFunc(concerns, isProblem); allZero && worst >= 0 {
		x = a.Put(x, 0, panes.SeveritySigns[concerns[worst].Severity].Style, concerns[worst].Text)
	}
	return x
}

// fitHealthLabels returns the text to draw after each count's number. If the counts need more than width columns,
// it switches to the short texts, starting with the least severe count.
func (d *dashboard) fitHealthLabels(counts []healthCount, width int) []string {
	// Account for any difference between the offline count and the state diagram.
	if len(counts) > 0 && counts[0].text == offlineCountText {
		if deleting := d.offlineBeingDeleted(); deleting > 0 {
			counts = slices.Clone(counts) // the caller's texts also serve as the titles of lists
			counts[0].text += " + " + text.Itoa(deleting) + " being deleted"
			counts[0].shortText += " + " + text.Itoa(deleting) + " deleting"
		}
	}

	needed := (len(counts) - 1) * keyGap
	for _, c := range counts {
		needed += len(text.Itoa(c.number)) + len(" ") + len(c.text)
	}

	labels := make([]string, len(counts))
	for i, c := range slices.Backward(counts) {
		labels[i] = c.text
		if needed > width {
			labels[i] = c.shortText
			needed -= len(c.text) - len(c.shortText)
		}
	}
	return labels
}

// clusterSizeText counts the brokers, topics, partitions and queued events. It returns "" while the cluster is
// loading, or if kstate runs a controller that isn't the active one.
func clusterSizeText(f *frame.Frame) string {
	isLoading := f.View == nil || f.Progress != nil
	isInactive := !f.Mode.Observes() && !f.Controller.Self
	if isLoading || isInactive {
		return ""
	}

	summary := text.Plural(len(f.Brokers), "broker") + ", " +
		text.Plural(f.View.TopicCount, "topic") + ", " +
		text.Plural(f.View.PartitionCount(), "partition")
	if f.QueueLen > 0 {
		summary += ", " + text.Plural(f.QueueLen, "event") + " queued"
	}
	return summary
}

// offlineBeingDeleted returns the number of partitions that the state diagram counts as offline but the strip
// doesn't, because their topics are being deleted.
func (d *dashboard) offlineBeingDeleted() int {
	health := d.frame.Attention
	census := d.index.Census(d.frame, "")
	inDiagram, _ := census.Count(graph.OfPartitions(model.OfflinePartition))

	// The diagram may lack these partitions too, because a controller has them as NonExistentPartition.
	extra := max(0, inDiagram-health.Offline)
	return min(health.OfflineDeleting, extra)
}

// isPausedMidEvent reports whether the screen shows kstate's own controller partway through an event. The state
// diagrams then show its in-memory state, which may be ahead of or behind the znodes that the strip counts.
func (d *dashboard) isPausedMidEvent() bool {
	switch d.frame.PendingStep.(type) {
	case nil, *model.End: // the controller is idle, or has done the event's work
		return false
	}
	return d.pace.IsPaused(d.frame) && !d.frame.Mode.Observes()
}
