package state

import (
	"maps"
	"slices"

	"kstate/model"
)

// A Position holds a partition's high watermark and log end offset as reported by its leader.
type Position struct {
	model.TopicPartition
	TopicCzxid    int64 // distinguishes the topic from others with the same name
	HighWatermark int64 // may be Unknown
	End           int64
}

// A Loss describes lost records that can be detected only by comparing a partition with an earlier
// observation of it.
type Loss struct {
	model.TopicPartition
	At     int64 // in Unix milliseconds
	Leader int32 // the leader that lacked the records

	// From is the high watermark before the loss, and To is the log end offset after it. Both are 0 if
	// kstate saw only the unclean election.
	From, To int64

	Holders  []int32      // replicas that may have had the records, and have not been in sync since
	Deletion DeletionFate // set if the loss is only suspected, because of an unfinished topic deletion

	topicCzxid  int64 // distinguishes the topic from others with the same name
	leaderEpoch int32 // the epoch in which the loss was found
}

// A LossTracker follows a changing cluster and remembers each partition's most recent data loss. It
// has three sources of evidence:
//   - a znode change that proves an unclean election (NoteZnode)
//   - a leader whose log ends below an earlier high watermark (comparePositions)
//   - a topic deletion that began but was not finished (NoteDeletions)
//
// The zero value is ready to use.
type LossTracker struct {
	losses    map[model.TopicPartition]Loss
	deletions map[model.TopicPartition]*begunDeletion

	positions   map[model.TopicPartition]Position // the last ones that the leaders reported
	positionsAt int64                             // the time of the brokers' responses that were last compared
}

// NoteZnode checks a znode change for an unclean election. Call it for every change before applying
// the change to s.
func (t *LossTracker) NoteZnode(s *Cluster, z *model.Znode) {
	if loss, proven := s.UncleanElection(z); proven {
		t.record(loss)
	}
}

// record stores loss in place of any earlier loss of the same partition.
func (t *LossTracker) record(loss Loss) {
	if t.losses == nil {
		t.losses = map[model.TopicPartition]Loss{}
	}
	t.losses[loss.TopicPartition] = loss
}

// Losses returns the most recent data loss of each existing partition, in partition order. It then
// appends any suspected losses from unfinished topic deletions. It also brings t up to date with s,
// so call it after each change to s.
func (t *LossTracker) Losses(s *Cluster, now int64) (list []Loss) {
	if s.answers.At > t.positionsAt {
		t.positionsAt = s.answers.At
		t.comparePositions(s, now)
	}

	for _, tp := range slices.SortedFunc(maps.Keys(t.losses), model.TopicPartition.Compare) {
		loss := t.losses[tp]
		current := s.cluster.Leadership(tp)
		switch {
		case current == nil || loss.topicCzxid != s.TopicCzxid(tp.Topic):
			// The partition is gone, or its topic was recreated.
			delete(t.losses, tp)
		case current.LeaderEpoch < loss.leaderEpoch:
			// s shows a time before the loss. Keep the loss for later, but don't list it.
		default:
			// A replica that is back in sync has truncated its log to match the leader's.
			loss.Holders = model.Without(loss.Holders, current.ISR)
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

	// Offsets from a deleted topic must not be compared with those of its successor.
	maps.DeleteFunc(t.positions, func(tp model.TopicPartition, p Position) bool {
		return p.TopicCzxid != s.TopicCzxid(tp.Topic)
	})

	for leader, answer := range s.answers.Brokers {
		for _, position := range answer.Positions {
			t.comparePosition(s, leader, position, now)
		}
	}
}

// comparePosition compares one position that a leader reported with the previous one, and stores it.
func (t *LossTracker) comparePosition(s *Cluster, leader int32, p Position, now int64) {
	tp := p.TopicPartition
	current := s.cluster.Leadership(tp)
	if current == nil || p.TopicCzxid != s.TopicCzxid(tp.Topic) {
		return
	}

	committed := t.positions[tp].HighWatermark
	if p.End < committed {
		t.record(Loss{
			TopicPartition: tp,
			At:             now,
			Leader:         leader,
			From:           committed,
			To:             p.End,
			Holders:        s.cluster.Assignment(tp).Replicas,
			topicCzxid:     p.TopicCzxid,
			leaderEpoch:    current.LeaderEpoch,
		})
	} else {
		// A leader that has restarted may report a lower high watermark although it lost nothing.
		p.HighWatermark = max(p.HighWatermark, committed)
	}
	t.positions[tp] = p
}
