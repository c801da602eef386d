package replay

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// Leadership calls yield for each line of tp's leadership history during the span. The history starts
// with the initial leader and ISR and lists each change to them. It also includes logged failures that
// involve tp, and all warnings about damaged or missing data, even those before the span. The result
// found is false if the source has no information about tp in the span.
func (s *Source) Leadership(tp model.TopicPartition, span Span, yield func(*Line) error) (found bool, err error) {
	p := &Player{to: span.To}
	h := &leadershipHistory{
		player:   p,
		tp:       tp,
		from:     span.From,
		yield:    yield,
		failures: newFailurePrinter(tp, yield),
	}
	p.visit = h.visit
	p.onResult = h.attributeToCall

	err = p.run(s)
	if err == nil {
		err = h.finish()
	}
	return h.found, err
}

// A leadershipHistory prints the changes to one partition's leader and ISR during playback.
//
// An entry is visited before it takes effect, so a change shows up one entry late. At each entry,
// the history compares the partition's state with the one that it printed last, and attributes any
// difference to the previous entry, or to a ZooKeeper call that has completed since.
type leadershipHistory struct {
	player   *Player // has the cluster's current state
	tp       model.TopicPartition
	from     int64 // the start of the span, in Unix milliseconds
	yield    func(*Line) error
	failures *failurePrinter

	started bool   // playback has reached the span
	cause   *Entry // once started, the entry to which the next change is attributed

	printed *model.LeaderIsrAndControllerEpoch // the state that was printed last, if any
	found   bool                               // a state or a failure of tp has been seen
}

// visit is called for each entry of the source, before the entry takes effect.
func (h *leadershipHistory) visit(e *Entry) error {
	// A warning doesn't start the history, because the source may not have loaded its initial state yet.
	isPartOfHistory := e.At >= h.from && (h.started || !isRecordingWarning(e))

	var changeErr error
	if isPartOfHistory {
		changeErr = h.printIfChanged()
		h.started = true
		h.cause = e
	}
	problemErr := h.printIfProblem(e)
	return cmp.Or(changeErr, problemErr)
}

// finish prints what the last entry changed, and the repeats of failures that are still unreported.
func (h *leadershipHistory) finish() error {
	changeErr := h.printIfChanged()
	repeatsErr := h.failures.flush()
	return cmp.Or(changeErr, repeatsErr)
}

// printIfProblem prints e if it is a failure of the partition or a warning about the recording.
func (h *leadershipHistory) printIfProblem(e *Entry) error {
	switch {
	case e.At >= h.from && h.failures.concerns(e):
		h.found = true
		return h.failures.add(e)
	case isRecordingWarning(e):
		return h.yield(lineOf(e))
	}
	return nil
}

// attributeToCall makes a completed ZooKeeper call the cause of the next change. The call isn't
// necessarily the previous entry, because others may have arrived while it was waiting.
func (h *leadershipHistory) attributeToCall(step model.Step, result model.Result) {
	call, isCall := step.(*model.Call)
	if isCall && h.started && h.player.Err() == nil {
		h.cause = &Entry{Record: history.Record{At: result.At, Step: call}, Who: attributionOfCall(call)}
	}
}

// attributionOfCall returns the text to show in place of an author for a change that a call revealed.
// If the call only read the change, its author is unknown.
func attributionOfCall(call *model.Call) string {
	if call.Writes() {
		return "the controller"
	}
	return "read by the controller"
}

// printIfChanged prints the partition's current state if it differs from the one printed last.
func (h *leadershipHistory) printIfChanged() error {
	current := h.player.cluster.leadership(h.tp)
	if sameLeadership(h.printed, current) {
		return nil
	}

	var line *Line
	if h.started {
		line = h.changeLine(current)
	} else {
		line = h.initialLine(current)
	}
	line.setLeadership(current)

	h.printed = current
	h.found = true

	repeatsErr := h.failures.flush() // The repeats of earlier failures come first.
	lineErr := h.yield(line)
	return cmp.Or(repeatsErr, lineErr)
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

// changeLine describes how h.cause changed the state that was printed last.
func (h *leadershipHistory) changeLine(current *model.LeaderIsrAndControllerEpoch) *Line {
	cause := lineOf(h.cause)
	return &Line{
		At:       cause.At,
		Type:     lineTypeLeadership,
		What:     h.describeChange(current),
		Who:      cause.Who,
		Zxid:     cause.Zxid,
		Session:  cause.Session,
		Subject:  h.tp.String(),
		Inferred: cause.Inferred,
	}
}

// describeChange says how current differs from the state that was printed last. If the leader logged
// its proposal for an ISR change, the description may add how far its followers lagged.
func (h *leadershipHistory) describeChange(current *model.LeaderIsrAndControllerEpoch) string {
	if proposal := h.cause.proposalDetails; proposal != nil && current != nil {
		return proposal.describe(h.printed, current)
	}
	return describeLeadershipChange(h.printed, current)
}

// sameLeadership reports whether a and b have the same leader, leader epoch and ISR, or are both nil.
func sameLeadership(a, b *model.LeaderIsrAndControllerEpoch) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch && slices.Equal(a.ISR, b.ISR)
}
