package graph

import "kstate/model"

// StateMeanings explains what it means for a partition or replica to be in each state. Each text
// completes a sentence that starts with "it".
var StateMeanings = map[State]string{
	OfPartitions(model.NonExistentPartition): "has not been created yet or is being deleted",
	OfPartitions(model.NewPartition):         "has replicas assigned but no leader yet",
	OfPartitions(model.OnlinePartition):      "has a leader serving producers and consumers",
	OfPartitions(model.OfflinePartition):     "has no leader, so clients can't read or write",

	OfReplicas(model.NonExistentReplica):        "has not been created yet or has been fully deleted",
	OfReplicas(model.NewReplica):                "is assigned to a broker but can't be the leader yet",
	OfReplicas(model.OnlineReplica):             "is on a live broker and can lead or follow",
	OfReplicas(model.OfflineReplica):            "is stopped, or its broker or disk is down",
	OfReplicas(model.ReplicaDeletionStarted):    "is being deleted; its broker has not responded yet",
	OfReplicas(model.ReplicaDeletionSuccessful): "was deleted by its broker",
	OfReplicas(model.ReplicaDeletionIneligible): "can't be deleted: broker down or failing",
}

// EdgeMeanings explains when each legal transition happens.
var EdgeMeanings = map[Edge]string{
	partitionEdge(model.NonExistentPartition, model.NewPartition):     "a topic is created or partitions are added",
	partitionEdge(model.NewPartition, model.OnlinePartition):          "the partition gets its first leader",
	partitionEdge(model.NewPartition, model.OfflinePartition):         "the topic is deleted before a leader is elected",
	partitionEdge(model.OnlinePartition, model.OnlinePartition):       "another leader is elected while the old one is up",
	partitionEdge(model.OnlinePartition, model.OfflinePartition):      "the leader fails or the topic is deleted",
	partitionEdge(model.OfflinePartition, model.OnlinePartition):      "a leader is elected",
	partitionEdge(model.OfflinePartition, model.OfflinePartition):     "an offline partition's topic is deleted",
	partitionEdge(model.OfflinePartition, model.NonExistentPartition): "the topic is deleted",

	// Replicas in normal operation.
	replicaEdge(model.NonExistentReplica, model.NewReplica): "a partition is created or reassigned to this broker",
	replicaEdge(model.NewReplica, model.OnlineReplica):      "the creation or reassignment completes",
	replicaEdge(model.NewReplica, model.OfflineReplica):     "its broker fails or the reassignment is cancelled",
	replicaEdge(model.OnlineReplica, model.OnlineReplica):   "leader state is resent to its broker, e.g. after a failover",
	replicaEdge(model.OnlineReplica, model.OfflineReplica):  "its broker or disk fails, or it is stopped for deletion",
	replicaEdge(model.OfflineReplica, model.OnlineReplica):  "its broker comes back",
	replicaEdge(model.OfflineReplica, model.OfflineReplica): "it is stopped again",

	// Replicas that are being deleted.
	replicaEdge(model.OfflineReplica, model.ReplicaDeletionStarted):            "its broker is asked to delete it",
	replicaEdge(model.OfflineReplica, model.ReplicaDeletionIneligible):         "it should be deleted, but its broker is down",
	replicaEdge(model.ReplicaDeletionStarted, model.ReplicaDeletionSuccessful): "its broker has deleted it",
	replicaEdge(model.ReplicaDeletionStarted, model.ReplicaDeletionIneligible): "its broker fails or goes down",
	replicaEdge(model.ReplicaDeletionSuccessful, model.NonExistentReplica):     "the controller forgets it",
	replicaEdge(model.ReplicaDeletionIneligible, model.OnlineReplica):          "its broker comes back",
	replicaEdge(model.ReplicaDeletionIneligible, model.OfflineReplica):         "its broker is down, or a retry is due",
}
