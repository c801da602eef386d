package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// A deletion leaves one replica in each ISR, and that replica has usually deleted its log. If it then goes down and the
// request is removed, the partition looks as it does in an ordinary outage. After a failover, so do the brokers. But
// that replica leads as soon as it starts, and the others then truncate their logs to match.
//
// As for a forgotten deletion (see losses_forgotten.go), kstate requires two of three signs:
//
//   - One of the partition's replicas was already out of sync when a request was last removed.
//   - No topic was deleted along with the request.
//   - A live broker looks as the deletion would have left it; see showsTraceOfDeletion.
//
// Restarts and outages erase the first and the third. So the second is enough by itself if it fits only a few topics.

// maxTopicsOnOneSign keeps an old, harmless request from putting every topic in doubt when a whole cluster is down.
const maxTopicsOnOneSign = 3

// DoubtfulOutages returns the sorted topics in which starting a broker may erase the last copy of an offline partition,
// because the topic may be half deleted. Cancelling the deletion prevents that, and loses nothing if there was none.
// It finds nothing in a source without zxids. s must have been decoded from snap.
func DoubtfulOutages(snap *Snapshot, s *Cluster) (topics []string) {
	if s.View().OfflinePartitionCount == 0 {
		return nil
	}
	removal, found := lastRemovedRequest(snap, s)
	if !found {
		return nil
	}

	var candidates []string
	for t := range s.View().Topics() {
		atRisk := removal.partitionsAtRisk(t)
		if atRisk == nil {
			continue
		}

		candidates = append(candidates, t.Name)
		if slices.ContainsFunc(atRisk, removal.outageHasTwoSigns) {
			topics = append(topics, t.Name)
		}
	}

	if removal.followsCreation() && len(candidates) <= maxTopicsOnOneSign {
		topics = candidates
	}
	slices.Sort(topics)
	return topics
}

// partitionsAtRisk returns the partitions of t that a start would erase if the request was for t. It returns nil if
// the request was evidently not.
func (r *removedRequest) partitionsAtRisk(t *model.Topic) (atRisk []model.TopicPartition) {
	if t.PartitionCounts[model.OfflinePartition] == 0 || !r.mayConcern(t) || !r.mayHaveTakenAllLeaders(t) {
		return nil
	}

	for n := range t.Partitions() {
		if tp := model.TP(t.Name, n); r.startMayErase(tp) {
			atRisk = append(atRisk, tp)
		}
	}
	return atRisk
}

// startMayErase reports whether tp waits for its only in-sync replica, and a start would lose records if the request
// was for its topic.
func (r *removedRequest) startMayErase(tp model.TopicPartition) bool {
	s := r.cluster
	p := s.View().Partition(tp)
	hasStateOfDeletion := p.Assignment != nil && p.Leader() == model.NoLeader && len(p.ISR()) == 1
	if !hasStateOfDeletion || s.IsRegistered(p.ISR()[0]) {
		return false
	}

	// That controller would still finish the deletion. It would have told the brokers to forget the partition.
	if r.controllerRemains {
		brokersKnowIt := s.answers.Informative() && !s.IsDisputed(tp)
		return hasBegunDeletion(s.View().Topic(tp.Topic)) && !brokersKnowIt
	}

	return len(s.MayHaveKeptRecords(tp)) > 0
}

// MayHaveKeptRecords returns the replicas outside tp's ISR that a deletion may have left with records. Only a broker's
// own response shows that it has deleted its log. One that stayed registered may have hung.
func (s *Cluster) MayHaveKeptRecords(tp model.TopicPartition) []int32 {
	p := s.View().Partition(tp)
	outOfSync := model.Without(p.Assignment.Replicas, p.ISR())
	return slices.DeleteFunc(outOfSync, func(id int32) bool { return s.showsNoRecords(id, tp) })
}

// hasOutlasted reports whether broker id has been registered since before the removal.
func (r *removedRequest) hasOutlasted(id int32) bool {
	registration := r.snap.Znodes.Find(znode.BrokerIDPath(id))
	return registration != nil && registration.Czxid < r.zxid
}

// outageHasTwoSigns reports whether enough speaks for a deletion having taken tp offline. See the top of this file.
func (r *removedRequest) outageHasTwoSigns(tp model.TopicPartition) bool {
	replicas := r.cluster.View().Assignment(tp).Replicas
	hasTrace := r.showsTraceOfDeletion(tp, replicas)
	return slices.ContainsFunc(replicas, func(id int32) bool { return r.hasTwoSigns(id, hasTrace) })
}

// showsTraceOfDeletion reports whether the brokers dispute tp's state, or a live replica is empty. Without their
// responses, it is enough that a replica has been up all along, since an ordinary outage would have left it in the ISR.
func (r *removedRequest) showsTraceOfDeletion(tp model.TopicPartition, replicas []int32) bool {
	s := r.cluster
	if !s.answers.Informative() {
		return slices.ContainsFunc(replicas, r.hasOutlasted)
	}

	isEmpty := func(id int32) bool { return s.showsNoRecords(id, tp) }
	return s.IsDisputed(tp) || slices.ContainsFunc(replicas, isEmpty)
}

// showsNoRecords reports whether broker id has listed all its logs, and has none or an empty one for tp.
func (s *Cluster) showsNoRecords(id int32, tp model.TopicPartition) bool {
	log, found := s.answers.Log(id, tp)
	return s.hasListedAllLogs(id) && (!found || log.Bytes == 0)
}
