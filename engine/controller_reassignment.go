package engine

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"kstate/model"
)

// initializePartitionReassignments continues the reassignments that a new controller finds: first
// those in /admin/reassign_partitions, then all others that are in a topic znode.
// Kafka: KafkaController.initializePartitionReassignments.
func (kc *controller) initializePartitionReassignments() error {
	resumed, err := kc.processZkPartitionReassignment()
	if err != nil {
		return err
	}
	done := setOf(resumed)
	err = kc.maybeResumeReassignments(func(tp model.TopicPartition, _ model.ReplicaAssignment) bool { return !done[tp] })
	if missing := new(stateMissing); errors.As(err, &missing) {
		kc.logf(controllerLogger, model.Warn, "the reassignment of %s in %s cannot be taken up, since %s does not exist: no controller can start, this one and the next ones, until a replica of it starts, or that topic znode is written without adding_replicas and removing_replicas; --fix half-deleted-topics passes over it",
			missing.tp, model.TopicPath(missing.tp.Topic), model.TopicPartitionStatePath(missing.tp))
	}
	return err
}

// maybeResumeReassignments continues the reassignments in progress for which resume is true.
// Kafka: KafkaController.maybeResumeReassignments.
func (kc *controller) maybeResumeReassignments(resume func(model.TopicPartition, model.ReplicaAssignment) bool) error {
	return kc.inOneRun(func() error {
		for _, tp := range reassigning(&kc.ctx.View) {
			if a := kc.ctx.Assignment(tp); resume(tp, a) {
				if err := kc.onPartitionReassignment(tp, a); err != nil && !kc.passOver(err) {
					return err
				}
			}
		}
		return nil
	})
}

// reassigning lists partitionsBeingReassigned, sorted.
func reassigning(v *model.View) []model.TopicPartition {
	var out []model.TopicPartition
	if v.ReassigningCount() == 0 {
		return nil
	}
	for t := range v.Entries() {
		if t.Reassigning == 0 {
			continue
		}
		for n, p := range t.Entries() {
			if p.Reassigning {
				out = append(out, model.TP(t.Name, n))
			}
		}
	}
	return out
}

// onPartitionReassignment starts or advances a reassignment, which has three phases:
//
//  1. Record the target. Until the reassignment ends, the partition has both its old and its new replicas.
//  2. Tell the brokers, so that the new replicas start copying from the leader.
//  3. Once every target replica is in the ISR, switch to the target and delete the other replicas.
//
// It doesn't wait for the copying. The ISR change that completes the target causes another call, which runs phase 3.
//
// Kafka: KafkaController.onPartitionReassignment.
func (kc *controller) onPartitionReassignment(tp model.TopicPartition, to model.ReplicaAssignment) error {
	kc.deletion.markTopicIneligibleForDeletion([]string{tp.Topic}, "topic reassignment in progress", model.ReassignmentInProgress)
	if err := kc.updateCurrentReassignment(tp, to); err != nil {
		return err
	}
	complete, err := kc.isReassignmentComplete(tp, to)
	if err != nil {
		return err
	}
	if complete {
		return kc.finishReassignment(tp, to)
	}
	// Some target replicas are not in sync yet. Announce the assignment and start the new replicas.
	if err := kc.updateLeaderEpochAndSendRequest(tp, &to); err != nil {
		return err
	}
	for _, b := range to.Adding {
		if err := kc.replicas.handleStateChanges([]model.Replica{{TopicPartition: tp, Broker: b}}, model.NewReplica, "added by a reassignment"); err != nil {
			return err
		}
	}
	return nil
}

// finishReassignment switches a partition to its target replicas once they have caught up.
func (kc *controller) finishReassignment(tp model.TopicPartition, from model.ReplicaAssignment) error {
	if err := kc.replicas.handleStateChanges(on(tp, from.Adding), model.OnlineReplica, "reassignment: in the ISR"); err != nil {
		return err
	}
	done := model.ReplicaAssignment{Replicas: from.Target()}
	kc.held.keep(tp, from)
	// Change only the in-memory assignment for now, so that an election picks one of the target replicas.
	if err := kc.ctx.updatePartitionFullReplicaAssignment(tp, done); err != nil {
		return err
	}
	if err := kc.moveReassignedPartitionLeaderIfRequired(tp, &done); err != nil {
		return err
	}
	// Take the removed replicas out of the ISR and tell their brokers to delete them.
	if err := kc.stopRemovedReplicasOfReassignedPartition(tp, from.Removing); err != nil {
		return err
	}
	// Until this write, the topic znode lists the removed replicas, so a new controller could still delete them.
	if err := kc.updateReplicaAssignmentForPartition(tp, from, done); err != nil {
		return err
	}
	if err := kc.removePartitionFromReassigningPartitions(tp, done); err != nil {
		return err
	}
	// Notify every broker, so that clients see the new replicas and leader.
	if err := kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), []model.TopicPartition{tp}); err != nil {
		return err
	}
	return kc.deletion.resumeDeletionForTopics([]string{tp.Topic}, "its reassignment is complete")
}

