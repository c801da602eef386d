package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file carries out partition reassignments. The requests that start them are handled in
// controller_reassignment_requests.go. For example, a partition that moves from brokers [1 2] to
// brokers [2 3] goes through these assignments:
//
//	         Replicas   Adding   Removing
//	before   [1 2]
//	during   [2 3 1]    [3]      [1]
//	after    [2 3]
//
// Its "origin" is [1 2] and its "target" is [2 3]. Each assignment is stored in the topic's znode,
// so a new controller can resume the reassignment. Start reading at onPartitionReassignment.

// initializePartitionReassignments resumes the reassignments that a new controller finds: first
// those in /admin/reassign_partitions, then all others that are in a topic znode.
// Kafka: KafkaController.initializePartitionReassignments.
func (kc *controller) initializePartitionReassignments() error {
	resumed, err := kc.processZkPartitionReassignment()
	if err != nil {
		return err
	}

	alreadyResumed := setOf(resumed)
	err = kc.maybeResumeReassignments(func(tp model.TopicPartition, _ model.ReplicaAssignment) bool {
		return !alreadyResumed[tp]
	})

	// A missing state znode makes every failover fail, so tell the operator how to get out of that.
	if missing, ok := errors.AsType[*stateMissing](err); ok {
		kc.logf(controllerLogger, model.Warn,
			"the reassignment of %s in %s cannot be taken up, since %s does not exist: no controller can start, this one and the next ones, until a replica of it starts, or that topic znode is written without adding_replicas and removing_replicas; --fix half-deleted-topics passes over it",
			missing.tp, znode.TopicPath(missing.tp.Topic), znode.TopicPartitionStatePath(missing.tp))
	}
	return err
}

// maybeResumeReassignments advances each reassignment in progress for which shouldResume returns true.
// Kafka: KafkaController.maybeResumeReassignments.
func (kc *controller) maybeResumeReassignments(
	shouldResume func(model.TopicPartition, model.ReplicaAssignment) bool,
) error {
	return kc.withCoalescedWrites(func() error {
		for _, tp := range partitionsBeingReassigned(&kc.ctx.View) {
			assignment := kc.ctx.Assignment(tp)
			if !shouldResume(tp, assignment) {
				continue
			}
			// With Fixes.HalfDeletedTopics, a partition without a state znode doesn't stop the others.
			err := kc.onPartitionReassignment(tp, assignment)
			if err != nil && !kc.tolerateMissingState(err) {
				return err
			}
		}
		return nil
	})
}

// partitionsBeingReassigned returns the partitions with a reassignment in progress, sorted.
func partitionsBeingReassigned(v *model.View) []model.TopicPartition {
	if v.ReassigningCount() == 0 {
		return nil
	}

	var partitions []model.TopicPartition
	for t := range v.Entries() {
		if t.Reassigning == 0 {
			continue
		}
		for n, p := range t.Entries() {
			if p.Reassigning {
				partitions = append(partitions, model.TP(t.Name, n))
			}
		}
	}
	return partitions
}

// onPartitionReassignment starts or advances a reassignment, which has three phases:
//
//  1. Record the target. Until the reassignment ends, the partition has both its old and its new replicas.
//  2. Tell the brokers, so that the new replicas start fetching from the leader.
//  3. Once every target replica is in the ISR, switch to the target and delete the other replicas.
//
// It doesn't wait for the new replicas to catch up. The ISR change that adds the last of them causes
// another call, which runs phase 3.
//
// Kafka: KafkaController.onPartitionReassignment.
func (kc *controller) onPartitionReassignment(tp model.TopicPartition, reassignment model.ReplicaAssignment) error {
	kc.deletion.markTopicIneligibleForDeletion(
		[]string{tp.Topic}, "topic reassignment in progress", model.ReassignmentInProgress)

	if err := kc.updateCurrentReassignment(tp, reassignment); err != nil {
		return err
	}

	complete, err := kc.isReassignmentComplete(tp, reassignment)
	if err != nil {
		return err
	}
	if complete {
		return kc.finishReassignment(tp, reassignment)
	}

	// Some target replicas are not in sync yet. Announce the assignment and start the new replicas.
	if err := kc.updateLeaderEpochAndSendRequest(tp, &reassignment); err != nil {
		return err
	}
	for _, broker := range reassignment.Adding {
		added := []model.Replica{{TopicPartition: tp, Broker: broker}}
		if err := kc.replicas.handleStateChanges(added, model.NewReplica, "added by a reassignment"); err != nil {
			return err
		}
	}
	return nil
}

