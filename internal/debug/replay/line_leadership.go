package replay

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/model/history"
)

// Leadership passes each line of tp's leadership history during the span to the callback. The
// history starts with the initial leader and ISR and lists each change to them. It also includes
// logged failures that involve tp and all warnings about damaged or missing data. Leadership
// returns false if the source has no information about tp in that span.
func (s *Source) Leadership(tp model.TopicPartition, span Span, print func(*Line) error) (found bool, err error) {
	p := &Player{to: span.To}
	h := &leadershipHistory{player: p, tp: tp, from: span.From, print: print, failures: newFailurePrinter(tp, print)}
	p.visit = h.visit
	p.onResult = h.attributeToCall

	err = p.play(s)
	if err == nil {
		// No later entry will reveal what the last one changed.
		err = cmp.Or(h.printChange(), h.failures.flush())
	}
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

// visit prints what the previous entry changed. It then prints e itself if e is a failure of the
// partition or a warning about the recording.
func (h *leadershipHistory) visit(e *Entry) error {
	inSpan := e.At >= h.from

	// A warning that precedes all other entries comes before the source has an initial state.
	isLeadingDoubt := e.Doubt != "" && h.previous == nil
	var err error
	if inSpan && !isLeadingDoubt {
		err = h.printChange()
		h.previous = e
	}

	switch {
	case inSpan && h.failures.concerns(e):
		h.found = true
		return cmp.Or(err, h.failures.add(e))
	case e.Doubt != "":
		return cmp.Or(err, h.print(lineOf(e)))
	}
	return err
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

	line := h.lineFor(current)
	h.printed = current
	h.found = true
	return cmp.Or(h.failures.flush(), h.print(line))
}

// lineFor describes the change from the state that was printed last to the current one.
func (h *leadershipHistory) lineFor(current *model.LeaderIsrAndControllerEpoch) *Line {
	line := &Line{Type: "leadership", Subject: h.tp.String(), What: describeLeadershipChange(h.printed, current)}
	line.setLeadership(current)

	if h.previous == nil {
		line.At = cmp.Or(h.from, h.player.firstTreeAt, h.player.now)
		line.What = "at the beginning: " + line.What
		return line
	}

	if announced := h.previous.announced; announced != nil && current != nil {
		line.What = announced.describe(h.printed, current)
	}
	cause := lineOf(h.previous)
	line.At = cause.At
	line.Who = cause.Who
	line.Zxid = cause.Zxid
	line.Session = cause.Session
	line.Inferred = cause.Inferred
	return line
}

// sameLeadership reports whether a and b have the same leader, leader epoch and ISR, or are both nil.
func sameLeadership(a, b *model.LeaderIsrAndControllerEpoch) bool {
	if a == nil || b == nil {
		return a == b
	}
	return a.Leader == b.Leader && a.LeaderEpoch == b.LeaderEpoch && slices.Equal(a.ISR, b.ISR)
}
