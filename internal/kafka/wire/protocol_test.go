package wire

import (
	"context"
	"errors"
	"net"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These tests check how the controller finds out which inter-broker protocol the brokers support.
// Where a broker is needed, this package's own server stands in (see server_helpers_test.go).

// Each row has a Kafka release's newest versions of the APIs in which the releases differ.
func TestInferProtocolForKafkaReleases(t *testing.T) {
	type maxVersions map[kmsg.Key]int16
	const (
		fetch        = kmsg.Fetch
		leaderAndIsr = kmsg.LeaderAndISR
		stopReplica  = kmsg.StopReplica
		alterIsr     = kmsg.AlterPartition
		producerIDs  = kmsg.AllocateProducerIDs
	)
	tests := []struct {
		release string
		want    model.InterBrokerProtocol
		apis    maxVersions
	}{
		{"0.11", model.IBP_0_11_0_IV2, maxVersions{fetch: 5, leaderAndIsr: 0, stopReplica: 0}},
		{"1.1", model.IBP_1_0_IV0, maxVersions{fetch: 7, leaderAndIsr: 1, stopReplica: 0}},
		{"2.3", model.IBP_2_2_IV0, maxVersions{fetch: 11, leaderAndIsr: 2, stopReplica: 1}},
		{"2.4", model.IBP_2_4_IV1, maxVersions{fetch: 11, leaderAndIsr: 4, stopReplica: 2}},
		{"2.6", model.IBP_2_6_IV0, maxVersions{fetch: 11, leaderAndIsr: 4, stopReplica: 3}},
		{"2.7", model.IBP_2_7_IV2, maxVersions{fetch: 12, leaderAndIsr: 4, stopReplica: 3, alterIsr: 0}},
		{"2.8", model.IBP_2_8_IV1, maxVersions{fetch: 12, leaderAndIsr: 5, stopReplica: 3, alterIsr: 0}},
		{"3.0", model.IBP_3_0_IV1, maxVersions{fetch: 12, leaderAndIsr: 5, stopReplica: 3, alterIsr: 0, producerIDs: 0}},
		{"3.1", model.IBP_3_1_IV0, maxVersions{fetch: 13, leaderAndIsr: 5, stopReplica: 3, alterIsr: 0, producerIDs: 0}},
		{"3.2", model.IBP_3_2_IV0, maxVersions{fetch: 13, leaderAndIsr: 6, stopReplica: 3, alterIsr: 1, producerIDs: 0}},
		{"3.4", model.IBP_3_4_IV0, maxVersions{fetch: 13, leaderAndIsr: 7, stopReplica: 4, alterIsr: 2, producerIDs: 0}},
		{"3.5", model.IBP_3_5_IV2, maxVersions{fetch: 15, leaderAndIsr: 7, stopReplica: 4, alterIsr: 3, producerIDs: 0}},
		{"3.9", model.IBP_3_9_IV0, maxVersions{fetch: 17, leaderAndIsr: 7, stopReplica: 4, alterIsr: 3, producerIDs: 0}},
	}
	for _, tt := range tests {
		versions := map[int16]model.VersionRange{}
		for key, newest := range tt.apis {
			versions[key.Int16()] = model.VersionRange{Max: newest}
		}
		checkEqual(t, "protocol of Kafka "+tt.release, InferProtocol(versions), tt.want)
	}
}

func TestCommonVersions(t *testing.T) {
	type versionsByAPI = map[int16]model.VersionRange
	const overlapping, disjoint, identical, oneSided = 1, 2, 3, 4 // API keys
	brokers := []versionsByAPI{
		{overlapping: {Min: 0, Max: 5}, disjoint: {Min: 0, Max: 1}, identical: {Max: 9}, oneSided: {Max: 1}},
		{overlapping: {Min: 2, Max: 7}, disjoint: {Min: 2, Max: 3}, identical: {Max: 9}},
	}

	want := versionsByAPI{overlapping: {Min: 2, Max: 5}, identical: {Max: 9}}
	checkEqual(t, "common versions", CommonVersions(brokers), want)
	checkEqual(t, "common APIs without brokers", len(CommonVersions(nil)), 0)
}

func TestAskProtocol(t *testing.T) {
	endpoint := plaintextEndpoint("PLAINTEXT", startServer(t).addr)
	versions, err := AskVersions(t.Context(), DialPlain, endpoint)
	if err != nil {
		t.Fatal(err)
	}
	checkEqual(t, "Metadata versions", versions[kmsg.Metadata.Int16()], model.VersionRange{Min: 0, Max: 12})
	checkEqual(t, "newest AlterPartition version", versions[kmsg.AlterPartition.Int16()].Max, 3)

	t.Run("retries until the brokers listen", func(t *testing.T) {
		dialErrors := make(chan error, 2)
		dialErrors <- errors.New("it does not listen yet")
		dialErrors <- errors.New("it does not listen yet")
		dialAfterErrors := func(ctx context.Context, endpoint model.Endpoint) (net.Conn, error) {
			select {
			case err := <-dialErrors:
				return nil, err
			default:
				return DialPlain(ctx, endpoint)
			}
		}

		got, err := AskProtocol(t.Context(), dialAfterErrors, []model.Endpoint{endpoint, endpoint})
		if want := InferProtocol(versions); err != nil || got != want {
			t.Errorf("AskProtocol() = %v, %v; want %v", got, err, want)
		}
	})

	t.Run("stops when canceled", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()

		if _, err := AskProtocol(ctx, DialPlain, []model.Endpoint{endpoint}); !errors.Is(err, context.Canceled) {
			t.Errorf("got error %v, want %v", err, context.Canceled)
		}
	})
}

func TestAskVersionsFailsIfBrokerDisconnects(t *testing.T) {
	dialClosedPipe := func(context.Context, model.Endpoint) (net.Conn, error) {
		controllerEnd, brokerEnd := net.Pipe()
		brokerEnd.Close()
		return controllerEnd, nil
	}

	if _, err := AskVersions(t.Context(), dialClosedPipe, model.Endpoint{}); err == nil {
		t.Error("AskVersions succeeded, want an error")
	}
}

func TestMissingListeners(t *testing.T) {
	brokers := []model.Broker{
		{Endpoints: []model.Endpoint{{Listener: "B"}, {Listener: "A"}}},
		{Endpoints: []model.Endpoint{{Listener: "A"}, {Listener: "C"}}},
	}
	controller := model.Broker{Endpoints: []model.Endpoint{{Listener: "A"}}}

	checkEqual(t, "listeners that the controller lacks", MissingListeners(brokers, controller), []string{"B", "C"})
}
