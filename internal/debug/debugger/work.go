package debugger

import (
	"cmp"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file follows the controller's steps, to know which request it is working on and how far that has come. The
// controller's memory does not show that: a decision is on the stack of its event, and a request to a broker is gone
// once it is sent.

// work is what the controller has done in its current event, and what the operator last stepped through.
type work struct {
	begun   *model.View                   // the controller's memory when the event began; nil between events
	choices []*model.Elect                // of an election that has not been written yet
	elected bool                          // an election has been written
	emptied map[model.TopicPartition]bool // partitions of which a broker has been told to delete a replica

	// These outlast their event while the controller is held, because such a request takes several events.
	topics   []string // that are being deleted
	topicsOf uint64   // the last event that has worked on them
	moves    []model.TopicPartition
	unmoved  *model.View // the controller's memory before those moves
}

// deletion is what has been done to a topic that is queued for deletion.
type deletion struct {
	before      *model.Topic // when its partitions were removed; nil until then
	offsetsGone bool         // a broker has been told to forget it, so the consumers' committed offsets are deleted
	logsGone    bool         // a broker has, or may have, been told to delete its logs
	workedOnIn  uint64       // the last event that has listed it in work.topics
}

// trackWork looks at a step of an event that has been performed, before the engine gets its result.
func (s *Session) trackWork(step model.Step) {
	w := &s.work
	switch step := step.(type) {
	case *model.Begin:
		w.begun = s.opt.Engine.View()
		if moves := s.requestedMoves(step.Event.Event); moves != nil {
			w.topics, w.moves, w.unmoved = nil, moves, w.begun
		}
	case *model.End:
		*w = work{topics: w.topics, topicsOf: w.topicsOf, moves: w.moves, unmoved: w.unmoved}
		if !s.holds() && !s.role.hasPostponedPause() {
			w.topics, w.moves, w.unmoved = nil, nil, nil
		}
	case *model.Elect:
		w.choices = append(w.choices, step)
	case *model.Call:
		if w.choices != nil && step.Writes() {
			w.choices, w.elected = nil, true
		}
	case *model.CloseBatch:
		w.choices = nil // none had a candidate
	case *model.Mark:
		s.trackDeletion(step)
	case *model.Send:
		s.trackRequest(step.Request)
	}
}

func (s *Session) trackDeletion(mark *model.Mark) {
	d, event := s.deletions[mark.Topic], s.opt.Engine.Current()
	switch {
	case mark.Set == model.ToBeDeleted && !mark.On:
		delete(s.deletions, mark.Topic)
		return
	case d == nil:
		d = &deletion{}
		if _, fresh := event.Event.(*model.TopicDeletion); !fresh { // an earlier controller may have begun it
			d.logsGone = mayHaveBegun(s.opt.Engine.View().Topic(mark.Topic))
		}
		s.deletions[mark.Topic] = d
	}
	if mark.Set == model.DeletionStarted && d.before == nil {
		d.before = s.opt.Engine.View().Topic(mark.Topic)
	}
	w := &s.work
	if mark.Set == model.IneligibleForDeletion && mark.On || s.role.isRenewing() {
		return
	}
	if w.topicsOf != event.Seq {
		w.topics, w.topicsOf, w.moves = nil, event.Seq, nil
	}
	if d.workedOnIn != event.Seq {
		w.topics, d.workedOnIn = append(w.topics, mark.Topic), event.Seq
	}
}

// mayHaveBegun reports whether the ISRs of a topic look as they do once its logs are being deleted.
func mayHaveBegun(t *model.Topic) bool {
	for _, p := range t.Partitions() {
		if p.Leadership == nil {
			continue
		}
		if _, begun := state.KeptISR(&p.Leadership.LeaderAndIsr, nil, nil); begun {
			return true
		}
	}
	return false
}

// trackRequest notes what a request makes a broker delete.
func (s *Session) trackRequest(request model.ControlRequest) {
	switch r := request.(type) {
	case *model.UpdateMetadataRequest:
		for i := 0; i < len(r.Entries) && len(s.deletions) > 0; i++ {
			if x := &r.Entries[i]; x.Leadership.Leader == model.LeaderDuringDelete && s.deletions[x.Topic] != nil {
				s.deletions[x.Topic].offsetsGone = true
			}
		}
	case *model.StopReplicaRequest:
		for _, x := range r.Entries {
			switch d := s.deletions[x.Topic]; {
			case !x.Delete:
			case x.LeaderEpoch == model.EpochDuringDelete && d != nil:
				d.logsGone = true
			case s.work.emptied == nil:
				s.work.emptied = map[model.TopicPartition]bool{x.TopicPartition: true}
			default:
				s.work.emptied[x.TopicPartition] = true
			}
		}
	}
}

// election is one that somebody has asked for.
type election struct {
	strategy   model.Strategy
	partitions []model.TopicPartition
	byZnode    bool
}

// requestedElection returns the election that an event asks for, if any.
func (s *Session) requestedElection(event model.Event) (e election, ok bool) {
	switch event := event.(type) {
	case *model.OperatorElection:
		return election{strategy: event.Strategy, partitions: event.Partitions}, true
	case *model.ReplicaLeaderElection:
		e.strategy = model.PreferredStrategy
		if event.Request == nil { // the event also follows the removal of the znode
			z := s.znode(model.PreferredReplicaElectionPath)
			e.partitions, _ = model.DecodePreferredReplicaElection(z.Path, z.Data) // the controller reports an invalid one
			e.byZnode = true
			return e, e.partitions != nil
		}
		if event.Request.Type == model.UncleanElection {
			e.strategy = model.OfflineUncleanStrategy
		}
		if e.partitions = event.Request.Partitions; e.partitions == nil {
			e.partitions = engine.PartitionsOf(s.opt.Engine.View(), model.Subject{})
		}
		return e, true
	}
	return e, false
}

// undecidedElection is requestedElection for an event that has not chosen a leader yet.
func (s *Session) undecidedElection(q model.QueuedEvent) (election, bool) {
	if q.Seq == s.opt.Engine.EventSeq() && (s.work.choices != nil || s.work.elected || isEnd(s.opt.Engine.At())) {
		return election{}, false
	}
	return s.requestedElection(q.Event)
}

func isEnd(step model.Step) bool {
	_, ok := step.(*model.End)
	return ok
}

// requestedMoves returns the partitions that an event asks to reassign, or nil.
func (s *Session) requestedMoves(event model.Event) (list []model.TopicPartition) {
	switch event := event.(type) {
	case *model.ApiPartitionReassignment:
		for _, to := range event.Request.Partitions {
			if !to.Cancel {
				list = append(list, to.TopicPartition)
			}
		}
	case *model.ZkPartitionReassignment:
		z := s.znode(model.ReassignPartitionsPath)
		moves, _ := model.DecodeReassignPartitions(z.Path, z.Data) // the controller reports an invalid one
		for _, move := range moves {
			list = append(list, move.TopicPartition)
		}
	}
	return list
}

// tree returns the cluster's znodes. It is empty if they are not known, as without a screen.
func (s *Session) tree() *znodes.Tree {
	if s.opt.Znodes != nil {
		if t, ok := s.opt.Znodes().(*znodes.Tree); ok {
			return t
		}
	}
	return new(znodes.New())
}

func (s *Session) znode(path string) model.Znode { return s.tree().Znode(path) }

// children returns a znode for the sake of its children. It has none if it is not known.
func (s *Session) children(path string) *znodes.Node {
	return cmp.Or(s.tree().Find(path), &znodes.Node{})
}