func on(tp model.TopicPartition, brokers []int32) []model.Replica {
	out := make([]model.Replica, len(brokers))
	for i, b := range brokers {
		out[i] = model.Replica{TopicPartition: tp, Broker: b}
	}
	return out
}

// updateCurrentReassignment saves the new target. If there was an earlier target, it
// stops the replicas that are no longer needed.
// Kafka: KafkaController.updateCurrentReassignment.
func (kc *controller) updateCurrentReassignment(tp model.TopicPartition, to model.ReplicaAssignment) error {
	if current := kc.ctx.Assignment(tp); !current.Equal(to) {
		kc.logf(controllerLogger, model.Info, "updating assignment of partition %s from %s to %s", tp, assignmentText(current), assignmentText(to))
		if err := kc.updateReplicaAssignmentForPartition(tp, current, to); err != nil {
			return err
		}
		if err := kc.ctx.updatePartitionFullReplicaAssignment(tp, to); err != nil {
			return err
		}
		if unneeded := model.Diff(current.Replicas, to.Replicas); len(unneeded) > 0 {
			if err := kc.stopRemovedReplicasOfReassignedPartition(tp, unneeded); err != nil {
				return err
			}
		}
	}
	if !kc.cfg.IBP.AlterPartition() {
		kc.zk.registerZNodeChangeHandler(model.TopicPartitionStatePath(tp))
	}
	kc.ctx.SetReassigning(tp, true)
	return nil
}

func assignmentText(a model.ReplicaAssignment) string {
	return fmt.Sprintf("[%s] (adding [%s], removing [%s])", model.JoinIDs(a.Replicas), model.JoinIDs(a.Adding), model.JoinIDs(a.Removing))
}

// updateReplicaAssignmentForPartition changes one partition in the topic znode.
// Kafka: KafkaController.updateReplicaAssignmentForPartition.
func (kc *controller) updateReplicaAssignmentForPartition(tp model.TopicPartition, was, is model.ReplicaAssignment) error {
	changed := assignments{tp.Partition: is}
	if kc.held.holds(model.TopicPath(tp.Topic)) {
		kc.held.topics[tp.Topic] = changed
		return nil
	}
	return kc.writeTopicWith(tp.Topic, changed, &model.Intent{First: tp, Was: &was, Is: &is})
}

// writeTopicWith takes the other partitions from memory.
func (kc *controller) writeTopicWith(topic string, changed assignments, intent *model.Intent) error {
	var ps []model.PartitionAssignment
	for _, n := range slices.Sorted(maps.Keys(changed)) {
		ps = append(ps, model.PartitionAssignment{Partition: n, ReplicaAssignment: changed[n]})
	}
	for n, p := range kc.ctx.Topic(topic).Partitions() {
		if _, isChanged := changed[n]; !isChanged {
			ps = append(ps, model.PartitionAssignment{Partition: n, ReplicaAssignment: *p.Assignment})
		}
	}
	r, err := kc.zk.setTopicAssignmentRaw(topic, ps, intent)
	switch {
	case err != nil:
		return err
	case r.Code == model.CodeOK:
		kc.held.succeeded(model.TopicPath(topic))
		return nil
	case r.Code == model.CodeNoNode:
		return illegalf("topic %s doesn't exist", topic)
	}
	return &keeperError{r.Code, "set " + model.TopicPath(topic)}
}

// isReassignmentComplete tells whether all target replicas are in the ISR of the state
// znode.
// Kafka: KafkaController.isReassignmentComplete.
func (kc *controller) isReassignmentComplete(tp model.TopicPartition, a model.ReplicaAssignment) (bool, error) {
	if !a.IsBeingReassigned() {
		return true, nil
	}
	states, err := kc.zk.getTopicPartitionStates([]model.TopicPartition{tp})
	if err != nil {
		return false, err
	}
	l := states[tp]
	return l != nil && len(model.Without(a.Target(), l.ISR)) == 0, nil
}

