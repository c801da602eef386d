package admin

import (
	"fmt"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/model"
)

// readAffected reads the part of the cluster that a change concerns: its own topics, and those of
// requests that wait, because the next controller handles all of them together.
func (a *Administrator) readAffected(p *Plan) (f *state.Snapshot, err error) {
	requests, err := model.ReadZnodes(a.Planner.Source.Do, "preflight", model.ReassignPartitionsPath, model.PreferredReplicaElectionPath)
	if err != nil {
		return nil, source.Unknown(err)
	}
	topics := state.RequestedTopics(requests[0], requests[1])
	for _, topic := range p.Topics {
		topics[topic] = true
	}
	whole, extent := len(p.Topics) == 0, source.ControllerZnodes
	if !whole {
		extent.Topics = func(topic string) bool { return topics[topic] }
	}
	if f = a.Saved; f == nil {
		if f, err = source.ReadSnapshot(a.Ctx, a.Conn, extent); err == nil {
			err = source.ReadACLs(a.Ctx, a.Conn, f)
		}
	}
	if err != nil || whole {
		return f, err
	}
	return f.OnlyTopics(extent.Topics), nil
}

// checkStable is an UnknownError if a plan depends on znodes that kept changing while they were read.
func checkStable(p *Plan, s *state.Cluster) error {
	if s.UnstablePaths() == nil {
		return nil
	}
	topics := setOf(p.Topics)
	changing := s.UnstablePaths().Only(func(ref model.ZnodeRef) bool {
		if !p.movesController() {
			return len(topics) == 0 || topics[ref.Topic]
		}
		t := s.View().Topic(ref.Topic) // a new controller leaves alone what has a leader
		return t != nil && !s.View().IsQueued(ref.Topic) && t.PartitionCounts[model.OfflinePartition] > 0
	})
	if changing == nil || p.movesController() && len(changing) == 1 && changing.Members() { // that may be why it is moved
		return nil
	}
	return source.Unknown(fmt.Errorf("cannot test the plan to %s: %s; try again", p.What, changing))
}
