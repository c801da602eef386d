package migrate

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
	"kstate/internal/testkit/system"
	"kstate/model"
)

// Broker 1 has the migration flag, broker 2 runs in KRaft mode and broker 3 is down. Given only broker
// 1's address, AskBrokers must find all three, and AskQuorum the controller.
func TestAskBrokersAndQuorum(t *testing.T) {
	var copied atomic.Bool
	controller := startLoneController(t, &copied)
	broker1 := startHybridBroker(t, controller, startKRaftBroker(t), system.ClosedAddress(t))
	c, err := client.New([]string{broker1}, security.Channel{Protocol: security.Plaintext})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	// The brokers show their modes, and the settings that aren't sensitive.
	nodes, err := AskBrokers(t.Context(), c, nil)
	if err != nil {
		t.Fatal(err)
	}
	modes := map[int32]Mode{}
	for id, node := range nodes {
		modes[id] = node.Mode
	}
	if want := map[int32]Mode{1: HybridMode, 2: KRaftMode, 3: Down}; !maps.Equal(modes, want) {
		t.Fatalf("modes = %v, want %v", modes, want)
	}
	if got := nodes[2].Offset; got != kraftBrokerOffset {
		t.Errorf("offset of broker 2 = %d, want %d", got, kraftBrokerOffset)
	}
	wantSettings := map[string]string{"controller.quorum.voters": "3000@" + controller}
	if got := nodes[1].Settings; !maps.Equal(got, wantSettings) {
		t.Errorf("settings of broker 1 = %v, want %v", got, wantSettings)
	}

	// The controller hasn't copied the metadata yet.
	got := AskQuorum(t.Context(), c, nodes, nil, nil)
	want := Quorum{
		Controllers: Controllers{{ID: 3000, Address: controller, Contact: Answered, Flag: new(true), Active: true}},
		Leader:      &Leader{ID: 3000, Epoch: 7, Offset: 2, Brokers: []int32{1, 2}, Copied: new(false)},
	}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("AskQuorum:\n got %+v with leader %+v\nwant %+v with leader %+v", got, got.Leader, want, want.Leader)
	}

	// Now it has.
	copied.Store(true)
	leader := AskQuorum(t.Context(), c, nodes, nil, nil).Leader
	if leader.Copied == nil || !*leader.Copied {
		t.Errorf("Leader.Copied = %s after the copy, want true", formatOptional(leader.Copied))
	}
}

// A broker that has restarted without a controller lists no brokers, not even itself.
func TestAskBrokersFindsRegisteredBrokersThatNoneLists(t *testing.T) {
	startUnreached := func() string {
		return startFakeNode(t, func(_ kmsg.Request, resp kmsg.Response) {
			if resp, ok := resp.(*kmsg.ApiVersionsResponse); ok {
				advertiseAPIs(resp, kmsg.ApiVersions, kmsg.Metadata)
				resp.ZkMigrationReady = true
			}
		})
	}
	addresses := []string{startUnreached(), startUnreached()}
	var registered []model.Broker
	for _, b := range brokersAt(addresses...) {
		registered = append(registered, model.Broker{ID: b.NodeID, Endpoints: []model.Endpoint{
			{Listener: "INTERNAL", Host: b.Host, Port: brokersAt(system.ClosedAddress(t))[0].Port},
			{Listener: "CLIENT", Host: b.Host, Port: b.Port},
		}})
	}

	nodes, err := AskBrokers(t.Context(), newPlaintextClient(t, addresses[1]), registered)

	if err != nil || len(nodes) != 2 || nodes[1].Mode != HybridMode || nodes[2].Mode != HybridMode {
		t.Errorf("got %v, %v; want brokers 1 and 2 in hybrid mode", nodes, err)
	}
}

