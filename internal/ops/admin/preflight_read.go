package admin

import (
	"fmt"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// readAffected reads the part of the cluster that the preflight copies. That is the plan's own
// topics, and those of pending requests, because the next controller handles all of them together.
// For a plan without topics, it is the whole cluster.
func (a *Administrator) readAffected(p *Plan) (*state.Snapshot, error) {
	requests, err := model.ReadZnodes(a.Planner.Source.Do, "preflight",
		znode.ReassignPartitionsPath, znode.PreferredReplicaElectionPath)
	if err != nil {
		return nil, source.Unknown(err)
	}
	topics := state.RequestedTopics(requests[0], requests[1])
	for _, topic := range p.Topics {
		topics[topic] = true
	}

	isPartial := len(p.Topics) > 0
	extent := source.ControllerZnodes
	if isPartial {
		extent.Topics = func(topic string) bool { return topics[topic] }
	}

	snap := a.Saved
	if snap == nil {
		snap, err = source.ReadSnapshot(a.Ctx, a.Conn, extent)
		if err != nil {
			return nil, err
		}
		if err := source.ReadACLs(a.Ctx, a.Conn, snap); err != nil {
			return nil, err
		}
	}
	if isPartial {
		snap = snap.OnlyTopics(extent.Topics)
	}
	return snap, nil
}

// checkStable returns an UnknownError if a plan depends on znodes that kept changing while they were read.
func checkStable(p *Plan, s *state.Cluster) error {
	unstable := s.UnstablePaths()
	if unstable == nil {
		return nil
	}

	if p.startsControllerTerm() {
		// A new controller leaves a partition alone if it has a leader.
		unstable = unstable.Only(func(ref znode.Ref) bool {
			t := s.View().Topic(ref.Topic)
			return t != nil && !s.View().IsQueued(ref.Topic) && t.PartitionCounts[model.OfflinePartition] > 0
		})
		// Brokers or controllers that come and go may be the very reason for the move.
		if len(unstable) == 1 && unstable.Members() {
			return nil
		}
	} else {
		topics := setOf(p.Topics)
		unstable = unstable.Only(func(ref znode.Ref) bool { return len(topics) == 0 || topics[ref.Topic] })
	}

	if unstable == nil {
		return nil
	}
	return source.Unknown(fmt.Errorf("cannot test the plan to %s: %s; try again", p.What, unstable))
}