// moveReassignedPartitionLeaderIfRequired makes sure that a target replica is the leader, and that the
// brokers hear of the new assignment.
// Kafka: KafkaController.moveReassignedPartitionLeaderIfRequired.
func (kc *controller) moveReassignedPartitionLeaderIfRequired(tp model.TopicPartition, a *model.ReplicaAssignment) error {
	l := kc.ctx.Leadership(tp)
	switch {
	case l == nil:
		return neverLedf(tp, "the leadership of %s", tp)
	case !slices.Contains(a.Replicas, l.Leader), !kc.ctx.IsReplicaOnline(l.Leader, tp, excludeShuttingDown):
		_, err := kc.partitions.handleStateChanges([]model.TopicPartition{tp}, model.OnlinePartition, model.ReassignStrategy, "reassignment: its leader leaves or is offline")
		return err
	}
	return kc.updateLeaderEpochAndSendRequest(tp, a)
}

// stopRemovedReplicasOfReassignedPartition takes replicas through all states of a deletion, without waiting
// for the brokers' answers.
// Kafka: KafkaController.stopRemovedReplicasOfReassignedPartition.
func (kc *controller) stopRemovedReplicasOfReassignedPartition(tp model.TopicPartition, removed []int32) error {
	for _, s := range []model.ReplicaState{model.OfflineReplica, model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful, model.NonExistentReplica} {
		if err := kc.replicas.handleStateChanges(on(tp, removed), s, "removed by a reassignment"); err != nil {
			return err
		}
	}
	return nil
}

// updateLeaderEpochAndSendRequest sends an assignment to its brokers, although the leader stays the same.
// They would ignore that without a new leader epoch, so it raises the epoch first.
// Kafka: KafkaController.updateLeaderEpochAndSendRequest.
func (kc *controller) updateLeaderEpochAndSendRequest(tp model.TopicPartition, a *model.ReplicaAssignment) error {
	l, err := kc.updateLeaderEpoch(tp)
	if err != nil {
		return err
	}
	return kc.withOwnBatch(func() {
		kc.batch.addLeaderAndIsrRequestForBrokers(a.Origin(), tp, l, a, asExistingReplica)
		kc.batch.addLeaderAndIsrRequestForBrokers(a.Adding, tp, l, a, asNewReplica)
	})
}

// updateLeaderEpoch raises the leader epoch in the state znode. If the znode changes in
// the meantime, it tries again.
// Kafka: KafkaController.updateLeaderEpoch.
func (kc *controller) updateLeaderEpoch(tp model.TopicPartition) (*model.LeaderIsrAndControllerEpoch, error) {
	for {
		states, err := kc.zk.getTopicPartitionStates([]model.TopicPartition{tp})
		if err != nil {
			return nil, err
		}
		l := states[tp]
		switch {
		case l == nil:
			return nil, &stateMissing{tp}
		case l.ControllerEpoch > kc.ctx.Epoch:
			return nil, failedf("leader and isr path written by another controller: the current controller with epoch %d went through a soft failure and another controller was elected with epoch %d", kc.ctx.Epoch, l.ControllerEpoch)
		}
		finished, retry, err := kc.zk.updateLeaderAndIsr([]partitionRecord{{tp, l.NewEpoch()}}, &model.Intent{First: tp, RaisesEpoch: true})
		if err != nil {
			return nil, err
		}
		if len(retry) > 0 {
			continue
		}
		r := finished[tp]
		if r.err != nil {
			return nil, r.err
		}
		out := &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: r.record, ControllerEpoch: kc.ctx.Epoch}
		return out, kc.ctx.putPartitionLeadershipInfo(tp, out)
	}
}

// removePartitionFromReassigningPartitions removes a reassignment from memory, and from /admin/reassign_partitions
// if the target there is the same.
// Kafka: KafkaController.removePartitionFromReassigningPartitions.
func (kc *controller) removePartitionFromReassigningPartitions(tp model.TopicPartition, done model.ReplicaAssignment) error {
	if !kc.ctx.IsBeingReassigned(tp) {
		return illegalf("cannot remove a reassigning partition that is not being reassigned: %s", tp)
	}
	kc.zk.unregisterZNodeChangeHandler(model.TopicPartitionStatePath(tp))
	if err := kc.removeRequestFor(tp, done.Replicas); err != nil {
		return err
	}
	kc.ctx.SetReassigning(tp, false)
	return nil
}

