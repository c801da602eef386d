package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file plans the repair of a ZooKeeper that was restored from a backup. The znodes are then
// older than the brokers' in-memory state, so the repair "rolls them forward" in two stages:
//
//  1. rollForward writes the brokers' leaders, ISRs and replica lists to the znodes, fences the
//     controller, and asks the operator to run the audit again.
//  2. That audit recognizes the repaired znodes (see rolledForward). finishRollForward then moves the
//     controller and, if necessary, restarts the brokers.

// fenceController returns a plan that raises the controller epoch so that the current controller
// can't write to ZooKeeper. This keeps it from acting on a partial repair before it is moved.
// Kafka: KafkaZkClient.wrapRequestWithControllerEpochCheck.
func (rp *remedyPlanner) fenceController() Plan {
	epoch := znode.EncodeControllerEpoch(rp.view.Epoch + electionsSinceBackup)
	return rp.write("raise the controller epoch, which blocks all leader elections until another controller takes over",
		znode.ControllerEpochPath, epoch)
}

// createMissingTopics returns a plan that recreates the znodes of topics that exist only on the
// brokers. The controller must be fenced first, or it will initialize the partitions as new.
func (rp *remedyPlanner) createMissingTopics() Plan {
	topics := rp.missingTopics()
	if len(topics) == 0 {
		return Plan{}
	}

	var steps []Plan
	for _, topic := range topics {
		steps = append(steps, rp.createZnodesOf(topic)...)
	}
	return series(steps, "recreate the znodes for %s", text.FirstOf(topics, FewLines, ", ")).
		withCaveat("get the configuration, topic id, replicas, leaders and ISRs from kafka-topics.sh --describe or the brokers' logs").
		withCaveat(fmt.Sprintf("set the leader epoch to %d in each state", safeLeaderEpoch))
}

// createZnodesOf returns the steps that recreate a topic's znodes, covering partition 0 and every
// partition for which a broker reported a log.
func (rp *remedyPlanner) createZnodesOf(topic string) (steps []Plan) {
	// The data is nil because the operator has to supply it.
	create := func(path string) Plan { return rp.write("create "+path, path, nil) }

	if !rp.lookup(znode.TopicConfigPath(topic)).Exists {
		steps = append(steps, create(znode.TopicConfigPath(topic)))
	}
	steps = append(steps, create(znode.TopicPath(topic)), createParent(znode.TopicPartitionsPath(topic)))

	partitions := map[int32]bool{0: true}
	for _, response := range rp.answers().Brokers {
		for _, log := range response.Logs[topic] {
			partitions[log.Partition] = true
		}
	}
	for _, n := range sortedKeys(partitions) {
		tp := model.TP(topic, n)
		steps = append(steps, createParent(znode.TopicPartitionPath(tp)), create(znode.TopicPartitionStatePath(tp)))
	}
	return steps
}

// rollForward returns a plan that updates znodes restored from a backup to match the brokers'
// state. Restarting all brokers wouldn't be enough, because the restored ISRs may include replicas
// that are missing records.
func (rp *remedyPlanner) rollForward(*finding.Finding) Plan {
	var writes []Plan
	for _, reported := range rp.toRollForward() {
		if rp.isCredible(&reported) {
			writes = append(writes, rp.writeReported(&reported))
		} else {
			writes = append(writes, rp.writeLargestLog(&reported))
		}
	}

	plan := sequence(
		inspectionStep("leave all brokers and the controller running, because the current state exists only in their memory"),
		series(writes, "write the brokers' view of the leader and ISR to the state znodes for %d partitions", len(writes)),
		rp.writeMovedReplicas(),
		rp.fenceController(),
		rp.createMissingTopics(),
		auditAgain().withTextAppended(", and follow its advice immediately"),
	)
	return plan.withCaveat("any state the controller has changed since the restore has the backup's ISR, " +
		"so compare that partition's logs with kstate why partition")
}

// toRollForward returns the partitions whose znodes must be updated after ZooKeeper was restored
// from a backup, as the brokers reported them. It includes the partitions that findRolledBack
// detects. It also includes those in which only the ISR has changed since the backup, since an ISR
// change doesn't raise the leader epoch.
func (rp *remedyPlanner) toRollForward() []state.ReportedPartition {
	partitions := slices.Clone(rp.rolledBack())

	// Disputes lists the partitions on which all brokers disagree with ZooKeeper.
	for _, reported := range rp.znodes.Disputes() {
		if reported.Missing {
			continue
		}
		sameEpoch := reported.Epoch == rp.view.Leadership(reported.TopicPartition()).LeaderEpoch
		if sameEpoch && rp.isCredible(&reported) {
			partitions = append(partitions, reported)
		}
	}
	return partitions
}

