package engine_test

import (
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/worldtest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// These tests take a controller through its most basic jobs. They use a cluster (see cluster_test.go).

func TestTopicIsCreatedAndDeleted(t *testing.T) {
	c := newCluster(t, 1, 2, 3)
	c.wantActive()

	c.putTopic("orders", []int32{1, 2, 3}, []int32{2, 3, 1})
	c.run()
	c.wantOnlinePartitions(2)
	wantEqual(t, "online replicas", c.engine.View().ReplicaCounts[model.OnlineReplica], 6)

	c.putZnode(znode.DeleteTopicPath("orders"), nil)
	c.run()
	c.wantNoZnode(znode.TopicPath("orders"))
	c.wantNoZnode(znode.DeleteTopicPath("orders"))

	if c.engine.View().KnowsTopic("orders") {
		t.Fatal("the controller still knows the topic")
	}
}

// If /controller is from an earlier session of this process, the process is not the
// controller. It waits until the znode is gone, as it would for any other controller.
func TestEngineWaitsForItsEarlierSessionToEnd(t *testing.T) {
	store := server.NewStore(server.Options{FirstZxid: 1})
	c := &cluster{testbed: testbed{t: t, store: store}, session: map[int32]int64{}}
	for _, p := range znode.PersistentPaths() {
		c.putZnode(p, nil)
	}

	earlierSession, _ := store.CreateSession(time.Hour)
	store.Apply(earlierSession, server.Create(znode.ControllerPath, engine.ControllerZnode(engineID), server.Ephemeral))
	c.putZnode(znode.ControllerEpochPath, znode.EncodeControllerEpoch(7))

	c.world = world.New(world.Options{Store: store, Respond: worldtest.Obey})
	c.engine = engine.New(engine.DefaultConfig(engineID))
	t.Cleanup(c.engine.Close)
	c.world.Push(&model.Started{Session: c.world.Session})
	c.run()
	c.wantInactive()

	store.Expire(earlierSession)
	c.run()
	c.wantActive()
	c.wantEpoch(8)
}
