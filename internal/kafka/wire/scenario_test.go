package wire

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// Each scenario in testdata/control_requests.json lists the requests that a controller sends under
// some inter-broker protocol. This test checks their versions, and that they survive a round trip:
//
//	scenarioRequest -> model request -> EncodeRequest -> kmsg's decoder -> scenarioRequest
func TestScenarioRequestsSurviveEncoding(t *testing.T) {
	data, err := os.ReadFile("testdata/control_requests.json")
	if err != nil {
		t.Fatal(err)
	}
	var scenarios []struct {
		ID     string
		Given  struct{ IBP string }
		Expect struct {
			Requests map[string][]scenarioRequest // by broker
		}
	}
	if err := json.Unmarshal(data, &scenarios); err != nil {
		t.Fatal(err)
	}

	count := 0
	for _, scenario := range scenarios {
		protocol, err := model.ParseInterBrokerProtocol(scenario.Given.IBP)
		if err != nil {
			t.Fatalf("%s: %v", scenario.ID, err)
		}
		for broker, requests := range scenario.Expect.Requests {
			for _, request := range requests {
				count++
				t.Run(fmt.Sprintf("%s/broker %s/%s", scenario.ID, broker, request.API), func(t *testing.T) {
					checkScenarioRequest(t, protocol, request)
				})
			}
		}
	}
	if count < 50 {
		t.Errorf("found %d requests in the scenarios, want at least 50", count)
	}
}

func checkScenarioRequest(t *testing.T, protocol model.InterBrokerProtocol, original scenarioRequest) {
	var version int16
	var decoded scenarioRequest
	switch original.API {
	case "LEADER_AND_ISR":
		version = protocol.LeaderAndIsrVersion()
		decoded = roundTripLeaderAndIsr(t, original)
	case "UPDATE_METADATA":
		version = protocol.UpdateMetadataVersion()
		decoded = roundTripUpdateMetadata(t, original)
	case "STOP_REPLICA":
		version = protocol.StopReplicaVersion()
		decoded = roundTripStopReplica(t, original)
	default:
		t.Fatalf("unknown API %q", original.API)
	}

	checkEqual(t, fmt.Sprint("version under ", protocol), version, original.Version)
	if got, want := decoded.describe(), original.describe(); !slices.Equal(got, want) {
		t.Errorf("after the round trip:\n got %q\nwant %q", got, want)
	}
}

type scenarioRequest struct {
	API             string
	Version         int16
	ControllerEpoch int32   `json:"controller_epoch"`
	LiveBrokers     []int32 `json:"live_brokers"`
	LiveLeaders     []int32 `json:"live_leaders"`
	Partitions      []scenarioPartition
}

type scenarioPartition struct {
	TP              string
	Leader          int32
	LeaderEpoch     int32 `json:"leader_epoch"`
	ISR             []int32
	PartitionEpoch  int32 `json:"partition_epoch"`
	ControllerEpoch int32 `json:"controller_epoch"`
	Replicas        []int32
	Adding          []int32
	Removing        []int32
	Offline         []int32 `json:"offline_replicas"`
	IsNew           bool    `json:"is_new"`
	Recovery        string  // empty means RECOVERED
	Delete          bool
}

// describe returns a line for the brokers and one for each partition, with only the fields that the
// request's API and version can carry.
func (r scenarioRequest) describe() []string {
	lines := []string{fmt.Sprintf("brokers=%v leaders=%v", r.LiveBrokers, r.LiveLeaders)}
	for _, p := range r.Partitions {
		line := p.TP
		addSince := func(firstVersion int16, field string, value any) {
			if r.Version >= firstVersion {
				line += fmt.Sprintf(" %s=%v", field, value)
			}
		}
		leadership := fmt.Sprint(p.Leader, p.LeaderEpoch, p.ISR, p.PartitionEpoch, p.ControllerEpoch)
		switch r.API {
		case "LEADER_AND_ISR":
			addSince(0, "leadership", leadership)
			addSince(0, "replicas", p.Replicas)
			addSince(1, "isNew", p.IsNew)
			addSince(3, "adding", p.Adding)
			addSince(3, "removing", p.Removing)
			addSince(6, "recovery", cmp.Or(p.Recovery, "RECOVERED"))
		case "UPDATE_METADATA":
			addSince(0, "leadership", leadership)
			addSince(0, "replicas", p.Replicas)
			addSince(4, "offline", p.Offline)
		case "STOP_REPLICA":
			addSince(0, "delete", p.Delete)
			addSince(3, "leaderEpoch", p.LeaderEpoch)
		}
		lines = append(lines, line)
	}
	return lines
}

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
