package broker

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// What a client may ask for in ListOffsets, and what stands for "none" in an answer.
const (
	debuggingReplica  = -2
	consumerReplica   = -1
	latestTimestamp   = -1
	earliestTimestamp = -2
	maxTimestamp      = -3
	noOffset          = -1
)

// listOffsets tells where logs begin and end, and finds records by their time.
// Kafka: KafkaApis.handleListOffsetRequest.
func (r *Replicas) listOffsets(req *kmsg.ListOffsetsRequest) *kmsg.ListOffsetsResponse {
	resp := req.ResponseKind().(*kmsg.ListOffsetsResponse)
	for _, t := range req.Topics {
		topic := kmsg.NewListOffsetsResponseTopic()
		topic.Topic = t.Topic
		for _, want := range t.Partitions {
			topic.Partitions = append(topic.Partitions, r.offset(req, model.TP(t.Topic, want.Partition), want))
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}

// offset answers for one partition. Kafka: Partition.fetchOffsetForTimestamp, Partition.getLocalLog.
func (r *Replicas) offset(req *kmsg.ListOffsetsRequest, tp model.TopicPartition, want kmsg.ListOffsetsRequestTopicPartition) kmsg.ListOffsetsResponseTopicPartition {
	out := noOffsetResponse(tp.Partition, codeNone)
	p := r.partitions[tp]
	epochGiven := req.Version >= 4 && want.CurrentLeaderEpoch >= 0
	switch {
	case p == nil && r.cache.find(tp.Topic).partition(tp.Partition) == nil:
		out.ErrorCode = codeUnknownTopicOrPartition
	case p == nil:
		out.ErrorCode = codeNotLeaderOrFollower
	case p.offline:
		out.ErrorCode = codeKafkaStorageError
	case epochGiven && want.CurrentLeaderEpoch < p.leaderEpoch:
		out.ErrorCode = codeFencedLeaderEpoch
	case epochGiven && want.CurrentLeaderEpoch > p.leaderEpoch:
		out.ErrorCode = codeUnknownLeaderEpoch
	case p.log == nil, p.leader != r.id && req.ReplicaID != debuggingReplica:
		out.ErrorCode = codeNotLeaderOrFollower
	case want.Timestamp == earliestTimestamp:
		out.Offset = 0
		_, _, out.LeaderEpoch = p.log.records.findByTimestamp(0)
	case want.Timestamp == latestTimestamp && req.ReplicaID == consumerReplica:
		out.Offset, out.LeaderEpoch = p.log.watermark, p.leaderEpoch
	case want.Timestamp == latestTimestamp:
		out.Offset, out.LeaderEpoch = p.log.records.end().offset, p.leaderEpoch
	case want.Timestamp == maxTimestamp:
		out.Offset, out.Timestamp, out.LeaderEpoch = p.log.records.findByTimestamp(p.log.records.end().newest)
	case want.Timestamp >= 0:
		out.Offset, out.Timestamp, out.LeaderEpoch = p.log.records.findByTimestamp(want.Timestamp)
	}
	if req.Version == 0 && out.Offset != noOffset {
		out.OldStyleOffsets = []int64{out.Offset}
	}
	return out
}

func noOffsetResponse(partition int32, code int16) kmsg.ListOffsetsResponseTopicPartition {
	p := kmsg.NewListOffsetsResponseTopicPartition()
	p.Partition, p.ErrorCode, p.Offset = partition, code, noOffset
	return p
}

// describeLogDirs lists the directories with the logs that were asked for: all if there is no list.
// Kafka: ReplicaManager.describeLogDirs.
func (b *Broker) describeLogDirs(req *kmsg.DescribeLogDirsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DescribeLogDirsResponse)
	for _, dir := range b.disk.dirs {
		d := kmsg.NewDescribeLogDirsResponseDir()
		if d.Dir = dir.path; dir.failed {
			d.ErrorCode = codeKafkaStorageError
			resp.Dirs = append(resp.Dirs, d)
			continue
		}
		d.TotalBytes, d.UsableBytes = diskBytes, max(0, diskBytes/100*int64(100-b.behavior.DiskFilled)-dir.bytes())
		for _, tp := range dir.wanted(req) {
			if n := len(d.Topics); n == 0 || d.Topics[n-1].Topic != tp.Topic {
				d.Topics = append(d.Topics, kmsg.DescribeLogDirsResponseDirTopic{Topic: tp.Topic})
			}
			p := kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: tp.Partition, Size: dir.logs[tp].records.end().bytes}
			if hosted := b.process.replicas.partitions[tp]; hosted == nil || hosted.log == nil {
				p.OffsetLag = noOffset
			}
			last := &d.Topics[len(d.Topics)-1]
			last.Partitions = append(last.Partitions, p)
		}
		resp.Dirs = append(resp.Dirs, d)
	}
	return resp
}

