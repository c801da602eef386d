package source

// This file decides what a reader must read again when the cluster changes under it. The reader
// works in passes (see reread.go), and a znode is dirty if it may disagree with the other znodes in
// the snapshot. For example, if broker 2 deregisters between two passes, the states of its
// partitions are dirty, because the controller has probably elected new leaders for them.

import (
	"slices"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// markNewerZnode handles a znode that was written after the current pass began. It marks the
// znode's partition or topic for the next pass.
func (r *reader) markNewerZnode(path string, pzxid int64) {
	ref := znode.ParsePath(path)
	switch {
	case ref.Kind == znode.PartitionStateKind, ref.Kind == znode.TopicPartitionKind:
		r.dirty.addPartition(ref.TopicPartition())
	case ref.Topic == "" || !r.extent.needsTopic(ref.Topic):
		// The znode belongs to no topic that the snapshot needs.
	case pzxid > r.passStartZxid:
		// The znode is new, or has gained or lost a child.
		r.dirty.addWholeTopic(ref.Topic)
	default:
		r.dirty.addTopicZnode(ref.Topic)
	}
}

// markDependents finds the znodes that differ from the tree before, and adds what depends on them
// to todo, the work of the current pass. Some changes are also marked for the next pass, because
// child lists are not read atomically: any change to the brokers or the controller, and the creation
// or deletion of a topic, its config or its deletion request.
func (r *reader) markDependents(todo *dirtySet, before *znodes.Tree) {
	var changedBrokers []int32
	znodes.Diff(before, &r.snap.Znodes, func(now model.Znode) {
		was := before.Znode(now.Path)
		ref := znode.ParsePath(now.Path)
		createdOrDeleted := was.Missing || now.Missing || was.Stat.Czxid != now.Stat.Czxid

		switch {
		case ref.Kind == znode.BrokerKind:
			changedBrokers = append(changedBrokers, ref.Broker)
			r.dirty.brokersOrController = true
		case ref.Kind == znode.ControllerKind, ref.Kind == znode.ControllerEpochKind:
			r.dirty.brokersOrController = true
		case ref.Kind == znode.ReassignPartitionsKind, ref.Kind == znode.PreferredReplicaElectionKind:
			for _, tp := range slices.Concat(requestedPartitions(was), requestedPartitions(now)) {
				todo.addPartition(tp)
			}
		case ref.Topic == "" || !r.extent.needsTopic(ref.Topic):
			// The znode belongs to no topic that the snapshot needs.
		case createdOrDeleted:
			todo.addWholeTopic(ref.Topic)
			r.dirty.addWholeTopic(ref.Topic)
		case ref.Kind == znode.TopicKind:
			todo.addReassigned(ref.Topic, was, now)
		}
	})
	todo.addHostedBy(changedBrokers, &r.snap.Znodes)
}

// addReassigned adds the partitions whose assignment differs between two versions of a topic's znode.
func (d *dirtySet) addReassigned(topic string, was, now model.Znode) {
	old := assignments(was)
	for partition, assignment := range assignments(now) {
		if !assignment.Equal(old[partition]) {
			d.addPartition(model.TP(topic, partition))
		}
	}
}

// addHostedBy adds the partitions in tree that have a replica on any of the brokers.
func (d *dirtySet) addHostedBy(brokers []int32, tree *znodes.Tree) {
	topics := tree.Find(znode.TopicsPath)
	if len(brokers) == 0 || topics == nil {
		return
	}

	isListed := func(id int32) bool { return slices.Contains(brokers, id) }
	for topic, node := range topics.Children() {
		for partition, assignment := range assignments(node.Znode(znode.TopicPath(topic))) {
			if slices.ContainsFunc(assignment.Replicas, isListed) {
				d.addPartition(model.TP(topic, partition))
			}
		}
	}
}

// assignments decodes a topic znode into replica assignments by partition number. The result is
// empty if the znode is malformed, which package rules reports separately.
func assignments(topic model.Znode) map[int32]model.ReplicaAssignment {
	decoded, _, _ := znode.DecodeTopic(topic.Path, topic.Data)
	byNumber := map[int32]model.ReplicaAssignment{}
	for _, p := range decoded.Partitions {
		byNumber[p.Partition] = p.ReplicaAssignment
	}
	return byNumber
}

// requestedPartitions returns the partitions named in a preferred election or reassignment request.
func requestedPartitions(request model.Znode) []model.TopicPartition {
	if request.Path == znode.PreferredReplicaElectionPath {
		partitions, _ := znode.DecodePreferredReplicaElection(request.Path, request.Data)
		return partitions
	}

	var partitions []model.TopicPartition
	reassignments, _ := znode.DecodeReassignPartitions(request.Path, request.Data)
	for i := range reassignments {
		partitions = append(partitions, reassignments[i].TopicPartition)
	}
	return partitions
}
