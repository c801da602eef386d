package graph

import (
	"kstate/model"
)

// StateMeanings say of one member what "it ..." is or does.
var StateMeanings = map[State]string{
	OfPartitions(model.NonExistentPartition):    "has not been created yet or is being deleted",
	OfPartitions(model.NewPartition):            "has replicas assigned but no leader yet",
	OfPartitions(model.OnlinePartition):         "has a leader serving producers and consumers",
	OfPartitions(model.OfflinePartition):        "has no leader, so clients can't read or write",
	OfReplicas(model.NonExistentReplica):        "has not been created yet or has been fully deleted",
	OfReplicas(model.NewReplica):                "is assigned to a broker but can't be the leader yet",
	OfReplicas(model.OnlineReplica):             "is on a live broker and can lead or follow",
	OfReplicas(model.OfflineReplica):            "is stopped, or its broker or disk is down",
	OfReplicas(model.ReplicaDeletionStarted):    "is being deleted; its broker has not responded yet",
	OfReplicas(model.ReplicaDeletionSuccessful): "was deleted by its broker",
	OfReplicas(model.ReplicaDeletionIneligible): "can't be deleted: broker down or failing",
}

// EdgeMeanings say when an edge is taken.
var EdgeMeanings = map[Edge]string{
	{From: OfPartitions(model.NonExistentPartition), To: OfPartitions(model.NewPartition)}:            "a topic is created or partitions are added",
	{From: OfPartitions(model.NewPartition), To: OfPartitions(model.OnlinePartition)}:                 "the partition gets its first leader",
	{From: OfPartitions(model.NewPartition), To: OfPartitions(model.OfflinePartition)}:                "the topic is deleted before a leader is elected",
	{From: OfPartitions(model.OnlinePartition), To: OfPartitions(model.OnlinePartition)}:              "another leader is elected while the old one is up",
	{From: OfPartitions(model.OnlinePartition), To: OfPartitions(model.OfflinePartition)}:             "the leader fails or the topic is deleted",
	{From: OfPartitions(model.OfflinePartition), To: OfPartitions(model.OnlinePartition)}:             "a leader is elected",
	{From: OfPartitions(model.OfflinePartition), To: OfPartitions(model.OfflinePartition)}:            "an offline partition's topic is deleted",
	{From: OfPartitions(model.OfflinePartition), To: OfPartitions(model.NonExistentPartition)}:        "the topic is deleted",
	{From: OfReplicas(model.NonExistentReplica), To: OfReplicas(model.NewReplica)}:                    "a partition is created or reassigned to this broker",
	{From: OfReplicas(model.NewReplica), To: OfReplicas(model.OnlineReplica)}:                         "the creation or reassignment completes",
	{From: OfReplicas(model.NewReplica), To: OfReplicas(model.OfflineReplica)}:                        "its broker fails or the reassignment is cancelled",
	{From: OfReplicas(model.OnlineReplica), To: OfReplicas(model.OnlineReplica)}:                      "leader state is resent to its broker, e.g. after a failover",
	{From: OfReplicas(model.OnlineReplica), To: OfReplicas(model.OfflineReplica)}:                     "its broker or disk fails, or it is stopped for deletion",
	{From: OfReplicas(model.OfflineReplica), To: OfReplicas(model.OnlineReplica)}:                     "its broker comes back",
	{From: OfReplicas(model.OfflineReplica), To: OfReplicas(model.OfflineReplica)}:                    "it is stopped again",
	{From: OfReplicas(model.OfflineReplica), To: OfReplicas(model.ReplicaDeletionStarted)}:            "its broker is asked to delete it",
	{From: OfReplicas(model.OfflineReplica), To: OfReplicas(model.ReplicaDeletionIneligible)}:         "it should be deleted, but its broker is down",
	{From: OfReplicas(model.ReplicaDeletionStarted), To: OfReplicas(model.ReplicaDeletionSuccessful)}: "its broker has deleted it",
	{From: OfReplicas(model.ReplicaDeletionStarted), To: OfReplicas(model.ReplicaDeletionIneligible)}: "its broker fails or goes down",
	{From: OfReplicas(model.ReplicaDeletionSuccessful), To: OfReplicas(model.NonExistentReplica)}:     "the controller forgets it",
	{From: OfReplicas(model.ReplicaDeletionIneligible), To: OfReplicas(model.OnlineReplica)}:          "its broker comes back",
	{From: OfReplicas(model.ReplicaDeletionIneligible), To: OfReplicas(model.OfflineReplica)}:         "it waits for its broker or for a retry",
}
