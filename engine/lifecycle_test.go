package engine_test

import (
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
)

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
