package engine

import (
	"maps"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file handles the requests to start, cancel and list partition reassignments. They arrive
// through the znode /admin/reassign_partitions or through the admin API. The reassignments are
// carried out in controller_reassignment.go.

// A targetAssignment pairs a partition with the assignment that starts its reassignment.
type targetAssignment struct {
	tp         model.TopicPartition
	assignment model.ReplicaAssignment
}

// reassignmentResults holds an error code for each partition of a request. ErrNone means that the
// reassignment has started, or is even complete.
type reassignmentResults = map[model.TopicPartition]model.KafkaError

// maybeBuildReassignment returns the assignment that moves a partition to the requested replicas or,
// for a cancellation, back to its original ones. A reassignment in progress is replaced: the new one
// also starts from the original replicas. The result is false if there is nothing to cancel.
// Kafka: KafkaController.maybeBuildReassignment.
func (kc *controller) maybeBuildReassignment(request model.ReassignmentTarget) (targetAssignment, bool) {
	current := kc.ctx.Assignment(request.TopicPartition)

	replicas := request.Target
	if request.Cancel {
		if !current.IsBeingReassigned() {
			return targetAssignment{}, false
		}
		replicas = current.Origin()
	}
	return targetAssignment{tp: request.TopicPartition, assignment: current.ReassignTo(replicas)}, true
}

// maybeTriggerPartitionReassignment starts the reassignments, and returns a result for each partition.
// It returns an error only if the controller has moved or a deferred write has failed (see coalesce.go).
// Kafka: KafkaController.maybeTriggerPartitionReassignment.
func (kc *controller) maybeTriggerPartitionReassignment(targets []targetAssignment) (reassignmentResults, error) {
	results := reassignmentResults{}
	err := kc.withCoalescedWrites(func() error { return kc.startReassignments(targets, results) })
	return results, err
}

// startReassignments starts each reassignment and adds its outcome to results. One partition's
// failure doesn't stop the others, unless the controller has moved.
func (kc *controller) startReassignments(targets []targetAssignment, results reassignmentResults) error {
	for _, t := range targets {
		if kc.deletion.isTopicQueuedUpForDeletion(t.tp.Topic) {
			kc.logf(controllerLogger, model.Info,
				"skipping reassignment of %s since the topic is currently being deleted", t.tp)
			results[t.tp] = model.ErrUnknownTopicOrPartition
			continue
		}
		current := kc.ctx.Assignment(t.tp)
		if len(current.Replicas) == 0 {
			results[t.tp] = model.ErrUnknownTopicOrPartition
			continue
		}

		kc.logf(controllerLogger, model.Info, "handling reassignment of partition %s from %s to %s",
			t.tp, assignmentText(current), assignmentText(t.assignment))
		err := kc.onPartitionReassignment(t.tp, t.assignment)
		if isControllerMoved(err) {
			return err
		}
		if err != nil {
			kc.logf(controllerLogger, model.Error, "error completing reassignment of partition %s: %v", t.tp, err)
		}
		results[t.tp] = kafkaErrorOf(err)
	}
	return nil
}

// processZkPartitionReassignment starts the reassignments in /admin/reassign_partitions, and returns
// the partitions for which that succeeded. The others are removed from the znode.
// Kafka: KafkaController.processZkPartitionReassignment.
func (kc *controller) processZkPartitionReassignment() ([]model.TopicPartition, error) {
	exists, err := kc.zk.pathExists(znode.ReassignPartitionsPath)
	if err != nil || !exists {
		return nil, err
	}
	entries, err := kc.zk.getPartitionReassignment()
	if err != nil {
		return nil, err
	}
	slices.SortFunc(entries, func(a, b znode.PartitionReassignment) int { return a.Compare(b.TopicPartition) })

	var targets []targetAssignment
	for _, entry := range entries {
		tp := entry.TopicPartition
		if entry.Unusable != nil {
			// As in Kafka, a malformed replica list fails the whole event, unless its partition
			// would be rejected anyway.
			rejectedAnyway := kc.deletion.isTopicQueuedUpForDeletion(tp.Topic) ||
				len(kc.ctx.Assignment(tp).Replicas) == 0
			if !rejectedAnyway {
				return nil, entry.Unusable
			}
		}
		// Only a cancellation can fail here, and the znode can't express one.
		t, _ := kc.maybeBuildReassignment(model.ReassignmentTarget{TopicPartition: tp, Target: entry.Replicas})
		targets = append(targets, t)
	}

	results, err := kc.maybeTriggerPartitionReassignment(targets)
	if err != nil {
		return nil, err
	}

	var started []model.TopicPartition
	failed := map[model.TopicPartition]bool{}
	for _, t := range targets {
		if results[t.tp] == model.ErrNone {
			started = append(started, t.tp)
			continue
		}
		failed[t.tp] = true
		kc.logf(controllerLogger, model.Warn, "failed reassignment of %s through ZooKeeper: %s", t.tp, results[t.tp])
	}
	if len(failed) > 0 {
		hasFailed := func(r znode.PartitionReassignment) bool { return failed[r.TopicPartition] }
		if err := kc.maybeRemoveFromZkReassignment(hasFailed); err != nil {
			return nil, err
		}
	}
	return started, nil
}

// processApiPartitionReassignment handles an AlterPartitionReassignments request, which starts,
// replaces or cancels reassignments. It responds without waiting for new replicas to catch up.
// Kafka: KafkaController.processApiPartitionReassignment.
func (kc *controller) processApiPartitionReassignment(ev *model.ApiPartitionReassignment) error {
	if !kc.isActive() {
		kc.clients.reply(ev.RequestID, &model.AlterPartitionReassignmentsResponse{Error: model.ErrNotController})
		return nil
	}

	partitionOf := func(r *model.ReassignmentTarget) model.TopicPartition { return r.TopicPartition }
	requested := lastOfEach(ev.Request.Partitions, partitionOf)
	slices.SortFunc(requested, func(a, b model.ReassignmentTarget) int { return a.Compare(b.TopicPartition) })

	results := reassignmentResults{}
	var targets []targetAssignment
	hasTarget := map[model.TopicPartition]bool{}
	for _, r := range requested {
		if !r.Cancel && !kc.validateReplicas(r) {
			results[r.TopicPartition] = model.ErrInvalidReplicaAssignment
			continue
		}
		t, ok := kc.maybeBuildReassignment(r)
		if !ok {
			results[r.TopicPartition] = model.ErrNoReassignmentInProgress
			continue
		}
		targets = append(targets, t)
		hasTarget[t.tp] = true
	}

	// This request overrides any entries for the same partitions in /admin/reassign_partitions.
	isOverridden := func(r znode.PartitionReassignment) bool { return hasTarget[r.TopicPartition] }
	if err := kc.maybeRemoveFromZkReassignment(isOverridden); err != nil {
		return err
	}

	triggered, err := kc.maybeTriggerPartitionReassignment(targets)
	if err != nil {
		return err
	}
	maps.Copy(results, triggered)

	response := &model.AlterPartitionReassignmentsResponse{}
	for _, r := range requested {
		result := model.PartitionError{TopicPartition: r.TopicPartition, Error: results[r.TopicPartition]}
		response.Partitions = append(response.Partitions, result)
	}
	kc.clients.reply(ev.RequestID, response)
	return nil
}

// validateReplicas reports whether the requested replicas are allowed. There must be at least one,
// with no duplicates and no negative IDs, and all added replicas must be on live brokers.
// Kafka: KafkaController.validateReplicas.
func (kc *controller) validateReplicas(r model.ReassignmentTarget) bool {
	if len(r.Target) == 0 || hasDuplicateBrokers(r.Target) || slices.Min(r.Target) < 0 {
		return false
	}

	reassignment := kc.ctx.Assignment(r.TopicPartition).ReassignTo(r.Target)
	for _, broker := range reassignment.Adding {
		if !kc.ctx.IsLive(broker) {
			return false
		}
	}
	return true
}

// processListPartitionReassignments responds to a ListPartitionReassignments request.
// Kafka: KafkaController.processListPartitionReassignments.
func (kc *controller) processListPartitionReassignments(ev *model.ListPartitionReassignmentsEvent) {
	if !kc.isActive() {
		kc.clients.reply(ev.RequestID, &model.ListPartitionReassignmentsResponse{Error: model.ErrNotController})
		return
	}
	kc.clients.reply(ev.RequestID, ListReassignments(&kc.ctx.View, ev.Request))
}

// ListReassignments returns an active controller's response to a ListPartitionReassignments
// request. It computes the response from v, a snapshot of the controller's in-memory state taken
// between events.
func ListReassignments(v *model.View, request *model.ListPartitionReassignments) *model.ListPartitionReassignmentsResponse {
	partitions := request.Partitions
	if request.All {
		partitions = partitionsBeingReassigned(v)
	}

	response := &model.ListPartitionReassignmentsResponse{}
	for _, tp := range partitions {
		if a := v.Assignment(tp); a.IsBeingReassigned() {
			reassignment := model.Reassignment{TopicPartition: tp, ReplicaAssignment: a}
			response.Partitions = append(response.Partitions, reassignment)
		}
	}
	return response
}
