package wire

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"testing"

	"kstate/model"
)

// Each scenario in testdata/control_requests.json lists the requests that a controller sends under
// some inter-broker protocol. This test checks their versions, and that they survive a round trip:
//
//	scenarioRequest -> model request -> Encoder -> kmsg's decoder -> scenarioRequest
func TestScenarioRequestsSurviveEncoding(t *testing.T) {
	count := 0
	for _, scenario := range loadScenarios(t) {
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

type requestScenario struct {
	ID     string
	Given  struct{ IBP string }
	Expect struct {
		Requests map[string][]scenarioRequest // by broker
	}
}

func loadScenarios(t *testing.T) []requestScenario {
	data, err := os.ReadFile("testdata/control_requests.json")
	if err != nil {
		t.Fatal(err)
	}
	var scenarios []requestScenario
	if err := json.Unmarshal(data, &scenarios); err != nil {
		t.Fatal(err)
	}
	return scenarios
}

func checkScenarioRequest(t *testing.T, protocol model.InterBrokerProtocol, original scenarioRequest) {
	var version int16
	var decoded scenarioRequest
	var encodedFields func(scenarioPartition, int16) scenarioPartition
	switch original.API {
	case "LEADER_AND_ISR":
		version = protocol.LeaderAndIsrVersion()
		decoded = roundTripLeaderAndIsr(t, original)
		encodedFields = fieldsInLeaderAndIsr
	case "UPDATE_METADATA":
		version = protocol.UpdateMetadataVersion()
		decoded = roundTripUpdateMetadata(t, original)
		encodedFields = fieldsInUpdateMetadata
	case "STOP_REPLICA":
		version = protocol.StopReplicaVersion()
		decoded = roundTripStopReplica(t, original)
		encodedFields = fieldsInStopReplica
	default:
		t.Fatalf("unknown API %q", original.API)
	}

	checkEqual(t, fmt.Sprint("version under ", protocol), version, original.Version)
	checkPrintsSame(t, "live brokers", decoded.LiveBrokers, original.LiveBrokers)
	checkPrintsSame(t, "live leaders", decoded.LiveLeaders, original.LiveLeaders)
	if len(decoded.Partitions) != len(original.Partitions) {
		t.Fatalf("got partitions %+v, want %+v", decoded.Partitions, original.Partitions)
	}
	for i, partition := range original.Partitions {
		got := encodedFields(decoded.Partitions[i], original.Version)
		want := encodedFields(partition, original.Version)
		checkPrintsSame(t, partition.TP, got, want)
	}
}

// checkPrintsSame is like checkEqual, but doesn't distinguish nil from empty slices.
func checkPrintsSame(t *testing.T, what string, got, want any) {
	t.Helper()
	checkEqual(t, what, fmt.Sprintf("%+v", got), fmt.Sprintf("%+v", want))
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

// The next three functions return those fields of p that a version of a request can carry.

func fieldsInLeaderAndIsr(p scenarioPartition, version int16) scenarioPartition {
	kept := leadershipAndReplicas(p)
	if version >= 1 {
		kept.IsNew = p.IsNew
	}
	if version >= 3 {
		kept.Adding = p.Adding
		kept.Removing = p.Removing
	}
	if version >= 6 {
		kept.Recovery = cmp.Or(p.Recovery, "RECOVERED")
	}
	return kept
}

func fieldsInUpdateMetadata(p scenarioPartition, version int16) scenarioPartition {
	kept := leadershipAndReplicas(p)
	if version >= 4 {
		kept.Offline = p.Offline
	}
	return kept
}

func fieldsInStopReplica(p scenarioPartition, version int16) scenarioPartition {
	kept := scenarioPartition{TP: p.TP, Delete: p.Delete}
	if version >= 3 {
		kept.LeaderEpoch = p.LeaderEpoch
	}
	return kept
}

func leadershipAndReplicas(p scenarioPartition) scenarioPartition {
	return scenarioPartition{
		TP:              p.TP,
		Leader:          p.Leader,
		LeaderEpoch:     p.LeaderEpoch,
		ISR:             p.ISR,
		PartitionEpoch:  p.PartitionEpoch,
		ControllerEpoch: p.ControllerEpoch,
		Replicas:        p.Replicas,
	}
}
