package story

import (
	"slices"
	"sort"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// This file answers questions about a Story at the point in the history that a frame shows. That
// point is just before record number f.Moment(). If f.Past is nil, the frame shows the present, and
// f.At is the step that the controller will take next, if any.

// PhasesDone returns the number of phases that have ended as of frame f. If f shows the present, the last
// of them may still be extended by later steps.
func (s *Story) PhasesDone(f *model.Frame) int {
	done := sort.Search(len(s.Phases), func(i int) bool { return s.Phases[i].Last >= f.Moment() })

	// A write enters the history when it is sent, but remains the next step until ZooKeeper responds.
	if done > 0 && f.Past == nil && f.At != nil && s.Phases[done-1].Effect == f.At {
		return done - 1
	}
	return done
}

// Around returns the phases just before and just after frame f. Either may be the zero Phase. If f
// falls in the middle of a phase, Around returns the two parts of that phase.
func (s *Story) Around(f *model.Frame) (last, next Phase) {
	done := s.PhasesDone(f)
	if done > 0 {
		last = s.Phases[done-1]
	}

	moment := f.Moment()
	switch {
	case f.Past == nil:
		return last, s.Upcoming(f)
	case done == len(s.Phases):
		return last, Phase{}
	case s.Phases[done].First >= moment:
		return last, s.Phases[done]
	}

	// The frame falls inside a phase. Splitting it means rereading its records, so cache the halves.
	if s.split.record != moment {
		whole := &s.Phases[done]
		s.split = splitPhase{
			record: moment,
			before: s.partOf(f.History, whole, whole.First, moment-1),
			after:  s.partOf(f.History, whole, moment, whole.Last),
		}
		s.split.after.IsRemainder = true
	}
	return s.split.before, s.split.after
}

// A splitPhase holds the two halves of a phase that a frame falls inside.
type splitPhase struct {
	record        int // the first record of the second half
	before, after Phase
}

// invalidate makes sure that no frame matches p. No phase can be split before record 0.
func (p *splitPhase) invalidate() { p.record = 0 }

// partOf returns the part of a phase from record first through record last. It returns the zero
// Phase if none of those records concerns the story's topic.
func (s *Story) partOf(h model.HistoryView, whole *Phase, first, last int) Phase {
	scratch := phaseList{Topic: s.Topic}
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
func (s *Story) IsOfEarlierTerm(p *Phase) bool { return p.Last < s.epochStartRecord }

// WasPaused reports whether the controller was paused just before the given record or any later one.
func (s *Story) WasPaused(from int) bool { return s.lastPauseRecord > 0 && s.lastPauseRecord >= from }

// ContinuesAfterWrite reports whether the next step in f continues a phase that has already written to
// ZooKeeper. The receiver must be the story of the whole cluster, not of one topic.
func (s *Story) ContinuesAfterWrite(f *model.Frame) bool {
	next := &model.Record{Step: f.At}
	if f.Past != nil {
		next = f.History.Record(f.Past.Record)
	} else {
		next.BeginsPhase = f.History.BeginsPhase(f.At)
	}

	_, isCall := next.Step.(*model.Call)
	if isCall || !next.IsEffect() || next.BeginsPhase {
		return false
	}

	transition, _ := graph.TransitionOf(next.Step)
	soFar, _ := s.Around(f)
	return soFar.Writes && !transition.Refused && soFar.Reorders == 0
}

// Retries returns the transitions that the step before frame f could not make because of a conflict
// (see Phase.Conflicts), as refusals. It counts only the given topic, or all topics
// if that is "". The receiver must be the story of the whole cluster.
func (s *Story) Retries(f *model.Frame, topic string) (retries Moves) {
	// A write doesn't say which transition it is for, but the retry that follows it does.
	last, next := s.Around(f)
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

// Single returns a phase that consists of record r alone. The record must belong to this story and
// be a transition or a change to the deletion queue. Otherwise Single returns the zero Phase.
func (s *Story) Single(r *model.Record) Phase {
	member, change, ok := memberOf(r)
	if !ok || !s.covers(member.Subject.Topic) {
		return Phase{}
	}

	var p Phase
	p.QueueChange = change
	p.Inferred = r.Inferred
	p.addMember(member, 1)
	return p
}

// LastMember returns the last record in p that is a transition or a change to the deletion queue,
// or nil if there is none. It ignores records that don't belong to this story.
func (s *Story) LastMember(f *model.Frame, p *Phase) *model.Record {
	if p.Count == 0 {
		return nil
	}
	for n := p.Last; n >= max(p.First, f.History.First); n-- {
		r := f.History.Record(n)
		if member, _, ok := memberOf(r); ok && s.covers(member.Subject.Topic) {
			return r
		}
	}
	return nil
}

// Between returns the phases that made transitions between two points in the history. To specify a
// point, pass the phase that precedes it, which is the first result of Around. If a phase is only
// partly inside the interval, the transitions outside the interval are left out.
func (s *Story) Between(from, to *Phase) (phases []Phase) {
	if !to.Exists() {
		return nil
	}

	first := sort.Search(len(s.Phases), func(i int) bool { return s.Phases[i].Last >= from.First })
	for i := first; i < len(s.Phases) && s.Phases[i].First <= to.First; i++ {
		p := s.Phases[i]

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