// diskBytes is the size of the disk of each log directory.
const diskBytes = 100_000_000_000

func (dir *logDir) bytes() (sum int64) {
	for _, l := range dir.logs {
		sum += l.records.end().bytes
	}
	return sum
}

// wanted lists the logs that a request asks for, in order.
func (dir *logDir) wanted(req *kmsg.DescribeLogDirsRequest) (tps []model.TopicPartition) {
	if req.Topics == nil {
		tps = slices.Collect(maps.Keys(dir.logs))
	}
	for _, t := range req.Topics {
		for _, n := range t.Partitions {
			if tp := model.TP(t.Topic, n); dir.logs[tp] != nil {
				tps = append(tps, tp)
			}
		}
	}
	slices.SortFunc(tps, model.TopicPartition.Compare)
	return slices.Compact(tps)
}

// describeConfigs tells the settings of this broker, or of a topic. Kafka: ConfigHelper.describeConfigs.
func (b *Broker) describeConfigs(req *kmsg.DescribeConfigsRequest) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
	for _, want := range req.Resources {
		out := kmsg.NewDescribeConfigsResponseResource()
		out.ResourceType, out.ResourceName = want.ResourceType, want.ResourceName
		var names []string
		var topic string
		switch {
		case want.ResourceType == kmsg.ConfigResourceTypeBroker && want.ResourceName == strconv.Itoa(int(b.id)):
			names = slices.Concat(slices.Collect(maps.Keys(kafkaDefaults)), slices.Collect(maps.Keys(b.properties())),
				b.namesIn(model.BrokerConfigPath(b.id)), b.namesIn(model.BrokerDefaultConfigPath()))
		case want.ResourceType == kmsg.ConfigResourceTypeBroker:
			out.ErrorCode, out.ErrorMessage = codeInvalidRequest, new(fmt.Sprintf("wrong broker id: expected %d", b.id))
		case want.ResourceType != kmsg.ConfigResourceTypeTopic:
			out.ErrorCode = codeInvalidRequest
		case !b.process.replicas.cache.hasTopic(want.ResourceName):
			out.ErrorCode = codeUnknownTopicOrPartition
		default:
			topic = want.ResourceName
			names = append(b.namesIn(model.TopicConfigPath(topic)), minISRSetting, model.UncleanSetting)
		}
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			if len(want.ConfigNames) == 0 || slices.Contains(want.ConfigNames, name) {
				out.Configs = append(out.Configs, describeSetting(name, b.effectiveConfig(name, topic)))
			}
		}
		resp.Resources = append(resp.Resources, out)
	}
	return resp
}

func describeSetting(name string, s configValue) kmsg.DescribeConfigsResponseResourceConfig {
	c := kmsg.NewDescribeConfigsResponseResourceConfig()
	c.Name, c.Source, c.IsDefault = name, s.source, s.source == kmsg.ConfigSourceDefaultConfig
	if c.IsSensitive = model.IsSecretBrokerSetting(name); !c.IsSensitive {
		c.Value = &s.value
	}
	return c
}

// namesIn lists the settings in a config znode.
func (b *Broker) namesIn(path string) []string {
	config, _ := model.DecodeConfig(path, b.cluster.cfg.Znode(path))
	return slices.Collect(maps.Keys(config))
}
