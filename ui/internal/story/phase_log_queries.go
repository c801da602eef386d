package story

import (
	"slices"
	"sort"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/graph"
)

// This file answers questions about a PhaseLog at the point in the history that a frame shows. That
// point is just before record number f.NextRecord(). If f.Past is nil, the frame shows the present, and
// f.PendingStep is the step that the controller will take next, if any.

// PhasesDone returns the number of phases that have ended as of frame f. If f shows the present, the last
// of them may still be extended by later steps.
func (l *PhaseLog) PhasesDone(f *frame.Frame) int {
	done := sort.Search(len(l.Phases), func(i int) bool { return l.Phases[i].Last >= f.NextRecord() })

	// A write enters the history when it is sent, but remains the next step until ZooKeeper responds.
	if done > 0 && f.Past == nil && f.PendingStep != nil && l.Phases[done-1].Effect == f.PendingStep {
		return done - 1
	}
	return done
}

// Around returns the phases just before and just after frame f. Either may be the zero Phase. If f
// falls in the middle of a phase, Around returns the two parts of that phase.
func (l *PhaseLog) Around(f *frame.Frame) (last, next Phase) {
	done := l.PhasesDone(f)
	if done > 0 {
		last = l.Phases[done-1]
	}

	moment := f.NextRecord()
	switch {
	case f.Past == nil:
		return last, l.Upcoming(f)
	case done == len(l.Phases):
		return last, Phase{}
	case l.Phases[done].First >= moment:
		return last, l.Phases[done]
	}

	// The frame falls inside a phase. Splitting it means rereading its records, so cache the halves.
	if l.split.record != moment {
		whole := &l.Phases[done]
		l.split = splitPhase{
			record: moment,
			before: l.partOf(f.History, whole, whole.First, moment-1),
			after:  l.partOf(f.History, whole, moment, whole.Last),
		}
		l.split.after.IsRemainder = true
	}
	return l.split.before, l.split.after
}

// A splitPhase holds the two halves of a phase that a frame falls inside.
type splitPhase struct {
	record        int // the first record of the second half
	before, after Phase
}

// invalidate makes sure that no frame matches p. No phase can be split before record 0.
func (p *splitPhase) invalidate() { p.record = 0 }

// partOf returns the part of a phase from record first through record last. It returns the zero
// Phase if none of those records concerns the phase log's topic.
func (l *PhaseLog) partOf(h history.View, whole *Phase, first, last int) Phase {
	scratch := phaseList{Topic: l.Topic}
	for n := max(first, h.First); n <= last && n < h.End(); n++ {
		scratch.addRecord(h.Record(n), n, 1)

		// The part may start after the write that reordered a partition's replicas. It must still
		// count that partition.
		if scratch.startedAt(n) && whole.Reorders > 0 {
			scratch.current().Reorders = 1
		}
	}
	if scratch.Phases == nil {
		return Phase{}
	}

	part := scratch.Phases[0]
	part.Election = whole.Election
	return part
}

// IsOfEarlierTerm reports whether p took place in an earlier controller epoch.
func (l *PhaseLog) IsOfEarlierTerm(p *Phase) bool { return p.Last < l.epochStartRecord }

// WasPaused reports whether the controller was paused just before the given record or any later one.
func (l *PhaseLog) WasPaused(from int) bool {
	return l.lastPauseRecord > 0 && l.lastPauseRecord >= from
}

// ContinuesAfterWrite reports whether the next step in f continues a phase that has already written to
// ZooKeeper. The receiver must be the phase log of the whole cluster, not of one topic.
func (l *PhaseLog) ContinuesAfterWrite(f *frame.Frame) bool {
	next := &history.Record{Step: f.PendingStep}
	if f.Past != nil {
		next = f.History.Record(f.Past.Record)
	} else {
		next.BeginsPhase = f.History.BeginsPhase(f.PendingStep)
	}

	_, isCall := next.Step.(*model.Call)
	if isCall || !next.IsEffect() || next.BeginsPhase {
		return false
	}

	transition, _ := graph.TransitionOf(next.Step)
	soFar, _ := l.Around(f)
	return soFar.Writes && !transition.Refused && soFar.Reorders == 0
}

// Retries returns the transitions that the step before frame f could not make because of a conflict
// (see Phase.Conflicts), as refusals. It counts only the given topic, or all topics
// if that is "". The receiver must be the phase log of the whole cluster.
func (l *PhaseLog) Retries(f *frame.Frame, topic string) (retries Moves) {
	// A write doesn't say which transition it is for, but the retry that follows it does.
	last, next := l.Around(f)
	if last.Conflicts == nil || !next.Writes || !next.HasTransitions() {
		return Moves{}
	}

	for _, tp := range last.Conflicts {
		if topic == "" || tp.Topic == topic {
			transition := next.FirstMember
			transition.Subject.TopicPartition = tp
			retries.addRefusal(transition, 1)
		}
	}
	return retries
}

// Single returns a phase that consists of record r alone. The record must belong to this phase log and
// be a transition or a change to the deletion queue. Otherwise Single returns the zero Phase.
func (l *PhaseLog) Single(r *history.Record) Phase {
	member, change, ok := memberOf(r)
	if !ok || !l.covers(member.Subject.Topic) {
		return Phase{}
	}

	var p Phase
	p.QueueChange = change
	p.Inferred = r.Inferred
	p.addMember(member, 1)
	return p
}

// LastMember returns the last record in p that is a transition or a change to the deletion queue,
// or nil if there is none. It ignores records that don't belong to this phase log.
func (l *PhaseLog) LastMember(f *frame.Frame, p *Phase) *history.Record {
	if p.Count == 0 {
		return nil
	}
	for n := p.Last; n >= max(p.First, f.History.First); n-- {
		r := f.History.Record(n)
		if member, _, ok := memberOf(r); ok && l.covers(member.Subject.Topic) {
			return r
		}
	}
	return nil
}

// Between returns the phases that made transitions between two points in the history. To specify a
// point, pass the phase that precedes it, which is the first result of Around. If a phase is only
// partly inside the interval, the transitions outside the interval are left out.
func (l *PhaseLog) Between(from, to *Phase) (phases []Phase) {
	if !to.Exists() {
		return nil
	}

	first := sort.Search(len(l.Phases), func(i int) bool { return l.Phases[i].Last >= from.First })
	for i := first; i < len(l.Phases) && l.Phases[i].First <= to.First; i++ {
		p := l.Phases[i]

		// The interval may end inside its last phase. The part before that point is to.
		if p.Last >= to.First {
			p = *to
		}

		// It may also start inside its first phase. The part before that point is from.
		p.Edges = slices.Clone(p.Edges)
		if i == first && p.First <= from.First {
			p.Edges.subtract(from.Edges...)
		}

		if len(p.Edges) > 0 {
			phases = append(phases, p)
		}
	}
	return phases
}
