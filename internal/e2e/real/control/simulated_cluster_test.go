//go:build real && linux

package control_test

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/requesttest"
	"kstate/model"
	"kstate/model/znode"
)

// slowTakeoverLimit is how long to wait for a controller of even the largest simulated cluster.
const slowTakeoverLimit = 5 * time.Minute

// A simulatedCluster is a chroot on a real ZooKeeper, with three fake brokers (101 to 103) that
// answer every request with success. It has no controller until a test starts one.
type simulatedCluster struct {
	server  *realkafka.ZooKeeper
	conn    *zk.Conn
	chroot  string
	brokers *requesttest.StubBrokers
	epoch   int32 // of the controller that waitForNewController saw last
}

// newSimulatedCluster writes the znodes of a healthy cluster. Its topics are named topic-00000 and
// so on, and each partition has a replica on every broker.
func newSimulatedCluster(t testing.TB, server *realkafka.ZooKeeper, topics, partitionsPerTopic int) *simulatedCluster {
	t.Helper()
	s := &simulatedCluster{
		server:  server,
		conn:    realkafka.Dial(t, server.Addr),
		chroot:  fmt.Sprintf("/of-%d", topics*partitionsPerTopic),
		brokers: requesttest.StartStubBrokers(t, nil, 101, 102, 103),
	}
	s.createAll(t, s.baseZnodes())

	const writers = 8
	var writing sync.WaitGroup
	topicNumbers := make(chan int)
	for range writers {
		writing.Go(func() {
			for number := range topicNumbers {
				s.createAll(t, s.topicZnodes(number, partitionsPerTopic))
			}
		})
	}
	for number := range topics {
		topicNumbers <- number
	}
	close(topicNumbers)
	writing.Wait()

	for _, id := range s.brokers.IDs {
		s.createAll(t, []any{s.brokerZnode(id)})
	}
	if t.Failed() {
		t.FailNow()
	}
	return s
}

// connect returns the cluster's zookeeper.connect.
func (s *simulatedCluster) connect() string { return s.server.Addr + s.chroot }

// createAll runs create requests in one transaction. Any goroutine may call it.
func (s *simulatedCluster) createAll(t testing.TB, requests []any) {
	if _, err := s.conn.Multi(requests...); err != nil {
		t.Errorf("create %s and others: %v", requests[0].(*zk.CreateRequest).Path, err)
	}
}

func (s *simulatedCluster) znode(path string, data []byte) *zk.CreateRequest {
	return &zk.CreateRequest{Path: s.chroot + path, Data: data, Acl: zk.WorldACL(zk.PermAll)}
}

// baseZnodes returns the chroot and Kafka's persistent paths, parents first.
func (s *simulatedCluster) baseZnodes() []any {
	requests := []any{s.znode("", nil)}
	added := map[string]bool{}
	for _, path := range znode.PersistentPaths() {
		prefix := ""
		for name := range strings.SplitSeq(strings.TrimPrefix(path, "/"), "/") {
			prefix += "/" + name
			if !added[prefix] {
				added[prefix] = true
				requests = append(requests, s.znode(prefix, nil))
			}
		}
	}
	return requests
}

