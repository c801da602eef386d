package probe

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// firstDiskSpaceVersion is the first version of DescribeLogDirs that reports the size of each disk.
const firstDiskSpaceVersion = 4

// describeLogDirs sends a DescribeLogDirs request for the given partitions, which must be sorted,
// or for all partitions if the list is nil. It returns the response, or nil on failure.
func (b *broker) describeLogDirs(ctx context.Context, partitions []model.TopicPartition) *kmsg.DescribeLogDirsResponse {
	if b.Contact == state.Answered && b.Newest < model.IBP_1_0_IV0 {
		b.addGap(state.AboutLogs, "this requires Kafka 1.0")
		return nil
	}

	req := kmsg.NewPtrDescribeLogDirsRequest()
	for _, tp := range partitions {
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != tp.Topic {
			req.Topics = append(req.Topics, kmsg.DescribeLogDirsRequestTopic{Topic: tp.Topic})
		}
		topic := &req.Topics[len(req.Topics)-1]
		topic.Partitions = append(topic.Partitions, tp.Partition)
	}

	var resp *kmsg.DescribeLogDirsResponse
	ok := b.ask(ctx, state.AboutLogs, func(ctx context.Context) (err error) {
		resp, err = req.RequestWith(ctx, b.node)
		if err != nil {
			return err
		}
		return logDirsError(resp)
	})
	if !ok {
		return nil
	}
	return resp
}

// logDirsError returns the error with which a broker rejected a DescribeLogDirs request, or nil.
func logDirsError(resp *kmsg.DescribeLogDirsResponse) error {
	if resp.ErrorCode != 0 {
		return &client.NodeError{Request: kmsg.DescribeLogDirs, Code: model.KafkaError(resp.ErrorCode)}
	}

	// Every broker has a log directory. Before Kafka 3.2, an empty list is how it denies access.
	if len(resp.Dirs) == 0 {
		return &client.NodeError{Request: kmsg.DescribeLogDirs, Code: model.ErrClusterAuthorizationFailed}
	}
	return nil
}

// logsOf returns an iterator over the logs in a response, with their topics. It skips future
// replicas, which exist while a log is moving between a broker's directories.
func logsOf(resp *kmsg.DescribeLogDirsResponse) iter.Seq2[string, state.Log] {
	return func(yield func(string, state.Log) bool) {
		for dir := range resp.Dirs {
			for _, t := range resp.Dirs[dir].Topics {
				for _, p := range t.Partitions {
					if p.IsFuture {
						continue
					}
					log := state.Log{
						Partition: p.Partition,
						Epoch:     state.Unknown,
						Bytes:     p.Size,
						End:       state.Unknown,
						Dir:       int16(dir),
						Unserved:  p.OffsetLag < 0,
					}
					if !yield(t.Topic, log) {
						return
					}
				}
			}
		}
	}
}

// askLogs queries b for its log directories and the given logs in them, or all logs if the list is nil.
func (b *broker) askLogs(ctx context.Context, partitions []model.TopicPartition) {
	resp := b.describeLogDirs(ctx, partitions)
	if resp == nil {
		return
	}
	b.current.sizesMeasuredAt = b.clock.Now()

	for i := range resp.Dirs {
		b.addDir(&resp.Dirs[i], resp.Version)
	}

	// A large cluster has many logs, so make room for each topic's at once.
	b.Logs = map[string][]state.Log{}
	for i := range resp.Dirs {
		for _, t := range resp.Dirs[i].Topics {
			b.Logs[t.Topic] = slices.Grow(b.Logs[t.Topic], len(t.Partitions))
		}
	}
	for topic, log := range logsOf(resp) {
		b.Logs[topic] = append(b.Logs[topic], log)
	}
	maps.DeleteFunc(b.Logs, func(_ string, logs []state.Log) bool { return len(logs) == 0 })
	for _, logs := range b.Logs {
		slices.SortFunc(logs, func(x, y state.Log) int { return cmp.Compare(x.Partition, y.Partition) })
	}
}

// addDir records one directory from a DescribeLogDirs response of the given version.
func (b *broker) addDir(reported *kmsg.DescribeLogDirsResponseDir, version int16) {
	code := model.KafkaError(reported.ErrorCode)
	dir := state.LogDir{
		Path:   reported.Dir,
		Failed: code == model.ErrKafkaStorageError,
		Total:  state.Unknown,
		Usable: state.Unknown,
	}

	// Any other error leaves the directory's logs unknown. Kafka: ReplicaManager.describeLogDirs.
	if code != model.ErrNone && !dir.Failed {
		b.addGap(state.AboutLogs, describeCode(kmsg.DescribeLogDirs, code))
	}

	if version < firstDiskSpaceVersion {
		b.addGap(state.AboutSpace, "this requires Kafka 3.3")
	} else if reported.TotalBytes > 0 {
		dir.Total = reported.TotalBytes
		dir.Usable = reported.UsableBytes
	}
	b.Dirs = append(b.Dirs, dir)
}

// remeasureLogs refreshes the sizes of the given logs and records how fast they have grown since the
// first pass of queries. It returns the set of logs that still exist.
func (b *broker) remeasureLogs(ctx context.Context, partitions []model.TopicPartition) map[model.TopicPartition]bool {
	if len(partitions) == 0 || b.first.sizesMeasuredAt.IsZero() {
		return nil
	}
	resp := b.describeLogDirs(ctx, partitions)
	if resp == nil {
		return nil
	}
	elapsedSeconds := b.clock.Now().Sub(b.first.sizesMeasuredAt).Seconds()

	exists := map[model.TopicPartition]bool{}
	for topic, latest := range logsOf(resp) {
		tp := model.TP(topic, latest.Partition)
		exists[tp] = true

		log := b.logEntry(tp)
		if log.Bytes != state.Unknown {
			log.Growth = int64(float64(latest.Bytes-log.Bytes) / elapsedSeconds)
		}
		log.Bytes = latest.Bytes
		log.Unserved = latest.Unserved
	}
	return exists
}

// logEntry returns the entry for tp's log in b.Logs, adding one if necessary. The pointer is valid
// only until the next call.
func (b *broker) logEntry(tp model.TopicPartition) *state.Log {
	logs := b.Logs[tp.Topic]
	i, found := slices.BinarySearchFunc(logs, tp.Partition, func(log state.Log, partition int32) int {
		return cmp.Compare(log.Partition, partition)
	})
	if found {
		return &logs[i]
	}

	logs = slices.Insert(logs, i, state.Log{
		Partition: tp.Partition,
		Epoch:     state.Unknown,
		Bytes:     state.Unknown,
		End:       state.Unknown,
		Dir:       state.Unknown,
	})
	if b.Logs == nil {
		b.Logs = map[string][]state.Log{}
	}
	b.Logs[tp.Topic] = logs
	return &logs[i]
}
