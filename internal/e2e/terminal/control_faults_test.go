//go:build unix

package terminal_test

import (
	"testing"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
)

// With --allow-faults, faults work on a live cluster: the session really ends just before a
// write, and a broker's answer is held back and released.
func TestFaultsInControlMode(t *testing.T) {
	t.Parallel()
	l := clitest.Keeper(t)
	p := clitest.OpenPane(t, 120, 40, "control", "--zookeeper", l.Addr()+"/kafka", "--listener", "127.0.0.1:"+clitest.FreePort(t), "--allow-faults",
		"--inter-broker-protocol", "3.9", "--override", "auto.leader.rebalance.enable=false")
	p.Await(clitest.Timeout, "that it is the controller", clitest.Holding("CONTROL", "controller kstate epoch 1"))
	brokers := broker.New(broker.Config{ZooKeeper: []string{l.Addr()}, Chroot: "/kafka"})
	t.Cleanup(brokers.Close)
	if _, err := brokers.Add(1, broker.Settings{}); err != nil {
		t.Fatal(err)
	}
	if err := brokers.Start(clitest.Soon(t)); err != nil {
		t.Fatal(err)
	}
	create := func(topic string) {
		t.Helper()
		a := model.TopicAssignment{Version: 3, ID: model.Uuid{1, topic[0]}, Partitions: []model.PartitionAssignment{{ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{1}}}}}
		if r, _ := l.Store().Apply(0, server.Create("/kafka"+model.TopicPath(topic), model.EncodeTopic(a), 0)); r.Code != server.OK {
			t.Fatal(topic, r.Code)
		}
	}
	// Events take their turns, so with this topic online, no write of the takeover is left to meet the fault.
	create("first")
	clitest.AwaitState(t, l.Addr()+"/kafka", "that the first topic is online", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 1, 1) })
	p.Asked("F", "Faults", "Down", "Down", "Down", "y") // end the session before the next write
	p.Await(clitest.Timeout, "the fault armed", clitest.Holding("faults: 1"))
	create("a")
	p.Await(clitest.Timeout, "the next term", clitest.Holding("controller kstate epoch 2"))
	clitest.AwaitState(t, l.Addr()+"/kafka", "that a is online all the same", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 2, 2) })
	p.Asked("F", "Faults", "Down", "Down", "Down", "Down", "y") // hold back the next answer
	p.Await(clitest.Timeout, "the fault armed, or met by a late answer", func(text string) bool {
		return clitest.Holding("faults: 1")(text) || clitest.Holding("held responses: 1")(text)
	})
	create("b")
	p.Await(clitest.Timeout, "the answer held", clitest.Holding("held responses: 1"))
	p.Asked("F", "release broker 1's responses", "End", "Up", "Up", "y") // the last two entries clear the faults
	p.Await(clitest.Timeout, "it released", clitest.Holding("released 1 answer"))
	p.Keys("q")
}

// Without the flag, the key must say why it does nothing.
func TestNoFaultsWithoutTheFlag(t *testing.T) {
	t.Parallel()
	l := clitest.Keeper(t)
	p := clitest.OpenPane(t, 120, 40, "control", "--zookeeper", l.Addr()+"/kafka", "--listener", "127.0.0.1:"+clitest.FreePort(t))
	p.Await(clitest.Timeout, "that it is the controller", clitest.Holding("CONTROL", "controller kstate"))
	p.Keys("F")
	p.Await(clitest.Timeout, "why not", clitest.Holding("--allow-faults"))
	p.Keys("q")
}
