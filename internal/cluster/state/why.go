package state

import (
	"slices"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// The reasons why a partition is not in the state OnlinePartition. Why returns no other values.
const (
	NoStateZnode            = "no-state-znode"            // there is no state znode
	StateZnodeUnparsable    = "state-znode-unparsable"    // it exists but can't be read
	AssignmentEmpty         = "assignment-empty"          // the replica list is []
	NoLiveReplica           = "no-live-replica"           // there are replicas, but none on a live broker
	LeaderNone              = "leader-none"               // the state znode has leader -1
	LeaderNotLive           = "leader-not-live"           // the leader in the state znode is not live
	IsrEmpty                = "isr-empty"                 // isr is []
	NoLiveIsrMember         = "no-live-isr-member"        // isr is not empty, but none of its members is live
	LiveIsrNotAssigned      = "live-isr-not-assigned"     // isr has live members, but none of them is assigned
	NewerControllerEpoch    = "newer-controller-epoch"    // written with a higher epoch than /controller_epoch
	ElectableNow            = "electable-now"             // a controller could elect an in-sync replica now
	UncleanElectionDisabled = "unclean-election-disabled" // only out-of-sync replicas are live, and none may be elected
	TopicDeleting           = "topic-deleting"            // the topic has a deletion marker
)

// dependsOnBrokers is the set of reasons that can be given only if kstate knows which brokers are
// down and what a controller in ZooKeeper mode would do.
var dependsOnBrokers = map[string]bool{
	NoLiveReplica:           true,
	NoLiveIsrMember:         true,
	LiveIsrNotAssigned:      true,
	NewerControllerEpoch:    true,
	ElectableNow:            true,
	UncleanElectionDisabled: true,
}

// Why returns the reasons why tp is not online, as far as the znodes show them. It returns nil if
// the partition is online, has no assignment or is in an unknown state.
func (s *Cluster) Why(tp model.TopicPartition) []string {
	reasons := Why(s.View(), tp, s.UncleanElectionEnabled)
	return slices.DeleteFunc(reasons, func(reason string) bool { return s.CannotTell(reason, tp.Topic) })
}

// CannotTell reports whether a reason returned by Cluster.Why is uncertain because it depends on
// information that kstate could not read.
func (s *Cluster) CannotTell(reason, topic string) bool {
	switch reason {
	case UncleanElectionDisabled:
		missing := s.Setting(model.UncleanSetting, topic, s.Controller().ID).Missing
		configIsUnreadable := missing != nil && missing.Path != ""
		return s.Pasted() || configIsUnreadable
	case NewerControllerEpoch:
		return s.CheckZnode(znode.ControllerEpochPath) != nil
	case ElectableNow:
		// The controller elects no leader if the topic is marked for deletion.
		return s.CheckZnode(znode.DeleteTopicPath(topic)) != nil
	}
	return false
}

// Why is like Cluster.Why but accepts any view, including a controller's in-memory state. In the
// controller's state, a replica is not live if its broker is shutting down or its log directory has
// failed. The callback reports whether unclean.leader.election.enable is set for a topic.
func Why(v *model.View, tp model.TopicPartition, uncleanEnabled func(topic string) bool) []string {
	p := v.Partition(tp)
	if p == nil || p.Assignment == nil || p.State == model.OnlinePartition || p.IsUnknown() || p.ReadFailed() {
		return nil
	}

	var reasons []string
	addIf := func(applies bool, reason string) {
		if applies && (v.ShowsWhoIsDown() || !dependsOnBrokers[reason]) {
			reasons = append(reasons, reason)
		}
	}
	isLive := func(id int32) bool { return v.IsReplicaOnline(id, tp, false) }

	// The state znode and its leader.
	state := p.Leadership
	addIf(state == nil && p.Unreadable == "", NoStateZnode)
	addIf(state == nil && p.Unreadable != "", StateZnodeUnparsable)
	addIf(state != nil && state.Leader == model.NoLeader, LeaderNone)
	addIf(state != nil && state.Leader != model.NoLeader && !isLive(state.Leader), LeaderNotLive)

	// The assigned replicas, which are the candidates in an election.
	election := previewOfflineElection(v, tp, uncleanEnabled)
	candidates := election.Verdict.Candidates
	isAssigned := len(p.Assignment.Replicas) > 0
	hasLiveReplica := slices.ContainsFunc(candidates, func(c model.Candidate) bool { return c.Online })
	addIf(!isAssigned, AssignmentEmpty)
	addIf(isAssigned && !hasLiveReplica, NoLiveReplica)

	// The ISR, and what an election would do with it.
	if state != nil {
		hasLiveISRMember := slices.ContainsFunc(state.ISR, isLive)
		hasElectable := slices.ContainsFunc(candidates, func(c model.Candidate) bool { return c.Electable() })
		addIf(len(state.ISR) == 0, IsrEmpty)
		addIf(len(state.ISR) > 0 && !hasLiveISRMember, NoLiveIsrMember)
		addIf(hasLiveISRMember && !hasElectable, LiveIsrNotAssigned)
		addIf(state.ControllerEpoch > v.Epoch, NewerControllerEpoch)
		addIf(election.Error == model.ErrNone && !election.Verdict.Unclean, ElectableNow)
		addIf(!hasLiveISRMember && hasLiveReplica && !uncleanEnabled(tp.Topic), UncleanElectionDisabled)
	}

	addIf(v.IsQueued(tp.Topic), TopicDeleting)
	return reasons
}

// previewOfflineElection predicts the result of the election that a controller runs when tp is offline.
func previewOfflineElection(
	v *model.View, tp model.TopicPartition, uncleanEnabled func(topic string) bool,
) model.PreviewResult {
	uncleanAllowed := func(topic string) (bool, error) { return uncleanEnabled(topic), nil }
	return engine.Preview(v, model.NoIBP, model.OfflineStrategy, []model.TopicPartition{tp}, uncleanAllowed)[0]
}

// UncleanElectionEnabled reports whether the current controller would allow an unclean election for
// topic. See Settings.AllowsUnclean.
func (s *Cluster) UncleanElectionEnabled(topic string) bool {
	return s.Settings().AllowsUnclean(topic, s.Controller().ID)
}
