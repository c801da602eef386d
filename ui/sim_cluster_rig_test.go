package ui

import (
	"crypto/md5"
	"fmt"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/config"
	"kstate/internal/diagnose/audit"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/lab/script"
	"kstate/internal/testkit/worldtest"
	"kstate/internal/util/text"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/history"
	"kstate/model/znode"
)

// A simCluster runs the real controller against an in-memory ZooKeeper and brokers that accept every
// request. The controller takes steps only when the test says so, and the clock is fake. So its frames
// have real findings and records, yet are the same in each run.
//
// Methods such as killBroker only write to ZooKeeper or queue a request. The controller reacts in
// runUntilIdle, runUntil or frameWhenIdle:
//
//	cluster := newSimCluster()
//	defer cluster.engine.Close()
//	f := cluster.killBroker(3).frameWhenIdle()
//	s := newScreen(f, 80, 24)
type simCluster struct {
	*world.World // the ZooKeeper store, the clock and the controller's pending inputs

	engine    *engine.Engine   // the controller
	recorder  *recordingEngine // wraps engine
	history   *history.History // the steps that frames show
	stepCount uint64

	brokerSession int64          // the ZooKeeper session of all brokers
	settings      *config.Broker // the broker config that the findings assume; nil if unknown
	monitor       audit.Monitor
	findings      *finding.Attention // the monitor's latest result

	silentBrokers map[int32]bool // these don't respond to the controller
}

// newSimCluster returns an idle cluster with brokers 1 to 3 and the topics audit, clicks and orders.
func newSimCluster() *simCluster {
	return newSimClusterWith(func(s *simCluster) {
		s.startBrokers(3)
		s.createTopic("audit", []int32{3})
		s.createTopic("clicks", []int32{1, 3}, []int32{2, 3})
		s.createTopic("orders", []int32{1, 2, 3}, []int32{2, 3, 1}, []int32{3, 1, 2})
	})
}

// newOrdersCluster returns an idle cluster with brokers 1 to 4 and the topic orders. The assignment
// lists the replicas of each partition.
func newOrdersCluster(assignment ...[]int32) *simCluster {
	return newSimClusterWith(func(s *simCluster) {
		s.startBrokers(4)
		s.createTopic("orders", assignment...)
	})
}

// cartTopic is one of the topics of newProductionCluster.
const cartTopic = "prod.eu-west-1.checkout.cart-abandoned.v1"

// newProductionCluster returns the cluster of the shipped scenario "production", with all brokers up.
func newProductionCluster(t *testing.T) *simCluster {
	scenario, err := script.Shipped("production")
	if err != nil {
		t.Fatal(err)
	}
	s := newSimClusterWith(func(s *simCluster) {
		for _, b := range scenario.Special {
			s.startBrokerInRack(b.Broker, b.Rack)
		}
		s.write(server.Create(znode.ConfigPath, nil, 0))
		s.write(server.Create(znode.ConfigTopicsPath, nil, 0))
		for _, topic := range scenario.Topics {
			s.write(server.Create(znode.TopicConfigPath(topic.Topic), znode.EncodeConfig(topic.Config), 0))
			s.createTopic(topic.Topic, topic.Assignment...)
		}
	})
	t.Cleanup(s.engine.Close)
	return s
}

// newSimClusterWith calls populate to add brokers and topics, and then runs a new controller until it is idle.
func newSimClusterWith(populate func(*simCluster)) *simCluster {
	const controllerID = 1000
	cfg := engine.DefaultConfig(controllerID)
	cfg.Self = &model.Broker{ID: controllerID, Endpoints: loopbackEndpoints(9000)}
	s := &simCluster{engine: engine.New(cfg), history: history.New(0), settings: configWithMinISR(1)}
	s.recorder = newRecordingEngine(s.engine)

	store := server.NewStore(server.Options{FirstZxid: 1, Now: func() time.Time { return time.UnixMilli(testNow) }})
	s.World = world.New(world.Options{Store: store, Respond: s.respond})
	s.Now = testNow - 600_000 // the controller starts ten minutes before testNow
	s.initZooKeeper()
	populate(s)

	if !s.recorder.disabled {
		s.engine.TraceCallStacks()
	}
	s.Push(&model.Started{Session: s.Session})
	s.frameWhenIdle()         // the monitor's first check
	s.Now = testNow - 130_000 // the test begins about two minutes before testNow
	return s
}

// respond answers the controller's request to a broker. It returns false if that broker is silent.
func (s *simCluster) respond(broker int32, request model.ControlRequest) (model.ControlResponse, bool) {
	if s.silentBrokers[broker] {
		return model.ControlResponse{}, false
	}
	return worldtest.Obey(broker, request)
}

