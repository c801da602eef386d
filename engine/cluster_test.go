package engine_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// A cluster is a controller with an in-memory ZooKeeper, and with brokers that accept every request at
// once. A test changes ZooKeeper or sends a request, runs the controller until it is idle, and uses the
// checks of testbed (see testbed_test.go):
//
//	c := newCluster(t, 1, 2, 3)
//	c.putTopic("orders", []int32{1, 2})
//	c.run()
//	c.wantLeader(orders0, 1)
type cluster struct {
	testbed
	session    map[int32]int64 // the ZooKeeper session of each broker
	lastCallID uint64
}

// newCluster returns a cluster with the given brokers and an active controller.
func newCluster(t testing.TB, brokers ...int32) *cluster {
	c := &cluster{testbed: testbed{t: t, store: server.NewStore(server.Options{FirstZxid: 1})}, session: map[int32]int64{}}
	for _, p := range model.PersistentPaths() {
		c.putZnode(p, nil)
	}
	c.world = world.New(world.Options{Store: c.store, Respond: world.Obey})
	for _, b := range brokers {
		c.startBroker(b)
	}

	cfg := engine.DefaultConfig(engineID)
	cfg.AutoRebalance = false
	c.engine = engine.New(cfg)
	t.Cleanup(c.engine.Close)
	c.world.Push(&model.Started{})
	c.run()
	return c
}

// newOutsider is a controller that is not a broker, with id 1000. There is a registered
// broker for each id. before runs when the brokers are there.
func newOutsider(t *testing.T, change func(*engine.Config), before func(*cluster), brokers ...int32) *cluster {
	c := &cluster{testbed: testbed{t: t, store: server.NewStore(server.Options{FirstZxid: 1})}, session: map[int32]int64{}}
	for _, p := range model.PersistentPaths() {
		c.putZnode(p, nil)
	}
	c.world = world.New(world.Options{Store: c.store, Respond: world.Obey})
	for _, b := range brokers {
		c.startBroker(b)
	}
	if before != nil {
		before(c)
	}

	cfg := engine.DefaultConfig(engineID)
	cfg.AutoRebalance = false
	cfg.Self = &model.Broker{ID: engineID, Endpoints: engine.LocalEndpoints(9999)}
	if change != nil {
		change(&cfg)
	}
	c.engine = engine.New(cfg)
	t.Cleanup(c.engine.Close)
	c.world.Push(&model.Started{Session: c.world.Session})
	c.run()
	return c
}

// sendAndRun gives a request to the controller and runs until nothing is left to do.
func (c *cluster) sendAndRun(id uint64, a model.Request) {
	c.world.Push(&model.Asked{ID: id, From: "client", Request: a})
	c.run()
}

// response is the answer to a request, or nil if there is none yet.
func (c *cluster) response(id uint64) model.Response {
	for _, r := range c.world.Replies {
		if r.RequestID == id {
			return r.Response
		}
	}
	return nil
}

// newTopic returns a topic whose replicas the controller places.
func newTopic(name string, partitions int32, factor int16) model.NewTopic {
	return model.NewTopic{Topic: name, Partitions: partitions, ReplicationFactor: factor}
}

func (c *cluster) run() {
	c.t.Helper()
	for range 1_000_000 {
		s, _ := c.world.TakeStep(c.engine)
		if s == nil {
			return
		}
		c.steps = append(c.steps, s)
	}
	c.t.Fatalf("the controller does not come to rest; at %v", c.engine.At())
}

func (c *cluster) putZnode(path string, data []byte) {
	c.t.Helper()
	for i := 1; i < len(path); i++ {
		if path[i] == '/' { // create this parent, unless it exists
			c.store.Apply(0, server.Create(path[:i], nil, server.Persistent))
		}
	}

	result, _ := c.store.Apply(0, server.Create(path, data, server.Persistent))
	if result.Code != server.OK && result.Code != server.NodeExists {
		c.t.Fatalf("create %s: %v", path, result.Code)
	}
}

func (c *cluster) startBroker(b int32) {
	s, _ := c.store.CreateSession(time.Hour)
	c.session[b] = s
	data := engine.BrokerZnode(model.Broker{ID: b, Endpoints: engine.LocalEndpoints(9092 + b)})
	c.store.Multi(s, []server.Op{
		server.Create(model.BrokerIDPath(b), nil, server.Ephemeral),
		server.Set(model.BrokerIDPath(b), data, 0),
	})
}

func (c *cluster) killBroker(b int32) { c.store.Expire(c.session[b]) }

// putTopic creates the znode of a topic, with one partition for each list of replicas.
func (c *cluster) putTopic(topic string, replicas ...[]int32) {
	a := model.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(len(topic))}}
	for i, r := range replicas {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{
			Partition:         int32(i),
			ReplicaAssignment: model.ReplicaAssignment{Replicas: r},
		})
	}
	c.putZnode(model.TopicPath(topic), model.EncodeTopic(a))
}

func (c *cluster) stepTexts(prefix string) string {
	var b strings.Builder
	for _, s := range c.steps {
		if strings.HasPrefix(s.String(), prefix) {
			b.WriteString(s.String() + "\n")
		}
	}
	return b.String()
}

// call sends a request, runs the controller, and returns the response, or nil if there is none yet.
func (c *cluster) call(request model.Request) model.Response {
	c.lastCallID++
	c.sendAndRun(c.lastCallID, request)
	return c.response(c.lastCallID)
}

// oneSecond lets a request wait for its changes to take effect.
var oneSecond = model.Mutation{TimeoutMillis: 1000}

// smallTopic returns a topic with one partition and one replica.
func smallTopic(name string) model.NewTopic { return newTopic(name, 1, 1) }

func createRequest(topics ...model.NewTopic) *model.CreateTopics {
	return &model.CreateTopics{Mutation: oneSecond, Topics: topics}
}

// wantTopicErrors checks the error of each topic in a CreateTopics, CreatePartitions or DeleteTopics response.
func wantTopicErrors(t reporter, response model.Response, want ...model.KafkaError) {
	t.Helper()
	var got []model.KafkaError
	switch response := response.(type) {
	case *model.CreateTopicsResponse:
		for _, topic := range response.Topics {
			got = append(got, topic.Error)
		}
	case *model.CreatePartitionsResponse:
		for _, topic := range response.Topics {
			got = append(got, topic.Error)
		}
	case *model.DeleteTopicsResponse:
		for _, topic := range response.Topics {
			got = append(got, topic.Error)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the errors %v, want %v; the response is %+v", got, want, response)
	}
}
