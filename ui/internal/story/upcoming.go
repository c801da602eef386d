package story

import (
	"cmp"
	"slices"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// batch is what the records say of the last batch of requests. It tells what the rest of a phase is going to do.
type batch struct {
	open   *model.OpenBatch // that of a state machine, while it collects; otherwise nil
	openAt int              // its record
	taken  int              // transitions since then
	unsent Requests         // once it is closed
}

func (b *batch) note(r *model.Record, n int) {
	if r.Aside != 0 {
		return
	}
	switch s := r.Step.(type) {
	case *model.OpenBatch:
		*b = batch{openAt: n}
		if s.Target != "" {
			b.open = s
		}
	case *model.CloseBatch:
		*b = batch{unsent: Requests{model.LeaderAndIsrKind: s.LeaderAndIsr, model.UpdateMetadataKind: s.UpdateMetadata, model.StopReplicaKind: s.StopReplica}}
	case *model.Send:
		b.unsent[s.Request.Kind()]--
	case *model.End:
		*b = batch{}
	}
	if r.IsTransition() {
		b.taken++
	}
}

// Upcoming is the phase that begins or goes on with the next step of the present.
func (s *Story) Upcoming(f *model.Frame) Phase {
	next := &model.Record{Step: f.At}
	t, moves := graph.TransitionOf(f.At)
	call, writes := f.At.(*model.Call)
	switch {
	case !next.IsEffect():
		return s.Single(next)
	case isReorder(f.At):
		return s.ofCluster(Phase{Effect: call, Writes: true, Reorders: 1 + reordersAfter(f, call.Intent.First)})
	case s.current().Reorders > 0 && !f.History.BeginsPhase(f.At):
		return s.ofCluster(Phase{Effect: f.At, Writes: true, Rest: true, Reorders: 1 + reordersAfter(f, s.reordering)})
	case s.election.isNext(f):
		return s.ofCluster(s.election.upcoming(f))
	case t.Refused && !f.History.BeginsPhase(f.At) && s.current().Election != nil:
		return s.ofCluster(s.election.rest(f))
	case t.Refused:
		return s.Single(next)
	case (moves || writes) && s.batch.open != nil && s.batch.openAt >= f.History.First:
		return s.restOfBatch(f)
	case moves:
		return s.Single(next)
	case writes && f.Cluster().IsQueued(call.DeletedTopic()) && s.follows(call.DeletedTopic()):
		p := Phase{Kind: phaseKind{Deleted: true}, Effect: call, Writes: true}
		p.add(topicMember(call.DeletedTopic()))
		return p
	}
	p := Phase{Effect: f.At, Writes: writes, Reported: s.reported}
	if send, ok := f.At.(*model.Send); ok {
		for kind, n := range s.batch.unsent {
			p.Requests[kind] = max(n, 0)
		}
		p.Requests[send.Request.Kind()] = max(p.Requests[send.Request.Kind()], 1) // before 2.6, a broker may get two StopReplica
	}
	return s.ofCluster(p)
}

// isReorder reports whether a step changes the order of a partition's replicas, and nothing else.
func isReorder(s model.Step) bool {
	call, ok := s.(*model.Call)
	return ok && call.Intent != nil && call.Intent.Is != nil && onlyOrderDiffers(*call.Intent.Was, *call.Intent.Is)
}

func onlyOrderDiffers(was, is model.ReplicaAssignment) bool {
	return !was.IsBeingReassigned() && !is.IsBeingReassigned() && !slices.Equal(was.Replicas, is.Replicas)
}

// reordersAfter counts the reorders that the running event makes right after that of a partition. The controller goes
// through a request in sorted order, and a client may have asked for other moves as well.
func reordersAfter(f *model.Frame, tp model.TopicPartition) (n int) {
	if f.Event == nil {
		return 0
	}
	asked, ok := f.Event.Event.(*model.ApiPartitionReassignment)
	if !ok {
		return 0
	}
	byName := func(a, b model.ReassignmentTarget) int { return a.Compare(b.TopicPartition) }
	for _, move := range slices.SortedFunc(slices.Values(asked.Request.Partitions), byName) {
		was := f.Cluster().Assignment(move.TopicPartition)
		switch {
		case move.Compare(tp) <= 0, f.Cluster().IsQueued(move.Topic):
		case onlyOrderDiffers(was, was.ReassignTo(move.Target)):
			n++
		default:
			return n
		}
	}
	return n
}

// ofCluster leaves a phase to the story of the whole cluster, because it may be about any topic.
func (s *Story) ofCluster(p Phase) Phase {
	if s.Topic != "" {
		return Phase{}
	}
	return p
}

// restOfBatch is the members of the open batch that have not moved yet. The batch names them, unless they are too
// many: then only their number is known.
func (s *Story) restOfBatch(f *model.Frame) Phase {
	open := s.batch.open
	states := graph.Of(open.Machine).States
	to := states[slices.IndexFunc(states, func(x graph.State) bool { return x.String() == open.Target })]
	next, moves := graph.TransitionOf(f.At)
	groups := open.Groups
	if to.Partition == model.OnlinePartition && len(groups) > 0 {
		if moves && next.From.Partition != model.NewPartition && s.election != nil {
			return s.ofCluster(s.election.rest(f))
		}
		groups = groups[:1] // the new ones; an election follows for the others
	}
	var named []model.Replica
	total := 0
	for _, g := range groups {
		named, total = append(named, g.First...), total+g.Total
	}
	member := func(r model.Replica) graph.Transition {
		return graph.Transition{Edge: graph.Edge{From: stateBefore(f.Cluster(), r), To: to}, Subject: r, Reason: open.Reason}
	}
	if len(named) == 0 {
		return s.Single(&model.Record{Step: f.At})
	}
	p := Phase{Writes: !moves}
	if !moves {
		p.Effect, next = f.At, member(named[0])
	}
	if len(named) < total {
		p.Member, p.Count, p.Edges = next, max(1, total-s.batch.taken), []EdgeCount{{Edge: next.Edge}}
		p.Writes = p.Writes || mayLeaveISR(f.Cluster(), next)
		return p
	}
	moved := map[model.Replica]bool{}
	for n := s.batch.openAt; n < f.History.End(); n++ {
		if x, ok := graph.TransitionOf(f.History.Record(n).Step); ok {
			moved[x.Subject] = true
		}
	}
	if moves {
		named = slices.Insert(named, 0, next.Subject)
	}
	for _, r := range named {
		switch {
		case moved[r]:
			continue
		case s.follows(r.Topic):
			p.add(member(r))
		default:
			p.Others++
		}
		moved[r] = true
		if r.Broker != next.Subject.Broker && mayLeaveISR(f.Cluster(), member(r)) { // each broker has a write of its own
			p.Writes = true
		}
	}
	if p.Count == 0 {
		return Phase{}
	}
	return p
}

// mayLeaveISR reports whether a transition may write a smaller ISR. A repeated request to shut down takes replicas
// offline that are offline already, and have left it.
func mayLeaveISR(v *model.View, t graph.Transition) bool {
	inISR := slices.Contains(v.Partition(t.Subject.TopicPartition).ISR(), t.Subject.Broker)
	return t.To.Replica == model.OfflineReplica && (t.From.Replica != model.OfflineReplica || inISR)
}

// stateBefore is the state that a partition or replica leaves at its next transition. As in Kafka, one
// without a state counts as NonExistent.
func stateBefore(v *model.View, r model.Replica) graph.State {
	if r.Broker == model.NoBroker {
		return graph.OfPartitions(cmp.Or(v.PartitionState(r.TopicPartition), model.NonExistentPartition))
	}
	return graph.OfReplicas(cmp.Or(v.ReplicaState(r), model.NonExistentReplica))
}
