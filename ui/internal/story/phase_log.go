package story

import (
	"slices"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// A PhaseLog is the sequence of phases for one topic or for the whole cluster. A phase is a group of
// history records that do one piece of work, such as taking a set of replicas offline.
//
// A PhaseLog is built incrementally, so only new records are processed for each frame.
type PhaseLog struct {
	phaseList     // provides Topic and Phases
	From      int // number of the first record that the phase log may include

	// What has been read so far. A number is 0 if there has been no such record or event.
	nextRecord       int       // the first record that hasn't been read
	lastPauseRecord  int       // the last record before which the controller was paused
	epochStartRecord int       // the last record that started a new controller epoch
	abandoningEvent  uint64    // sequence number of the last event, if it abandons a request
	newestElection   *Election // nil if there has been none

	split    splitPhase    // cached by Around
	upcoming forecastPhase // cached by Upcoming
}

// newPhaseLog returns an empty phase log of topic that starts at record number from.
func newPhaseLog(topic string, from int) PhaseLog {
	return PhaseLog{phaseList: phaseList{Topic: topic}, From: from}
}

// update reads the new records in h, and forgets the phases whose records the history has dropped.
// The caller must update elections first.
func (l *PhaseLog) update(h history.View, elections *electionLog) {
	l.takeLateResult(h)

	for n := max(l.nextRecord, l.From, h.First); n < h.End(); n++ {
		r := h.Record(n)
		l.readCircumstances(r, n)
		l.readWork(r, n, elections)
	}
	l.nextRecord = max(l.nextRecord, h.End())
	l.newestElection = elections.newest()

	l.forgetBefore(h.First)
}

// readCircumstances notes what r, which is record number n, says about the surroundings of the phases.
func (l *PhaseLog) readCircumstances(r *history.Record, n int) {
	if r.Step == nil && r.ChangesZnodes() {
		l.znodeChanges++
	}
	if begin, ok := r.Step.(*model.Begin); ok {
		l.isrReportStarted = begin.Event.Event.State() == model.StateIsrChange
	}
	if startsEpoch(r) {
		l.epochStartRecord = n
	}
	if r.Stop {
		l.lastPauseRecord = n
	}
}

// startsEpoch reports whether r raises the controller epoch, or shows that another controller has.
func startsEpoch(r *history.Record) bool {
	if seen, ok := r.Input.(*model.ZnodeSeen); ok {
		return seen.Path == znode.ControllerEpochPath
	}
	setsEpoch := func(op model.Op) bool { return op.Kind == model.OpSet && op.Path == znode.ControllerEpochPath }
	call, ok := r.Step.(*model.Call)
	return ok && slices.ContainsFunc(call.Ops, setsEpoch)
}

// readWork adds r, which is record number n, to the phase that it belongs to, if any.
func (l *PhaseLog) readWork(r *history.Record, n int, elections *electionLog) {
	// An ISR report that the debugger ran through without pausing gets no phase. If a pause
	// interrupts the report, its remaining steps must not join the phase before it.
	if r.SteppedOver {
		l.isrReportStarted = false
		l.state.open = false
		return
	}

	begin, beginsEvent := r.Step.(*model.Begin)
	if beginsEvent {
		l.abandoningEvent = 0
	}

	switch {
	case beginsEvent && l.Topic == "" && abandonsRequest(begin.Event.Event):
		l.startAbandonment(begin, n, r.At)

	case l.continuesAbandonment(r):
		l.Phases[len(l.Phases)-1].Last = n
		l.split.invalidate()

	case InPhase(r):
		l.addRecord(r, n, 1)
		if l.startedAt(n) {
			l.current().Election = elections.withEffect(n)
		}
		l.split.invalidate()
	}
}

// abandonsRequest reports whether event starts a new controller epoch because the operator has
// abandoned a request.
func abandonsRequest(event model.Event) bool {
	term, ok := event.(*model.NewTerm)
	return ok && term.Abandons != ""
}

// startAbandonment adds a single phase for the whole of an event that abandons a request. The event
// is a failover, whose individual steps say nothing about that request. It begins in record number n.
func (l *PhaseLog) startAbandonment(begin *model.Begin, n int, atMillis int64) {
	l.abandoningEvent = begin.Event.Seq
	l.Phases = append(l.Phases, Phase{
		First:         n,
		Last:          n,
		At:            atMillis,
		Effect:        begin,
		Circumstances: Circumstances{znodeChanges: l.znodeChanges},
	})
	l.leaveCurrent()
}

// continuesAbandonment reports whether r belongs to a phase that startAbandonment has added.
func (l *PhaseLog) continuesAbandonment(r *history.Record) bool {
	return l.abandoningEvent != 0 && r.EventSeq == l.abandoningEvent && len(l.Phases) > 0
}
