package story

import (
	"slices"

	"kstate/model"
)

// A Story is the sequence of phases for one topic or for the whole cluster. A phase is a group of
// history records that do one piece of work, such as taking a set of replicas offline. Its members
// are the partitions, replicas or topics that it acts on.
//
// A Story is built incrementally, so only new records are processed for each frame. Each record
// that changes something either extends the current phase or starts a new one. A new phase is kept
// out of Phases until one of its records concerns the story's topic, which may never happen.
type Story struct {
	Topic string // empty for the whole cluster
	From  int    // number of the first record that the story may include

	// What has been read so far. A record number is 0 if there has been no such record.
	nextRecord       int // the first record that hasn't been read
	lastMemberRecord int // the last record that added a member from the story's topic
	znodeChanges     int // how many records report a znode change that kstate observed
	lastPauseRecord  int // the last record before which the controller was paused
	epochStartRecord int // the last record that started a new controller epoch

	Phases []Phase // oldest first

	// The current phase.
	currentOpen   bool  // further records may join it
	currentListed bool  // it is the last element of Phases
	unlisted      Phase // holds it while currentListed is false
	awaitsResult  bool  // its last write had no result yet when it was read
	writeRecord   int   // the record of that write

	isrReportStarted bool      // the running event handles a leader's ISR report and has no phase yet
	abandoningEvent  uint64    // sequence number of the last event if it abandoned a request, or 0
	newestElection   *Election // nil if there has been none

	// Around caches the two halves of the phase that it last had to split.
	beforeSplit, afterSplit Phase
	splitRecord             int // the first record of afterSplit; 0 if nothing is cached

	// Upcoming caches the phase that it read from the last forecast.
	upcoming         Phase
	upcomingForecast *model.Forecast
}

// update reads the new records in h, and forgets the phases whose records the history has dropped.
// The caller must update elections first.
func (s *Story) update(h model.HistoryView, elections *electionLog) {
	// ZooKeeper may have responded since the last frame to a write that has already been read.
	if s.awaitsResult && s.writeRecord >= h.First && s.writeRecord < h.End() {
		s.takeResult(h.Record(s.writeRecord))
	}

	for n := max(s.nextRecord, s.From, h.First); n < h.End(); n++ {
		s.readRecord(h.Record(n), n, elections)
	}
	s.nextRecord = max(s.nextRecord, h.End())
	s.newestElection = elections.newest()

	for len(s.Phases) > 0 && s.Phases[0].Last < h.First {
		s.Phases = s.Phases[1:]
	}
	if len(s.Phases) == 0 && s.currentListed {
		s.leaveCurrent()
	}
}

// readRecord updates the story with r, which is record number n.
func (s *Story) readRecord(r *model.Record, n int, elections *electionLog) {
	if r.Step == nil && r.ChangesZnodes() {
		s.znodeChanges++
	}
	if begin, ok := r.Step.(*model.Begin); ok {
		s.isrReportStarted = begin.Event.Event.State() == model.StateIsrChange
	}
	if startsEpoch(r) {
		s.epochStartRecord = n
	}
	if r.Stop {
		s.lastPauseRecord = n
	}

	// An ISR report that the debugger ran through without pausing gets no phase. If a pause
	// interrupts the report, its remaining steps must not join the phase before it.
	if r.Passed {
		s.isrReportStarted = false
		s.currentOpen = false
		return
	}

	handled := s.addToAbandonment(r, n)
	if handled {
		return
	}
	startedPhase := s.addToPhase(r, n, 1)
	if startedPhase {
		s.current().Election = elections.withEffect(n)
	}
}

// startsEpoch reports whether r raises the controller epoch, or shows that another controller has.
func startsEpoch(r *model.Record) bool {
	if seen, ok := r.Input.(*model.ZnodeSeen); ok {
		return seen.Path == model.ControllerEpochPath
	}
	setsEpoch := func(op model.Op) bool { return op.Kind == model.OpSet && op.Path == model.ControllerEpochPath }
	call, ok := r.Step.(*model.Call)
	return ok && slices.ContainsFunc(call.Ops, setsEpoch)
}

