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

// describeLogDirs asks about these partitions, which are sorted; nil means all. It is nil if that fails.
func (b *broker) describeLogDirs(ctx context.Context, only []model.TopicPartition) (a *kmsg.DescribeLogDirsResponse) {
	if b.Contact == state.Answered && b.Newest < model.IBP_1_0_IV0 {
		b.gap(state.AboutLogs, "this requires Kafka 1.0")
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

// logsOf yields the logs in an answer. The copy that moves to another directory of the same broker is left out.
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

// askLogs asks for the directories and all logs in them.
func (b *broker) askLogs(ctx context.Context) {
	a := b.describeLogDirs(ctx, nil)
	if a == nil {
		return
	}
	b.observation.measured = b.clock.Now()
	for i := range a.Dirs {
		d := &a.Dirs[i]
		code := model.KafkaError(d.ErrorCode)
		dir := state.LogDir{Path: d.Dir, Failed: code == model.ErrKafkaStorageError, Total: state.Unknown, Usable: state.Unknown}
		if code != model.ErrNone && !dir.Failed { // Kafka: ReplicaManager.describeLogDirs.
			b.gap(state.AboutLogs, describeCode(kmsg.DescribeLogDirs, code))
		}
		if a.Version < 4 {
			b.gap(state.AboutSpace, "this requires Kafka 3.3")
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

// measureAgain updates the sizes of some logs, and notes how fast they grow. It returns those that are still there.
func (b *broker) measureAgain(ctx context.Context, list []model.TopicPartition) map[model.TopicPartition]bool {
	if len(list) == 0 || b.first.measured.IsZero() {
		return nil
	}
	a := b.describeLogDirs(ctx, list)
	if a == nil {
		return nil
	}
	there := map[model.TopicPartition]bool{}
	seconds := b.clock.Now().Sub(b.first.measured).Seconds()
	for topic, now := range logsOf(a) {
		tp := model.TP(topic, now.Partition)
		log := b.log(tp)
		if there[tp] = true; log.Bytes != state.Unknown {
			log.Growth = int64(float64(now.Bytes-log.Bytes) / seconds)
		}
		log.Bytes, log.Unserved = now.Bytes, now.Unserved
	}
	return there
}

// log finds the entry of a log, and adds one if there is none. The result is valid until the next call.
func (b *broker) log(tp model.TopicPartition) *state.Log {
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

// strays lists the broker's logs that the znodes do not assign to it, sorted.
func (b *broker) strays(cluster *state.Cluster) (list []model.TopicPartition) {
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
