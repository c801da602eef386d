package broker

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// This file handles the requests with which clients inspect a broker: ListOffsets, DescribeLogDirs
// and DescribeConfigs.

// The special values of ListOffsets.
const (
	// Replica IDs.
	consumerReplica  = -1 // sees only the records below the high watermark
	debuggingReplica = -2 // may also query a follower

	// Timestamps.
	latestTimestamp   = -1 // asks for the end of the log
	earliestTimestamp = -2 // asks for its start
	maxTimestamp      = -3 // asks for the record with the highest timestamp

	noOffset = -1 // in a response
)

// listOffsets responds with the start or end offsets of logs, or with the offsets for timestamps.
//
// Kafka: KafkaApis.handleListOffsetRequest.
func (r *Replicas) listOffsets(req *kmsg.ListOffsetsRequest) *kmsg.ListOffsetsResponse {
	resp := req.ResponseKind().(*kmsg.ListOffsetsResponse)
	for _, t := range req.Topics {
		topic := kmsg.NewListOffsetsResponseTopic()
		topic.Topic = t.Topic
		for _, query := range t.Partitions {
			topic.Partitions = append(topic.Partitions, r.listOffset(req, t.Topic, query))
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}

// listOffset returns the result for one partition of req.
//
// Kafka: Partition.fetchOffsetForTimestamp, Partition.getLocalLog.
func (r *Replicas) listOffset(
	req *kmsg.ListOffsetsRequest, topic string, query kmsg.ListOffsetsRequestTopicPartition,
) kmsg.ListOffsetsResponseTopicPartition {
	tp := model.TP(topic, query.Partition)
	if code := r.checkOffsetQuery(req, tp, query.CurrentLeaderEpoch); code != codeNone {
		return noOffsetResponse(tp.Partition, code)
	}

	p := r.partitions[tp]
	records := p.log.records
	result := noOffsetResponse(tp.Partition, codeNone)
	switch {
	case query.Timestamp == earliestTimestamp:
		result.Offset = 0
		_, _, result.LeaderEpoch = records.findByTimestamp(0)
	case query.Timestamp == latestTimestamp:
		result.LeaderEpoch = p.leaderEpoch
		result.Offset = records.end().offset
		if req.ReplicaID == consumerReplica {
			result.Offset = p.log.watermark
		}
	case query.Timestamp == maxTimestamp:
		result.Offset, result.Timestamp, result.LeaderEpoch = records.findByTimestamp(records.end().lastMillis)
	case query.Timestamp >= 0:
		result.Offset, result.Timestamp, result.LeaderEpoch = records.findByTimestamp(query.Timestamp)
	}

	if req.Version == 0 && result.Offset != noOffset {
		result.OldStyleOffsets = []int64{result.Offset}
	}
	return result
}

// checkOffsetQuery returns codeNone if the broker can list the offsets of tp, or else the error
// code. The client believes leaderEpoch to be current.
func (r *Replicas) checkOffsetQuery(req *kmsg.ListOffsetsRequest, tp model.TopicPartition, leaderEpoch int32) int16 {
	p := r.partitions[tp]
	hasEpoch := req.Version >= 4 && leaderEpoch >= 0
	switch {
	case p == nil && r.cache.find(tp.Topic).partition(tp.Partition) == nil:
		return codeUnknownTopicOrPartition
	case p == nil:
		return codeNotLeaderOrFollower
	case p.offline:
		return codeKafkaStorageError
	case hasEpoch && leaderEpoch < p.leaderEpoch:
		return codeFencedLeaderEpoch
	case hasEpoch && leaderEpoch > p.leaderEpoch:
		return codeUnknownLeaderEpoch
	case p.log == nil:
		return codeNotLeaderOrFollower
	case p.leader != r.id && req.ReplicaID != debuggingReplica:
		return codeNotLeaderOrFollower
	}
	return codeNone
}

func noOffsetResponse(partition int32, code int16) kmsg.ListOffsetsResponseTopicPartition {
	p := kmsg.NewListOffsetsResponseTopicPartition()
	p.Partition = partition
	p.ErrorCode = code
	p.Offset = noOffset
	return p
}

// diskBytes is the size of the disk of each log directory.
const diskBytes = 100_000_000_000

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

	otherFilesBytes := diskBytes / 100 * int64(b.behavior.DiskFilled)
	result.TotalBytes = diskBytes
	result.UsableBytes = max(0, diskBytes-otherFilesBytes-dir.logBytes())

	partitions := dir.requestedLogs(req)
	for i, tp := range partitions {
		p := kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: tp.Partition, Size: dir.logs[tp].records.end().bytes}
		if hosted := b.process.replicas.partitions[tp]; hosted == nil || hosted.log == nil {
			p.OffsetLag = noOffset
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

// describeConfigs responds with the configs of this broker or of topics.
//
// Kafka: ConfigHelper.describeConfigs.
func (b *Broker) describeConfigs(req *kmsg.DescribeConfigsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
	for _, resource := range req.Resources {
		resp.Resources = append(resp.Resources, b.describeResource(resource))
	}
	return resp
}

func (b *Broker) describeResource(resource kmsg.DescribeConfigsRequestResource) kmsg.DescribeConfigsResponseResource {
	result := kmsg.NewDescribeConfigsResponseResource()
	result.ResourceType = resource.ResourceType
	result.ResourceName = resource.ResourceName

	var names []string
	topic := noTopic
	switch resource.ResourceType {
	case kmsg.ConfigResourceTypeBroker:
		if resource.ResourceName != strconv.Itoa(int(b.id)) {
			result.ErrorCode = codeInvalidRequest
			result.ErrorMessage = new(fmt.Sprintf("wrong broker id: expected %d", b.id))
			return result
		}
		names = slices.Concat(
			slices.Collect(maps.Keys(kafkaDefaults)),
			slices.Collect(maps.Keys(b.properties())),
			b.dynamicConfigNames(model.BrokerConfigPath(b.id)),
			b.dynamicConfigNames(model.BrokerDefaultConfigPath()))
	case kmsg.ConfigResourceTypeTopic:
		topic = resource.ResourceName
		if !b.process.replicas.cache.hasTopic(topic) {
			result.ErrorCode = codeUnknownTopicOrPartition
			return result
		}
		names = append(b.dynamicConfigNames(model.TopicConfigPath(topic)), minISRSetting, model.UncleanSetting)
	default:
		result.ErrorCode = codeInvalidRequest
		return result
	}

	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		if len(resource.ConfigNames) == 0 || slices.Contains(resource.ConfigNames, name) {
			result.Configs = append(result.Configs, describeConfig(name, b.effectiveConfig(name, topic)))
		}
	}
	return result
}

// describeConfig returns the response's entry for one config. It omits the value of a secret.
func describeConfig(name string, config configValue) kmsg.DescribeConfigsResponseResourceConfig {
	c := kmsg.NewDescribeConfigsResponseResourceConfig()
	c.Name = name
	c.Source = config.source
	c.IsDefault = config.source == kmsg.ConfigSourceDefaultConfig
	c.IsSensitive = model.IsSecretBrokerSetting(name)
	if !c.IsSensitive {
		c.Value = &config.value
	}
	return c
}

// dynamicConfigNames returns the names of the configs in the znode at path.
func (b *Broker) dynamicConfigNames(path string) []string {
	config, _ := model.DecodeConfig(path, b.cluster.cfg.Znode(path))
	return slices.Collect(maps.Keys(config))
}
