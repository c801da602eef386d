package graph

import (
	"kstate/model"
)

// StateMeanings say of one member what "it ..." is or does.
var StateMeanings = map[State]string{
	OfPartitions(model.NonExistentPartition):    "has not been created yet, or is being deleted",
	OfPartitions(model.NewPartition):            "has its replicas assigned, but no leader yet",
	OfPartitions(model.OnlinePartition):         "has a leader, which serves producers and consumers",
	OfPartitions(model.OfflinePartition):        "has no leader, so nobody can read or write",
	OfReplicas(model.NonExistentReplica):        "has not been created yet, or is deleted and forgotten",
	OfReplicas(model.NewReplica):                "is assigned to a broker, and can only be a follower so far",
	OfReplicas(model.OnlineReplica):             "is on a broker that is up, and can lead or follow",
	OfReplicas(model.OfflineReplica):            "is stopped, or its broker or its disk is down",
	OfReplicas(model.ReplicaDeletionStarted):    "is being deleted; its broker has not answered yet",
	OfReplicas(model.ReplicaDeletionSuccessful): "was deleted by its broker",
	OfReplicas(model.ReplicaDeletionIneligible): "waits, as its broker is down or has failed",
}

// EdgeMeanings say when an edge is taken.
var EdgeMeanings = map[Edge]string{
	{From: OfPartitions(model.NonExistentPartition), To: OfPartitions(model.NewPartition)}:            "a topic is created, or gets more partitions",
	{From: OfPartitions(model.NewPartition), To: OfPartitions(model.OnlinePartition)}:                 "the partition gets its first leader",
	{From: OfPartitions(model.NewPartition), To: OfPartitions(model.OfflinePartition)}:                "the topic is deleted before the partition had a leader",
	{From: OfPartitions(model.OnlinePartition), To: OfPartitions(model.OnlinePartition)}:              "another leader is elected while the old one is up",
	{From: OfPartitions(model.OnlinePartition), To: OfPartitions(model.OfflinePartition)}:             "the leader fails, or the topic is deleted",
	{From: OfPartitions(model.OfflinePartition), To: OfPartitions(model.OnlinePartition)}:             "a leader is elected",
	{From: OfPartitions(model.OfflinePartition), To: OfPartitions(model.OfflinePartition)}:            "the topic of an offline partition is deleted",
	{From: OfPartitions(model.OfflinePartition), To: OfPartitions(model.NonExistentPartition)}:        "the topic is deleted",
	{From: OfReplicas(model.NonExistentReplica), To: OfReplicas(model.NewReplica)}:                    "a partition is created, or reassigned to this broker",
	{From: OfReplicas(model.NewReplica), To: OfReplicas(model.OnlineReplica)}:                         "the creation or the reassignment is complete",
	{From: OfReplicas(model.NewReplica), To: OfReplicas(model.OfflineReplica)}:                        "its broker fails, or the reassignment is cancelled",
	{From: OfReplicas(model.OnlineReplica), To: OfReplicas(model.OnlineReplica)}:                      "its broker is told the leader again, as by a new controller",
	{From: OfReplicas(model.OnlineReplica), To: OfReplicas(model.OfflineReplica)}:                     "its broker or disk fails, or it is stopped to be deleted",
	{From: OfReplicas(model.OfflineReplica), To: OfReplicas(model.OnlineReplica)}:                     "its broker is back",
	{From: OfReplicas(model.OfflineReplica), To: OfReplicas(model.OfflineReplica)}:                    "it is stopped once more",
	{From: OfReplicas(model.OfflineReplica), To: OfReplicas(model.ReplicaDeletionStarted)}:            "its broker is asked to delete it",
	{From: OfReplicas(model.OfflineReplica), To: OfReplicas(model.ReplicaDeletionIneligible)}:         "it should be deleted, but its broker is down",
	{From: OfReplicas(model.ReplicaDeletionStarted), To: OfReplicas(model.ReplicaDeletionSuccessful)}: "its broker has deleted it",
	{From: OfReplicas(model.ReplicaDeletionStarted), To: OfReplicas(model.ReplicaDeletionIneligible)}: "its broker failed, or went down",
	{From: OfReplicas(model.ReplicaDeletionSuccessful), To: OfReplicas(model.NonExistentReplica)}:     "the controller forgets it",
	{From: OfReplicas(model.ReplicaDeletionIneligible), To: OfReplicas(model.OnlineReplica)}:          "its broker is back",
	{From: OfReplicas(model.ReplicaDeletionIneligible), To: OfReplicas(model.OfflineReplica)}:         "it waits for its broker, or for another attempt",
}
