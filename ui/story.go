package ui

import (
	"cmp"
	"slices"
	"sort"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// phase is some records that do the same, one after the other: transitions to one state in one event, or
// topics that enter or leave the deletion queue.
type phase struct {
	first, last int   // its records
	at          int64 // of the last one, ms since 1970
	kind        phaseKind
	member      graph.Transition // the first one; without an edge if topics are queued or deleted
	count       int
	edges       []edgeCount // none if they were refused
	brokers     []int32     // of replicas, sorted; nil if not known
	topic       string      // empty if there are several
	inferred    bool
	aside       bool // it is not about the topic that is followed, so its sentence says about which
}

type edgeCount struct {
	graph.Edge
	n int
}

// phaseKind tells one phase from the next.
type phaseKind struct {
	model.Phase
	queued, deleted bool
}

// memberOf is what a record adds to a phase. ok is false if it is part of none.
func memberOf(r *model.Record) (t graph.Transition, kind phaseKind, ok bool) {
	if t, ok = graph.TransitionOf(r.Step); ok {
		return t, phaseKind{Phase: r.Phase()}, true
	}
	mark, ok := r.Step.(*model.Mark)
	if !ok || mark.Set != model.ToBeDeleted {
		return t, kind, false
	}
	t.Subject = model.Replica{TopicPartition: model.TP(mark.Topic, 0), Broker: model.NoBroker}
	return t, phaseKind{queued: mark.On, deleted: !mark.On}, true
}

// moves tells that its members are partitions or replicas, not topics.
func (p *phase) moves() bool { return p.member.Edge != graph.Edge{} }

// add counts a member.
func (p *phase) add(t graph.Transition) {
	if p.count++; p.count == 1 {
		p.member, p.topic = t, t.Subject.Topic
	} else if p.topic != t.Subject.Topic {
		p.topic = ""
	}
	if at, found := slices.BinarySearch(p.brokers, t.Subject.Broker); !found && t.Subject.Broker != model.NoBroker {
		p.brokers = slices.Insert(p.brokers, at, t.Subject.Broker)
	}
	if t.Refused || t.Edge == (graph.Edge{}) {
		return
	}
	i := slices.IndexFunc(p.edges, func(x edgeCount) bool { return x.Edge == t.Edge })
	if i < 0 {
		i, p.edges = len(p.edges), append(p.edges, edgeCount{Edge: t.Edge})
	}
	p.edges[i].n++
}

// story is the phases of one topic, or of the whole cluster. It reads each record once, so a frame costs
// no more than the records that are new in it.
type story struct {
	topic   string
	read    int // how many records
	changed int // the last one that is in a phase
	phases  []phase

	batch   *model.OpenBatch // the last one of a state machine
	batchAt int              // its record
	taken   int              // transitions since then

	split  [2]phase // the parts of one before and from a record
	splits int      // that record
}

// update reads the new records, and forgets the phases whose records are gone.
func (s *story) update(h model.HistoryView) {
	for n := max(s.read, h.First); n < h.End(); n++ {
		s.note(h.Record(n), n)
	}
	s.read = max(s.read, h.End())
	for len(s.phases) > 0 && s.phases[0].last < h.First {
		s.phases = s.phases[1:]
	}
}

func (s *story) note(r *model.Record, n int) {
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
	if last := len(s.phases) - 1; last < 0 || s.phases[last].kind != kind {
		s.phases = append(s.phases, phase{first: n, kind: kind})
	}
	p := &s.phases[len(s.phases)-1]
	p.last, p.at, p.inferred = n, r.At, p.inferred || r.Inferred
	p.add(t)
	s.changed, s.splits = n, 0
}

func (s *story) follows(topic string) bool { return s.topic == "" || s.topic == topic }

// part is the phase of some records that are all of one; its count is 0 if they have none.
func (s *story) part(h model.HistoryView, first, last int) phase {
	part := story{topic: s.topic}
	for n := max(first, h.First); n <= last && n < h.End(); n++ {
		part.note(h.Record(n), n)
	}
	if part.phases == nil {
		return phase{}
	}
	return part.phases[0]
}

// done is how many phases have ended before the moment of a frame. In the present, the last one may go on.
func (s *story) done(f *model.Frame) int {
	return sort.Search(len(s.phases), func(i int) bool { return s.phases[i].last >= f.Moment() })
}

// around is what has happened last, and what happens next. Their count is 0 if there is nothing. A moment
// in the middle of a phase divides it.
func (s *story) around(f *model.Frame) (last, next phase) {
	i, n := s.done(f), f.Moment()
	if i > 0 {
		last = s.phases[i-1]
	}
	switch {
	case f.Past == nil:
		return last, s.upcoming(f)
	case i == len(s.phases):
		return last, next
	case s.phases[i].first >= n:
		return last, s.phases[i]
	case s.splits != n:
		s.splits, s.split = n, [2]phase{s.part(f.History, s.phases[i].first, n-1), s.part(f.History, n, s.phases[i].last)}
	}
	return s.split[0], s.split[1]
}

// upcoming is the phase that begins or goes on with the next step. Its batch names the members, unless
// they are too many: then only their number is known.
func (s *story) upcoming(f *model.Frame) phase {
	p := s.single(&model.Record{Step: f.At})
	t, ok := graph.TransitionOf(f.At)
	if !ok || t.Refused || s.batch == nil || s.batch.Target != t.To.String() || s.batchAt < f.History.First {
		return p
	}
	var named []model.Replica
	for _, g := range s.batch.Groups {
		named = append(named, g.First...)
	}
	if len(named) < s.batch.Subjects {
		return phase{member: t, count: max(1, s.batch.Subjects-s.taken), edges: []edgeCount{{Edge: t.Edge}}}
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

// single is the phase of just one record.
func (s *story) single(r *model.Record) phase {
	t, kind, ok := memberOf(r)
	if !ok || !s.follows(t.Subject.Topic) {
		return phase{}
	}
	p := phase{kind: kind, inferred: r.Inferred}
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
