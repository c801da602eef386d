package story

import (
	"slices"
	"sort"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// A Story is the sequence of phases for one topic or for the whole cluster. It is built
// incrementally, so only new records are processed for each frame.
type Story struct {
	Topic   string
	From    int // it leaves out the records before
	read    int // how many records
	changed int // the last one that is a member of a phase
	seen    int // changes of znodes among them
	stopped int // the last one before which the controller was paused; 0 if there is none
	term    int // the last one at which a new controller took over; 0 if there is none
	Phases  []Phase

	// The phase of the last records joins Phases when one of them is about the topic.
	begun    bool
	listed   bool
	unlisted Phase
	awaited  *int // the record of its write, until that has a result

	reported   bool      // the event under way is a leader's report of its ISRs, and has had no phase yet
	abandoning uint64    // the last event that has abandoned a request
	election   *Election // the newest one; may be nil

	split  [2]Phase // the parts of one before and from a record
	splits int      // that record

	upcoming Phase
	forecast *model.Forecast // from which it was read
}

// update reads the new records, and forgets the phases whose records are gone. The elections have read them before.
func (s *Story) update(h model.HistoryView, elections *electionLog) {
	s.takeResult(h)
	for n := max(s.read, s.From, h.First); n < h.End(); n++ {
		r := h.Record(n)
		if r.Step == nil && r.ChangesZnodes() {
			s.seen++
		}
		if begin, ok := r.Step.(*model.Begin); ok {
			s.reported = begin.Event.Event.State() == model.StateIsrChange
		}
		if beginsTerm(r) {
			s.term = n
		}
		if r.Stop {
			s.stopped = n
		}
		if r.Passed {
			s.reported = false
			s.begun = false // if a pause interrupts the report, its rest must not join the phase before
		}
		if r.Passed || s.noteAbandonment(r, n) {
			continue
		}
		if s.note(r, n, 1) {
			s.current().Election = elections.withEffect(n)
		}
	}
	s.read, s.election = max(s.read, h.End()), elections.newest()
	for len(s.Phases) > 0 && s.Phases[0].Last < h.First {
		s.Phases = s.Phases[1:]
	}
	if len(s.Phases) == 0 && s.listed {
		s.begun, s.listed, s.awaited = false, false, nil
	}
}

// beginsTerm reports whether a record raises the controller epoch, or shows that another controller has.
func beginsTerm(r *model.Record) bool {
	if seen, ok := r.Input.(*model.ZnodeSeen); ok {
		return seen.Path == model.ControllerEpochPath
	}
	setsEpoch := func(op model.Op) bool { return op.Kind == model.OpSet && op.Path == model.ControllerEpochPath }
	call, ok := r.Step.(*model.Call)
	return ok && slices.ContainsFunc(call.Ops, setsEpoch)
}

// IsOfEarlierTerm reports whether p took place in an earlier controller epoch.
func (s *Story) IsOfEarlierTerm(p *Phase) bool { return p.Last < s.term }

// noteAbandonment makes one phase of the event that abandons a request, and reports whether a record is a part of that.
// Its steps are those of a new controller, which say nothing of the request.
func (s *Story) noteAbandonment(r *model.Record, n int) bool {
	if begin, ok := r.Step.(*model.Begin); ok && s.Topic == "" {
		if term, ok := begin.Event.Event.(*model.NewTerm); ok && term.Abandons != "" {
			s.abandoning = begin.Event.Seq
			s.Phases = append(s.Phases, Phase{First: n, Last: n, At: r.At, Effect: begin, seen: s.seen})
			s.begun = false
			s.listed = false
			s.awaited = nil
			return true
		}
		s.abandoning = 0
	}
	if s.abandoning == 0 || r.EventSeq != s.abandoning || len(s.Phases) == 0 {
		return false
	}
	s.Phases[len(s.Phases)-1].Last = n
	s.splits = 0
	return true
}

// current is the phase of the last records.
func (s *Story) current() *Phase {
	if s.listed {
		return &s.Phases[len(s.Phases)-1]
	}
	return &s.unlisted
}

// note adds a record to the current phase, and tells whether it has begun a new one for it. A transition of a
// forecast may count several times.
func (s *Story) note(r *model.Record, n, times int) (begins bool) {
	t, kind, isMember := memberOf(r)
	if !isMember && !r.IsEffect() {
		return false
	}
	if t.Refused && !r.BeginsPhase && s.current().Reorders > 0 { // a reorder is not meant to elect anybody
		isMember = false
	}
	begins = !s.begun || r.BeginsPhase || (isMember && !s.current().accepts(t.Subject.Topic, kind))
	if begins {
		s.begun, s.listed, s.awaited = true, false, nil
		s.unlisted = Phase{First: n, Reported: s.reported, seen: s.seen}
		s.reported = false
	}
	p, about := s.current(), s.Topic == ""
	p.Last, p.At = n, r.At
	switch step := r.Step.(type) {
	case *model.Call:
		about = about || step.DeletedTopic() == s.Topic
		p.Writes, s.awaited = true, new(n)
		s.noteResult(r)
		if isReorder(step) {
			p.Reorders++
		}
	case *model.Send:
		p.Requests[step.Request.Kind()]++
	}
	switch {
	case !isMember && begins:
		p.Effect, p.Inferred = r.Step, r.Inferred
	case !isMember:
	case s.follows(t.Subject.Topic):
		p.Kind, p.Inferred = kind, p.Inferred || r.Inferred
		p.add(t, times)
		s.changed, about = n, true
	default:
		p.Kind = kind
		p.Others += times
	}
	if about && !s.listed {
		s.Phases, s.listed = append(s.Phases, *p), true
	}
	s.splits = 0
	return begins
}

// accepts tells whether a member belongs to the phase, unless the history says that it begins another.
func (p *Phase) accepts(topic string, kind phaseKind) bool {
	if call, ok := p.Effect.(*model.Call); ok && kind.Deleted {
		return call.DeletedTopic() == topic
	}
	return kind == p.Kind
}

// takeResult looks for the result of a write that had none in the last frame.
func (s *Story) takeResult(h model.HistoryView) {
	if s.awaited != nil && *s.awaited >= h.First && *s.awaited < h.End() {
		s.noteResult(h.Record(*s.awaited))
	}
}

func (s *Story) noteResult(write *model.Record) {
	if write.Result != nil {
		s.current().Failure = firstFailure(write.Result)
		s.current().Conflicts = conflictsOf(write)
		s.awaited = nil
	}
}

// conflictsOf returns the partitions whose state znode a write could not set because its version had changed.
func conflictsOf(write *model.Record) []model.TopicPartition {
	call, ok := write.Step.(*model.Call)
	if !ok {
		return nil
	}

	var conflicts []model.TopicPartition
	for i, result := range write.Result.Ops {
		// If the check of the controller epoch has failed, the controller resigns instead of retrying.
		if result.Check != model.CodeOK || result.Code != model.CodeBadVersion {
			continue
		}
		if ref := model.ParsePath(call.Ops[i].Path); ref.Kind == model.PartitionStateZnode {
			conflicts = append(conflicts, ref.TopicPartition())
		}
	}
	return conflicts
}

// Retries returns the transitions that the step before frame f could not make because of a conflict (see
// Phase.Conflicts), as the refusals of a Phase. It counts only the given topic, or all topics if that is "". The
// receiver must be the story of the whole cluster.
func (s *Story) Retries(f *model.Frame, topic string) (retries Phase) {
	// A write doesn't say which transition it is for, but the retry that follows it does.
	last, next := s.Around(f)
	if last.Conflicts == nil || !next.Writes || !next.Moves() {
		return retries
	}

	for _, tp := range last.Conflicts {
		if topic == "" || tp.Topic == topic {
			t := next.Member
			t.Subject.TopicPartition = tp
			retries.addRefusal(t, 1)
		}
	}
	return retries
}

// firstFailure returns the code of a call's first operation that has failed, or model.CodeOK.
func firstFailure(r *model.Result) model.Code {
	for op := range r.Ops {
		if code := failureOf(r, op); code != model.CodeOK {
			return code
		}
	}
	return r.Code
}

func (s *Story) follows(topic string) bool { return s.Topic == "" || s.Topic == topic }

// part is some records of a phase; it does not exist if none of them is about the topic.
func (s *Story) part(h model.HistoryView, of *Phase, first, last int) Phase {
	part := Story{Topic: s.Topic}
	for n := max(first, h.First); n <= last && n < h.End(); n++ {
		r := h.Record(n)
		if part.note(r, n, 1) && of.Reorders > 0 {
			part.current().Reorders = 1 // also if that partition's reorder has begun before
		}
	}
	if part.Phases == nil {
		return Phase{}
	}
	part.Phases[0].Election = of.Election
	return part.Phases[0]
}

// Done returns the number of phases that have ended as of frame f. If f shows the present, the last
// of them may still be extended by later steps.
func (s *Story) Done(f *model.Frame) int {
	done := sort.Search(len(s.Phases), func(i int) bool { return s.Phases[i].Last >= f.Moment() })
	if done > 0 && f.Past == nil && f.At != nil && s.Phases[done-1].Effect == f.At { // ZooKeeper has not answered yet
		return done - 1
	}
	return done
}

// Around returns the phases just before and just after frame f. Either may be the zero Phase. If f
// falls in the middle of a phase, Around returns the two parts of that phase.
func (s *Story) Around(f *model.Frame) (last, next Phase) {
	i, n := s.Done(f), f.Moment()
	if i > 0 {
		last = s.Phases[i-1]
	}
	switch {
	case f.Past == nil:
		return last, s.Upcoming(f)
	case i == len(s.Phases):
		return last, next
	case s.Phases[i].First >= n:
		return last, s.Phases[i]
	case s.splits != n:
		p := &s.Phases[i]
		s.splits, s.split = n, [2]Phase{s.part(f.History, p, p.First, n-1), s.part(f.History, p, n, p.Last)}
		s.split[1].Rest = true
	}
	return s.split[0], s.split[1]
}

// WasPaused reports whether the controller was paused just before the given record or any later one.
func (s *Story) WasPaused(from int) bool { return s.stopped > 0 && s.stopped >= from }

// Written reports whether the next step in f continues a phase that has already written to
// ZooKeeper. The receiver must be the story of the whole cluster, not of one topic.
func (s *Story) Written(f *model.Frame) bool {
	next := &model.Record{Step: f.At}
	if f.Past != nil {
		next = f.History.Record(f.Past.Record)
	} else {
		next.BeginsPhase = f.History.BeginsPhase(f.At)
	}
	if _, writes := next.Step.(*model.Call); writes || !next.IsEffect() || next.BeginsPhase {
		return false
	}
	t, _ := graph.TransitionOf(next.Step)
	sofar, _ := s.Around(f)
	return sofar.Writes && !t.Refused && sofar.Reorders == 0
}

// Single returns a phase that consists of record r alone. The record must belong to this story and
// be a transition or a change to the deletion queue. Otherwise Single returns the zero Phase.
func (s *Story) Single(r *model.Record) Phase {
	t, kind, ok := memberOf(r)
	if !ok || !s.follows(t.Subject.Topic) {
		return Phase{}
	}
	p := Phase{Kind: kind, Inferred: r.Inferred}
	p.add(t, 1)
	return p
}

// LastMember returns the last record in p that is a transition or a change to the deletion queue,
// or nil if there is none. It ignores records that don't belong to this story.
func (s *Story) LastMember(f *model.Frame, p *Phase) *model.Record {
	for n := p.Last; p.Count > 0 && n >= max(p.First, f.History.First); n-- {
		if t, _, ok := memberOf(f.History.Record(n)); ok && s.follows(t.Subject.Topic) {
			return f.History.Record(n)
		}
	}
	return nil
}

// Between returns the phases that made transitions between two points in the history. To specify a
// point, pass the phase that precedes it, which is the first result of Around. If a phase is only
// partly inside the interval, the transitions outside the interval are left out.
func (s *Story) Between(from, to *Phase) (list []Phase) {
	first := sort.Search(len(s.Phases), func(i int) bool { return s.Phases[i].Last >= from.First })
	for i := first; i < len(s.Phases) && to.Exists() && s.Phases[i].First <= to.First; i++ {
		p := s.Phases[i]
		if p.Last >= to.First {
			p = *to
		}
		p.Edges = slices.Clone(p.Edges)
		if i == first && p.First <= from.First {
			p.AddEdges(from.Edges, -1)
		}
		if len(p.Edges) > 0 {
			list = append(list, p)
		}
	}
	return list
}
