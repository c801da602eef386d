package engine

import (
	"fmt"
	"slices"

	"kstate/model"
	"kstate/model/znode"
)

// This file handles the ISR changes that partition leaders make. With an old inter-broker protocol, a
// leader writes the state znode itself and leaves a notification in /isr_change_notification. With a
// newer one, it asks the controller in an AlterPartition request. Either way, the controller passes
// the new ISR on to all brokers, and completes any reassignment that was waiting for it.

// firstAlterPartitionWithTopicIDs is the first version of AlterPartition that identifies topics by ID.
// It also introduced the error code INELIGIBLE_REPLICA.
const firstAlterPartitionWithTopicIDs = 2

// processIsrChangeNotification runs when leaders have written new ISRs themselves. The notifications
// are deleted even if handling them fails.
// Kafka: KafkaController.processIsrChangeNotification.
func (kc *controller) processIsrChangeNotification() error {
	notifications, err := kc.zk.listNotifications(znode.IsrChangeNotificationPath)
	if err != nil {
		return err
	}

	handleErr := kc.propagateIsrChanges(notifications)
	if err := kc.zk.deleteNotifications(znode.IsrChangeNotificationPath, notifications); err != nil {
		return err
	}
	return handleErr
}

// propagateIsrChanges rereads the partitions that the notifications name, and tells all brokers.
func (kc *controller) propagateIsrChanges(notifications []string) error {
	partitions, err := kc.zk.getPartitionsFromIsrChangeNotifications(notifications)
	if err != nil || len(partitions) == 0 {
		return err
	}
	slices.SortFunc(partitions, model.TopicPartition.Compare)

	// This list keeps its duplicates. As in Kafka, a reassignment is completed twice if two
	// notifications name its partition.
	beingReassigned := keep(partitions, kc.ctx.IsBeingReassigned)
	partitions = slices.Compact(partitions)

	if err := kc.updateLeaderAndIsrCache(partitions); err != nil {
		return err
	}
	kc.logf(controllerLogger, model.Debug, "sending MetadataRequest to brokers for %d partitions", len(partitions))
	if err := kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), partitions); err != nil {
		return err
	}

	for _, tp := range beingReassigned {
		if err := kc.maybeCompleteReassignment(tp); err != nil {
			return err
		}
	}
	return nil
}

// completeReadyReassignments completes the reassignment of each partition that has one, if all its
// target replicas are in the ISR.
func (kc *controller) completeReadyReassignments(partitions []model.TopicPartition) error {
	return kc.withCoalescedWrites(func() error {
		for _, tp := range partitions {
			if !kc.ctx.IsBeingReassigned(tp) {
				continue
			}
			if err := kc.maybeCompleteReassignment(tp); err != nil {
				return err
			}
		}
		return nil
	})
}

// lastOfEach returns the last entry for each key, in the order in which the keys first appear. Kafka
// drops duplicates in the same way, by putting a request's entries into a map.
func lastOfEach[T any, K comparable](entries []T, keyOf func(*T) K) []T {
	distinct := make([]T, 0, len(entries))
	indexOfKey := make(map[K]int, len(entries))
	for i := range entries {
		key := keyOf(&entries[i])
		if index, seen := indexOfKey[key]; seen {
			distinct[index] = entries[i]
			continue
		}
		indexOfKey[key] = len(distinct)
		distinct = append(distinct, entries[i])
	}
	return distinct
}

// An isrProposal tracks one partition of an AlterPartition request.
type isrProposal struct {
	tp       model.TopicPartition // Topic is "" if the request has an unknown topic ID
	proposed model.LeaderAndIsr

	// If the proposal is valid and changes something, needsWrite is set, and the write decides the
	// result. Otherwise, validation does.
	needsWrite bool
	result     model.AlterPartitionResult

	rejectedAsNonLeader bool // see Fixes.NonLeaderISR
}

