package lab_test

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// These helpers work out what a command has changed in a cluster after its plan was confirmed, so that
// change_recheck_test.go can compare the effects of two runs.

// A clusterDiff is the effect of a command.
type clusterDiff struct {
	controllerMoved  bool
	otherController  bool // the controller that was moved is not the one in the plan
	migrationChanged bool // the migration znode was removed or created
	partitions       map[model.TopicPartition]partitionDiff
}

type partitionDiff struct {
	deleted      bool
	fromReplicas string          // unless deleted
	to           partitionStatus // unless deleted
	otherTopic   bool            // the topic in the plan had been replaced by another of the same name
}

type partitionStatus struct {
	replicas     string
	leader       int32
	beingDeleted bool
}

func (d clusterDiff) isEmpty() bool {
	return !d.controllerMoved && !d.migrationChanged && len(d.partitions) == 0
}

// diffClusters returns the differences between before and after. atPlan is the cluster for which the
// plan was made.
func diffClusters(atPlan, before, after *state.Cluster) clusterDiff {
	moved := before.Controller().Epoch != after.Controller().Epoch
	return clusterDiff{
		controllerMoved:  moved,
		otherController:  moved && atPlan.Controller().Epoch != before.Controller().Epoch,
		migrationChanged: before.Lookup(znode.MigrationPath).Exists != after.Lookup(znode.MigrationPath).Exists,
		partitions:       diffPartitions(atPlan, before, after),
	}
}

func diffPartitions(atPlan, before, after *state.Cluster) map[model.TopicPartition]partitionDiff {
	isOtherTopic := func(topic string) bool { return atPlan.TopicCzxid(topic) != before.TopicCzxid(topic) }
	oldStatuses := partitionStatuses(before)
	newStatuses := partitionStatuses(after)

	diffs := map[model.TopicPartition]partitionDiff{}
	for tp := range oldStatuses {
		if _, exists := newStatuses[tp]; !exists {
			diffs[tp] = partitionDiff{deleted: true, otherTopic: isOtherTopic(tp.Topic)}
		}
	}
	for tp, status := range newStatuses {
		if old := oldStatuses[tp]; status != old {
			diffs[tp] = partitionDiff{fromReplicas: old.replicas, to: status, otherTopic: isOtherTopic(tp.Topic)}
		}
	}
	return diffs
}

func partitionStatuses(cluster *state.Cluster) map[model.TopicPartition]partitionStatus {
	statuses := map[model.TopicPartition]partitionStatus{}
	for topic := range cluster.View().Topics() {
		for n, partition := range topic.Partitions() {
			statuses[model.TP(topic.Name, n)] = partitionStatus{
				replicas:     fmt.Sprint(partition.Assignment.Replicas),
				leader:       max(partition.Leader(), model.NoLeader), // treat all negative IDs as "no leader"
				beingDeleted: cluster.View().IsQueued(topic.Name),
			}
		}
	}
	return statuses
}