// rolledForward returns the partitions whose state znodes were repaired after a restore, but whose
// znode versions may be lower than the brokers expect. Brokers don't report the version they
// expect, so it uses their leader epoch as a lower bound, minus any amount that a remedy added.
//
// It also recognizes a repair by the raised controller epoch (see fenceController), whatever the
// znode version. In that case, the current epoch must exceed the one in the state znode by at least
// electionsSinceBackup.
func (rp *remedyPlanner) rolledForward() (partitions []model.TopicPartition) {
	for _, reported := range rp.znodes.Disputes() {
		tp := reported.TopicPartition()
		stored := rp.view.Leadership(tp)
		leaderEpochRaised := reported.Epoch != state.Unknown && stored.LeaderEpoch > reported.Epoch

		// PartitionEpoch is the znode's version. Some remedies add safeLeaderEpoch to an epoch, so
		// the remainder is the part that Kafka counted itself.
		versionTooLow := stored.PartitionEpoch < reported.Epoch%safeLeaderEpoch
		controllerFenced := rp.view.Epoch-stored.ControllerEpoch >= electionsSinceBackup

		if leaderEpochRaised && (versionTooLow || controllerFenced) {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

// finishRollForward returns a plan that makes the brokers accept repaired znodes. Brokers ignore a
// state whose znode version is lower than their own, and no command can set the version, so the
// plan restarts them. Brokers before version 2.4 compare only the leader epoch and usually need no
// restart. Kafka: Partition.makeLeader.
func (rp *remedyPlanner) finishRollForward() Plan {
	hasMissingTopics := len(rp.missingTopics()) > 0
	if rp.predates24() && !hasMissingTopics {
		return sequence(moveController(), auditAgain()).withoutSimulation()
	}

	restart := rp.restart(rp.view.Live()...).
		withTextAppended(" without waiting for them to be in sync, so that they accept the restored znodes")
	plan := sequence(moveController(), restart).withoutSimulation()
	if repaired := rp.rolledForward(); repaired != nil {
		warning := "unavailable until their brokers have restarted: " + NamePartitions(repaired)
		plan = plan.withSideEffect(finding.HarmsWrites, warning)
	}

	if hasMissingTopics {
		plan = sequence(rp.fenceController(), rp.createMissingTopics(), plan).
			withSideEffect(finding.HarmsWrites,
				"the restored topics will be unavailable until their brokers have restarted")
	}
	return plan
}

// electionsSinceBackup is an upper bound on the number of controller elections since the backup. It is
// more than any cluster has had. Only the brokers' logs show the real number.
const electionsSinceBackup = 100_000

// writeLargestLog returns a plan for a partition whose real ISR is no longer known. The plan makes
// the replica with the largest log the leader and the only ISR member.
func (rp *remedyPlanner) writeLargestLog(reported *state.ReportedPartition) Plan {
	tp := reported.TopicPartition()
	path := znode.TopicPartitionStatePath(tp)

	leader := model.NoLeader
	largestBytes := int64(state.Unknown)
	for _, id := range reported.Replicas {
		if log, found := rp.answers().Log(id, tp); found && log.Bytes > largestBytes {
			leader = id
			largestBytes = log.Bytes
		}
	}

	var plan Plan
	if leader == model.NoLeader {
		// No broker reported a size, so the operator has to choose the leader and supply the data.
		words := "make the replica with the most records the leader and only ISR member, with a higher leader epoch, in "
		plan = rp.write(words+path, path, nil)
	} else {
		repaired := *rp.view.Leadership(tp)
		repaired.Leader = leader
		repaired.ISR = []int32{leader}
		repaired.LeaderEpoch += safeLeaderEpoch
		words := fmt.Sprintf("set broker %d, which has the largest log kstate can see, as the leader in %s",
			leader, path)
		plan = rp.write(words, path, znode.EncodePartitionState(repaired))
	}

	// Another replica may have records that the new leader lacks.
	if len(reported.Replicas) > 1 {
		plan.loses = []model.TopicPartition{tp}
	}
	return plan
}

// writeMovedReplicas returns a plan that writes the brokers' replica lists to ZooKeeper for the
// partitions that were reassigned after the backup.
func (rp *remedyPlanner) writeMovedReplicas() Plan {
	moved := map[string]map[int32][]int32{} // replica lists, by topic and partition
	for _, reported := range rp.toRollForward() {
		if slices.Equal(reported.Replicas, rp.view.Assignment(reported.TopicPartition()).Replicas) {
			continue
		}
		if moved[reported.Topic] == nil {
			moved[reported.Topic] = map[int32][]int32{}
		}
		moved[reported.Topic][reported.Partition] = reported.Replicas
	}

	var steps []Plan
	for _, topic := range sortedKeys(moved) {
		words := "write the brokers' replica lists to " + znode.TopicPath(topic)
		step := rp.rewrite(words, topic, func(n int32, a *model.ReplicaAssignment) {
			if replicas := moved[topic][n]; replicas != nil {
				*a = model.ReplicaAssignment{Replicas: replicas}
			}
		})
		steps = append(steps, step)
	}
	return series(steps, "write the brokers' replica lists to the znodes for %d topics", len(steps))
}
