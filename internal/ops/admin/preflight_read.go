package admin

import (
	"fmt"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// readAffected reads the part of the cluster on which a plan is tested. That is the plan's own topics,
// and those of pending requests, because the next controller handles all of them together. For a plan
// without topics, it is the whole cluster.
func (a *Administrator) readAffected(p *Plan) (*state.Snapshot, error) {
	topics, err := a.readTopicsOfPendingRequests()
	if err != nil {
		return nil, err
	}
	if len(p.Topics) == 0 {
		return a.readWithACLs(source.ControllerZnodes)
	}

	for _, topic := range p.Topics {
		topics[topic] = true
	}
	extent := source.ControllerZnodes
	extent.Topics = func(topic string) bool { return topics[topic] }

	snap, err := a.readWithACLs(extent)
	if err != nil {
		return nil, err
	}
	return snap.OnlyTopics(extent.Topics), nil
}

// readTopicsOfPendingRequests returns the set of topics for which ZooKeeper has a request for a
// reassignment or a preferred election.
func (a *Administrator) readTopicsOfPendingRequests() (map[string]bool, error) {
	requests, err := model.ReadZnodes(a.Planner.Znodes.Do, "preflight",
		znode.ReassignPartitionsPath, znode.PreferredReplicaElectionPath)
	if err != nil {
		return nil, source.Unknown(err)
	}
	reassignment := requests[0]
	election := requests[1]
	return state.RequestedTopics(reassignment, election), nil
}

// readWithACLs reads the znodes in extent, and their ACLs. If kstate is planning from a saved snapshot,
// it returns all of that instead.
func (a *Administrator) readWithACLs(extent source.Extent) (*state.Snapshot, error) {
	if a.SavedSnapshot != nil {
		return a.SavedSnapshot, nil
	}

	snap, err := source.ReadSnapshot(a.Ctx, a.Conn, extent)
	if err != nil {
		return nil, err
	}
	if err := source.ReadACLs(a.Ctx, a.Conn, snap); err != nil {
		return nil, err
	}
	return snap, nil
}

// checkStable returns an UnknownError if a plan depends on znodes that kept changing while they were read.
func checkStable(p *Plan, s *state.Cluster) error {
	if s.UnstablePaths() == nil {
		return nil
	}

	var unstable state.UnstablePaths
	if p.startsControllerTerm() {
		unstable = unstableForFailover(s)
	} else {
		unstable = unstableForTopics(s, p.Topics)
	}
	if unstable == nil {
		return nil
	}
	return source.Unknown(fmt.Errorf("cannot test the plan to %s: %s; try again", p.What, unstable))
}

// unstableForTopics returns the unstable paths that matter to a change of the given topics, or of all
// topics if there are none. The set of brokers always matters.
func unstableForTopics(s *state.Cluster, topics []string) state.UnstablePaths {
	isChanged := setOf(topics)
	return s.UnstablePaths().Only(func(ref znode.Ref) bool { return len(topics) == 0 || isChanged[ref.Topic] })
}

// unstableForFailover returns the unstable paths that matter to a controller failover.
func unstableForFailover(s *state.Cluster) state.UnstablePaths {
	// A new controller leaves a partition alone if it has a leader, or if its topic is being deleted.
	needsElection := func(ref znode.Ref) bool {
		topic := s.View().Topic(ref.Topic)
		if topic == nil || s.View().IsQueued(ref.Topic) {
			return false
		}
		return topic.PartitionCounts[model.OfflinePartition] > 0
	}
	unstable := s.UnstablePaths().Only(needsElection)

	// Brokers or controllers that come and go may be the very reason for the failover, so that alone
	// must not prevent it.
	if onlyMembershipChanged := len(unstable) == 1 && unstable.Members(); onlyMembershipChanged {
		return nil
	}
	return unstable
}