// finishReassignment switches a partition to its target replicas once they have caught up.
func (kc *controller) finishReassignment(tp model.TopicPartition, reassignment model.ReplicaAssignment) error {
	added := partitionReplicasOn(tp, reassignment.Adding)
	if err := kc.replicas.handleStateChanges(added, model.OnlineReplica, "reassignment: in the ISR"); err != nil {
		return err
	}

	// Change only the in-memory assignment for now, so that an election picks one of the target replicas.
	final := model.ReplicaAssignment{Replicas: reassignment.Target()}
	kc.deferredWrites.pinAssignment(tp, reassignment)
	if err := kc.ctx.updatePartitionFullReplicaAssignment(tp, final); err != nil {
		return err
	}
	if err := kc.moveReassignedPartitionLeaderIfRequired(tp, &final); err != nil {
		return err
	}

	// Take the removed replicas out of the ISR and tell their brokers to delete them.
	if err := kc.stopRemovedReplicasOfReassignedPartition(tp, reassignment.Removing); err != nil {
		return err
	}

	// Until this write, the topic znode lists the removed replicas, so a new controller could still delete them.
	if err := kc.updateReplicaAssignmentForPartition(tp, reassignment, final); err != nil {
		return err
	}
	if err := kc.removePartitionFromReassigningPartitions(tp, final); err != nil {
		return err
	}

	// Notify every broker, so that clients see the new replicas and leader.
	if err := kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), []model.TopicPartition{tp}); err != nil {
		return err
	}
	return kc.deletion.resumeDeletionForTopics([]string{tp.Topic}, "its reassignment is complete")
}

// partitionReplicasOn returns the replicas of tp on the given brokers.
func partitionReplicasOn(tp model.TopicPartition, brokers []int32) []model.Replica {
	replicas := make([]model.Replica, len(brokers))
	for i, broker := range brokers {
		replicas[i] = model.Replica{TopicPartition: tp, Broker: broker}
	}
	return replicas
}

// updateCurrentReassignment stores a reassignment in ZooKeeper and in memory. If it replaces an
// earlier one, the replicas that only the earlier one needed are deleted.
// Kafka: KafkaController.updateCurrentReassignment.
func (kc *controller) updateCurrentReassignment(tp model.TopicPartition, reassignment model.ReplicaAssignment) error {
	current := kc.ctx.Assignment(tp)
	if !current.Equal(reassignment) {
		kc.logf(controllerLogger, model.Info, "updating assignment of partition %s from %s to %s",
			tp, assignmentText(current), assignmentText(reassignment))
		if err := kc.updateReplicaAssignmentForPartition(tp, current, reassignment); err != nil {
			return err
		}
		if err := kc.ctx.updatePartitionFullReplicaAssignment(tp, reassignment); err != nil {
			return err
		}

		if unneeded := model.Diff(current.Replicas, reassignment.Replicas); len(unneeded) > 0 {
			if err := kc.stopRemovedReplicasOfReassignedPartition(tp, unneeded); err != nil {
				return err
			}
		}
	}

	// Without AlterPartition, leaders write their ISRs to ZooKeeper themselves. The controller then
	// watches the state znode to learn when the new replicas have caught up.
	if !kc.cfg.IBP.AlterPartition() {
		kc.zk.registerZNodeChangeHandler(znode.TopicPartitionStatePath(tp))
	}
	kc.ctx.SetReassigning(tp, true)
	return nil
}

// assignmentText formats an assignment for the log.
func assignmentText(a model.ReplicaAssignment) string {
	return fmt.Sprintf("[%s] (adding [%s], removing [%s])",
		model.JoinIDs(a.Replicas), model.JoinIDs(a.Adding), model.JoinIDs(a.Removing))
}

// updateReplicaAssignmentForPartition changes one partition's assignment in the topic znode. If
// writes are being coalesced, it may defer the write (see coalesce.go).
// Kafka: KafkaController.updateReplicaAssignmentForPartition.
func (kc *controller) updateReplicaAssignmentForPartition(
	tp model.TopicPartition, before, after model.ReplicaAssignment,
) error {
	changed := assignmentsByPartition{tp.Partition: after}
	if kc.deferredWrites.canDefer(znode.TopicPath(tp.Topic)) {
		kc.deferredWrites.topics[tp.Topic] = changed
		return nil
	}
	return kc.writeTopicAssignment(tp.Topic, changed, &model.Intent{First: tp, Was: &before, Is: &after})
}

