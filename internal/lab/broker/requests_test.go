package broker

import (
	"slices"
	"testing"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file builds the requests that a controller sends to brokers. Each builder is a method of the
// epochs that the request carries. For example, this makes broker 1 the leader of t-0:
//
//	currentEpochs.leaderAndISR(partitionState{tp: tp0, leader: 1})
//
// A builder uses the request's latest version, unless its name ends in InVersion.

const (
	controllerID    = 9
	controllerEpoch = 5
	brokerEpoch     = 100 // of the broker that newReplicas returns
)

var (
	tp0 = model.TP("t", 0)
	tp1 = model.TP("t", 1)

	topicID      = model.Uuid{1}
	otherTopicID = model.Uuid{2}
)

// epochs holds the two epochs by which a broker recognizes a stale request.
type epochs struct {
	controller int32
	broker     int64
}

var (
	currentEpochs      = epochs{controller: controllerEpoch, broker: brokerEpoch}
	withoutBrokerEpoch = epochs{controller: controllerEpoch, broker: unknownBrokerEpoch} // suits any broker

	olderBrokerEpoch     = epochs{controller: controllerEpoch, broker: brokerEpoch - 1}
	olderControllerEpoch = epochs{controller: controllerEpoch - 1, broker: brokerEpoch}
	olderEpochs          = epochs{controller: controllerEpoch - 1, broker: brokerEpoch - 1}
)

// A partitionState is one partition of a LeaderAndIsr request.
type partitionState struct {
	tp             model.TopicPartition
	id             model.Uuid // the topic ID
	leader         int32
	leaderEpoch    int32
	partitionEpoch int32
	isr            []int32 // default: 1, 2, 3
	replicas       []int32 // default: 1, 2, 3
	isNew          bool
	recovering     bool
}

func (e epochs) leaderAndISR(states ...partitionState) *kmsg.LeaderAndISRRequest {
	return e.leaderAndISRInVersion(7, states...)
}

func (e epochs) leaderAndISRInVersion(version int16, states ...partitionState) *kmsg.LeaderAndISRRequest {
	req := kmsg.NewPtrLeaderAndISRRequest()
	req.Version = version
	req.ControllerID = controllerID
	req.ControllerEpoch = e.controller
	req.BrokerEpoch = e.broker

	for _, state := range states {
		partition := state.encode(e.controller)
		if version < 2 {
			req.PartitionStates = append(req.PartitionStates, partition)
			continue
		}

		// Later versions group the partitions by topic.
		i := slices.IndexFunc(req.TopicStates, func(topic kmsg.LeaderAndISRRequestTopicState) bool {
			return topic.Topic == state.tp.Topic
		})
		if i < 0 {
			i = len(req.TopicStates)
			topic := kmsg.LeaderAndISRRequestTopicState{Topic: state.tp.Topic, TopicID: state.id}
			req.TopicStates = append(req.TopicStates, topic)
		}
		req.TopicStates[i].PartitionStates = append(req.TopicStates[i].PartitionStates, partition)
	}
	return req
}

func (s partitionState) encode(controllerEpoch int32) kmsg.LeaderAndISRRequestTopicPartition {
	p := kmsg.NewLeaderAndISRRequestTopicPartition()
	p.Topic = s.tp.Topic
	p.Partition = s.tp.Partition
	p.ControllerEpoch = controllerEpoch
	p.Leader = s.leader
	p.LeaderEpoch = s.leaderEpoch
	p.ZKVersion = s.partitionEpoch
	p.ISR = s.isr
	p.Replicas = s.replicas
	p.IsNew = s.isNew

	if s.isr == nil {
		p.ISR = []int32{1, 2, 3}
	}
	if s.replicas == nil {
		p.Replicas = []int32{1, 2, 3}
	}
	if s.recovering {
		p.LeaderRecoveryState = 1
	}
	return p
}

// deleteTP0 is the StopReplica entry for t-0 when its topic is being deleted.
var deleteTP0 = stopEntry{tp: tp0, epoch: model.EpochDuringDelete, delete: true}

func (e epochs) stopReplica(stop stopEntry) *kmsg.StopReplicaRequest {
	return e.stopReplicaInVersion(4, stop)
}

func (e epochs) stopReplicaInVersion(version int16, stop stopEntry) *kmsg.StopReplicaRequest {
	req := kmsg.NewPtrStopReplicaRequest()
	req.Version = version
	req.ControllerID = controllerID
	req.ControllerEpoch = e.controller
	req.BrokerEpoch = e.broker

	topic := kmsg.NewStopReplicaRequestTopic()
	topic.Topic = stop.tp.Topic
	switch {
	case version == 0:
		topic.Partition = stop.tp.Partition
		req.DeletePartitions = stop.delete
	case version < 3:
		topic.Partitions = []int32{stop.tp.Partition}
		req.DeletePartitions = stop.delete
	default:
		topic.PartitionStates = []kmsg.StopReplicaRequestTopicPartitionState{
			{Partition: stop.tp.Partition, LeaderEpoch: stop.epoch, Delete: stop.delete},
		}
	}
	req.Topics = append(req.Topics, topic)
	return req
}

// clusterMetadata is the content of an UpdateMetadata request.
type clusterMetadata struct {
	controller int32
	live       []int32 // broker N gets the address h:9000+N
	leaders    []partitionLeader
}

// A partitionLeader is one partition of an UpdateMetadata request. Its replicas are brokers 1 to 3,
// and the leader is alone in the ISR.
type partitionLeader struct {
	tp     model.TopicPartition
	id     model.Uuid // the topic ID
	leader int32
}

func (e epochs) updateMetadata(metadata clusterMetadata) *kmsg.UpdateMetadataRequest {
	return e.updateMetadataInVersion(8, metadata)
}

func (e epochs) updateMetadataInVersion(version int16, metadata clusterMetadata) *kmsg.UpdateMetadataRequest {
	req := kmsg.NewPtrUpdateMetadataRequest()
	req.Version = version
	req.ControllerID = metadata.controller
	req.ControllerEpoch = e.controller
	req.BrokerEpoch = e.broker

	for _, id := range metadata.live {
		req.LiveBrokers = append(req.LiveBrokers, newLiveBroker(id, "h", 9000+id))
	}

	for _, entry := range metadata.leaders {
		partition := kmsg.NewUpdateMetadataRequestTopicPartition()
		partition.Topic = entry.tp.Topic
		partition.Partition = entry.tp.Partition
		partition.Leader = entry.leader
		partition.ISR = []int32{entry.leader}
		partition.Replicas = []int32{1, 2, 3}
		if version < 5 {
			req.PartitionStates = append(req.PartitionStates, partition)
			continue
		}

		topic := kmsg.NewUpdateMetadataRequestTopicState()
		topic.Topic = entry.tp.Topic
		topic.TopicID = entry.id
		topic.PartitionStates = append(topic.PartitionStates, partition)
		req.TopicStates = append(req.TopicStates, topic)
	}
	return req
}

func newLiveBroker(id int32, host string, port int32) kmsg.UpdateMetadataRequestLiveBroker {
	return kmsg.UpdateMetadataRequestLiveBroker{
		ID:   id,
		Host: host, // for version 0, which has no endpoints
		Port: port,
		Endpoints: []kmsg.UpdateMetadataRequestLiveBrokerEndpoint{
			{Host: host, Port: port, ListenerName: "PLAINTEXT"},
		},
	}
}

// errorCodes holds the error codes of a response to a controller's request.
type errorCodes struct {
	top        int16
	partitions []int16
}

// partitionCodes returns the codes of a response that has no top-level error.
func partitionCodes(codes ...int16) errorCodes { return errorCodes{partitions: codes} }

// codesOf returns the error codes of a LeaderAndIsr, StopReplica or UpdateMetadata response.
func codesOf(resp kmsg.Response) errorCodes {
	var codes errorCodes
	switch resp := resp.(type) {
	case *kmsg.LeaderAndISRResponse:
		codes.top = resp.ErrorCode
		for _, p := range resp.Partitions {
			codes.partitions = append(codes.partitions, p.ErrorCode)
		}
		for _, topic := range resp.Topics {
			for _, p := range topic.Partitions {
				codes.partitions = append(codes.partitions, p.ErrorCode)
			}
		}
	case *kmsg.StopReplicaResponse:
		codes.top = resp.ErrorCode
		for _, p := range resp.Partitions {
			codes.partitions = append(codes.partitions, p.ErrorCode)
		}
	case *kmsg.UpdateMetadataResponse:
		codes.top = resp.ErrorCode
	default:
		panic("not a response to a controller's request")
	}
	return codes
}

// roundTrip encodes and decodes req, which drops the fields that its version lacks.
func roundTrip(t *testing.T, req kmsg.Request) kmsg.Request {
	t.Helper()
	_, decoded := mustParseRequest(t, withoutLength(appendRequest(nil, req, 1, "9")))
	return decoded
}

func mustParseRequest(t *testing.T, frame []byte) (header, kmsg.Request) {
	t.Helper()
	h, body, err := parseHeader(frame)
	must(t, err)
	req, err := parseBody(h, body)
	must(t, err)
	return h, req
}

// withoutLength strips a frame's length prefix.
func withoutLength(frame []byte) []byte { return frame[4:] }