func (kc *controller) removeRequestFor(tp model.TopicPartition, target []int32) error {
	if kc.held.holds(model.ReassignPartitionsPath) {
		kc.held.ended[tp] = target
		return nil
	}
	err := kc.maybeRemoveFromZkReassignment(func(r model.PartitionReassignment) bool {
		return r.TopicPartition == tp && slices.Equal(r.Replicas, target)
	})
	if err == nil {
		kc.held.succeeded(model.ReassignPartitionsPath)
	}
	return err
}

// maybeCompleteReassignment completes a reassignment if all target replicas are in the
// ISR.
// Kafka: KafkaController.maybeCompleteReassignment.
func (kc *controller) maybeCompleteReassignment(tp model.TopicPartition) error {
	a := kc.ctx.Assignment(tp)
	complete, err := kc.isReassignmentComplete(tp, a)
	if err != nil || !complete {
		return err
	}
	return kc.onPartitionReassignment(tp, a)
}

// maybeRemoveFromZkReassignment removes entries from /admin/reassign_partitions. When none is
// left, it deletes the znode and queues the event that watches for the next one.
// Kafka: KafkaController.maybeRemoveFromZkReassignment.
func (kc *controller) maybeRemoveFromZkReassignment(remove func(model.PartitionReassignment) bool) error {
	present, err := kc.zk.pathExists(model.ReassignPartitionsPath)
	if err != nil || !present {
		return err
	}
	list, err := kc.zk.getPartitionReassignment()
	if err != nil {
		return err
	}
	var kept []model.PartitionReassignment
	for _, r := range list {
		if !remove(r) {
			kept = append(kept, r)
		}
	}
	if len(kept) == 0 {
		if err := kc.zk.deleteRecursive(model.ReassignPartitionsPath); err != nil {
			return err
		}
		kc.events.put(&model.ZkPartitionReassignment{}, "the controller deleted "+model.ReassignPartitionsPath)
		return nil
	}
	return kc.zk.setOrCreatePartitionReassignment(kept)
}

// A target pairs a partition with its new replica assignment.
type target struct {
	tp model.TopicPartition
	to model.ReplicaAssignment
}

// maybeBuildReassignment makes the target for a request. The original replicas count, even if
// another reassignment is in progress. It returns false if there is no reassignment to
// cancel.
// Kafka: KafkaController.maybeBuildReassignment.
func (kc *controller) maybeBuildReassignment(tp model.TopicPartition, replicas []int32, cancel bool) (target, bool) {
	a := kc.ctx.Assignment(tp)
	if cancel {
		if !a.IsBeingReassigned() {
			return target{}, false
		}
		replicas = a.Origin()
	}
	return target{tp, a.ReassignTo(replicas)}, true
}

// maybeTriggerPartitionReassignment starts the reassignments. The only possible errors are
// ErrControllerMoved and that of a held write.
// Kafka: KafkaController.maybeTriggerPartitionReassignment.
func (kc *controller) maybeTriggerPartitionReassignment(targets []target) (map[model.TopicPartition]model.KafkaError, error) {
	out := map[model.TopicPartition]model.KafkaError{}
	err := kc.inOneRun(func() error { return kc.triggerEach(targets, out) })
	return out, err
}

func (kc *controller) triggerEach(targets []target, out map[model.TopicPartition]model.KafkaError) error {
	for _, t := range targets {
		switch {
		case kc.deletion.isTopicQueuedUpForDeletion(t.tp.Topic):
			kc.logf(controllerLogger, model.Info, "skipping reassignment of %s since the topic is currently being deleted", t.tp)
			out[t.tp] = model.ErrUnknownTopicOrPartition
		case len(kc.ctx.Assignment(t.tp).Replicas) == 0:
			out[t.tp] = model.ErrUnknownTopicOrPartition
		default:
			kc.logf(controllerLogger, model.Info, "handling reassignment of partition %s from %s to %s", t.tp, assignmentText(kc.ctx.Assignment(t.tp)), assignmentText(t.to))
			err := kc.onPartitionReassignment(t.tp, t.to)
			if isControllerMoved(err) {
				return err
			}
			if err != nil {
				kc.logf(controllerLogger, model.Error, "error completing reassignment of partition %s: %v", t.tp, err)
			}
			out[t.tp] = kafkaErrorOf(err)
		}
	}
	return nil
}

