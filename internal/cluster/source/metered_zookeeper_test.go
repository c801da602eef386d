package source_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// The size of the cluster in a meteredZooKeeper.
const (
	topicCount         = 200
	partitionsPerTopic = 100
	partitionCount     = topicCount * partitionsPerTopic
)

// otherProgramPath is a znode in a meteredZooKeeper that doesn't belong to Kafka.
const otherProgramPath = "/search"

// placeholderAddress is never dialed, because the tests supply their own Dialer.
const placeholderAddress = "127.0.0.1:2181"

func topicName(i int) string { return fmt.Sprintf("orders-%03d", i) }

// A meteredZooKeeper is an in-memory ZooKeeper with a large cluster. It records when each znode is
// requested, so that tests can measure the load that a snapshot causes.
type meteredZooKeeper struct {
	server *server.Server

	// Tests may set these before they read.
	latency  time.Duration // added to each response
	readRate int           // the client's limit, in reads per second; 0 for none

	mu        sync.Mutex
	readTimes []time.Time
}

func newMeteredZooKeeper(t *testing.T) *meteredZooKeeper {
	zk := &meteredZooKeeper{}
	store := server.NewStore(server.Options{Intercept: zk.recordRequest})
	if err := store.Load(largeClusterZnodes()); err != nil {
		t.Fatal(err)
	}

	zk.server = server.NewServer(store, server.ServerOptions{})
	t.Cleanup(func() { zk.server.Close() })
	return zk
}

func largeClusterZnodes() []server.Znode {
	znodes := []server.Znode{
		{Path: znode.BrokersPath},
		{Path: znode.BrokerIDsPath},
		{Path: znode.TopicsPath},
		{Path: znode.ACLPath},
		{Path: otherProgramPath},
	}

	assignment, partitionState := encodeTopicOn([]int32{1, 2, 3}, partitionsPerTopic)
	for i := range topicCount {
		topic := topicName(i)
		znodes = append(znodes,
			server.Znode{Path: znode.TopicPath(topic), Data: assignment},
			server.Znode{Path: znode.TopicPartitionsPath(topic)})
		for n := range int32(partitionsPerTopic) {
			tp := model.TP(topic, n)
			znodes = append(znodes,
				server.Znode{Path: znode.TopicPartitionPath(tp)},
				server.Znode{Path: znode.TopicPartitionStatePath(tp), Data: partitionState})
		}
	}
	return znodes
}

// encodeTopicOn returns the data of a topic's znode and of each of its state znodes. All partitions
// are in sync on the given replicas, and are led by the first.
func encodeTopicOn(replicas []int32, partitions int32) (assignment, partitionState []byte) {
	var topic znode.TopicAssignment
	for n := range partitions {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         n,
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	leadership := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: model.LeaderAndIsr{Leader: replicas[0], ISR: replicas}}
	return znode.EncodeTopic(topic), znode.EncodePartitionState(leadership)
}

func (zk *meteredZooKeeper) recordRequest(request server.Request) server.Verdict {
	zk.mu.Lock()
	defer zk.mu.Unlock()
	for range request.Paths {
		zk.readTimes = append(zk.readTimes, time.Now())
	}
	return server.Verdict{}
}

// mustSnapshot reads the cluster. Afterwards, readTimes holds the reads of this snapshot alone.
func (zk *meteredZooKeeper) mustSnapshot(t *testing.T, extent source.Extent) *state.Snapshot {
	t.Helper()
	zk.readTimes = nil
	live := source.Live{ZooKeeper: zkwatch.Options{Servers: placeholderAddress, Dialer: zk.dial, ReadRate: zk.readRate}}
	snap, err := live.Snapshot(t.Context(), extent)
	if err != nil {
		t.Fatal(err)
	}
	return snap
}

func (zk *meteredZooKeeper) dial(context.Context, string, string) (net.Conn, error) {
	conn, err := zk.server.Dial("kstate")
	if err != nil || zk.latency == 0 {
		return conn, err
	}
	return withLatency(conn, zk.latency), nil
}

// withLatency returns a connection to upstream that delays all responses, but doesn't limit bandwidth.
func withLatency(upstream net.Conn, latency time.Duration) net.Conn {
	type packet struct {
		data []byte
		due  time.Time
	}
	client, proxy := net.Pipe()
	inFlight := make(chan packet, 1<<12)

	// Requests pass at once.
	go func() {
		defer upstream.Close()
		io.Copy(upstream, proxy)
	}()

	// Responses wait in inFlight until they are due.
	go func() {
		defer close(inFlight)
		buf := make([]byte, 1<<18)
		for {
			n, err := upstream.Read(buf)
			if err != nil {
				return
			}
			inFlight <- packet{data: bytes.Clone(buf[:n]), due: time.Now().Add(latency)}
		}
	}()
	go func() {
		defer proxy.Close()
		for p := range inFlight {
			time.Sleep(time.Until(p.due))
			proxy.Write(p.data)
		}
	}()
	return client
}
