package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file brings a ZooKeeper that was restored from a backup up to what the brokers know.

func restoreTopics(topics ...string) Plan {
	return byHand("create the znodes of %s again in one transaction, with the topic id, replicas, leader and ISR that kafka-topics.sh --describe shows, and a higher leader epoch than the brokers have",
		model.FirstOf(topics, FewLines, ", ")).noting("zookeeper-shell.sh has no transactions: use multi in a ZooKeeper client library")
}

// rollForward brings the znodes up to what the brokers know. The old ISRs may name replicas that lack records, so it is
// not enough to restart all brokers.
func (c *Checker) rollForward(*model.Finding) Plan {
	plan := look("leave all brokers and the controller running: only their memory has the current state")
	var states []Plan
	for _, told := range c.toRollForward() {
		if c.isCredible(&told) {
			states = append(states, c.writeBelief(&told))
		} else {
			states = append(states, c.writeLargestLog(&told))
		}
	}
	plan = then(plan, series(states, "write the leader and the ISR that the brokers have into the state znodes of %d partitions", len(states)), c.writeMovedReplicas())
	plan = then(plan, c.restoreMissingTopics())
	epoch := model.EncodeControllerEpoch(c.view.Epoch + electionsSinceBackup)
	return then(plan, c.write("raise the controller epoch above any that the brokers have seen", model.ControllerEpochPath, epoch), auditAgain().adding(", at once: the controller can write nothing until you follow its advice")).
		noting("a state that the controller has changed since the restore has the ISR of the backup: compare its logs with kstate why partition")
}

// toRollForward adds the partitions of which only the ISR has changed since the backup, which raises no leader epoch.
func (c *Checker) toRollForward() []state.Belief {
	list := slices.Clone(c.rolledBack())
	for _, told := range c.znodes.Disputes() {
		if !told.Missing && told.Epoch == c.view.Leadership(told.TopicPartition()).LeaderEpoch && c.isCredible(&told) {
			list = append(list, told)
		}
	}
	return list
}

// rolledForward lists the partitions whose znodes are repaired, while the brokers remember a higher version of them.
// Brokers don't tell that version, but it is at least their leader epoch.
func (c *Checker) rolledForward() (list []model.TopicPartition) {
	for _, told := range c.znodes.Disputes() {
		l := c.view.Leadership(told.TopicPartition())
		restored := l.PartitionEpoch < told.Epoch || c.view.Epoch-l.ControllerEpoch >= electionsSinceBackup
		if l.LeaderEpoch > told.Epoch && restored {
			list = append(list, told.TopicPartition())
		}
	}
	return list
}

// finishRollForward restarts the brokers, because they skip a state with a lower version, and no command sets that.
// Kafka: Partition.makeLeader.
func (c *Checker) finishRollForward() Plan {
	restart := c.restart(c.view.Live()...).adding(" without waiting for them to be in sync, so that they accept the restored znodes")
	return then(c.restoreMissingTopics(), moveController(), restart).
		costing(model.HarmsWrites, "unavailable until their brokers have restarted: "+NamePartitions(c.rolledForward())).withoutTrial()
}

func (c *Checker) restoreMissingTopics() Plan {
	if topics := c.missingTopics(); len(topics) > 0 {
		return restoreTopics(topics...)
	}
	return Plan{}
}

// electionsSinceBackup is more than any cluster has had. Only the brokers' logs show the real number.
const electionsSinceBackup = 100_000

// writeLargestLog is for a partition of which nobody knows any more who was in sync.
func (c *Checker) writeLargestLog(told *state.Belief) Plan {
	tp := told.TopicPartition()
	path := model.TopicPartitionStatePath(tp)
	leader, largest := model.NoLeader, int64(state.Unknown)
	for _, id := range told.Replicas {
		if log, found := c.answers().Log(id, tp); found && log.Bytes > largest {
			leader, largest = id, log.Bytes
		}
	}
	plan := c.write("write the replica with the most records as the leader and the ISR, with a higher leader epoch, into "+path, path, nil)
	if leader != model.NoLeader {
		l := *c.view.Leadership(tp)
		l.Leader, l.ISR = leader, []int32{leader}
		l.LeaderEpoch += safeLeaderEpoch
		plan = c.write(fmt.Sprintf("write broker %d, which has the largest log that kstate sees, as the leader into %s", leader, path), path, model.EncodePartitionState(l))
	}
	if len(told.Replicas) > 1 {
		plan.loses = []model.TopicPartition{tp}
	}
	return plan
}

// writeMovedReplicas is for the partitions that were reassigned after the backup.
func (c *Checker) writeMovedReplicas() Plan {
	moved := map[string]map[int32][]int32{}
	for _, told := range c.toRollForward() {
		if slices.Equal(told.Replicas, c.view.Assignment(told.TopicPartition()).Replicas) {
			continue
		}
		if moved[told.Topic] == nil {
			moved[told.Topic] = map[int32][]int32{}
		}
		moved[told.Topic][told.Partition] = told.Replicas
	}
	var steps []Plan
	for _, topic := range sorted(moved) {
		steps = append(steps, c.rewrite("write the replicas that the brokers have into "+model.TopicPath(topic), topic, func(n int32, a *model.ReplicaAssignment) {
			if replicas := moved[topic][n]; replicas != nil {
				*a = model.ReplicaAssignment{Replicas: replicas}
			}
		}))
	}
	return series(steps, "write the replicas that the brokers have into the znodes of %d topics", len(steps))
}
