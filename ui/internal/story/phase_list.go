package story

import (
	"kstate/model"
	"kstate/model/history"
)

// A phaseList groups records into phases, for one topic or for the whole cluster.
//
// Each record that changes something either extends the current phase or starts a new one. A new
// phase is kept out of Phases until one of its records concerns the list's topic, which may never happen.
type phaseList struct {
	Topic  string  // empty for the whole cluster
	Phases []Phase // oldest first

	state    phaseState // of the current phase
	unlisted Phase      // holds the current phase until it is listed

	lastWrite        phaseWrite // of the current phase
	lastMemberRecord int        // the last record that added a member from the list's topic; 0 if none has

	// The circumstances in which the next phase starts.
	isrReportStarted bool // the running event handles a leader's ISR report and has no phase yet
	znodeChanges     int  // how many znode changes kstate has observed
}

// A phaseState says how far the current phase of a phaseList has got. A phase starts out open and
// unlisted. It can be listed while it is open, and closed at any time.
type phaseState struct {
	open   bool // further records may join it
	listed bool // it is the last element of Phases
}

// A phaseWrite identifies a ZooKeeper write, whose result may arrive after its record has been read.
type phaseWrite struct {
	record       int
	awaitsResult bool
}

// current returns the phase that is being built.
func (l *phaseList) current() *Phase {
	if l.state.listed {
		return &l.Phases[len(l.Phases)-1]
	}
	return &l.unlisted
}

// covers reports whether the list includes the given topic.
func (l *phaseList) covers(topic string) bool { return l.Topic == "" || l.Topic == topic }

// startedAt reports whether the current phase is open and record n is its first.
func (l *phaseList) startedAt(n int) bool { return l.state.open && l.current().First == n }

// addRecord adds r, which is record number n, to the current phase or to a new one. It ignores a
// record that changes nothing, such as a read.
//
// A transition is counted the given number of times, because one record in a forecast may stand for
// several similar transitions.
func (l *phaseList) addRecord(r *history.Record, n, times int) {
	member, change, isMember := memberOf(r)
	if !isMember && !r.IsEffect() {
		return
	}

	// Reordering a partition's replicas isn't meant to elect a leader, so a transition that is
	// refused along the way doesn't count as a failure.
	if member.Refused && !r.BeginsPhase && l.current().Reorders > 0 {
		isMember = false
	}

	// Find the phase that the record belongs to.
	continuesPhase := l.state.open && !r.BeginsPhase
	if !continuesPhase || (isMember && !l.current().accepts(member.Subject.Topic, change)) {
		l.startPhase(n)
		if !isMember {
			l.unlisted.Effect = r.Step
			l.unlisted.Inferred = r.Inferred
		}
	}

	p := l.current()
	p.Last = n
	p.At = r.At

	// Add what the record does.
	switch step := r.Step.(type) {
	case *model.Call:
		l.addWrite(r, n)
	case *model.Send:
		p.Requests[step.Request.Kind()]++
	}
	if isMember {
		p.QueueChange = change
	}

	isOwnMember := isMember && l.covers(member.Subject.Topic)
	if isOwnMember {
		p.Inferred = p.Inferred || r.Inferred
		p.addMember(member, times)
		l.lastMemberRecord = n
	} else if isMember {
		p.Others += times
	}

	// List the phase as soon as it concerns the topic.
	if !l.state.listed && (l.Topic == "" || isOwnMember || deletesZnodesOf(r.Step, l.Topic)) {
		l.Phases = append(l.Phases, *p)
		l.state.listed = true
	}
}

// deletesZnodesOf reports whether step is a ZooKeeper call that deletes znodes of topic.
func deletesZnodesOf(step model.Step, topic string) bool {
	call, ok := step.(*model.Call)
	return ok && history.TopicDeletedIn(call) == topic
}

// startPhase replaces the current phase with an empty one that starts at record n.
func (l *phaseList) startPhase(n int) {
	l.leaveCurrent()
	l.state.open = true
	l.unlisted = Phase{
		First:         n,
		Circumstances: Circumstances{FollowsISRReport: l.isrReportStarted, znodeChanges: l.znodeChanges},
	}
	l.isrReportStarted = false
}

// leaveCurrent stops adding to the current phase, and stops waiting for the result of its write.
func (l *phaseList) leaveCurrent() {
	l.state = phaseState{}
	l.lastWrite = phaseWrite{}
}

// addWrite adds the ZooKeeper write in r, which is record number n, to the current phase.
func (l *phaseList) addWrite(r *history.Record, n int) {
	p := l.current()
	p.Writes = true
	if isReorder(r.Step) {
		p.Reorders++
	}

	l.lastWrite = phaseWrite{record: n, awaitsResult: true}
	l.takeResult(r)
}

// takeLateResult looks in h for the result of a write that had none when its record was added.
func (l *phaseList) takeLateResult(h history.View) {
	write := l.lastWrite
	if write.awaitsResult && write.record >= h.First && write.record < h.End() {
		l.takeResult(h.Record(write.record))
	}
}

// takeResult copies the result of a write into the current phase, if ZooKeeper has responded.
func (l *phaseList) takeResult(write *history.Record) {
	if write.Result == nil {
		return
	}
	p := l.current()
	p.Failure = failureOfWrite(write)
	p.Conflicts = conflictsOf(write)
	l.lastWrite.awaitsResult = false
}

// forgetBefore removes the phases that ended before record n.
func (l *phaseList) forgetBefore(n int) {
	for len(l.Phases) > 0 && l.Phases[0].Last < n {
		l.Phases = l.Phases[1:]
	}
	if len(l.Phases) == 0 && l.state.listed {
		l.leaveCurrent()
	}
}