// processAlterPartition handles an AlterPartition request. After responding, it completes the
// reassignments that were waiting for the new ISRs. If handling the request fails, the response is
// UNKNOWN_SERVER_ERROR, even if the cause is that the controller has moved.
// Kafka: KafkaController.processAlterPartition.
func (kc *controller) processAlterPartition(ev *model.AlterPartitionReceived) error {
	if code := kc.checkAlterPartitionRequest(ev.Request); code != model.ErrNone {
		kc.clients.reply(ev.RequestID, &model.AlterPartitionResponse{Error: code})
		return nil
	}

	proposals, err := kc.tryProcessAlterPartition(ev)
	if err != nil {
		kc.logf(controllerLogger, model.Error,
			"error when processing AlterPartition for partitions of broker %d: %v", ev.Request.BrokerID, err)
		kc.clients.reply(ev.RequestID, &model.AlterPartitionResponse{Error: model.ErrUnknownServerError})
		return nil
	}

	var accepted []model.TopicPartition
	for _, p := range proposals {
		if p.result.Error == model.ErrNone {
			accepted = append(accepted, p.tp)
		}
	}
	return kc.completeReadyReassignments(sortUniquePartitions(accepted))
}

// checkAlterPartitionRequest returns the error code that rejects the whole request, or ErrNone.
func (kc *controller) checkAlterPartitionRequest(request *model.AlterPartition) model.KafkaError {
	if !kc.isActive() {
		return model.ErrNotController
	}
	if sender := kc.ctx.Broker(request.BrokerID); sender == nil || sender.Epoch != request.BrokerEpoch {
		kc.logf(controllerLogger, model.Info,
			"ignoring AlterPartition due to stale broker epoch %d of broker %d", request.BrokerEpoch, request.BrokerID)
		return model.ErrStaleBrokerEpoch
	}
	return model.ErrNone
}

// tryProcessAlterPartition validates the proposed ISRs, writes the valid ones and responds. It
// returns the proposals with their results. If it returns an error, it has not responded.
// Kafka: KafkaController.tryProcessAlterPartition.
func (kc *controller) tryProcessAlterPartition(ev *model.AlterPartitionReceived) ([]*isrProposal, error) {
	proposals, err := kc.ctx.validateIsrProposals(ev.Request, kc.cfg.Fix)
	if err != nil {
		return nil, err
	}
	kc.reportNonLeaderProposals(proposals)

	writes, intent := kc.ctx.isrWrites(proposals)
	finished, _, err := kc.zk.updateLeaderAndIsr(writes, intent)
	if err != nil {
		return nil, err
	}
	written := recordIsrWriteResults(proposals, finished, kc.ctx.Epoch)
	if err := kc.updateLeaderAndIsrCache(sortUniquePartitions(written)); err != nil {
		return nil, err
	}

	// The brokers get the metadata of all requested partitions, even those whose ISR hasn't changed.
	var requested []model.TopicPartition
	for _, p := range proposals {
		if p.tp.Topic != "" {
			requested = append(requested, p.tp)
		}
	}
	if err := kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), sortUniquePartitions(requested)); err != nil {
		return nil, err
	}

	response := &model.AlterPartitionResponse{}
	for _, p := range proposals {
		response.Partitions = append(response.Partitions, p.result)
	}
	kc.clients.reply(ev.RequestID, response)
	return proposals, nil
}

// isrWrites returns the partition states to write for the proposals, and a description of the ISR
// changes for the operator.
func (cc *controllerContext) isrWrites(proposals []*isrProposal) ([]partitionRecord, *model.Intent) {
	var writes []partitionRecord
	intent := &model.Intent{}
	for _, p := range proposals {
		if !p.needsWrite {
			continue
		}
		if len(writes) == 0 {
			intent.First = p.tp
		}
		intent.AddISRChange(cc.Partition(p.tp).ISR(), p.proposed.ISR, cc.Assignment(p.tp).Adding)
		writes = append(writes, partitionRecord{tp: p.tp, leaderAndIsr: p.proposed})
	}
	return writes, intent
}

// recordIsrWriteResults fills in the result of each proposal that needed a write. It returns the
// partitions whose write succeeded.
func recordIsrWriteResults(proposals []*isrProposal, finished outcomes, controllerEpoch int32) []model.TopicPartition {
	var written []model.TopicPartition
	for _, p := range proposals {
		if !p.needsWrite {
			continue
		}
		write, isFinished := finished[p.tp]
		switch {
		case !isFinished:
			// The state znode has a different version than the one that the leader knows.
			p.result.Error = model.ErrInvalidUpdateVersion
		case write.err != nil:
			p.result.Error = kafkaErrorOf(write.err)
		default:
			p.result.Leadership = &model.LeaderIsrAndControllerEpoch{
				LeaderAndIsr:    write.leaderAndIsr,
				ControllerEpoch: controllerEpoch,
			}
			written = append(written, p.tp)
		}
	}
	return written
}

