package state

import (
	"maps"
	"slices"

	"kstate/model"
)

// A Position holds a partition's high watermark and log end offset as reported by its leader.
type Position struct {
	model.TopicPartition
	TopicCzxid    int64
	HighWatermark int64 // may be Unknown
	End           int64
}

// A Loss describes lost records that can be detected only by comparing a partition with an earlier
// observation of it.
type Loss struct {
	model.TopicPartition
	At     int64 // in ms since 1970
	Leader int32 // the broker that lacked them
	// From is the high watermark before, and To the end of the log afterwards. Both are 0 if only the unclean
	// election was seen.
	From, To int64
	Holders  []int32      // replicas that may have had the records, and have not been in sync since
	Deletion DeletionFate // if the loss is only suspected, because of a deletion

	topicCzxid  int64
	leaderEpoch int32
}

// UncleanElection reports whether the znode change z proves that an unclean election took place. It
// must be called before z is applied. A new leader from outside the old ISR is not enough, because
// kstate may have missed the update that added it to the ISR.
func (s *Cluster) UncleanElection(z *model.Znode) (loss Loss, proven bool) {
	ref := model.ParsePath(z.Path)
	if ref.Kind != model.PartitionStateZnode {
		return loss, false
	}
	tp := ref.TopicPartition()
	was := s.cluster.Leadership(tp)
	if was == nil || len(was.ISR) == 0 {
		return loss, false
	}
	decoded, _ := decodeState(z) // Apply reports an error
	now := decoded.leadership
	if now == nil || now.Leader < 0 || now.LeaderEpoch <= was.LeaderEpoch || slices.Contains(was.ISR, now.Leader) {
		return loss, false
	}
	nextState := now.PartitionEpoch == was.PartitionEpoch+1
	// An unclean election leaves the new leader alone in the ISR. Abandoning a deletion restores the former ISR in a
	// new term, without the brokers that have gone.
	keepsISR := len(model.Without(was.ISR, now.ISR)) == 0
	restoresISR := was.Leader == model.NoLeader && len(now.ISR) > 1 && now.ControllerEpoch > was.ControllerEpoch
	if nextState && (keepsISR || restoresISR) {
		return loss, false
	}
	nextLeader := was.Leader == model.NoLeader && now.LeaderEpoch == was.LeaderEpoch+1
	loss = Loss{TopicPartition: tp, At: z.Stat.Mtime, Leader: now.Leader, Holders: was.ISR, topicCzxid: s.TopicCzxid(tp.Topic), leaderEpoch: now.LeaderEpoch}
	return loss, nextState || nextLeader || now.Recovery == model.Recovering
}

// A LossTracker follows a changing cluster and remembers each partition's most recent data loss.
// The zero value is ready to use.
type LossTracker struct {
	losses    map[model.TopicPartition]Loss
	deletions map[model.TopicPartition]*begunDeletion
	positions map[model.TopicPartition]Position
	answersAt int64
}

// NoteZnode checks a znode change for an unclean election. Call it for every change before applying
// the change to s.
func (t *LossTracker) NoteZnode(s *Cluster, z *model.Znode) {
	if loss, proven := s.UncleanElection(z); proven {
		t.note(loss)
	}
}

func (t *LossTracker) note(loss Loss) {
	if t.losses == nil {
		t.losses = map[model.TopicPartition]Loss{}
	}
	t.losses[loss.TopicPartition] = loss
}

// Losses returns the most recent data loss of each existing partition, in partition order. It then
// appends any suspected losses from unfinished topic deletions. Call it after each change to s.
func (t *LossTracker) Losses(s *Cluster, now int64) (list []Loss) {
	if s.answers.At > t.answersAt {
		t.answersAt = s.answers.At
		t.comparePositions(s, now)
	}
	for _, tp := range slices.SortedFunc(maps.Keys(t.losses), model.TopicPartition.Compare) {
		loss, l := t.losses[tp], s.cluster.Leadership(tp)
		switch {
		case l == nil || loss.topicCzxid != s.TopicCzxid(tp.Topic):
			delete(t.losses, tp)
		case l.LeaderEpoch >= loss.leaderEpoch: // or else this is a look at the time before
			loss.Holders = model.Without(loss.Holders, l.ISR)
			t.losses[tp] = loss
			list = append(list, loss)
		}
	}
	return append(list, t.unfinishedDeletions(s)...)
}

// comparePositions records a loss for each log that ends below an earlier high watermark. Records
// above the high watermark don't count, because any election may discard them.
func (t *LossTracker) comparePositions(s *Cluster, now int64) {
	if t.positions == nil {
		t.positions = map[model.TopicPartition]Position{}
	}
	maps.DeleteFunc(t.positions, func(tp model.TopicPartition, p Position) bool { return p.TopicCzxid != s.TopicCzxid(tp.Topic) })
	for id, b := range s.answers.Brokers {
		for _, p := range b.Positions {
			tp := p.TopicPartition
			l := s.cluster.Leadership(tp)
			if l == nil || p.TopicCzxid != s.TopicCzxid(tp.Topic) {
				continue
			}
			if before := t.positions[tp].HighWatermark; p.End < before {
				t.note(Loss{TopicPartition: tp, At: now, Leader: id, From: before, To: p.End, Holders: s.cluster.Assignment(tp).Replicas,
					topicCzxid: p.TopicCzxid, leaderEpoch: l.LeaderEpoch})
			} else {
				p.HighWatermark = max(p.HighWatermark, before) // a leader that has restarted may be behind with it
			}
			t.positions[tp] = p
		}
	}
}
