package requesttest

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/testkit/realkafka"
	"kstate/model"
	"kstate/model/znode"
)

// A StubCluster plays everyone but the controller: it registers stub brokers, writes znodes as an
// operator would, and collects the requests that the controller sends in return.
//
// Its methods take paths without the chroot.
type StubCluster struct {
	T        *testing.T
	ZKAddr   string // ZooKeeper's host:port
	Chroot   string
	Conn     *zk.Conn           // the operator's session
	Brokers  *StubBrokers       // must be started with s.RecordRequest as their callback
	Sessions map[int32]*zk.Conn // the session of each live broker

	Mu   sync.Mutex     // guards Seen
	Seen []requestEntry // received since the caller last cleared it
}

// RecordRequest records a request that a broker has received.
func (s *StubCluster) RecordRequest(broker int32, request kmsg.Request) {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	s.Seen = append(s.Seen, splitRequest(broker, request)...)
}

// RequestLines returns the recorded requests as sorted text, one line per partition, without duplicates.
func (s *StubCluster) RequestLines() []string {
	s.Mu.Lock()
	defer s.Mu.Unlock()
	return formatEntries(s.Seen)
}

// RegisterBroker registers a broker with a session of its own.
func (s *StubCluster) RegisterBroker(id int32) {
	s.T.Helper()
	const version, noJMXPort, timestamp = 5, -1, 1
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: s.Brokers.Ports[id]}
	data := znode.EncodeBroker(&model.Broker{ID: id, Endpoints: []model.Endpoint{endpoint}}, version, noJMXPort, timestamp)

	session := realkafka.Dial(s.T, s.ZKAddr)
	path := s.Chroot + znode.BrokerIDPath(id)
	if _, err := session.Create(path, data, zk.FlagEphemeral, zk.WorldACL(zk.PermAll)); err != nil {
		s.T.Fatalf("register broker %d: %v", id, err)
	}
	s.Sessions[id] = session
}

// DeregisterBroker ends a broker's session.
func (s *StubCluster) DeregisterBroker(id int32) {
	s.Sessions[id].Close()
	delete(s.Sessions, id)
}

// Create creates a znode. flags are those of zk.Conn.Create.
func (s *StubCluster) Create(path, data string, flags int32) {
	s.T.Helper()
	if _, err := s.Conn.Create(s.Chroot+path, []byte(data), flags, zk.WorldACL(zk.PermAll)); err != nil {
		s.T.Fatalf("create %s: %v", path, err)
	}
}

// Get returns a znode's data.
func (s *StubCluster) Get(path string) []byte {
	s.T.Helper()
	data, _, err := s.Conn.Get(s.Chroot + path)
	if err != nil {
		s.T.Fatalf("get %s: %v", path, err)
	}
	return data
}

// Set overwrites a znode's data.
func (s *StubCluster) Set(path string, data []byte) {
	s.T.Helper()
	if _, err := s.Conn.Set(s.Chroot+path, data, -1); err != nil {
		s.T.Fatalf("set %s: %v", path, err)
	}
}

// createTopic creates a topic's znodes in the same order as Kafka: its configs first.
func (s *StubCluster) createTopic(name string, id byte, assignment ...[]int32) {
	s.T.Helper()
	s.Create(znode.TopicConfigPath(name), `{"version":1,"config":{}}`, zk.FlagPersistent)
	s.Create(znode.TopicPath(name), string(TopicZnode(id, assignment...)), zk.FlagPersistent)
}

// TopicZnode returns the data of a topic's znode. id is the last byte of the topic ID, and
// assignment[p] lists the replicas of partition p.
func TopicZnode(id byte, assignment ...[]int32) []byte {
	topic := znode.TopicAssignment{Version: 3, ID: model.Uuid{15: id}}
	for p, replicas := range assignment {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         int32(p),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	return znode.EncodeTopic(topic)
}

// restoreISRs puts all of a topic's replicas back into the ISRs. Like a leader before Kafka 2.7, it
// writes the state znodes and then an ISR change notification.
func (s *StubCluster) restoreISRs(topic string, assignment ...[]int32) {
	s.T.Helper()
	var changed []string
	for p, replicas := range assignment {
		path := znode.TopicPartitionStatePath(model.TP(topic, int32(p)))
		state, _, err := znode.DecodePartitionState(path, s.Get(path))
		if err != nil {
			s.T.Fatal(err)
		}

		leader := []int32{state.LeaderAndIsr.Leader}
		state.LeaderAndIsr.ISR = slices.Concat(leader, model.Without(replicas, leader))
		s.Set(path, znode.EncodePartitionState(state))
		changed = append(changed, fmt.Sprintf(`{"topic":%q,"partition":%d}`, topic, p))
	}

	notification := `{"version":1,"partitions":[` + strings.Join(changed, ",") + `]}`
	s.Create("/isr_change_notification/isr_change_", notification, zk.FlagSequence)
}
