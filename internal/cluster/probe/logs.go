package probe

import (
	"cmp"
	"context"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// describeLogDirs sends a DescribeLogDirs request for the given partitions, which must be sorted,
// or for all partitions if the list is nil. It returns the response, or nil on failure.
func (b *broker) describeLogDirs(ctx context.Context, only []model.TopicPartition) (a *kmsg.DescribeLogDirsResponse) {
	if b.Contact == state.Answered && b.Newest < model.IBP_1_0_IV0 {
		b.addGap(state.AboutLogs, "this requires Kafka 1.0")
		return nil
	}
	q := kmsg.NewPtrDescribeLogDirsRequest()
	for _, tp := range only {
		if n := len(q.Topics); n == 0 || q.Topics[n-1].Topic != tp.Topic {
			q.Topics = append(q.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: tp.Topic})
		}
		t := &q.Topics[len(q.Topics)-1]
		t.Partitions = append(t.Partitions, tp.Partition)
	}
	ok := b.ask(ctx, state.AboutLogs, func(ctx context.Context) (err error) {
		switch a, err = q.RequestWith(ctx, b.node); {
		case err != nil:
		case a.ErrorCode != 0:
			err = &client.NodeError{Request: kmsg.DescribeLogDirs, Code: model.KafkaError(a.ErrorCode)}
		case len(a.Dirs) == 0: // every broker has one; before Kafka 3.2, this is how it refuses
			err = &client.NodeError{Request: kmsg.DescribeLogDirs, Code: model.ErrClusterAuthorizationFailed}
		}
		return err
	})
	if !ok {
		return nil
	}
	return a
}

// logsOf returns an iterator over the logs in a response, with their topics. It skips future
// replicas, which exist while a log is moving between a broker's directories.
func logsOf(a *kmsg.DescribeLogDirsResponse) func(yield func(string, state.Log) bool) {
	return func(yield func(string, state.Log) bool) {
		for i := range a.Dirs {
			for _, t := range a.Dirs[i].Topics {
				for _, p := range t.Partitions {
					log := state.Log{Partition: p.Partition, Epoch: state.Unknown, Bytes: p.Size, End: state.Unknown, Dir: int16(i), Unserved: p.OffsetLag < 0}
					if !p.IsFuture && !yield(t.Topic, log) {
						return
					}
				}
			}
		}
	}
}

// askLogs queries b for its log directories and all the logs in them.
func (b *broker) askLogs(ctx context.Context) {
	a := b.describeLogDirs(ctx, nil)
	if a == nil {
		return
	}
	b.current.sizesMeasuredAt = b.clock.Now()
	for i := range a.Dirs {
		d := &a.Dirs[i]
		code := model.KafkaError(d.ErrorCode)
		dir := state.LogDir{Path: d.Dir, Failed: code == model.ErrKafkaStorageError, Total: state.Unknown, Usable: state.Unknown}
		if code != model.ErrNone && !dir.Failed { // Kafka: ReplicaManager.describeLogDirs.
			b.addGap(state.AboutLogs, describeCode(kmsg.DescribeLogDirs, code))
		}
		if a.Version < 4 {
			b.addGap(state.AboutSpace, "this requires Kafka 3.3")
		} else if d.TotalBytes > 0 {
			dir.Total, dir.Usable = d.TotalBytes, d.UsableBytes
		}
		b.Dirs = append(b.Dirs, dir)
	}
	b.Logs = map[string][]state.Log{}
	for topic, log := range logsOf(a) {
		b.Logs[topic] = append(b.Logs[topic], log)
	}
	for _, logs := range b.Logs {
		slices.SortFunc(logs, func(x, y state.Log) int { return cmp.Compare(x.Partition, y.Partition) })
	}
}

// remeasureLogs refreshes the sizes of the listed logs and records their growth rates. It returns
// the set of logs that still exist.
func (b *broker) remeasureLogs(ctx context.Context, list []model.TopicPartition) map[model.TopicPartition]bool {
	if len(list) == 0 || b.first.sizesMeasuredAt.IsZero() {
		return nil
	}
	a := b.describeLogDirs(ctx, list)
	if a == nil {
		return nil
	}
	there := map[model.TopicPartition]bool{}
	seconds := b.clock.Now().Sub(b.first.sizesMeasuredAt).Seconds()
	for topic, now := range logsOf(a) {
		tp := model.TP(topic, now.Partition)
		log := b.logEntry(tp)
		if there[tp] = true; log.Bytes != state.Unknown {
			log.Growth = int64(float64(now.Bytes-log.Bytes) / seconds)
		}
		log.Bytes, log.Unserved = now.Bytes, now.Unserved
	}
	return there
}

// logEntry returns the entry for tp's log, adding one if necessary. The pointer is valid only until the next call.
func (b *broker) logEntry(tp model.TopicPartition) *state.Log {
	logs := b.Logs[tp.Topic]
	i, found := slices.BinarySearchFunc(logs, tp.Partition, func(l state.Log, n int32) int { return cmp.Compare(l.Partition, n) })
	if !found {
		if b.Logs == nil {
			b.Logs = map[string][]state.Log{}
		}
		logs = slices.Insert(logs, i, state.Log{Partition: tp.Partition, Epoch: state.Unknown, Bytes: state.Unknown, End: state.Unknown, Dir: state.Unknown})
		b.Logs[tp.Topic] = logs
	}
	return &logs[i]
}

// strayLogs returns the sorted partitions for which b has a log but no replica assignment in ZooKeeper.
func (b *broker) strayLogs(cluster *state.Cluster) (list []model.TopicPartition) {
	for topic, logs := range b.Logs {
		for _, log := range logs {
			if tp := model.TP(topic, log.Partition); cluster.IsStray(b.id, tp) {
				list = append(list, tp)
			}
		}
	}
	slices.SortFunc(list, model.TopicPartition.Compare)
	return list
}
