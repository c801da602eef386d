package migrate

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"reflect"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/internal/kafka/security"
)

// fakeNode answers requests as a broker or a controller would.
type fakeNode struct {
	address string
	answer  func(kmsg.Request, kmsg.Response)
}

func startNode(t *testing.T, answer func(kmsg.Request, kmsg.Response)) *fakeNode {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n := &fakeNode{l.Addr().String(), answer}
	var open sync.WaitGroup
	t.Cleanup(func() { l.Close(); open.Wait() })
	open.Go(func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			open.Go(func() { defer c.Close(); n.serve(c) })
		}
	})
	return n
}

// serve answers until the client closes the connection.
func (n *fakeNode) serve(c net.Conn) {
	for {
		var size [4]byte
		if _, err := io.ReadFull(c, size[:]); err != nil {
			return
		}
		frame := make([]byte, binary.BigEndian.Uint32(size[:]))
		if _, err := io.ReadFull(c, frame); err != nil {
			return
		}
		b := kbin.Reader{Src: frame}
		key, version, correlation := b.Int16(), b.Int16(), b.Int32()
		b.NullableString()
		q := kmsg.RequestForKey(key)
		q.SetVersion(version)
		if q.IsFlexible() {
			kmsg.SkipTags(&b)
		}
		if q.ReadFrom(b.Src) != nil {
			return
		}
		r := q.ResponseKind()
		n.answer(q, r)
		out := binary.BigEndian.AppendUint32(make([]byte, 4), uint32(correlation))
		if r.IsFlexible() && key != kmsg.ApiVersions.Int16() {
			out = append(out, 0)
		}
		out = r.AppendTo(out)
		binary.BigEndian.PutUint32(out, uint32(len(out)-4))
		if _, err := c.Write(out); err != nil {
			return
		}
	}
}

// knows lists the requests that a node knows, as ApiVersions answers.
func knows(r *kmsg.ApiVersionsResponse, keys ...kmsg.Key) {
	for _, k := range keys {
		newest := kmsg.RequestForKey(k.Int16()).MaxVersion()
		r.ApiKeys = append(r.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: k.Int16(), MaxVersion: min(newest, 12)})
	}
}

func addressOf(t *testing.T, n *fakeNode) (host string, port int32) {
	t.Helper()
	host, text, err := net.SplitHostPort(n.address)
	if err != nil {
		t.Fatal(err)
	}
	p, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	return host, int32(p)
}

// record is a batch of the metadata log with one record.
func record(offset int64, value ...byte) []byte {
	r := kmsg.Record{Value: value, OffsetDelta: 0}
	r.Length = int32(len(r.AppendTo(nil)) - 1)
	b := kmsg.RecordBatch{FirstOffset: offset, Magic: 2, NumRecords: 1, Records: r.AppendTo(nil)}
	b.Length = int32(len(b.AppendTo(nil)) - 12)
	return b.AppendTo(nil)
}

// Broker 1 has the migration flag, and knows broker 2, which runs in KRaft mode, and broker 3,
// which is down.
func TestAsking(t *testing.T) {
	var copied atomic.Bool
	log := append(record(0, 1, migrationRecord, 0, 2, 0), record(1, 1, 20, 0, 0)...) // PRE_MIGRATION, and a record without meaning here
	longer := append(slices.Clone(log), record(2, 1, migrationRecord, 0, stateCopied, 0)...)
	controller := startNode(t, func(q kmsg.Request, r kmsg.Response) {
		switch r := r.(type) {
		case *kmsg.ApiVersionsResponse:
			knows(r, kmsg.ApiVersions, kmsg.DescribeQuorum, kmsg.Fetch)
			r.ZkMigrationReady = true
		case *kmsg.DescribeQuorumResponse:
			r.Topics = []kmsg.DescribeQuorumResponseTopic{{Partitions: []kmsg.DescribeQuorumResponseTopicPartition{{LeaderID: 3000, LeaderEpoch: 7, HighWatermark: 2,
				Observers: []kmsg.DescribeQuorumResponseTopicPartitionReplicaState{{ReplicaID: 2}, {ReplicaID: 1}}}}}}
		case *kmsg.FetchResponse:
			p := kmsg.NewFetchResponseTopicPartition()
			if p.RecordBatches = log; copied.Load() {
				p.RecordBatches = longer
			}
			r.Topics = []kmsg.FetchResponseTopic{{Topic: metadataTopicName, TopicID: metadataTopicID, Partitions: []kmsg.FetchResponseTopicPartition{p}}}
		}
	})
	two := startNode(t, func(q kmsg.Request, r kmsg.Response) {
		if r, ok := r.(*kmsg.ApiVersionsResponse); ok {
			knows(r, kmsg.ApiVersions, kmsg.DescribeQuorum)
			r.FinalizedFeaturesEpoch = 42
		}
	})
	gone, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	gone.Close()
	var one *fakeNode
	one = startNode(t, func(q kmsg.Request, r kmsg.Response) {
		switch r := r.(type) {
		case *kmsg.ApiVersionsResponse:
			knows(r, kmsg.ApiVersions, kmsg.Metadata, kmsg.DescribeConfigs)
			r.ZkMigrationReady = true
		case *kmsg.MetadataResponse:
			for id, n := range []*fakeNode{one, two, {address: gone.Addr().String()}} {
				b := kmsg.MetadataResponseBroker{NodeID: int32(id + 1)}
				b.Host, b.Port = addressOf(t, n)
				r.Brokers = append(r.Brokers, b)
			}
		case *kmsg.DescribeConfigsResponse:
			voters, secret := "3000@"+controller.address, "x"
			r.Resources = []kmsg.DescribeConfigsResponseResource{{Configs: []kmsg.DescribeConfigsResponseResourceConfig{
				{Name: "controller.quorum.voters", Value: &voters}, {Name: "password.encoder.secret", Value: &secret, IsSensitive: true}}}}
		}
	})
	c, err := client.New([]string{one.address}, security.Channel{Protocol: security.Plaintext})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	nodes, err := AskBrokers(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	modes := map[int32]Mode{}
	for id, n := range nodes {
		modes[id] = n.Mode
	}
	if want := map[int32]Mode{1: HybridMode, 2: KRaftMode, 3: Down}; !reflect.DeepEqual(modes, want) || nodes[2].Offset != 42 {
		t.Fatalf("modes %v, want %v; offset %d, want 42", modes, want, nodes[2].Offset)
	}
	if s := nodes[1].Settings; len(s) != 1 || s["controller.quorum.voters"] != "3000@"+controller.address {
		t.Errorf("settings %v", s)
	}
	q := AskQuorum(context.Background(), c, nodes, nil, nil)
	want := Quorum{Controllers: Controllers{{ID: 3000, Address: controller.address, Contact: Answered, Flag: new(true), Active: true}},
		Leader: &Leader{ID: 3000, Epoch: 7, Offset: 2, Brokers: []int32{1, 2}, Copied: new(false)}}
	if !reflect.DeepEqual(q, want) {
		t.Fatalf("quorum %+v with leader %+v", q, q.Leader)
	}
	copied.Store(true)
	if l := AskQuorum(context.Background(), c, nodes, nil, nil).Leader; l.Copied == nil || !*l.Copied {
		t.Errorf("copied %v, want true", l.Copied)
	}
}
