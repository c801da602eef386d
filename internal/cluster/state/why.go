package state

import (
	"slices"

	"kstate/engine"
	"kstate/model"
)

// Why a partition is not OnlinePartition. There are no other values.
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
	UncleanElectionDisabled = "unclean-election-disabled" // there are live replicas, but none in sync, and unclean election is off
	TopicDeleting           = "topic-deleting"            // the topic has a deletion marker
)

// dependsOnBrokers are the reasons that need to know which brokers are down, and what a
// controller in ZooKeeper mode would do.
var dependsOnBrokers = map[string]bool{NoLiveReplica: true, NoLiveIsrMember: true, LiveIsrNotAssigned: true, NewerControllerEpoch: true,
	ElectableNow: true, UncleanElectionDisabled: true}

// Why returns the reasons why tp is not online, as far as the znodes show them. It returns nil if
// the partition is online, has no assignment or is in an unknown state.
func (s *Cluster) Why(tp model.TopicPartition) []string {
	return slices.DeleteFunc(Why(s.View(), tp, s.UncleanElectionEnabled), func(word string) bool { return s.CannotTell(word, tp.Topic) })
}

// CannotTell reports whether a reason returned by Cluster.Why is uncertain because it depends on
// information that kstate could not read.
func (s *Cluster) CannotTell(word, topic string) bool {
	switch word {
	case UncleanElectionDisabled:
		missing := s.Setting(model.UncleanSetting, topic, s.Controller().ID).Missing
		return s.Pasted() || missing != nil && missing.Path != ""
	case NewerControllerEpoch:
		return s.CheckZnode(model.ControllerEpochPath) != nil
	case ElectableNow:
		return s.CheckZnode(model.DeleteTopicPath(topic)) != nil
	}
	return false
}

// Why is like Cluster.Why but accepts any view, including a controller's in-memory state. In the
// controller's state, a replica is not live if its broker is shutting down or its log directory has
// failed. The callback reports whether unclean.leader.election.enable is set for a topic.
func Why(v *model.View, tp model.TopicPartition, unclean func(topic string) bool) []string {
	p := v.Partition(tp)
	if p == nil || p.Assignment == nil || p.State == model.OnlinePartition || p.IsUnknown() || p.IsUnseen() {
		return nil
	}
	var why []string
	say := func(on bool, word string) {
		if on && (v.ShowsWhoIsDown() || !dependsOnBrokers[word]) {
			why = append(why, word)
		}
	}
	live := func(id int32) bool { return v.IsReplicaOnline(id, tp, false) }
	elected := engine.Preview(v, model.NoIBP, model.OfflineStrategy, []model.TopicPartition{tp}, func(topic string) (bool, error) { return unclean(topic), nil })[0]
	candidate := func(ok func(c model.Candidate) bool) bool { return slices.ContainsFunc(elected.Verdict.Candidates, ok) }
	liveReplica := candidate(func(c model.Candidate) bool { return c.Online })

	l, assigned := p.Leadership, len(p.Assignment.Replicas) > 0
	say(l == nil && p.Unreadable == "", NoStateZnode)
	say(l == nil && p.Unreadable != "", StateZnodeUnparsable)
	say(l != nil && l.Leader == model.NoLeader, LeaderNone)
	say(l != nil && l.Leader != model.NoLeader && !live(l.Leader), LeaderNotLive)
	say(!assigned, AssignmentEmpty)
	say(assigned && !liveReplica, NoLiveReplica)
	if l != nil {
		liveISR := slices.ContainsFunc(l.ISR, live)
		say(len(l.ISR) == 0, IsrEmpty)
		say(len(l.ISR) > 0 && !liveISR, NoLiveIsrMember)
		say(liveISR && !candidate(func(c model.Candidate) bool { return c.Electable() }), LiveIsrNotAssigned)
		say(l.ControllerEpoch > v.Epoch, NewerControllerEpoch)
		say(elected.Error == model.ErrNone && !elected.Verdict.Unclean, ElectableNow)
		say(!liveISR && liveReplica && !unclean(tp.Topic), UncleanElectionDisabled)
	}
	say(v.IsQueued(tp.Topic), TopicDeleting)
	return why
}

// UncleanElectionEnabled reports whether the current controller would allow an unclean election for
// topic. See Settings.AllowsUnclean.
func (s *Cluster) UncleanElectionEnabled(topic string) bool {
	return s.Settings().AllowsUnclean(topic, s.Controller().ID)
}

// data returns the content of the znode at path, or nil if the Cluster doesn't store it.
func (s *Cluster) data(path string) []byte {
	z, _ := s.Znode(path)
	return z.Data
}

// IneligibleReasons returns the reasons why a marked topic can't be deleted yet, as far as the
// znodes show them. The znodes alone don't reveal failed log directories.
func (s *Cluster) IneligibleReasons(topic string) []model.IneligibleReason {
	if te := s.entry(topic); te != nil {
		return s.ineligible(te)
	}
	return nil
}

func (s *Cluster) ineligible(te *topic) []model.IneligibleReason {
	if !te.marked || !te.exists {
		return nil
	}
	if on, _ := s.DeletionSwitch(); !on {
		return []model.IneligibleReason{model.DeleteTopicDisabled} // Kafka removes the marker without any further check
	}
	var reasons []model.IneligibleReason
	t := s.cluster.Topic(te.name)
	if t.ReplicaCounts[model.OfflineReplica] > 0 {
		reasons = append(reasons, model.OfflineReplicas)
	}
	if t.Reassigning > 0 {
		reasons = append(reasons, model.ReassignmentInProgress)
	}
	return reasons
}

// UnreadablePartition is the state of a partition whose state znode exists, but can't be
// read or is not valid. If the znode is not even a JSON object, the state is NewPartition
// instead, because Kafka ignores such a znode.
const UnreadablePartition = "unreadable"

// UnknownState is the state of a partition or replica under a KRaft controller, if ZooKeeper does
// not show it.
const UnknownState = "unknown"

// PartitionStateName returns the name of p's state as shown in kstate's output.
func PartitionStateName(p *model.Partition) string {
	switch {
	case p.IsUnknown():
		return UnknownState
	case p.State == model.NoPartitionState:
		return UnreadablePartition
	}
	return p.State.String()
}
