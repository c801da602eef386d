package story

import (
	"sort"

	"kstate/model"
	"kstate/model/history"
)

// An electionLog scans the history incrementally and groups its records into Elections.
//
// An election starts with a series of decisions (model.Elect), one for each partition. Its effects
// follow: the ZooKeeper write, the state transitions and the requests to brokers. It ends when the
// controller moves on to another round of decisions, phase of work, batch or event.
type electionLog struct {
	nextRecord int         // the first record that hasn't been read
	elections  []*Election // oldest first
}

// update reads the new records in h, and forgets old elections whose records h has dropped. The
// caller must update jobs first.
func (l *electionLog) update(h history.View, jobs *jobLog) {
	// If the history has dropped records that were never read, an election that starts with the first
	// step after the gap may have lost some of its decisions.
	afterGap := h.First > l.nextRecord

	for n := max(l.nextRecord, h.First); n < h.End(); n++ {
		l.readRecord(h, n, jobs)
		if e := l.newest(); e != nil && e.firstRecord == n {
			e.Partial = afterGap
			e.Incidental = isPartOfReorder(e, jobs.at(n)) && e.elected == 0
		}
		if afterGap && h.Record(n).Step != nil {
			afterGap = false
		}
	}
	l.nextRecord = max(l.nextRecord, h.End())

	if e := l.newest(); e != nil {
		e.takeResult(h)
	}

	for len(l.elections) > 1 && l.elections[1].firstRecord <= h.First {
		l.elections[0] = nil // let it be garbage collected
		l.elections = l.elections[1:]
	}
}

// isPartOfReorder reports whether Kafka ran election e only because job, which may be nil,
// was reordering replicas. The election that is meant to change the leaders comes later.
func isPartOfReorder(e *Election, job *Job) bool {
	return job != nil && job.Kind == MovesLeaders && e.Strategy == model.ReassignStrategy
}

// newest returns the latest election, or nil if there is none.
func (l *electionLog) newest() *Election {
	if len(l.elections) == 0 {
		return nil
	}
	return l.elections[len(l.elections)-1]
}

// at returns the last election that started at or before record n, or nil.
func (l *electionLog) at(n int) *Election {
	started := sort.Search(len(l.elections), func(i int) bool { return l.elections[i].firstRecord > n })
	if started == 0 {
		return nil
	}
	return l.elections[started-1]
}

// withEffect returns the election whose effects include record n, or nil.
func (l *electionLog) withEffect(n int) *Election {
	if e := l.at(n); e != nil && e.firstEffectRecord <= n && n <= e.lastEffectRecord {
		return e
	}
	return nil
}

// ongoing returns the election that can still take records, or nil if there is none.
func (l *electionLog) ongoing() *Election {
	if e := l.newest(); e != nil && !e.ended {
		return e
	}
	return nil
}

// endOngoing ends the ongoing election, if there is one.
func (l *electionLog) endOngoing() {
	if e := l.ongoing(); e != nil {
		e.ended = true
	}
}

// start ends the ongoing election and adds a new one that starts at record n. The new election is a
// retry if the ongoing one had version conflicts in its write.
func (l *electionLog) start(n int, strategy model.Strategy) *Election {
	previous := l.ongoing()
	e := &Election{
		Strategy:         strategy,
		Gains:            map[int32]int{},
		Retry:            previous != nil && previous.Conflicts > 0,
		electionProgress: progressFrom(n),
	}

	l.endOngoing()
	l.elections = append(l.elections, e)
	return e
}

// readRecord updates the log with record n.
func (l *electionLog) readRecord(h history.View, n int, jobs *jobLog) {
	r := h.Record(n)
	if _, dropped := r.Input.(*model.StepDropped); dropped {
		l.endOngoing()
	}

	// Skip inputs, and the steps of admin requests that run outside the event queue.
	if r.Step == nil || r.AdminRequestID != 0 {
		return
	}

	// Look for the result of the last write first, because it determines whether a retry follows.
	if e := l.newest(); e != nil {
		e.takeResult(h)
	}

	switch step := r.Step.(type) {
	case *model.Elect:
		e := l.ongoing()
		if e == nil || e.hasEffects() {
			e = l.start(n, step.Verdict.Strategy)
		}
		e.Inferred = e.Inferred || r.Inferred
		choice := e.addDecision(step)

		// A job lists only its first partitions, so don't search it for all of a large election.
		if job := jobs.at(n); job != nil && e.Count() <= maxRunRecords {
			job.linkElection(e, choice)
		}
	case *model.OpenBatch, *model.Begin, *model.End:
		l.endOngoing()
	default:
		if r.IsEffect() {
			l.readEffect(r, n)
		}
	}
}

// readEffect adds r, which is record number n, to the election that it is an effect of, if any.
func (l *electionLog) readEffect(r *history.Record, n int) {
	if e := l.ongoing(); e != nil && e.hasEffects() && r.BeginsPhase {
		l.endOngoing()
	}

	// A history built from Kafka's logs has no decisions. There, an election shows only in the
	// transitions that give an existing partition a leader.
	move, isMove := r.Step.(*model.MovePartition)
	showsNewLeader := isMove && move.Leadership != nil &&
		move.To == model.OnlinePartition && move.From != model.NewPartition

	e := l.ongoing()
	if e == nil {
		if !showsNewLeader {
			return
		}
		const unknownStrategy = 0
		e = l.start(n, unknownStrategy)
		e.outcomeOnly = true
	}

	e.firstEffectRecord = min(e.firstEffectRecord, n)
	e.lastEffectRecord = n
	if r.Inferred && r.IsTransition() {
		e.Inferred = true
	}
	switch r.Step.(type) {
	case *model.Call:
		e.writeRecord = n
	case *model.Send:
		e.sentRequests = true
	}

	if e.outcomeOnly && showsNewLeader {
		outcome := &move.Leadership.LeaderAndIsr
		e.addDecision(&model.Elect{
			TopicPartition: move.TopicPartition,
			Verdict:        model.Verdict{Leader: outcome.Leader, New: outcome},
		})
	}
}
