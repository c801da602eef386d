package replay

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// Leadership calls print for each line of tp's leadership history during the span. The history starts
// with the initial leader and ISR and lists each change to them. It also includes logged failures that
// involve tp, and all warnings about damaged or missing data, even those before the span. The result
// found is false if the source has no information about tp in the span.
func (s *Source) Leadership(tp model.TopicPartition, span Span, print func(*Line) error) (found bool, err error) {
	p := &Player{to: span.To}
	h := &leadershipHistory{
		player:   p,
		tp:       tp,
		from:     span.From,
		print:    print,
		failures: newFailurePrinter(tp, print),
	}
	p.visit = h.visit
	p.onResult = h.attributeToCall

	if err := p.play(s); err != nil {
		return h.found, err
	}

	// No later entry will reveal what the last one changed.
	err = cmp.Or(h.printChange(), h.failures.flush())
	return h.found, err
}

// A leadershipHistory prints the changes to one partition's leader and ISR during playback.
//
// An entry is visited before it takes effect, so a change shows up one entry late. At each entry,
// the history compares the partition's state with the one that it printed last, and attributes any
// difference to the previous entry.
type leadershipHistory struct {
	player   *Player
	tp       model.TopicPartition
	from     int64 // the start of the span, in Unix milliseconds
	print    func(*Line) error
	failures *failurePrinter

	printed  *model.LeaderIsrAndControllerEpoch // the state that was printed last, if any
	previous *Entry                             // the cause of the next change; nil at the start of the span
	found    bool                               // a state or a failure of tp has been seen
}

// visit is called for each entry of the source, before the entry takes effect.
func (h *leadershipHistory) visit(e *Entry) error {
	changeErr := h.advanceTo(e)
	problemErr := h.printIfProblem(e)
	return cmp.Or(changeErr, problemErr)
}

// advanceTo prints what the previous entry changed, and makes e the cause of the next change.
func (h *leadershipHistory) advanceTo(e *Entry) error {
	if e.At < h.from {
		return nil
	}
	if h.previous == nil && isRecordingWarning(e) {
		return nil // The source may not have loaded its initial state yet.
	}

	err := h.printChange()
	h.previous = e
	return err
}

// printIfProblem prints e if it is a failure of the partition or a warning about the recording.
func (h *leadershipHistory) printIfProblem(e *Entry) error {
	switch {
	case e.At >= h.from && h.failures.concerns(e):
		h.found = true
		return h.failures.add(e)
	case isRecordingWarning(e):
		return h.print(lineOf(e))
	}
	return nil
}

// attributeToCall makes a completed ZooKeeper call the cause of the next change. The call isn't
// necessarily the previous entry, because others may have arrived while it was waiting.
func (h *leadershipHistory) attributeToCall(step model.Step, result model.Result) {
	call, isCall := step.(*model.Call)
	if !isCall || h.previous == nil || h.player.err != nil {
		return
	}

	who := "read by the controller"
	if call.Writes() {
		who = "the controller"
	}
	h.previous = &Entry{Record: history.Record{At: result.At, Step: step}, Who: who}
}

// printChange prints the partition's current state if it differs from the one printed last.
func (h *leadershipHistory) printChange() error {
	current := h.player.cluster.leadership(h.tp)
	if sameLeadership(h.printed, current) {
		return nil
	}

	var line *Line
	if h.previous == nil {
		line = h.initialLine(current)
	} else {
		line = h.changeLine(current)
	}
	line.setLeadership(current)

	h.printed = current
	h.found = true
	return cmp.Or(h.failures.flush(), h.print(line)) // The repeats of earlier failures come first.
}

// initialLine describes the partition's state at the start of the span. If the span has no start, the
// line gets the time of the source's first znode snapshot, or else that of the current entry.
func (h *leadershipHistory) initialLine(current *model.LeaderIsrAndControllerEpoch) *Line {
	return &Line{
		At:      cmp.Or(h.from, h.player.firstTreeAt, h.player.now),
		Type:    lineTypeLeadership,
		What:    "at the beginning: " + describeLeadershipChange(h.printed, current),
		Subject: h.tp.String(),
	}
}

// changeLine describes how the previous entry changed the state that was printed last.
func (h *leadershipHistory) changeLine(current *model.LeaderIsrAndControllerEpoch) *Line {
	description := describeLeadershipChange(h.printed, current)
	if proposal := h.previous.announced; proposal != nil && current != nil {
		// The leader logged its proposal for this ISR change, which may say how far its followers lagged.
		description = proposal.describe(h.printed, current)
	}

	cause := lineOf(h.previous)
	return &Line{
		At:       cause.At,
		Type:     lineTypeLeadership,
		What:     description,
		Who:      cause.Who,
		Zxid:     cause.Zxid,
		Session:  cause.Session,
		Subject:  h.tp.String(),
		Inferred: cause.Inferred,
	}
}

// sameLeadership reports whether a and b have the same leader, leader epoch and ISR, or are both nil.
func sameLeadership(a, b *model.LeaderIsrAndControllerEpoch) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch && slices.Equal(a.ISR, b.ISR)
}
