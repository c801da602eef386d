package source

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// askBrokers queries the brokers, if l.Brokers is set, and returns snap with their responses added.
// If brokers don't respond, it calls l.OnUnasked and goes on, because the ZooKeeper data is still useful.
func (l Live) askBrokers(ctx context.Context, conn *zkwatch.Conn, snap *state.Snapshot) (*state.Snapshot, error) {
	if l.Brokers == nil {
		return snap, nil
	}

	cluster := state.Decode(ctx, snap)
	if l.CallsRoll && cluster.View().KRaft && cluster.Outdated() == "" {
		return l.callRoll(ctx, snap, cluster)
	}

	answers, err := l.Brokers.Ask(ctx, snap, cluster, conn.Do)
	switch {
	case errors.Is(err, probe.ErrNeedsAllTopics):
		return nil, err
	case errors.Is(err, probe.ErrNoSecondRead):
		return nil, Unknown(err)
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil && !errors.Is(err, probe.ErrNoBootstrap):
		return nil, fmt.Errorf("%w. %s", err, probe.FailureOf(answers, err).Advice())
	}

	if failure := probe.FailureOf(answers, err); failure.Why != "" {
		l.OnUnasked(failure.String())
	}
	omitted := l.OmitFruitless && answers.Fruitless()
	if err != nil || omitted {
		return snap, nil
	}

	dropNewerLogs(answers, cluster, conn.Do)
	return snap.WithAnswersFor(cluster, answers), nil
}

// callRoll returns snap with the outcome of a roll call. It calls l.OnUnasked if that leaves a broker untested.
func (l Live) callRoll(ctx context.Context, snap *state.Snapshot, cluster *state.Cluster) (*state.Snapshot, error) {
	roll, err := l.Brokers.CallRoll(ctx, cluster)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}

	if failure := probe.FailureOf(roll.WithoutAbsent(), err); failure.Why != "" {
		l.OnUnasked(failure.String())
	}
	return snap.WithAnswersFor(cluster, state.BrokerAnswers{RollCall: roll}), nil
}

// dropNewerLogs removes logs from the brokers' responses if their partitions were initialized while
// the brokers were being queried. The snapshot predates those partitions' state znodes, so keeping
// the logs would wrongly suggest that the znodes had been lost.
func dropNewerLogs(answers state.BrokerAnswers, cluster *state.Cluster, read probe.Read) {
	// Each znode carries its own error, which the loop checks.
	states, _ := model.ReadZnodes(read, "look again", pendingStatePaths(cluster)...)
	for _, z := range states {
		if z.Missing || z.Err != "" {
			continue
		}

		tp := znode.ParsePath(z.Path).TopicPartition()
		isNewLog := func(log state.Log) bool { return log.Partition == tp.Partition }
		for _, b := range answers.Brokers {
			if _, found := b.FindLog(tp); found {
				b.Logs[tp.Topic] = slices.DeleteFunc(b.Logs[tp.Topic], isNewLog)
			}
		}
	}
}

// pendingStatePaths returns the paths of the partition state znodes that the controller is about to create.
func pendingStatePaths(cluster *state.Cluster) []string {
	var paths []string
	for _, task := range cluster.Backlog().Tasks(state.InProgress) {
		topic := cluster.View().Topic(task.Topic)
		if task.Kind != state.CreateTopic || topic == nil {
			continue
		}

		for partition := range topic.Partitions() {
			if tp := model.TP(task.Topic, partition); cluster.IsNew(tp) {
				paths = append(paths, znode.TopicPartitionStatePath(tp))
			}
		}
	}
	return paths
}
