package wire

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// Each roundTrip function takes a scenarioRequest (scenario_test.go), encodes it with this package,
// decodes it with franz-go's kmsg, and returns what kmsg found as another scenarioRequest.

func (r scenarioRequest) header() model.RequestHeader {
	header := newHeader(r.Version)
	header.ControllerEpoch = r.ControllerEpoch
	return header
}

func (p scenarioPartition) topicPartition(t *testing.T) model.TopicPartition {
	t.Helper()
	tp, err := model.ParseTopicPartition(p.TP)
	if err != nil {
		t.Fatal(err)
	}
	return tp
}

func (p scenarioPartition) leadership() *model.LeaderIsrAndControllerEpoch {
	state := model.LeaderAndIsr{Leader: p.Leader, LeaderEpoch: p.LeaderEpoch, ISR: p.ISR, PartitionEpoch: p.PartitionEpoch}
	return &model.LeaderIsrAndControllerEpoch{LeaderAndIsr: state, ControllerEpoch: p.ControllerEpoch}
}

func roundTripLeaderAndIsr(t *testing.T, original scenarioRequest) scenarioRequest {
	request := &model.LeaderAndIsrRequest{RequestHeader: original.header()}
	for _, id := range original.LiveLeaders {
		request.LiveLeaders = append(request.LiveLeaders, model.LiveLeader{ID: id, Host: "h", Port: 1})
	}
	for _, p := range original.Partitions {
		entry := model.LeaderAndIsrEntry{
			TopicPartition: p.topicPartition(t),
			Leadership:     p.leadership(),
			Assignment:     &model.ReplicaAssignment{Replicas: p.Replicas, Adding: p.Adding, Removing: p.Removing},
			IsNew:          p.IsNew,
			Recovery:       model.Recovered,
		}
		if p.Recovery == "RECOVERING" {
			entry.Recovery = model.Recovering
		}
		request.Entries = append(request.Entries, entry)
	}

	decoded := kmsg.NewPtrLeaderAndISRRequest()
	encodeAndReadBack(t, request, decoded)

	result := scenarioRequest{API: original.API, Version: original.Version}
	for _, leader := range decoded.LiveLeaders {
		result.LiveLeaders = append(result.LiveLeaders, leader.BrokerID)
	}
	recoveryNames := []string{"RECOVERED", "RECOVERING"}
	for _, p := range leaderAndIsrPartitions(decoded) {
		result.Partitions = append(result.Partitions, scenarioPartition{
			TP:              model.TP(p.Topic, p.Partition).String(),
			Leader:          p.Leader,
			LeaderEpoch:     p.LeaderEpoch,
			ISR:             p.ISR,
			PartitionEpoch:  p.ZKVersion,
			ControllerEpoch: p.ControllerEpoch,
			Replicas:        p.Replicas,
			Adding:          p.AddingReplicas,
			Removing:        p.RemovingReplicas,
			IsNew:           p.IsNew,
			Recovery:        recoveryNames[p.LeaderRecoveryState],
		})
	}
	return result
}

func roundTripUpdateMetadata(t *testing.T, original scenarioRequest) scenarioRequest {
	request := &model.UpdateMetadataRequest{RequestHeader: original.header()}
	endpoints := []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "h", Port: 1}}
	for _, id := range original.LiveBrokers {
		request.LiveBrokers = append(request.LiveBrokers, model.Broker{ID: id, Endpoints: endpoints})
	}
	for _, p := range original.Partitions {
		request.Entries = append(request.Entries, model.UpdateMetadataEntry{
			TopicPartition: p.topicPartition(t),
			Leadership:     p.leadership(),
			Replicas:       p.Replicas,
			Offline:        p.Offline,
		})
	}

	decoded := kmsg.NewPtrUpdateMetadataRequest()
	encodeAndReadBack(t, request, decoded)

	result := scenarioRequest{API: original.API, Version: original.Version}
	for _, broker := range decoded.LiveBrokers {
		result.LiveBrokers = append(result.LiveBrokers, broker.ID)
	}
	for _, p := range updateMetadataPartitions(decoded) {
		result.Partitions = append(result.Partitions, scenarioPartition{
			TP:              model.TP(p.Topic, p.Partition).String(),
			Leader:          p.Leader,
			LeaderEpoch:     p.LeaderEpoch,
			ISR:             p.ISR,
			PartitionEpoch:  p.ZKVersion,
			ControllerEpoch: p.ControllerEpoch,
			Replicas:        p.Replicas,
			Offline:         p.OfflineReplicas,
		})
	}
	return result
}

func roundTripStopReplica(t *testing.T, original scenarioRequest) scenarioRequest {
	request := &model.StopReplicaRequest{RequestHeader: original.header()}
	for _, p := range original.Partitions {
		request.Entries = append(request.Entries, model.StopReplicaEntry{
			TopicPartition: p.topicPartition(t),
			LeaderEpoch:    p.LeaderEpoch,
			Delete:         p.Delete,
		})
	}

	decoded := kmsg.NewPtrStopReplicaRequest()
	encodeAndReadBack(t, request, decoded)

	result := scenarioRequest{API: original.API, Version: original.Version}
	for _, p := range stopReplicaPartitions(decoded) {
		result.Partitions = append(result.Partitions, scenarioPartition{
			TP:          p.TopicPartition.String(),
			LeaderEpoch: p.LeaderEpoch,
			Delete:      p.Delete,
		})
	}
	return result
}