// writeTopicAssignment rewrites a topic's znode with the changed assignments and, for all other
// partitions, the assignments in memory. The intent, which may be nil, describes the write to the operator.
func (kc *controller) writeTopicAssignment(topic string, changed assignmentsByPartition, intent *model.Intent) error {
	var partitions []znode.PartitionAssignment
	for _, n := range slices.Sorted(maps.Keys(changed)) {
		partitions = append(partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: changed[n]})
	}
	for n, p := range kc.ctx.Topic(topic).Partitions() {
		if _, isChanged := changed[n]; !isChanged {
			partitions = append(partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: *p.Assignment})
		}
	}

	result, err := kc.zk.setTopicAssignmentRaw(topic, partitions, intent)
	if err != nil {
		return err
	}
	switch result.Code {
	case model.CodeOK:
		kc.deferredWrites.markWritable(znode.TopicPath(topic))
		return nil
	case model.CodeNoNode:
		return illegalStatef("topic %s doesn't exist", topic)
	}
	return &keeperError{result.Code, "set " + znode.TopicPath(topic)}
}

// isReassignmentComplete reports whether all target replicas are in the ISR, which it reads from
// ZooKeeper. An assignment that adds and removes nothing is complete without that check.
// Kafka: KafkaController.isReassignmentComplete.
func (kc *controller) isReassignmentComplete(tp model.TopicPartition, a model.ReplicaAssignment) (bool, error) {
	if !a.IsBeingReassigned() {
		return true, nil
	}

	states, err := kc.zk.getTopicPartitionStates([]model.TopicPartition{tp})
	if err != nil {
		return false, err
	}
	state := states[tp]
	if state == nil {
		return false, nil
	}
	outOfSync := model.Without(a.Target(), state.ISR)
	return len(outOfSync) == 0, nil
}

// moveReassignedPartitionLeaderIfRequired elects a new leader unless the current one is online and
// part of the final assignment. If the leader stays, it sends the final assignment to the brokers.
// Kafka: KafkaController.moveReassignedPartitionLeaderIfRequired.
func (kc *controller) moveReassignedPartitionLeaderIfRequired(
	tp model.TopicPartition, final *model.ReplicaAssignment,
) error {
	leadership := kc.ctx.Leadership(tp)
	if leadership == nil {
		return neverLedf(tp, "the leadership of %s", tp)
	}

	leader := leadership.Leader
	if slices.Contains(final.Replicas, leader) && kc.ctx.IsReplicaOnline(leader, tp, excludeShuttingDown) {
		return kc.updateLeaderEpochAndSendRequest(tp, final)
	}
	_, err := kc.partitions.handleStateChanges([]model.TopicPartition{tp}, model.OnlinePartition,
		model.ReassignStrategy, "reassignment: its leader leaves or is offline")
	return err
}

// stopRemovedReplicasOfReassignedPartition takes the replicas on the given brokers through all states
// of a deletion, without waiting for the brokers to respond.
// Kafka: KafkaController.stopRemovedReplicasOfReassignedPartition.
func (kc *controller) stopRemovedReplicasOfReassignedPartition(tp model.TopicPartition, brokers []int32) error {
	deletionStates := []model.ReplicaState{
		model.OfflineReplica,
		model.ReplicaDeletionStarted,
		model.ReplicaDeletionSuccessful,
		model.NonExistentReplica,
	}
	for _, state := range deletionStates {
		removed := partitionReplicasOn(tp, brokers)
		if err := kc.replicas.handleStateChanges(removed, state, "removed by a reassignment"); err != nil {
			return err
		}
	}
	return nil
}

// updateLeaderEpochAndSendRequest sends a new assignment to its brokers while the leader stays the
// same. They would ignore the request without a new leader epoch, so it increments the epoch first.
// Kafka: KafkaController.updateLeaderEpochAndSendRequest.
func (kc *controller) updateLeaderEpochAndSendRequest(tp model.TopicPartition, a *model.ReplicaAssignment) error {
	leadership, err := kc.updateLeaderEpoch(tp)
	if err != nil {
		return err
	}
	return kc.withOwnBatch(func() {
		kc.batch.addLeaderAndIsrRequestForBrokers(a.Origin(), tp, leadership, a, asExistingReplica)
		kc.batch.addLeaderAndIsrRequestForBrokers(a.Adding, tp, leadership, a, asNewReplica)
	})
}