// validateIsrProposals returns a validated proposal for each distinct partition in a request. An
// invalid leader recovery state is an error that fails the whole request.
func (cc *controllerContext) validateIsrProposals(request *model.AlterPartition, fixes Fixes) ([]*isrProposal, error) {
	type partitionKey struct {
		tp      model.TopicPartition
		topicID model.Uuid
	}
	entries := lastOfEach(request.Partitions, func(entry *model.AlterPartitionEntry) partitionKey {
		return partitionKey{entry.TopicPartition, entry.TopicID}
	})
	usesTopicIDs := request.Version >= firstAlterPartitionWithTopicIDs

	proposals := make([]*isrProposal, 0, len(request.Partitions))
	for _, entry := range entries {
		tp := entry.TopicPartition
		if usesTopicIDs {
			tp.Topic = cc.TopicName(entry.TopicID)
		}
		p := &isrProposal{
			tp: tp,
			proposed: model.LeaderAndIsr{
				Leader:         request.BrokerID,
				LeaderEpoch:    entry.LeaderEpoch,
				ISR:            entry.ISR,
				Recovery:       entry.Recovery,
				PartitionEpoch: entry.PartitionEpoch,
			},
			result: model.AlterPartitionResult{TopicPartition: tp, TopicID: entry.TopicID},
		}

		switch {
		case usesTopicIDs && tp.Topic == "":
			p.result.Error = model.ErrUnknownTopicID
		case entry.Recovery != model.Recovered && entry.Recovery != model.Recovering:
			return nil, &illegalArgument{fmt.Sprintf("value %d is not a valid leader recovery state", entry.Recovery)}
		default:
			cc.validateIsrProposal(p, request.Version, fixes)
		}
		proposals = append(proposals, p)
	}
	return proposals, nil
}

// validateIsrProposal compares a proposal with the partition's state in memory. It either fills in
// p.result or sets p.needsWrite.
func (cc *controllerContext) validateIsrProposal(p *isrProposal, requestVersion int16, fixes Fixes) {
	current := cc.Leadership(p.tp)
	if current == nil {
		p.result.Error = model.ErrUnknownTopicOrPartition
		return
	}

	proposed := p.proposed
	changesNothing := proposed.Leader == current.Leader &&
		slices.Equal(proposed.ISR, current.ISR) &&
		proposed.Recovery == current.Recovery
	isNotLive := func(broker int32) bool { return !cc.IsLive(broker) }

	switch {
	case proposed.PartitionEpoch > current.PartitionEpoch || proposed.LeaderEpoch > current.LeaderEpoch:
		// The leader must have got its epochs from a newer controller.
		p.result.Error = model.ErrNotController
	case proposed.LeaderEpoch < current.LeaderEpoch:
		p.result.Error = model.ErrFencedLeaderEpoch
	case fixes.NonLeaderISR && proposed.Leader != current.Leader:
		// A follower knows the current epochs too, so they don't prove that the sender is the leader.
		p.result.Error = model.ErrInvalidRequest
		p.rejectedAsNonLeader = true
	case changesNothing:
		// This succeeds even with an old partition epoch, so that a leader can retry its request.
		p.result.Leadership = current
	case proposed.PartitionEpoch < current.PartitionEpoch:
		p.result.Error = model.ErrInvalidUpdateVersion
	case proposed.Recovery == model.Recovering && len(proposed.ISR) > 1:
		// A leader that is recovering from an unclean election must be alone in the ISR.
		p.result.Error = model.ErrInvalidRequest
	case proposed.Recovery == model.Recovering && current.Recovery == model.Recovered:
		// Only an election can put a leader into recovery.
		p.result.Error = model.ErrInvalidRequest
	case slices.ContainsFunc(proposed.ISR, isNotLive):
		p.result.Error = model.ErrIneligibleReplica
		if requestVersion < firstAlterPartitionWithTopicIDs {
			p.result.Error = model.ErrOperationNotAttempted
		}
	default:
		p.needsWrite = true
	}
}
