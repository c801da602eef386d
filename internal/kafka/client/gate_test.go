package client

import (
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These tests check that a Node and a read-only Client can't change the cluster. They run against
// a fakeBroker (see fake_broker_test.go), which counts the changes that reach it.

// startNode starts broker and returns a Node that is connected to it.
func startNode(t *testing.T, broker *fakeBroker) *Node {
	t.Helper()
	client := broker.start(t)
	node, err := client.At(client.bootstrap[0])
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { node.Close() })
	return node
}

func TestNodeSendsOnlyReads(t *testing.T) {
	broker := &fakeBroker{script: []model.KafkaError{model.ErrNone}}
	node := startNode(t, broker)

	autoCreate := kmsg.NewPtrMetadataRequest()
	autoCreate.AllowAutoTopicCreation = true
	changes := []kmsg.Request{
		kmsg.NewPtrElectLeadersRequest(),
		kmsg.NewPtrAlterPartitionAssignmentsRequest(),
		autoCreate,
	}
	for _, request := range changes {
		_, err := node.Request(t.Context(), request)
		if _, ok := errors.AsType[*ReadOnlyError](err); !ok {
			t.Errorf("%s: got error %v, want a ReadOnlyError", kmsg.NameForKey(request.Key()), err)
		}
	}
	if got := broker.changes.Load(); got != 0 {
		t.Errorf("%d changes reached the broker, want 0", got)
	}

	// A read still works, and counts as traffic.
	if _, err := node.Request(t.Context(), kmsg.NewPtrMetadataRequest()); err != nil {
		t.Errorf("Metadata: %v", err)
	}
	if node.Traffic() == 0 {
		t.Error("Traffic() = 0 after a read, want more")
	}
}

func TestReadOnlyClientSendsOnlyReads(t *testing.T) {
	broker := &fakeBroker{script: []model.KafkaError{model.ErrNone}}
	writable := broker.start(t)
	client, err := NewReadOnly(writable.bootstrap, writable.channel)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	if _, err := client.ClusterID(t.Context()); err != nil {
		t.Errorf("ClusterID: %v", err)
	}

	partitions := []model.TopicPartition{model.TP("t", 0)}
	_, err = client.ElectLeaders(t.Context(), model.PreferredElection, partitions, time.Minute)
	if _, ok := errors.AsType[*ReadOnlyError](err); !ok {
		t.Errorf("ElectLeaders: got error %v, want a ReadOnlyError", err)
	}
	if got := broker.changes.Load(); got != 0 {
		t.Errorf("%d changes reached the broker, want 0", got)
	}
}

func TestNodeRefusesMetadataVersionsThatAutoCreateTopics(t *testing.T) {
	node := startNode(t, &fakeBroker{alwaysAutoCreates: true})

	response, err := node.Request(t.Context(), kmsg.NewPtrMetadataRequest())
	if err == nil {
		t.Errorf("Metadata was sent as version %d, want an error", response.GetVersion())
	}
}

// A discardingConn accepts every write.
type discardingConn struct{ net.Conn }

func (discardingConn) Write(p []byte) (int, error) { return len(p), nil }

func TestReadOnlyConnRequiresOneRequestPerWrite(t *testing.T) {
	// These frames consist of only a length prefix and an API key.
	read := []byte{0, 0, 0, 2, 0, byte(kmsg.Metadata)}
	change := []byte{0, 0, 0, 2, 0, byte(kmsg.DeleteTopics)}

	tests := []struct {
		name    string
		data    []byte
		wantErr bool
	}{
		{name: "single read", data: read},
		{name: "change hidden behind a read", data: slices.Concat(read, change), wantErr: true},
		{name: "empty frame", data: []byte{0, 0, 0, 0}, wantErr: true},
	}
	for _, tt := range tests {
		conn := readOnlyConn{discardingConn{}, new(atomic.Int64)}
		if _, err := conn.Write(tt.data); (err != nil) != tt.wantErr {
			t.Errorf("%s: got error %v, want error: %v", tt.name, err, tt.wantErr)
		}
	}
}