// addToAbandonment handles r, which is record number n, if it belongs to an event that abandons a
// request. It reports whether it did so.
//
// When the operator abandons a request, kstate starts a new controller epoch. The steps of that
// failover say nothing about the request, so the cluster's story shows them as a single phase.
func (s *Story) addToAbandonment(r *model.Record, n int) bool {
	if begin, ok := r.Step.(*model.Begin); ok && s.Topic == "" {
		if term, ok := begin.Event.Event.(*model.NewTerm); ok && term.Abandons != "" {
			s.abandoningEvent = begin.Event.Seq
			s.Phases = append(s.Phases, Phase{First: n, Last: n, At: r.At, Effect: begin, Circumstances: Circumstances{znodeChanges: s.znodeChanges}})
			s.leaveCurrent()
			return true
		}
		s.abandoningEvent = 0
	}

	if s.abandoningEvent == 0 || r.EventSeq != s.abandoningEvent || len(s.Phases) == 0 {
		return false
	}
	s.Phases[len(s.Phases)-1].Last = n
	s.splitRecord = 0
	return true
}

// addToPhase adds r, which is record number n, to the current phase or to a new one. It reports
// whether it started a new one. It ignores a record that changes nothing, such as a read.
//
// A transition is counted the given number of times, because one record in a forecast may stand for
// several similar transitions.
func (s *Story) addToPhase(r *model.Record, n, times int) (startedPhase bool) {
	member, change, isMember := memberOf(r)
	if !isMember && !r.IsEffect() {
		return false
	}

	// Reordering a partition's replicas isn't meant to elect a leader, so a transition that is
	// refused along the way doesn't count as a failure.
	if member.Refused && !r.BeginsPhase && s.current().Reorders > 0 {
		isMember = false
	}

	startedPhase = !s.currentOpen || r.BeginsPhase || (isMember && !s.current().accepts(member.Subject.Topic, change))
	if startedPhase {
		s.startPhase(n)
	}
	p := s.current()
	p.Last = n
	p.At = r.At
	s.splitRecord = 0

	concernsTopic := s.Topic == ""
	switch step := r.Step.(type) {
	case *model.Call:
		s.addWrite(r, n)
		concernsTopic = concernsTopic || step.DeletedTopic() == s.Topic
	case *model.Send:
		p.Requests[step.Request.Kind()]++
	}

	switch {
	case isMember && s.covers(member.Subject.Topic):
		p.QueueChange = change
		p.Inferred = p.Inferred || r.Inferred
		p.addMember(member, times)
		s.lastMemberRecord = n
		concernsTopic = true
	case isMember:
		p.QueueChange = change
		p.Others += times
	case startedPhase:
		p.Effect = r.Step
		p.Inferred = r.Inferred
	}

	if concernsTopic && !s.currentListed {
		s.Phases = append(s.Phases, *p)
		s.currentListed = true
	}
	return startedPhase
}

// addWrite adds the ZooKeeper write in r, which is record number n, to the current phase.
func (s *Story) addWrite(r *model.Record, n int) {
	p := s.current()
	p.Writes = true
	if isReorder(r.Step) {
		p.Reorders++
	}

	s.awaitsResult = true
	s.writeRecord = n
	s.takeResult(r)
}

// takeResult copies the result of a write into the current phase, if ZooKeeper has responded.
func (s *Story) takeResult(write *model.Record) {
	if write.Result == nil {
		return
	}
	p := s.current()
	p.Failure = firstFailure(write.Result)
	p.Conflicts = conflictsOf(write)
	s.awaitsResult = false
}

// current returns the phase that is being built.
func (s *Story) current() *Phase {
	if s.currentListed {
		return &s.Phases[len(s.Phases)-1]
	}
	return &s.unlisted
}

// startPhase replaces the current phase with an empty one that starts at record n.
func (s *Story) startPhase(n int) {
	s.leaveCurrent()
	s.unlisted = Phase{First: n, Circumstances: Circumstances{FollowsISRReport: s.isrReportStarted, znodeChanges: s.znodeChanges}}
	s.currentOpen = true
	s.isrReportStarted = false
}

// leaveCurrent stops adding to the current phase, and stops waiting for the result of its write.
func (s *Story) leaveCurrent() {
	s.currentOpen = false
	s.currentListed = false
	s.awaitsResult = false
}

// covers reports whether the story includes the given topic.
func (s *Story) covers(topic string) bool { return s.Topic == "" || s.Topic == topic }
