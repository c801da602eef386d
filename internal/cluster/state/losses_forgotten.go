package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// Once a new controller has elected leaders for a half-deleted topic (see half_deleted.go), the topic looks like any
// other whose replica is out of sync. But that replica may have the last copy, and truncates it when it returns.
//
// What remains is the order of events: /admin/delete_topics records the zxid at which a request was last removed. A
// topic is a candidate if the controller has changed since then, and each of its partitions may have had an election.
// That is true of most topics in most clusters, so kstate also requires two of these three signs:
//
//   - The replica was already out of sync when the request was removed, or is hung or cut off from the controller.
//   - No topic was deleted along with the request.
//   - The topic is empty on all its leaders. Together with the second sign, one empty partition will do, because
//     producers may have filled the others again.
//
// No sign is enough by itself. Other topics are deleted during an outage, requests for misspelt topics are dropped,
// and some topics are never used.

// ForgottenDeletions returns a suspected loss for each partition that an unfinished deletion may have emptied before
// the present controller took over. Unlike a LossTracker, it needs no history. It finds nothing in a source without
// zxids. s must have been decoded from snap.
func ForgottenDeletions(snap *Snapshot, s *Cluster) (losses []Loss) {
	removal, found := lastRemovedRequest(snap, s)

	// The controller of that time would still have the topic queued, and elect no leader.
	if !found || removal.controllerRemains {
		return nil
	}

	for t := range s.View().Topics() {
		if removal.mayConcern(t) && removal.zxid < s.findTopic(t.Name).stateZxid {
			losses = append(losses, removal.lossesIn(t)...)
		}
	}
	return losses
}

// MayHangSinceFailover reports whether broker id has been registered since before the present controller took over,
// and has not been queried. Nothing then shows that it has heard from that controller.
func (s *Cluster) MayHangSinceFailover(id int32) bool {
	b := s.View().Broker(id)
	return b != nil && s.Answer(id) == nil && b.Epoch < s.controllerCzxid()
}

// suggestsUnfinishedDeletion reports whether the order of s's changes leads to a warning about a last copy.
func (s *Snapshot) suggestsUnfinishedDeletion() bool {
	requests := s.Znodes.Find(znode.DeleteTopicsPath)
	if requests == nil || requests.Pzxid <= requests.Czxid {
		return false // spare the decoding
	}

	cluster := ClusterOf(s)
	return len(ForgottenDeletions(s, cluster)) > 0 || len(DoubtfulOutages(s, cluster)) > 0
}

// A removedRequest is the most recent removal of a znode from /admin/delete_topics. Its topic is unknown.
type removedRequest struct {
	snap    *Snapshot
	cluster *Cluster

	zxid          int64
	topicListZxid int64 // the last creation or deletion of a topic; 0 if unknown

	topicListGrewLast bool            // that change was a creation
	controllerRemains bool            // the controller of that time is still in office
	outOfSyncSince    map[int32]int64 // by broker, a zxid at which it was out of sync, as it has been ever since
}

// lastRemovedRequest returns false if the removal's zxid is unknown.
func lastRemovedRequest(snap *Snapshot, s *Cluster) (r *removedRequest, found bool) {
	requests := snap.Znodes.Find(znode.DeleteTopicsPath)
	if requests == nil || requests.Pzxid <= requests.Czxid || s.View().KRaft {
		return nil, false
	}
	for _, request := range requests.Children() {
		if request.Czxid == requests.Pzxid {
			return nil, false // the last change was a new request
		}
	}

	r = &removedRequest{snap: snap, cluster: s, zxid: requests.Pzxid, outOfSyncSince: outOfSyncSince(snap, s)}
	r.controllerRemains = s.controller != nil && s.controllerCzxid() < r.zxid
	if topics := snap.Znodes.Find(znode.TopicsPath); topics != nil {
		r.topicListZxid = topics.Pzxid
		for _, topic := range topics.Children() {
			r.topicListGrewLast = r.topicListGrewLast || topic.Czxid == topics.Pzxid
		}
	}
	return r, true
}

// outOfSyncSince returns, for each broker that is missing from an ISR, the earliest zxid that shows it missing.
func outOfSyncSince(snap *Snapshot, s *Cluster) map[int32]int64 {
	since := map[int32]int64{}
	note := func(id int32, zxid int64) {
		if earlier, noted := since[id]; zxid > 0 && (!noted || zxid < earlier) {
			since[id] = zxid
		}
	}

	for t := range s.View().Topics() {
		for n, p := range t.Partitions() {
			for _, id := range laggingReplicas(p) {
				note(id, lastStateChange(snap, s, model.TP(t.Name, n)))
			}
		}
	}

	// A broker that is down left no later than the last change to the list of brokers.
	if brokers := snap.Znodes.Find(znode.BrokerIDsPath); brokers != nil {
		for id := range since {
			if !s.IsRegistered(id) {
				note(id, brokers.Pzxid)
			}
		}
	}
	return since
}

