package engine

import (
	"cmp"

	"kstate/model"
	"kstate/model/znode"
)

// This file handles the two events of a topic's deletion, and leaves the work to topicDeletionManager.
// A deletion is requested by creating a "marker", the znode /admin/delete_topics/NAME.

// processTopicDeletion queues the topics that have a marker. It runs whenever a marker is created or
// removed, and therefore also after a deletion has ended.
// Kafka: KafkaController.processTopicDeletion.
func (kc *controller) processTopicDeletion() error {
	markedTopics, err := kc.zk.getTopicDeletions()
	if err != nil {
		return err
	}
	kc.logf(controllerLogger, model.Debug,
		"the watch on %s brought the topics %v", znode.DeleteTopicsPath, markedTopics)

	// Reject the requests that can't be carried out, by removing their markers.
	unknownTopics := keep(markedTopics, func(topic string) bool { return !kc.ctx.KnowsTopic(topic) })
	topics := keep(markedTopics, kc.ctx.KnowsTopic)
	if len(unknownTopics) > 0 {
		kc.logf(controllerLogger, model.Warn, "ignoring request to delete non-existing topics %v", unknownTopics)
		if err := kc.zk.deleteTopicDeletions(unknownTopics); err != nil {
			return err
		}
	}
	if !kc.cfg.DeleteTopicEnable {
		kc.logf(controllerLogger, model.Info, "removing topics %v since delete topic is disabled", topics)
		return kc.zk.deleteTopicDeletions(topics)
	}
	if len(topics) == 0 {
		return nil
	}

	kc.logf(controllerLogger, model.Info, "starting topic deletion for topics %v", topics)

	// Halt the deletion of topics that are being reassigned. As in Kafka, this affects only topics
	// that are already queued, so a new deletion starts in spite of a reassignment.
	reassigningTopics := keep(topics, func(topic string) bool { return kc.ctx.Topic(topic).Reassigning > 0 })
	kc.deletion.markTopicIneligibleForDeletion(
		reassigningTopics, "topic reassignment in progress", model.ReassignmentInProgress)

	return kc.deletion.enqueueTopicsForDeletion(topics)
}

// sendMetadataUpdate sends the metadata of partitions to all brokers. It implements deletionClient.
// Kafka: DeletionClient.sendMetadataUpdate.
func (kc *controller) sendMetadataUpdate(partitions []model.TopicPartition) error {
	return kc.sendUpdateMetadataRequest(kc.ctx.LiveOrShuttingDown(), partitions)
}

// processTopicDeletionStopReplicaResponseReceived handles a broker's response to the StopReplica
// request that told it to delete its replicas.
// Kafka: KafkaController.processTopicDeletionStopReplicaResponseReceived.
func (kc *controller) processTopicDeletionStopReplicaResponseReceived(
	response *model.TopicDeletionStopReplicaResponseReceived,
) error {
	var failedReplicas, deletedReplicas []model.Replica
	for _, partition := range response.Partitions {
		replica := model.Replica{TopicPartition: partition.TopicPartition, Broker: response.Broker}

		// An error for the whole request applies to each of its partitions.
		code := cmp.Or(response.Error, partition.Error)
		if code == model.ErrNone {
			deletedReplicas = append(deletedReplicas, replica)
		} else {
			failedReplicas = append(failedReplicas, replica)
			kc.ctx.SetDeletionError(replica, code)
		}
	}

	err := kc.deletion.failReplicaDeletion(failedReplicas, "its broker answered the deletion with an error")
	if err != nil {
		return err
	}
	if len(deletedReplicas) == 0 {
		return nil
	}
	return kc.deletion.completeReplicaDeletion(deletedReplicas)
}
