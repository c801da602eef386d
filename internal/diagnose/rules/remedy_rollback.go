package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file brings a ZooKeeper that was restored from a backup up to what the brokers know.

// fenceController returns a plan that raises the controller epoch so that the current controller
// can't write to ZooKeeper. This keeps it from acting on a partial repair before it is moved.
// Kafka: KafkaZkClient.wrapRequestWithControllerEpochCheck.
func (adv *adviser) fenceController() Plan {
	epoch := model.EncodeControllerEpoch(adv.view.Epoch + electionsSinceBackup)
	return adv.write("raise the controller epoch, "+
		"which blocks all leader elections until another controller takes over", model.ControllerEpochPath, epoch)
}

// createMissingTopics returns a plan that recreates the znodes of topics that exist only on the
// brokers. The controller must be fenced first, or it will initialize the partitions as new.
func (adv *adviser) createMissingTopics() Plan {
	topics := adv.missingTopics()
	if len(topics) == 0 {
		return Plan{}
	}
	var steps []Plan
	for _, topic := range topics {
		steps = append(steps, adv.createZnodesOf(topic)...)
	}
	return series(steps, "recreate the znodes for %s", model.FirstOf(topics, FewLines, ", ")).
		noting("get the configuration, topic id, replicas, leaders and ISRs from kafka-topics.sh --describe or the brokers' logs").
		noting(fmt.Sprintf("set the leader epoch to %d in each state", safeLeaderEpoch))
}

// createZnodesOf returns the steps that recreate a topic's znodes, covering partition 0 and every
// partition for which a broker reported a log.
func (adv *adviser) createZnodesOf(topic string) (steps []Plan) {
	create := func(path string) Plan { return adv.write("create "+path, path, nil) }
	if !adv.lookup(model.TopicConfigPath(topic)).Exists {
		steps = append(steps, create(model.TopicConfigPath(topic)))
	}
	steps = append(steps, create(model.TopicPath(topic)), createParent(model.TopicPartitionsPath(topic)))
	numbers := map[int32]bool{0: true}
	for _, b := range adv.answers().Brokers {
		for _, log := range b.Logs[topic] {
			numbers[log.Partition] = true
		}
	}
	for _, n := range sorted(numbers) {
		tp := model.TP(topic, n)
		steps = append(steps, createParent(model.TopicPartitionPath(tp)), create(model.TopicPartitionStatePath(tp)))
	}
	return steps
}

// rollForward returns a plan that updates znodes restored from a backup to match the brokers'
// state. Restarting all brokers wouldn't be enough, because the restored ISRs may include replicas
// that are missing records.
func (adv *adviser) rollForward(*model.Finding) Plan {
	plan := look("leave all brokers and the controller running, because the current state exists only in their memory")
	var states []Plan
	for _, told := range adv.toRollForward() {
		if adv.isCredible(&told) {
			states = append(states, adv.writeReported(&told))
		} else {
			states = append(states, adv.writeLargestLog(&told))
		}
	}
	plan = then(plan, series(states, "write the brokers' view of the leader and ISR to the state znodes for %d partitions", len(states)), adv.writeMovedReplicas())
	return then(plan, adv.fenceController(), adv.createMissingTopics(), auditAgain().adding(", and follow its advice immediately")).
		noting("any state the controller has changed since the restore has the backup's ISR, so compare that partition's logs with " +
			"kstate why partition")
}

// toRollForward returns the partitions whose znodes must be updated after ZooKeeper was restored
// from a backup, as the brokers reported them. It includes the partitions that findRolledBack
// detects. It also includes those in which only the ISR has changed since the backup, since an ISR
// change doesn't raise the leader epoch.
func (adv *adviser) toRollForward() []state.ReportedPartition {
	list := slices.Clone(adv.rolledBack())
	for _, told := range adv.znodes.Disputes() {
		if !told.Missing && told.Epoch == adv.view.Leadership(told.TopicPartition()).LeaderEpoch && adv.isCredible(&told) {
			list = append(list, told)
		}
	}
	return list
}