// Controllers with a new log can shut down every broker. Only the controllers then show the danger.
func TestControllersAreAskedAlthoughNoBrokerResponds(t *testing.T) {
	brokers := newPlaintextClient(t, system.ClosedAddress(t))
	seen := afterLastWrite(NoAnswer).observation()
	inputs := queryInputsOf(seen.Cluster)

	err := observeNodesWith(t.Context(), brokers, &seen, inputs)
	checkContains(t, fmt.Sprint(err), "start nothing yet: add --properties")

	inputs.fileSettings = map[string]string{votersSetting: "3000@" + startLoneController(t, new(atomic.Bool))}
	if err := observeNodesWith(t.Context(), brokers, &seen, inputs); err != nil {
		t.Fatal(err)
	}
	if status := StatusOf(seen); !slices.Contains(status.Dangers, CopySkipped) || status.Next[0].Action != StopControllers {
		t.Errorf("got dangers %v and %q, want %s and a stop of the controller", status.Dangers, status.Next, CopySkipped)
	}
}

// startLoneController starts a fake active controller 3000. Its metadata log records the copy while
// copied is true.
func startLoneController(t *testing.T, copied *atomic.Bool) (address string) {
	logBeforeCopy := slices.Concat(migrationStateBatch(0, stateAwaitingCopy), noOpBatch(1))
	logAfterCopy := slices.Concat(logBeforeCopy, migrationStateBatch(2, stateCopied))

	return startFakeNode(t, func(_ kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.DescribeQuorum, kmsg.Fetch)
			resp.ZkMigrationReady = true

		case *kmsg.DescribeQuorumResponse:
			resp.Topics = []kmsg.DescribeQuorumResponseTopic{{
				Partitions: []kmsg.DescribeQuorumResponseTopicPartition{{
					LeaderID:      3000,
					LeaderEpoch:   7,
					HighWatermark: 2,
					Observers:     []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{{ReplicaID: 2}, {ReplicaID: 1}},
				}},
			}}

		case *kmsg.FetchResponse:
			partition := kmsg.NewFetchResponseTopicPartition()
			partition.RecordBatches = logBeforeCopy
			if copied.Load() {
				partition.RecordBatches = logAfterCopy
			}
			resp.Topics = []kmsg.FetchResponseTopic{{
				Topic:      metadataTopicName,
				TopicID:    metadataTopicID,
				Partitions: []kmsg.FetchResponseTopicPartition{partition},
			}}
		}
	})
}

// startHybridBroker starts a fake broker 1 that knows the addresses of the other nodes.
func startHybridBroker(t *testing.T, controller, broker2, broker3 string) (address string) {
	address = startFakeNode(t, func(_ kmsg.Request, resp kmsg.Response) {
		switch resp := resp.(type) {
		case *kmsg.ApiVersionsResponse:
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.Metadata, kmsg.DescribeConfigs)
			resp.ZkMigrationReady = true

		case *kmsg.MetadataResponse:
			resp.Brokers = brokersAt(address, broker2, broker3)

		case *kmsg.DescribeConfigsResponse:
			resp.Resources = []kmsg.DescribeConfigsResponseResource{{
				Configs: []kmsg.DescribeConfigsResponseResourceConfig{
					{Name: "controller.quorum.voters", Value: new("3000@" + controller)},
					{Name: "password.encoder.secret", Value: new("x"), IsSensitive: true},
				},
			}}
		}
	})
	return address
}

// kraftBrokerOffset is how far the fake KRaft broker has read the metadata log.
const kraftBrokerOffset = 42

func startKRaftBroker(t *testing.T) (address string) {
	return startFakeNode(t, func(_ kmsg.Request, resp kmsg.Response) {
		if resp, ok := resp.(*kmsg.ApiVersionsResponse); ok {
			advertiseAPIs(resp, kmsg.ApiVersions, kmsg.DescribeQuorum) // only KRaft nodes have DescribeQuorum
			resp.FinalizedFeaturesEpoch = kraftBrokerOffset
		}
	})
}
