package story

import (
	"cmp"
	"slices"
	"sort"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// Phase is some records that do the same, one after the other: transitions to one state in one event, or
// topics that enter or leave the deletion queue.
type Phase struct {
	First, Last int   // its records
	At          int64 // of the last one, ms since 1970
	Kind        phaseKind
	Member      graph.Transition // the first one; without an edge if topics are queued or deleted
	Count       int
	Edges       []EdgeCount // none if they were refused
	Brokers     []int32     // of replicas, sorted; nil if not known
	Topic       string      // empty if there are several
	Inferred    bool
	Aside       bool // it is not about the topic that is followed, so its sentence says about which
}

type EdgeCount struct {
	graph.Edge
	N int
}

// phaseKind tells one phase from the next.
type phaseKind struct {
	model.Phase
	Queued, Deleted bool
}

// memberOf is what a record adds to a phase. ok is false if it is part of none.
func memberOf(r *model.Record) (t graph.Transition, kind phaseKind, ok bool) {
	t, ok = graph.TransitionOf(r.Step)
	if ok {
		return t, phaseKind{Phase: r.Phase()}, true
	}
	mark, ok := r.Step.(*model.Mark)
	if !ok || mark.Set != model.ToBeDeleted {
		return t, kind, false
	}
	t.Subject = model.Replica{TopicPartition: model.TP(mark.Topic, 0), Broker: model.NoBroker}
	return t, phaseKind{Queued: mark.On, Deleted: !mark.On}, true
}

// Moves tells that its members are partitions or replicas, not topics.
func (p *Phase) Moves() bool { return p.Member.Edge != graph.Edge{} }

// add counts a member.
func (p *Phase) add(t graph.Transition) {
	p.Count++
	if p.Count == 1 {
		p.Member, p.Topic = t, t.Subject.Topic
	} else if p.Topic != t.Subject.Topic {
		p.Topic = ""
	}
	if at, found := slices.BinarySearch(p.Brokers, t.Subject.Broker); !found && t.Subject.Broker != model.NoBroker {
		p.Brokers = slices.Insert(p.Brokers, at, t.Subject.Broker)
	}
	if t.Refused || t.Edge == (graph.Edge{}) {
		return
	}
	i := slices.IndexFunc(p.Edges, func(x EdgeCount) bool { return x.Edge == t.Edge })
	if i < 0 {
		i, p.Edges = len(p.Edges), append(p.Edges, EdgeCount{Edge: t.Edge})
	}
	p.Edges[i].N++
}

// Story is the phases of one topic, or of the whole cluster. It reads each record once, so a frame costs
// no more than the records that are new in it.
type Story struct {
	Topic   string
	From    int // it leaves out the records before
	read    int // how many records
	changed int // the last one that is in a phase
	Phases  []Phase

	batch   *model.OpenBatch // the last one of a state machine
	batchAt int              // its record
	taken   int              // transitions since then

	split  [2]Phase // the parts of one before and from a record
	splits int      // that record
}

// update reads the new records, and forgets the phases whose records are gone.
func (s *Story) update(h model.HistoryView) {
	for n := max(s.read, s.From, h.First); n < h.End(); n++ {
		s.note(h.Record(n), n)
	}
	s.read = max(s.read, h.End())
	for len(s.Phases) > 0 && s.Phases[0].Last < h.First {
		s.Phases = s.Phases[1:]
	}
}

func (s *Story) note(r *model.Record, n int) {
	if batch, ok := r.Step.(*model.OpenBatch); ok && batch.Target != "" {
		s.batch, s.batchAt, s.taken = batch, n, 0
	}
	t, kind, ok := memberOf(r)
	if r.IsTransition() {
		s.taken++
	}
	if !ok || !s.follows(t.Subject.Topic) {
		return
	}
	if last := len(s.Phases) - 1; last < 0 || s.Phases[last].Kind != kind {
		s.Phases = append(s.Phases, Phase{First: n, Kind: kind})
	}
	p := &s.Phases[len(s.Phases)-1]
	p.Last, p.At, p.Inferred = n, r.At, p.Inferred || r.Inferred
	p.add(t)
	s.changed, s.splits = n, 0
}

func (s *Story) follows(topic string) bool { return s.Topic == "" || s.Topic == topic }

// part is the phase of some records that are all of one; its count is 0 if they have none.
func (s *Story) part(h model.HistoryView, first, last int) Phase {
	part := Story{Topic: s.Topic}
	for n := max(first, h.First); n <= last && n < h.End(); n++ {
		part.note(h.Record(n), n)
	}
	if part.Phases == nil {
		return Phase{}
	}
	return part.Phases[0]
}

// Done is how many phases have ended before the moment of a frame. In the present, the last one may go on.
func (s *Story) Done(f *model.Frame) int {
	return sort.Search(len(s.Phases), func(i int) bool { return s.Phases[i].Last >= f.Moment() })
}

// Around is what has happened last, and what happens next. Their count is 0 if there is nothing. A moment
// in the middle of a phase divides it.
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
		s.splits, s.split = n, [2]Phase{s.part(f.History, s.Phases[i].First, n-1), s.part(f.History, n, s.Phases[i].Last)}
	}
	return s.split[0], s.split[1]
}

// Upcoming is the phase that begins or goes on with the next step. Its batch names the members, unless
// they are too many: then only their number is known.
func (s *Story) Upcoming(f *model.Frame) Phase {
	p := s.Single(&model.Record{Step: f.At})
	t, ok := graph.TransitionOf(f.At)
	if !ok || t.Refused || s.batch == nil || s.batch.Target != t.To.String() || s.batchAt < f.History.First {
		return p
	}
	var named []model.Replica
	for _, g := range s.batch.Groups {
		named = append(named, g.First...)
	}
	if len(named) < s.batch.Subjects {
		return Phase{Member: t, Count: max(1, s.batch.Subjects-s.taken), Edges: []EdgeCount{{Edge: t.Edge}}}
	}
	moved := map[model.Replica]bool{t.Subject: true}
	for n := s.batchAt; n < f.History.End(); n++ {
		if x, ok := graph.TransitionOf(f.History.Record(n).Step); ok {
			moved[x.Subject] = true
		}
	}
	for _, r := range named {
		if !moved[r] && s.follows(r.Topic) {
			moved[r] = true
			p.add(graph.Transition{Edge: graph.Edge{From: stateBefore(f.Cluster(), r), To: t.To}, Subject: r})
		}
	}
	return p
}

// Single is the phase of just one record.
func (s *Story) Single(r *model.Record) Phase {
	t, kind, ok := memberOf(r)
	if !ok || !s.follows(t.Subject.Topic) {
		return Phase{}
	}
	p := Phase{Kind: kind, Inferred: r.Inferred}
	p.add(t)
	return p
}

// stateBefore is the state that a partition or replica leaves at its next transition. As in Kafka, one
// without a state counts as NonExistent.
func stateBefore(v *model.View, r model.Replica) graph.State {
	if r.Broker == model.NoBroker {
		return graph.OfPartitions(cmp.Or(v.PartitionState(r.TopicPartition), model.NonExistentPartition))
	}
	return graph.OfReplicas(cmp.Or(v.ReplicaState(r), model.NonExistentReplica))
}