// rolledForward returns the partitions whose state znodes were repaired after a restore, but whose
// znode versions may be lower than the brokers expect. Brokers don't report the version they
// expect, so it uses their leader epoch as a lower bound, minus any amount that a remedy added.
//
// It also recognizes a repair by the raised controller epoch (see fenceController), whatever the
// znode version. In that case, the current epoch must exceed the one in the state znode by at least
// electionsSinceBackup.
func (adv *adviser) rolledForward() (list []model.TopicPartition) {
	for _, told := range adv.znodes.Disputes() {
		l := adv.view.Leadership(told.TopicPartition())
		restored := l.PartitionEpoch < told.Epoch%safeLeaderEpoch || adv.view.Epoch-l.ControllerEpoch >= electionsSinceBackup
		if told.Epoch != state.Unknown && l.LeaderEpoch > told.Epoch && restored {
			list = append(list, told.TopicPartition())
		}
	}
	return list
}

// finishRollForward returns a plan that makes the brokers accept repaired znodes. Brokers ignore a
// state whose znode version is lower than their own, and no command can set the version, so the
// plan restarts them. Brokers before version 2.4 compare only the leader epoch and usually need no
// restart. Kafka: Partition.makeLeader.
func (adv *adviser) finishRollForward() Plan {
	if adv.predates24() && len(adv.missingTopics()) == 0 {
		return then(moveController(), auditAgain()).withoutTrial()
	}
	restart := adv.restart(adv.view.Live()...).adding(" without waiting for them to be in sync, so that they accept the restored znodes")
	plan := then(moveController(), restart).withoutTrial()
	if list := adv.rolledForward(); list != nil {
		plan = plan.costing(model.HarmsWrites, "unavailable until their brokers have restarted: "+NamePartitions(list))
	}
	if len(adv.missingTopics()) > 0 {
		plan = then(adv.fenceController(), adv.createMissingTopics(), plan).
			costing(model.HarmsWrites, "the restored topics will be unavailable until their brokers have restarted")
	}
	return plan
}

// electionsSinceBackup is more than any cluster has had. Only the brokers' logs show the real number.
const electionsSinceBackup = 100_000

// writeLargestLog returns a plan for a partition whose real ISR is no longer known. The plan makes
// the replica with the largest log the leader and the only ISR member.
func (adv *adviser) writeLargestLog(told *state.ReportedPartition) Plan {
	tp := told.TopicPartition()
	path := model.TopicPartitionStatePath(tp)
	leader, largest := model.NoLeader, int64(state.Unknown)
	for _, id := range told.Replicas {
		if log, found := adv.answers().Log(id, tp); found && log.Bytes > largest {
			leader, largest = id, log.Bytes
		}
	}
	plan := adv.write("make the replica with the most records the leader and only ISR member, with a higher leader epoch, in "+path, path, nil)
	if leader != model.NoLeader {
		l := *adv.view.Leadership(tp)
		l.Leader, l.ISR = leader, []int32{leader}
		l.LeaderEpoch += safeLeaderEpoch
		plan = adv.write(fmt.Sprintf("set broker %d, which has the largest log kstate can see, as the leader in %s", leader, path), path, model.EncodePartitionState(l))
	}
	if len(told.Replicas) > 1 {
		plan.loses = []model.TopicPartition{tp}
	}
	return plan
}

// writeMovedReplicas returns a plan that writes the brokers' replica lists to ZooKeeper for the
// partitions that were reassigned after the backup.
func (adv *adviser) writeMovedReplicas() Plan {
	moved := map[string]map[int32][]int32{}
	for _, told := range adv.toRollForward() {
		if slices.Equal(told.Replicas, adv.view.Assignment(told.TopicPartition()).Replicas) {
			continue
		}
		if moved[told.Topic] == nil {
			moved[told.Topic] = map[int32][]int32{}
		}
		moved[told.Topic][told.Partition] = told.Replicas
	}
	var steps []Plan
	for _, topic := range sorted(moved) {
		steps = append(steps, adv.rewrite("write the brokers' replica lists to "+model.TopicPath(topic), topic, func(n int32, a *model.ReplicaAssignment) {
			if replicas := moved[topic][n]; replicas != nil {
				*a = model.ReplicaAssignment{Replicas: replicas}
			}
		}))
	}
	return series(steps, "write the brokers' replica lists to the znodes for %d topics", len(steps))
}