// processZkPartitionReassignment starts the reassignments in /admin/reassign_partitions.
// It returns the partitions for which that succeeded.
// Kafka: KafkaController.processZkPartitionReassignment.
func (kc *controller) processZkPartitionReassignment() ([]model.TopicPartition, error) {
	present, err := kc.zk.pathExists(model.ReassignPartitionsPath)
	if err != nil || !present {
		return nil, err
	}
	list, err := kc.zk.getPartitionReassignment()
	if err != nil {
		return nil, err
	}
	slices.SortFunc(list, func(a, b model.PartitionReassignment) int { return a.Compare(b.TopicPartition) })
	var targets []target
	for _, r := range list {
		if r.Unusable != nil && !kc.deletion.isTopicQueuedUpForDeletion(r.Topic) && len(kc.ctx.Assignment(r.TopicPartition).Replicas) > 0 {
			return nil, r.Unusable
		}
		t, _ := kc.maybeBuildReassignment(r.TopicPartition, r.Replicas, false)
		targets = append(targets, t)
	}
	results, err := kc.maybeTriggerPartitionReassignment(targets)
	if err != nil {
		return nil, err
	}
	var accepted []model.TopicPartition
	failed := map[model.TopicPartition]bool{}
	for _, t := range targets {
		if results[t.tp] == model.ErrNone {
			accepted = append(accepted, t.tp)
		} else {
			failed[t.tp] = true
			kc.logf(controllerLogger, model.Warn, "failed reassignment of %s through ZooKeeper: %s", t.tp, results[t.tp])
		}
	}
	if len(failed) > 0 {
		if err := kc.maybeRemoveFromZkReassignment(func(r model.PartitionReassignment) bool { return failed[r.TopicPartition] }); err != nil {
			return nil, err
		}
	}
	return accepted, nil
}

// processApiPartitionReassignment. Kafka: KafkaController.processApiPartitionReassignment.
func (kc *controller) processApiPartitionReassignment(ev *model.ApiPartitionReassignment) error {
	if !kc.isActive() {
		kc.clients.reply(ev.RequestID, &model.AlterPartitionReassignmentsResponse{Error: model.ErrNotController})
		return nil
	}
	asked := lastOfEach(ev.Request.Partitions, func(r *model.ReassignmentTarget) model.TopicPartition { return r.TopicPartition })
	slices.SortFunc(asked, func(a, b model.ReassignmentTarget) int { return a.Compare(b.TopicPartition) })
	results := map[model.TopicPartition]model.KafkaError{}
	var targets []target
	valid := map[model.TopicPartition]bool{}
	for _, r := range asked {
		if !r.Cancel && !kc.validateReplicas(r) {
			results[r.TopicPartition] = model.ErrInvalidReplicaAssignment
			continue
		}
		if t, ok := kc.maybeBuildReassignment(r.TopicPartition, r.Target, r.Cancel); ok {
			targets = append(targets, t)
			valid[t.tp] = true
		} else {
			results[r.TopicPartition] = model.ErrNoReassignmentInProgress
		}
	}
	err := kc.maybeRemoveFromZkReassignment(func(r model.PartitionReassignment) bool { return valid[r.TopicPartition] })
	if err != nil {
		return err
	}
	triggered, err := kc.maybeTriggerPartitionReassignment(targets)
	if err != nil {
		return err
	}
	maps.Copy(results, triggered)
	answer := &model.AlterPartitionReassignmentsResponse{}
	for _, r := range asked {
		answer.Partitions = append(answer.Partitions, model.PartitionError{TopicPartition: r.TopicPartition, Error: results[r.TopicPartition]})
	}
	kc.clients.reply(ev.RequestID, answer)
	return nil
}

// validateReplicas tells whether the target is allowed: it is not empty, has no duplicates and
// no negative ids, and all added replicas are on live brokers.
// Kafka: KafkaController.validateReplicas.
func (kc *controller) validateReplicas(r model.ReassignmentTarget) bool {
	sorted := slices.Sorted(slices.Values(r.Target))
	if len(sorted) == 0 || len(slices.Compact(sorted)) != len(r.Target) || sorted[0] < 0 {
		return false
	}
	for _, b := range kc.ctx.Assignment(r.TopicPartition).ReassignTo(r.Target).Adding {
		if !kc.ctx.IsLive(b) {
			return false
		}
	}
	return true
}

// processListPartitionReassignments. Kafka:
// KafkaController.processListPartitionReassignments.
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
	answer := &model.ListPartitionReassignmentsResponse{}
	tps := request.Partitions
	if request.All {
		tps = reassigning(v)
	}
	for _, tp := range tps {
		if a := v.Assignment(tp); a.IsBeingReassigned() {
			answer.Partitions = append(answer.Partitions, model.Reassignment{TopicPartition: tp, ReplicaAssignment: a})
		}
	}
	return answer
}
