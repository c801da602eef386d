//go:build unix

package terminal_test

import (
	"slices"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

const controlChroot = "/kafka"

// A controlledCluster is a cluster whose only controller is kstate control, running in a pane. It starts
// as an empty ZooKeeper, to which the test adds simulated brokers and znodes. The paths that its methods
// take are relative to controlChroot.
type controlledCluster struct {
	t         *testing.T
	zooKeeper *lab.Lab
	pane      *clitest.Pane
}

// startControl runs kstate control with the given flags, and waits until it is the controller.
func startControl(t *testing.T, flags ...string) *controlledCluster {
	t.Helper()
	zooKeeper := clitest.StartEmptyZooKeeper(t)
	args := []string{"control", "--take-over", "--zookeeper", zooKeeper.Addr() + controlChroot,
		"--listener", "127.0.0.1:" + clitest.FreePort(t)}
	pane := clitest.OpenPane(t, 120, 40, slices.Concat(args, flags)...)
	waitForText(pane, "CONTROL", "controller kstate")
	return &controlledCluster{t: t, zooKeeper: zooKeeper, pane: pane}
}

func (c *controlledCluster) startBrokers(ids ...int32) {
	c.t.Helper()
	brokers := broker.New(broker.Config{ZooKeeper: []string{c.zooKeeper.Addr()}, Chroot: controlChroot})
	c.t.Cleanup(brokers.Close)
	for _, id := range ids {
		if _, err := brokers.Add(id, broker.Settings{}); err != nil {
			c.t.Fatal(err)
		}
	}

	if err := brokers.Start(clitest.TimeoutContext(c.t)); err != nil {
		c.t.Fatal(err)
	}
}

// createTopic writes the znode of a topic whose partitions all have the same replicas. The topic's ID
// is derived from its first letter, which must therefore be unique.
func (c *controlledCluster) createTopic(name string, partitions int32, replicas []int32) {
	c.t.Helper()
	topic := znode.TopicAssignment{Version: 3, ID: model.Uuid{1, name[0]}}
	for n := range partitions {
		assignment := model.ReplicaAssignment{Replicas: replicas}
		topic.Partitions = append(topic.Partitions, znode.PartitionAssignment{Partition: n, ReplicaAssignment: assignment})
	}
	c.createZnode(znode.TopicPath(name), znode.EncodeTopic(topic))
}

func (c *controlledCluster) createZnode(path string, data []byte) {
	c.t.Helper()
	if result, _ := c.zooKeeper.Store().Apply(0, server.Create(controlChroot+path, data, 0)); result.Code != server.OK {
		c.t.Fatalf("create %s: %v", path, result.Code)
	}
}

func (c *controlledCluster) exists(path string) bool {
	c.t.Helper()
	_, code := c.zooKeeper.Store().Exists(controlChroot + path)
	if code != server.OK && code != server.NoNode {
		c.t.Fatalf("look up %s: %v", path, code)
	}
	return code == server.OK
}

// waitUntilOnline waits until ZooKeeper shows exactly this many partitions and replicas online.
func (c *controlledCluster) waitUntilOnline(partitions, replicas int) {
	c.t.Helper()
	clitest.AwaitState(c.t, c.zooKeeper.Addr()+controlChroot, "that all partitions are online", online(partitions, replicas))
}
