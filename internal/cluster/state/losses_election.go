package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// UncleanElection reports whether the znode change z proves that an unclean election took place. It
// must be called before z is applied. A new leader from outside the old ISR is not enough, because
// kstate may have missed the update that added it to the ISR.
func (s *Cluster) UncleanElection(z *model.Znode) (loss Loss, proven bool) {
	ref := znode.ParsePath(z.Path)
	if ref.Kind != znode.PartitionStateKind {
		return loss, false
	}
	tp := ref.TopicPartition()
	before := s.cluster.Leadership(tp)
	if before == nil || len(before.ISR) == 0 {
		return loss, false
	}

	// The change must elect a leader from outside the old ISR.
	decoded, _ := decodeState(z) // Apply reports any error
	after := decoded.leadership
	isElection := after != nil && after.Leader >= 0 && after.LeaderEpoch > before.LeaderEpoch
	if !isElection || slices.Contains(before.ISR, after.Leader) {
		return loss, false
	}

	// An unclean election leaves the new leader alone in the ISR. In contrast, abandoning a topic
	// deletion restores the former ISR under a new controller epoch, minus the brokers that have gone.
	isNextWrite := after.PartitionEpoch == before.PartitionEpoch+1
	keepsISR := len(model.Without(before.ISR, after.ISR)) == 0
	restoresISR := before.Leader == model.NoLeader && len(after.ISR) > 1 &&
		after.ControllerEpoch > before.ControllerEpoch
	if isNextWrite && (keepsISR || restoresISR) {
		return loss, false
	}

	loss = Loss{
		TopicPartition: tp,
		At:             z.Stat.Mtime,
		Leader:         after.Leader,
		Holders:        before.ISR,
		topicCzxid:     s.TopicCzxid(tp.Topic),
		leaderEpoch:    after.LeaderEpoch,
	}

	// The new leader can't have joined the ISR unseen if kstate missed no write, or if there was no
	// leader in between to add it. Kafka also marks an uncleanly elected leader as recovering.
	hadNoLeaderBetween := before.Leader == model.NoLeader && after.LeaderEpoch == before.LeaderEpoch+1
	return loss, isNextWrite || hadNoLeaderBetween || after.Recovery == model.Recovering
}