// updateLeaderEpoch increments the leader epoch in the state znode and in memory, and returns the
// new state. If the znode changes between the read and the write, it tries again.
// Kafka: KafkaController.updateLeaderEpoch.
func (kc *controller) updateLeaderEpoch(tp model.TopicPartition) (*model.LeaderIsrAndControllerEpoch, error) {
	for {
		states, err := kc.zk.getTopicPartitionStates([]model.TopicPartition{tp})
		if err != nil {
			return nil, err
		}
		current := states[tp]
		if current == nil {
			return nil, &stateMissing{tp}
		}
		if current.ControllerEpoch > kc.ctx.Epoch {
			return nil, stateChangeFailedf("leader and isr path written by another controller: the current controller with epoch %d went through a soft failure and another controller was elected with epoch %d",
				kc.ctx.Epoch, current.ControllerEpoch)
		}

		writes := []partitionRecord{{tp: tp, leaderAndIsr: current.NewEpoch()}}
		finished, conflicts, err := kc.zk.updateLeaderAndIsr(writes, &model.Intent{First: tp, RaisesEpoch: true})
		if err != nil {
			return nil, err
		}
		if len(conflicts) > 0 {
			continue
		}
		written := finished[tp]
		if written.err != nil {
			return nil, written.err
		}

		updated := &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: written.leaderAndIsr, ControllerEpoch: kc.ctx.Epoch}
		return updated, kc.ctx.putPartitionLeadershipInfo(tp, updated)
	}
}

// removePartitionFromReassigningPartitions forgets a completed reassignment, and removes the
// request for it from /admin/reassign_partitions.
// Kafka: KafkaController.removePartitionFromReassigningPartitions.
func (kc *controller) removePartitionFromReassigningPartitions(
	tp model.TopicPartition, final model.ReplicaAssignment,
) error {
	if !kc.ctx.IsBeingReassigned(tp) {
		return illegalStatef("cannot remove a reassigning partition that is not being reassigned: %s", tp)
	}

	kc.zk.unregisterZNodeChangeHandler(znode.TopicPartitionStatePath(tp))
	if err := kc.removeReassignmentRequest(tp, final.Replicas); err != nil {
		return err
	}
	kc.ctx.SetReassigning(tp, false)
	return nil
}

// removeReassignmentRequest removes tp from /admin/reassign_partitions, provided that its entry there
// has the given target. If writes are being coalesced, it may defer the removal (see coalesce.go).
func (kc *controller) removeReassignmentRequest(tp model.TopicPartition, targetReplicas []int32) error {
	if kc.deferredWrites.canDefer(znode.ReassignPartitionsPath) {
		kc.deferredWrites.completed[tp] = targetReplicas
		return nil
	}

	err := kc.maybeRemoveFromZkReassignment(func(r znode.PartitionReassignment) bool {
		return r.TopicPartition == tp && slices.Equal(r.Replicas, targetReplicas)
	})
	if err != nil {
		return err
	}
	kc.deferredWrites.markWritable(znode.ReassignPartitionsPath)
	return nil
}

// maybeCompleteReassignment completes a reassignment if all target replicas are in the ISR.
// Kafka: KafkaController.maybeCompleteReassignment.
func (kc *controller) maybeCompleteReassignment(tp model.TopicPartition) error {
	reassignment := kc.ctx.Assignment(tp)
	complete, err := kc.isReassignmentComplete(tp, reassignment)
	if err != nil || !complete {
		return err
	}
	return kc.onPartitionReassignment(tp, reassignment)
}

// maybeRemoveFromZkReassignment removes the matching entries from /admin/reassign_partitions. If no
// entry is left, it deletes the znode.
// Kafka: KafkaController.maybeRemoveFromZkReassignment.
func (kc *controller) maybeRemoveFromZkReassignment(shouldRemove func(znode.PartitionReassignment) bool) error {
	exists, err := kc.zk.pathExists(znode.ReassignPartitionsPath)
	if err != nil || !exists {
		return err
	}
	entries, err := kc.zk.getPartitionReassignment()
	if err != nil {
		return err
	}

	var remaining []znode.PartitionReassignment
	for _, entry := range entries {
		if !shouldRemove(entry) {
			remaining = append(remaining, entry)
		}
	}
	if len(remaining) > 0 {
		return kc.zk.setOrCreatePartitionReassignment(remaining)
	}

	if err := kc.zk.deleteRecursive(znode.ReassignPartitionsPath); err != nil {
		return err
	}
	// The deletion uses up the watch. This event sets it again, so that the next request is noticed.
	kc.events.put(&model.ZkPartitionReassignment{}, "the controller deleted "+znode.ReassignPartitionsPath)
	return nil
}
