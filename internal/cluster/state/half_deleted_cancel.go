package state

import (
	"slices"

	"kstate/model"
)

// A Cancellation describes a partition after its topic's deletion is cancelled.
type Cancellation struct {
	Begun   bool    // the deletion has reached the partition; otherwise nothing changes
	Holders []int32 // the replicas that may still have the records
	ISR     []int32
}

// CancellationOf works out what cancelling its topic's deletion does to a partition. The emptied brokers are
// those that count as having deleted their logs: the live ones, apart from Cluster.LiveHolders.
//
// If several replicas remain, nothing shows which of them deleted its log before it went down. An empty one that
// led would make the others truncate theirs. So the ISR is emptied, and no broker leads just by starting.
func CancellationOf(l *model.LeaderAndIsr, replicas, emptied []int32) Cancellation {
	c := Cancellation{Holders: model.Without(replicas, emptied)}
	c.ISR, c.Begun = KeptISR(l, replicas, emptied)
	if c.NeedsElection() {
		c.ISR = []int32{}
	}
	return c
}

// LiveHolders returns the live replicas of tp that may have its records even if its deletion has begun. The result
// is nil unless the brokers were queried.
func (s *Cluster) LiveHolders(tp model.TopicPartition) (ids []int32) {
	v := s.View()
	if !s.answers.Asked() {
		return nil
	}

	for _, id := range v.Assignment(tp).Replicas {
		if !v.IsLive(id) || s.showsNoRecords(id, tp) {
			continue
		}

		// While the request stands, a working broker deletes its log at any moment. Once it is gone, a broker can
		// return and keep its log.
		hasFailedDir := s.Answer(id) != nil && s.Answer(id).HasFailedDir()
		if !v.IsQueued(tp.Topic) || hasFailedDir || s.hasMissedDeletion(id, tp) {
			ids = append(ids, id)
		}
	}
	return ids
}

// AwaitedHolders returns, by partition, the live replicas that t's deletion is waiting for, because they are hung or
// cut off from the controller. They may have the last copy, and delete it as soon as they recover. Only ending their
// processes prevents that, since the request may already be on its way.
func (s *Cluster) AwaitedHolders(t *model.Topic) map[int32][]int32 {
	// One emptied partition proves the deletion for all of them.
	isBeingDeleted := s.View().IsQueued(t.Name)
	for n := range t.Partitions() {
		isBeingDeleted = isBeingDeleted || s.IsEmptied(model.TP(t.Name, n)) == Yes
	}
	if !isBeingDeleted {
		return nil
	}

	return s.holdersAmongReplicas(t, s.hasMissedDeletion)
}

// PossibleHolders is like AwaitedHolders, but supposes that every registered broker hangs.
func (s *Cluster) PossibleHolders(t *model.Topic) map[int32][]int32 {
	return s.holdersAmongReplicas(t, func(id int32, _ model.TopicPartition) bool { return s.IsRegistered(id) })
}

// holdersAmongReplicas returns the replicas that pass isHolder, for each partition that t's deletion may have reached.
func (s *Cluster) holdersAmongReplicas(
	t *model.Topic, isHolder func(int32, model.TopicPartition) bool,
) map[int32][]int32 {
	holders := map[int32][]int32{}
	for n, p := range t.Partitions() {
		tp := model.TP(t.Name, n)
		if !s.looksDeleted(tp) {
			continue
		}
		for _, id := range p.Assignment.Replicas {
			if isHolder(id, tp) {
				holders[n] = append(holders[n], id)
			}
		}
	}
	return holders
}

// hasMissedDeletion reports whether a registered broker may have tp's records although it was told to delete them.
func (s *Cluster) hasMissedDeletion(id int32, tp model.TopicPartition) bool {
	if s.Answer(id) == nil || s.showsNoRecords(id, tp) {
		return false
	}
	if s.isOutOfContact(id) {
		return true
	}

	// The metadata of a topic that is marked for deletion isn't compared, so a broker that is cut off may look well.
	log, hasLog := s.answers.Log(id, tp)
	hasObeyed := func(other int32) bool { return s.showsNoRecords(other, tp) }
	return s.View().IsQueued(tp.Topic) && hasLog && log.Bytes != 0 &&
		slices.ContainsFunc(s.View().Assignment(tp).Replicas, hasObeyed)
}

// NeedsElection reports whether the partition stays offline until the operator elects the longest log.
func (c Cancellation) NeedsElection() bool { return c.Begun && len(c.Holders) > 1 }

// ComesBackEmpty reports whether every replica may have been told to delete its log.
func (c Cancellation) ComesBackEmpty() bool { return c.Begun && len(c.ISR) == 0 && !c.NeedsElection() }

// KeptISR returns the replicas that count as in sync in a partition whose topic is being deleted. It
// also reports whether the deletion has begun. If so, they exclude the live brokers, which may
// already have deleted their records. There may be none.
func KeptISR(l *model.LeaderAndIsr, replicas, live []int32) (isr []int32, begun bool) {
	// A deletion begins by removing the leader, and all replicas but one from the ISR.
	if l.Leader != model.NoLeader || len(l.ISR) > 1 {
		return slices.Clone(l.ISR), false
	}

	// Prefer the last in-sync replica if it is down. Otherwise use all replicas that are down.
	if downInSync := model.Without(l.ISR, live); len(downInSync) > 0 {
		return downInSync, true
	}
	return model.Without(replicas, live), true
}
