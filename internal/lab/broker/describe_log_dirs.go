package broker

import (
	"cmp"
	"slices"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	defaultDiskBytes = 200_000_000_000 // the size of the disk of each log directory
	unknownOffsetLag = -1              // for a log that is on disk, but belongs to no open replica
)

// describeLogDirs responds with each log directory and the requested logs in it.
//
// Kafka: ReplicaManager.describeLogDirs.
func (b *Broker) describeLogDirs(req *kmsg.DescribeLogDirsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DescribeLogDirsResponse)
	for _, dir := range b.disk.dirs {
		resp.Dirs = append(resp.Dirs, b.describeLogDir(req, dir))
	}
	return resp
}

func (b *Broker) describeLogDir(req *kmsg.DescribeLogDirsRequest, dir *logDir) kmsg.DescribeLogDirsResponseDir {
	result := kmsg.NewDescribeLogDirsResponseDir()
	result.Dir = dir.path
	if dir.failed {
		result.ErrorCode = codeKafkaStorageError
		return result
	}

	diskBytes := cmp.Or(b.behavior.DiskBytes, defaultDiskBytes)
	otherFilesBytes := diskBytes / 100 * int64(b.behavior.DiskFilled)
	result.TotalBytes = diskBytes
	result.UsableBytes = max(0, diskBytes-otherFilesBytes-dir.logBytes())

	partitions := dir.requestedLogs(req)
	for i, tp := range partitions {
		size := dir.logs[tp].records.end().bytes
		p := kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: tp.Partition, Size: size}
		if hosted := b.process.replicas.partitions[tp]; hosted == nil || hosted.log == nil {
			p.OffsetLag = unknownOffsetLag
		}

		if i == 0 || tp.Topic != partitions[i-1].Topic {
			result.Topics = append(result.Topics, kmsg.DescribeLogDirsResponseDirTopic{Topic: tp.Topic})
		}
		topic := &result.Topics[len(result.Topics)-1]
		topic.Partitions = append(topic.Partitions, p)
	}
	return result
}

// logBytes returns the total size of the directory's logs.
func (dir *logDir) logBytes() (sum int64) {
	for _, l := range dir.logs {
		sum += l.records.end().bytes
	}
	return sum
}

// requestedLogs returns the sorted partitions in dir that req asks for. A null list asks for all.
func (dir *logDir) requestedLogs(req *kmsg.DescribeLogDirsRequest) []model.TopicPartition {
	if req.Topics == nil {
		return dir.sortedPartitions()
	}

	var partitions []model.TopicPartition
	for _, t := range req.Topics {
		for _, number := range t.Partitions {
			if tp := model.TP(t.Topic, number); dir.logs[tp] != nil {
				partitions = append(partitions, tp)
			}
		}
	}
	slices.SortFunc(partitions, model.TopicPartition.Compare)
	return slices.Compact(partitions)
}
