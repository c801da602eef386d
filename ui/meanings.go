package ui

import (
	"kstate/model"
)

// stateMeanings say of one member what "it ..." is or does.
var stateMeanings = map[machineState]string{
	ofPartitions(model.NonExistentPartition):    "has not been created yet, or is being deleted",
	ofPartitions(model.NewPartition):            "has its replicas assigned, but no leader yet",
	ofPartitions(model.OnlinePartition):         "has a leader, which serves producers and consumers",
	ofPartitions(model.OfflinePartition):        "has no leader, so nobody can read or write",
	ofReplicas(model.NonExistentReplica):        "has not been created yet, or is deleted and forgotten",
	ofReplicas(model.NewReplica):                "is assigned to a broker, and can only be a follower so far",
	ofReplicas(model.OnlineReplica):             "is on a broker that is up, and can lead or follow",
	ofReplicas(model.OfflineReplica):            "is stopped, or its broker or its disk is down",
	ofReplicas(model.ReplicaDeletionStarted):    "is being deleted; its broker has not answered yet",
	ofReplicas(model.ReplicaDeletionSuccessful): "was deleted by its broker",
	ofReplicas(model.ReplicaDeletionIneligible): "waits, as its broker is down or has failed",
}

// edgeMeanings say when an edge is taken.
var edgeMeanings = map[edge]string{
	{From: ofPartitions(model.NonExistentPartition), To: ofPartitions(model.NewPartition)}:            "a topic is created, or gets more partitions",
	{From: ofPartitions(model.NewPartition), To: ofPartitions(model.OnlinePartition)}:                 "the partition gets its first leader",
	{From: ofPartitions(model.NewPartition), To: ofPartitions(model.OfflinePartition)}:                "the topic is deleted before the partition had a leader",
	{From: ofPartitions(model.OnlinePartition), To: ofPartitions(model.OnlinePartition)}:              "another leader is elected while the old one is up",
	{From: ofPartitions(model.OnlinePartition), To: ofPartitions(model.OfflinePartition)}:             "the leader fails, or the topic is deleted",
	{From: ofPartitions(model.OfflinePartition), To: ofPartitions(model.OnlinePartition)}:             "a leader is elected",
	{From: ofPartitions(model.OfflinePartition), To: ofPartitions(model.OfflinePartition)}:            "the topic of an offline partition is deleted",
	{From: ofPartitions(model.OfflinePartition), To: ofPartitions(model.NonExistentPartition)}:        "the topic is deleted",
	{From: ofReplicas(model.NonExistentReplica), To: ofReplicas(model.NewReplica)}:                    "a partition is created, or reassigned to this broker",
	{From: ofReplicas(model.NewReplica), To: ofReplicas(model.OnlineReplica)}:                         "the creation or the reassignment is complete",
	{From: ofReplicas(model.NewReplica), To: ofReplicas(model.OfflineReplica)}:                        "its broker fails, or the reassignment is cancelled",
	{From: ofReplicas(model.OnlineReplica), To: ofReplicas(model.OnlineReplica)}:                      "its broker is told the leader again, as by a new controller",
	{From: ofReplicas(model.OnlineReplica), To: ofReplicas(model.OfflineReplica)}:                     "its broker or disk fails, or it is stopped to be deleted",
	{From: ofReplicas(model.OfflineReplica), To: ofReplicas(model.OnlineReplica)}:                     "its broker is back",
	{From: ofReplicas(model.OfflineReplica), To: ofReplicas(model.OfflineReplica)}:                    "it is stopped once more",
	{From: ofReplicas(model.OfflineReplica), To: ofReplicas(model.ReplicaDeletionStarted)}:            "its broker is asked to delete it",
	{From: ofReplicas(model.OfflineReplica), To: ofReplicas(model.ReplicaDeletionIneligible)}:         "it should be deleted, but its broker is down",
	{From: ofReplicas(model.ReplicaDeletionStarted), To: ofReplicas(model.ReplicaDeletionSuccessful)}: "its broker has deleted it",
	{From: ofReplicas(model.ReplicaDeletionStarted), To: ofReplicas(model.ReplicaDeletionIneligible)}: "its broker failed, or went down",
	{From: ofReplicas(model.ReplicaDeletionSuccessful), To: ofReplicas(model.NonExistentReplica)}:     "the controller forgets it",
	{From: ofReplicas(model.ReplicaDeletionIneligible), To: ofReplicas(model.OnlineReplica)}:          "its broker is back",
	{From: ofReplicas(model.ReplicaDeletionIneligible), To: ofReplicas(model.OfflineReplica)}:         "it waits for its broker, or for another attempt",
}
