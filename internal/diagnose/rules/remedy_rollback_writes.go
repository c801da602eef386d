package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file builds the znode writes that repair a ZooKeeper that was restored from a backup. They
// bring the znodes up to date with what the brokers have reported; see startRollForward for their order.
// A write with nil data leaves the value blank, for the operator to fill in.

// writeLargestLog returns a plan for a partition whose real ISR is lost. The plan makes the replica
// with the largest log the leader and the only ISR member.
func (rp *remedyPlanner) writeLargestLog(reported *state.ReportedPartition) Plan {
	tp := reported.TopicPartition()
	path := znode.TopicPartitionStatePath(tp)

	// Another replica may have records that the new leader lacks.
	var lossWarning Plan
	if len(reported.Replicas) > 1 {
		lossWarning = Plan{mayLoseRecords: []model.TopicPartition{tp}}
	}

	leader := rp.replicaWithLargestReportedLog(reported)
	if leader == model.NoLeader {
		description := fmt.Sprintf(
			"make the replica with the most records the leader and only ISR member, with a higher leader epoch, in %s",
			path)
		return sequence(lossWarning, rp.writeZnode(description, path, nil))
	}

	repaired := *rp.view.Leadership(tp)
	repaired.Leader = leader
	repaired.ISR = []int32{leader}
	repaired.LeaderEpoch += safeLeaderEpoch
	description := fmt.Sprintf("set broker %d, which has the largest log kstate can see, as the leader in %s",
		leader, path)
	return sequence(lossWarning, rp.writeZnode(description, path, znode.EncodePartitionState(repaired)))
}

// replicaWithLargestReportedLog returns the broker that reported the largest log for the partition,
// or model.NoLeader if none reported a size.
func (rp *remedyPlanner) replicaWithLargestReportedLog(reported *state.ReportedPartition) int32 {
	largest := model.NoLeader
	largestBytes := int64(state.Unknown)
	for _, id := range reported.Replicas {
		if log, found := rp.answers().Log(id, reported.TopicPartition()); found && log.Bytes > largestBytes {
			largest = id
			largestBytes = log.Bytes
		}
	}
	return largest
}

// writeMovedReplicas returns a plan that writes the brokers' replica lists to ZooKeeper for the
// partitions that were reassigned after the backup.
func (rp *remedyPlanner) writeMovedReplicas() Plan {
	moved := map[string]map[int32][]int32{} // replica lists, by topic and partition
	for _, reported := range rp.reportsNewerThanZnodes() {
		stored := rp.view.Assignment(reported.TopicPartition())
		if slices.Equal(reported.Replicas, stored.Replicas) {
			continue
		}
		if moved[reported.Topic] == nil {
			moved[reported.Topic] = map[int32][]int32{}
		}
		moved[reported.Topic][reported.Partition] = reported.Replicas
	}

	var steps []Plan
	for _, topic := range sortedKeys(moved) {
		editPartition := func(n int32, a *model.ReplicaAssignment) {
			if replicas := moved[topic][n]; replicas != nil {
				*a = model.ReplicaAssignment{Replicas: replicas}
			}
		}
		description := "write the brokers' replica lists to " + znode.TopicPath(topic)
		steps = append(steps, rp.rewriteAssignment(description, topic, editPartition))
	}
	return series(steps, "write the brokers' replica lists to the znodes for %d topics", len(steps))
}

// electionsSinceBackup is an upper bound on the number of controller elections since the backup. Only
// the brokers' logs show the real number, so this is more than any cluster has had.
const electionsSinceBackup = 100_000

// fenceController returns a plan that raises the controller epoch so that the current controller
// can't write to ZooKeeper. This keeps it from acting on a partial repair before it is moved.
// Kafka: KafkaZkClient.wrapRequestWithControllerEpochCheck.
func (rp *remedyPlanner) fenceController() Plan {
	epoch := znode.EncodeControllerEpoch(rp.view.Epoch + electionsSinceBackup)
	return rp.writeZnode("raise the controller epoch, which blocks all leader elections until another controller takes over",
		znode.ControllerEpochPath, epoch)
}

// createMissingTopics returns a plan that recreates the znodes of topics that exist only on the
// brokers. The controller must be fenced first, or it will initialize the partitions as new.
func (rp *remedyPlanner) createMissingTopics() Plan {
	topics := rp.topicsOnlyOnBrokers()
	if len(topics) == 0 {
		return Plan{}
	}

	var steps []Plan
	for _, topic := range topics {
		steps = append(steps, rp.createZnodesOf(topic)...)
	}
	return series(steps, "recreate the znodes for %s", text.FirstOf(topics, ShortListLen, ", ")).
		withCaveat("get the configuration, topic id, replicas, leaders and ISRs from kafka-topics.sh --describe or the brokers' logs").
		withCaveat(fmt.Sprintf("set the leader epoch to %d in each state", safeLeaderEpoch))
}

// createZnodesOf returns the steps that recreate a topic's znodes, parents first.
func (rp *remedyPlanner) createZnodesOf(topic string) (steps []Plan) {
	create := func(path string) Plan { return rp.writeZnode("create "+path, path, nil) }

	if configPath := znode.TopicConfigPath(topic); !rp.lookupZnode(configPath).Exists {
		steps = append(steps, create(configPath))
	}
	steps = append(steps, create(znode.TopicPath(topic)), createParentZnode(znode.TopicPartitionsPath(topic)))
	for _, n := range rp.partitionsKnownFromLogs(topic) {
		tp := model.TP(topic, n)
		steps = append(steps, createParentZnode(znode.TopicPartitionPath(tp)))
		steps = append(steps, create(znode.TopicPartitionStatePath(tp)))
	}
	return steps
}

// partitionsKnownFromLogs returns, in order, the numbers of the topic's partitions for which a broker
// reported a log. It always includes 0, which every topic has.
func (rp *remedyPlanner) partitionsKnownFromLogs(topic string) []int32 {
	partitions := map[int32]bool{0: true}
	for _, response := range rp.answers().Brokers {
		for _, log := range response.Logs[topic] {
			partitions[log.Partition] = true
		}
	}
	return sortedKeys(partitions)
}
