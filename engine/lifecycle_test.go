package engine_test

import (
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

// cluster is a controller with a ZooKeeper in memory, and with brokers that answer every
// request with success.
type cluster struct {
	testbed
	session map[int32]int64
}

func newCluster(t testing.TB, brokers ...int32) *cluster {
	c := &cluster{testbed: testbed{t: t, store: server.NewStore(server.Options{FirstZxid: 1})}, session: map[int32]int64{}}
	for _, p := range model.PersistentPaths() {
		c.putZnode(p, nil)
	}
	c.world = world.New(world.Options{Store: c.store, Respond: world.Obey})
	for _, b := range brokers {
		c.startBroker(b)
	}
	cfg := engine.DefaultConfig(1000)
	cfg.AutoRebalance = false
	c.engine = engine.New(cfg)
	t.Cleanup(c.engine.Close)
	c.world.Push(&model.Started{})
	c.run()
	return c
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
	for i := 1; i <= len(path); i++ {
		if i < len(path) && path[i] != '/' {
			continue
		}
		var d []byte
		if i == len(path) {
			d = data
		}
		if r, _ := c.store.Apply(0, server.Create(path[:i], d, 0)); r.Code != server.OK && i == len(path) && r.Code != server.NodeExists {
			c.t.Fatalf("create %s: %v", path, r.Code)
		}
	}
}

func (c *cluster) startBroker(b int32) {
	s, _ := c.store.CreateSession(time.Hour)
	c.session[b] = s
	data := engine.BrokerZnode(model.Broker{ID: b, Endpoints: engine.LocalEndpoints(9092 + b)})
	c.store.Multi(s, []server.Op{server.Create(model.BrokerIDPath(b), nil, server.Ephemeral), server.Set(model.BrokerIDPath(b), data, 0)})
}

func (c *cluster) killBroker(b int32) { c.store.Expire(c.session[b]) }

func (c *cluster) putTopic(topic string, replicas ...[]int32) {
	a := model.TopicAssignment{Version: 3, ID: model.Uuid{1, byte(len(topic))}}
	for i, r := range replicas {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: int32(i), ReplicaAssignment: model.ReplicaAssignment{Replicas: r}})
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

func TestTopicIsCreatedAndDeleted(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	if !c.engine.IsActive() {
		t.Fatalf("not the controller; steps:\n%s", c.stepTexts(""))
	}
	c.putTopic("orders", []int32{1, 2, 3}, []int32{2, 3, 1})
	c.run()
	v := c.engine.View()
	if v.PartitionCounts[model.OnlinePartition] != 2 || v.ReplicaCounts[model.OnlineReplica] != 6 {
		t.Fatalf("counts %v %v\n%s", v.PartitionCounts, v.ReplicaCounts, c.stepTexts(""))
	}
	c.steps = nil
	c.putZnode(model.DeleteTopicPath("orders"), nil)
	c.run()
	if _, code := c.store.Exists(model.TopicPath("orders")); code != server.NoNode {
		t.Fatalf("the topic is still there: %v\n%s", code, c.stepTexts(""))
	}
	if _, code := c.store.Exists(model.DeleteTopicPath("orders")); code != server.NoNode {
		t.Fatal("the marker is still there")
	}
	if c.engine.View().KnowsTopic("orders") {
		t.Fatal("the controller still knows the topic")
	}
}

// If /controller is from an earlier session of this process, the process is not the
// controller. It waits until the znode is gone, as it would for any other controller.
func TestAnEarlierSessionsRoleIsNotOurs(t *testing.T) {
	store := server.NewStore(server.Options{FirstZxid: 1})
	c := &cluster{testbed: testbed{t: t, store: store}, session: map[int32]int64{}}
	for _, p := range model.PersistentPaths() {
		c.putZnode(p, nil)
	}
	old, _ := store.CreateSession(time.Hour)
	store.Apply(old, server.Create(model.ControllerPath, engine.ControllerZnode(1000), server.Ephemeral))
	c.putZnode(model.ControllerEpochPath, model.EncodeControllerEpoch(7))
	c.world = world.New(world.Options{Store: store, Respond: world.Obey})
	c.engine = engine.New(engine.DefaultConfig(1000))
	t.Cleanup(c.engine.Close)
	c.world.Push(&model.Started{Session: c.world.Session})
	c.run()
	if c.engine.IsActive() {
		t.Fatal("it takes itself for the controller without a failover")
	}
	store.Expire(old)
	c.run()
	if !c.engine.IsActive() || c.engine.Epoch() != 8 {
		t.Fatalf("active %v, epoch %d after the old session's end", c.engine.IsActive(), c.engine.Epoch())
	}
}