// initZooKeeper creates the parents of the znodes that tests write, and chooses the brokers' session.
func (s *simCluster) initZooKeeper() {
	s.brokerSession = s.Session // as in Kafka, a controller shares its broker's session
	for _, path := range []string{"/brokers", znode.BrokerIDsPath, znode.TopicsPath, "/admin", znode.DeleteTopicsPath} {
		s.write(server.Create(path, nil, 0))
	}
}

// configWithMinISR returns a broker config with min.insync.replicas=n and unclean elections off.
func configWithMinISR(n int) *config.Broker {
	return config.OfSettingValues([]model.SettingValue{
		{Name: config.MinISR, Value: text.Itoa(n)},
		{Name: model.UncleanSetting, Value: "false"},
	})
}

func loopbackEndpoints(port int32) []model.Endpoint {
	return []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: "127.0.0.1", Port: port}}
}

// write applies op to ZooKeeper, and panics if it fails.
func (s *simCluster) write(op server.Op) *simCluster {
	result, _ := s.Store.Apply(s.brokerSession, op)
	if result.Code != server.OK {
		panic(fmt.Sprint(op.Path, ": ", result.Code))
	}
	return s
}

// createTopic writes a topic's znode. The assignment lists the replicas of each partition.
func (s *simCluster) createTopic(name string, assignment ...[]int32) {
	topic := znode.TopicAssignment{Version: 3, ID: md5.Sum([]byte(name))}
	for n, replicas := range assignment {
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{
			Partition:         int32(n),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: replicas},
		})
	}
	s.write(server.Create(znode.TopicPath(name), znode.EncodeTopic(topic), 0))
}

// deleteTopic requests a topic's deletion.
func (s *simCluster) deleteTopic(name string) *simCluster {
	return s.write(server.Create(znode.DeleteTopicPath(name), nil, 0))
}

// startBrokers registers brokers 1 to n.
func (s *simCluster) startBrokers(n int32) {
	for id := int32(1); id <= n; id++ {
		s.startBroker(id)
	}
}

func (s *simCluster) startBroker(id int32) *simCluster { return s.startBrokerInRack(id, "") }

func (s *simCluster) startBrokerInRack(id int32, rack string) *simCluster {
	const formatVersion, noJMXPort, timestamp = 5, -1, 0
	broker := &model.Broker{Rack: rack, Endpoints: loopbackEndpoints(9090 + id)}
	data := znode.EncodeBroker(broker, formatVersion, noJMXPort, timestamp)
	return s.write(server.Create(znode.BrokerIDPath(id), data, server.Ephemeral))
}

// killBroker removes a broker's registration.
func (s *simCluster) killBroker(id int32) *simCluster {
	return s.write(server.Delete(znode.BrokerIDPath(id), server.AnyVersion))
}

// requestShutdown queues a broker's ControlledShutdown request.
func (s *simCluster) requestShutdown(id int32) {
	request := &model.ControlledShutdown{BrokerID: id, BrokerEpoch: s.engine.View().Broker(id).Epoch}
	s.Push(&model.Asked{ID: 100, Request: request})
}

// requestElection queues an election. Like the lab, it uses ElectLeaders for a preferred election.
func (s *simCluster) requestElection(strategy model.Strategy, partitions ...model.TopicPartition) {
	if strategy == model.PreferredStrategy {
		request := &model.ElectLeaders{Type: model.PreferredElection, Partitions: partitions}
		s.Push(&model.Asked{ID: 1, From: "operator", Request: request})
		return
	}
	s.Push(&model.OperatorElects{Strategy: strategy, Partitions: partitions})
}

// expandISRs queues an AlterPartition request from each broker, which adds all replicas to the ISRs
// of the partitions that it leads.
func (s *simCluster) expandISRs() *simCluster {
	view := s.engine.View()
	for _, broker := range view.Brokers() {
		request := &model.AlterPartition{Version: 1, BrokerID: broker.ID, BrokerEpoch: broker.Epoch}
		for topic := range view.Topics() {
			for n, p := range topic.Partitions() {
				if p.Leadership == nil || p.Leadership.Leader != broker.ID || !p.IsUnderReplicated() {
					continue
				}
				request.Partitions = append(request.Partitions, model.AlterPartitionEntry{
					TopicPartition: model.TP(topic.Name, n),
					ISR:            p.Assignment.Replicas,
					LeaderEpoch:    p.Leadership.LeaderEpoch,
					PartitionEpoch: p.Leadership.PartitionEpoch,
				})
			}
		}
		s.Push(&model.Asked{ID: uint64(broker.ID), Request: request})
	}
	return s
}
