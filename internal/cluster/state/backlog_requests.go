package state

import (
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// addElection adds a task for a preferred election request that the controller is able to run.
func (l *taskLister) addElection() {
	request, exists := l.Znode(znode.PreferredReplicaElectionPath)
	if !exists || request.Err != "" {
		return
	}

	partitions, err := znode.DecodePreferredReplicaElection(request.Path, request.Data)
	isValid := err == nil && znode.WhyNotJSON(request.Path, request.Data) == nil

	// A single partition without a state makes the whole election fail. See ToElect.
	lacksState := func(tp model.TopicPartition) bool {
		return len(l.cluster.Assignment(tp).Replicas) > 0 && l.cluster.Leadership(tp) == nil
	}
	if isValid && !slices.ContainsFunc(partitions, lacksState) {
		l.add(Task{TaskID: TaskID{Kind: HandleElection}, readyAt: request.Stat.Mtime})
	}
}

// addMoveRequest adds tasks for the entries in /admin/reassign_partitions that the controller has
// yet to start or remove.
func (l *taskLister) addMoveRequest() {
	request, exists := l.Znode(znode.ReassignPartitionsPath)
	if !exists {
		return
	}

	moves, _ := znode.DecodeReassignPartitions(request.Path, request.Data)
	for _, move := range moves {
		p := l.cluster.Partition(move.TopicPartition)
		switch {
		case l.CheckZnode(znode.TopicPath(move.Topic)) != nil, model.Repeats(move.Replicas):
			// The topic can't be read, or the entry lists a broker twice.
		case p == nil, l.OutlivedByMoveRequest(move.TopicPartition):
			// The controller rewrites the request whenever another entry is done, so date this entry
			// by the request's creation.
			id := TaskID{Kind: DropMoves, Topic: move.Topic}
			l.add(Task{TaskID: id, readyAt: request.Stat.Ctime, obsolete: true})
		case p.Reassigning || !p.IsOnline():
			// The reassignment has started already, or the partition has no live leader.
		case slices.Equal(p.Assignment.Replicas, move.Replicas) && !l.allInSync(p, move.Replicas):
			// The target replicas are assigned already, but have yet to catch up.
		default:
			l.add(Task{TaskID: TaskID{Kind: HandleMoves}, readyAt: request.Stat.Mtime})
		}
	}
}

// OutlivedByMoveRequest reports whether an entry for tp in /admin/reassign_partitions was meant for
// an earlier topic with the same name. The current controller ignores such an entry, but the next
// one would apply it to the new topic. Kafka: KafkaController.processZkPartitionReassignment.
func (s *Cluster) OutlivedByMoveRequest(tp model.TopicPartition) bool {
	request, _ := s.Znode(znode.ReassignPartitionsPath)
	p := s.cluster.Partition(tp)

	// The controller reads the request when it is created and when the controller is elected.
	lastReadZxid := max(request.Stat.Czxid, s.controllerCzxid())
	topicIsNewer := request.Stat.Czxid > 0 && s.TopicCzxid(tp.Topic) > lastReadZxid
	return p != nil && !p.Reassigning && topicIsNewer
}

// addNotifications adds one task for all the unread notifications of a kind, dated by the oldest.
func (l *taskLister) addNotifications(kind TaskKind, oldestFirst []model.Znode) {
	if len(oldestFirst) > 0 {
		l.add(Task{TaskID: TaskID{Kind: kind}, readyAt: oldestFirst[0].Stat.Ctime})
	}
}