// topicZnodes returns a topic's assignment and partition states, with the leaders spread evenly.
func (s *simulatedCluster) topicZnodes(number, partitions int) []any {
	topic := fmt.Sprintf("topic-%05d", number)
	assignment := znode.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(number >> 8), byte(number)}}

	var partitionZnodes []any
	for p := range int32(partitions) {
		replicas := []int32{101 + p%3, 101 + (p+1)%3, 101 + (p+2)%3}
		assignment.Partitions = append(assignment.Partitions, znode.PartitionAssignment{
			Partition:         p,
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
		state := znode.EncodePartitionState(model.LeaderIsrAndControllerEpoch{
			LeaderAndIsr:    model.LeaderAndIsr{Leader: replicas[0], ISR: replicas},
			ControllerEpoch: 1,
		})
		partitionZnodes = append(partitionZnodes,
			s.znode(fmt.Sprintf("%s/%d", znode.TopicPartitionsPath(topic), p), nil),
			s.znode(znode.TopicPartitionStatePath(model.TP(topic, p)), state))
	}

	parents := []any{
		s.znode(znode.TopicPath(topic), znode.EncodeTopic(assignment)),
		s.znode(znode.TopicPartitionsPath(topic), nil),
	}
	return append(parents, partitionZnodes...)
}

func (s *simulatedCluster) brokerZnode(id int32) *zk.CreateRequest {
	const formatVersion, noJMXPort, timestampMs = 5, -1, 1
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: s.brokers.Ports[id]}
	broker := &model.Broker{ID: id, Endpoints: []model.Endpoint{endpoint}}

	request := s.znode(znode.BrokerIDPath(id), znode.EncodeBroker(broker, formatVersion, noJMXPort, timestampMs))
	request.Flags = zk.FlagEphemeral
	return request
}

// mustDeleteControllerZnode forces a new election of the controller.
func (s *simulatedCluster) mustDeleteControllerZnode(t testing.TB) {
	t.Helper()
	if err := s.conn.Delete(s.chroot+znode.ControllerPath, -1); err != nil {
		t.Fatal(err)
	}
}

// waitForNewController waits for a controller with a higher epoch than the last, and returns when it
// created /controller, by ZooKeeper's clock. The znode of a killed controller lingers for a while.
func (s *simulatedCluster) waitForNewController(t testing.TB) (electedAt time.Time) {
	t.Helper()
	deadline := time.After(slowTakeoverLimit)
	for {
		exists, controllerStat, changed, err := s.conn.ExistsW(s.chroot + znode.ControllerPath)
		if err != nil {
			t.Fatal(err)
		}
		if exists {
			epoch, epochStat := s.mustReadEpoch(t)
			sameElection := epochStat.Mzxid == controllerStat.Czxid // one transaction writes both
			if sameElection && epoch > s.epoch {
				s.epoch = epoch
				return time.UnixMilli(controllerStat.Ctime)
			}
		}

		select {
		case <-changed:
		case <-deadline:
			t.Fatalf("no controller was elected within %v", slowTakeoverLimit)
		}
	}
}

func (s *simulatedCluster) mustReadEpoch(t testing.TB) (int32, *zk.Stat) {
	t.Helper()
	data, stat, err := s.conn.Get(s.chroot + znode.ControllerEpochPath)
	if err != nil {
		t.Fatal(err)
	}
	epoch, err := strconv.Atoi(string(data))
	if err != nil {
		t.Fatal(err)
	}
	return int32(epoch), stat
}

// waitUntilProcessIdle waits until a process uses less than a tenth of a CPU. A controller has then
// handled all responses.
func waitUntilProcessIdle(t testing.TB, pid int) {
	t.Helper()
	const interval = 300 * time.Millisecond
	deadline := time.Now().Add(slowTakeoverLimit)
	for {
		before := cpuTime(t, pid)
		time.Sleep(interval)
		if cpuTime(t, pid)-before < interval/10 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("process %d is still busy after %v", pid, slowTakeoverLimit)
		}
	}
}

// cpuTime returns the CPU time that a process has used so far.
func cpuTime(t testing.TB, pid int) time.Duration {
	t.Helper()
	const clockTick = 10 * time.Millisecond
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		t.Fatal(err)
	}

	// Count the fields from the end of the command's name, which may contain spaces.
	afterName := stat[bytes.LastIndexByte(stat, ')')+1:]
	var total time.Duration
	for _, field := range strings.Fields(string(afterName))[11:13] { // utime and stime
		ticks, err := strconv.Atoi(field)
		if err != nil {
			t.Fatal(err)
		}
		total += time.Duration(ticks) * clockTick
	}
	return total
}