// lastStateChange returns the zxid of the last write to tp's state, or else to any state of its topic. A single
// partition is the better witness, because the failure of another broker rewrites only some of them.
func lastStateChange(snap *Snapshot, s *Cluster, tp model.TopicPartition) int64 {
	if node := snap.Znodes.Find(znode.TopicPartitionStatePath(tp)); node != nil {
		return node.Mzxid
	}
	return s.findTopic(tp.Topic).stateZxid
}

// laggingReplicas returns the replicas that have left p's ISR. It omits those that a reassignment is adding.
func laggingReplicas(p *model.Partition) []int32 {
	isHealthy := p.IsOnline() && !p.IsUnderReplicated()
	if isHealthy || p.Assignment == nil || p.Leadership == nil {
		return nil
	}
	return model.Without(p.Assignment.Origin(), p.ISR())
}

// mayConcern reports whether t is older than the removal, and is not being deleted again.
func (r *removedRequest) mayConcern(t *model.Topic) bool {
	entry := r.cluster.findTopic(t.Name)
	return entry != nil && !entry.hasDeletionMarker && entry.partitionsCzxid < r.zxid
}

// lossesIn returns the suspected losses in t, or nil if the request was evidently not for t.
func (r *removedRequest) lossesIn(t *model.Topic) (losses []Loss) {
	empty := r.countEmptyLeaders(t)
	isEmptyEnough := empty == t.PartitionCounts[model.OnlinePartition] || r.followsCreation()
	isEmpty := empty > 0 && isEmptyEnough

	lacksSigns := func(id int32) bool { return !r.hasTwoSigns(id, isEmpty) }
	for n, p := range t.Partitions() {
		if holders := slices.DeleteFunc(laggingReplicas(p), lacksSigns); len(holders) > 0 {
			loss := Loss{TopicPartition: model.TP(t.Name, n), Leader: p.Leader(), Holders: holders, Deletion: Forgotten}
			losses = append(losses, loss)
		}
	}
	if losses == nil || !r.mayHaveTakenAllLeaders(t) {
		return nil
	}

	// A partition that has had no leader since has lost nothing to an election.
	return slices.DeleteFunc(losses, func(l Loss) bool { return !r.mayHaveBeenElectedSince(l.TopicPartition) })
}

// mayHaveTakenAllLeaders reports whether each leader of t may be newer than the removal, as it is after a deletion.
func (r *removedRequest) mayHaveTakenAllLeaders(t *model.Topic) bool {
	for n, p := range t.Partitions() {
		if p.Leader() >= 0 && !r.mayHaveBeenElectedSince(model.TP(t.Name, n)) {
			return false
		}
	}
	return true
}

// hasTwoSigns reports whether enough speaks for broker id having the last copy of a topic. See the top of this file.
func (r *removedRequest) hasTwoSigns(id int32, looksEmptied bool) bool {
	since, known := r.outOfSyncSince[id]
	wasOutOfSync := known && since < r.zxid

	// A controller that finishes a deletion removes the request right after the topic, so nothing comes between them.
	leftInBetween := wasOutOfSync && 0 < r.topicListZxid && r.topicListZxid < since
	deletedNoTopic := r.followsCreation() || leftInBetween

	// A broker that is cut off from the controller stays in the other ISRs, so they don't show since when.
	// Its response shows whether it has records. Without one, every unused topic would be suspected.
	if looksEmptied {
		return wasOutOfSync || deletedNoTopic || r.cluster.Condition(id) == BrokerCutOffFromController
	}
	return (wasOutOfSync || r.cluster.isOutOfContact(id)) && deletedNoTopic
}

// followsCreation reports whether the last change to the list of topics was a creation, and came before the removal.
func (r *removedRequest) followsCreation() bool {
	return r.topicListGrewLast && 0 < r.topicListZxid && r.topicListZxid < r.zxid
}

// countEmptyLeaders returns the number of t's partitions whose leader has reported a log that ends at offset 0.
func (r *removedRequest) countEmptyLeaders(t *model.Topic) (empty int) {
	for n, p := range t.Partitions() {
		if !p.IsOnline() {
			continue
		}
		if end, known := r.cluster.LogEnd(p.Leader(), model.TP(t.Name, n)); known && end == 0 {
			empty++
		}
	}
	return empty
}

// mayHaveBeenElectedSince reports whether tp's state fits a partition that lost its leader to a deletion, and got a
// new one after the removal.
func (r *removedRequest) mayHaveBeenElectedSince(tp model.TopicPartition) bool {
	leadership := r.cluster.View().Leadership(tp)
	node := r.snap.Znodes.Find(znode.TopicPartitionStatePath(tp))
	if leadership == nil || node == nil || node.Mzxid < r.zxid {
		return false
	}

	// Both events raise the leader epoch. The new leader starts alone in the ISR, and must add each follower itself.
	const minLeaderEpoch = 2
	followers := len(leadership.ISR) - 1
	return leadership.LeaderEpoch >= minLeaderEpoch && int(leaderWriteCount(leadership)) >= followers
}
