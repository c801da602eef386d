//go:build unix

package terminal_test

import (
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/wait"
	"kstate/internal/zk/server"
	"kstate/model"
)

var countdown = regexp.MustCompile(`resuming in [1-3] s`)

// A deletion is paused in the middle, and then no key is pressed. The screen must show the
// time that is left, and the deletion must then finish. If the terminal is lost, the
// controller must resign.
func TestAHeldControllerGoesOnByItself(t *testing.T) {
	t.Parallel()
	l := clitest.Keeper(t)
	p := clitest.OpenPane(t, 120, 40, "control", "--zookeeper", l.Addr()+"/kafka", "--listener", "127.0.0.1:"+clitest.FreePort(t), "--dead-man", "3",
		"--override", "auto.leader.rebalance.enable=false")
	p.Await(clitest.Timeout, "that it is the controller", clitest.Holding("CONTROL", "controller kstate"))
	brokers := broker.New(broker.Config{ZooKeeper: []string{l.Addr()}, Chroot: "/kafka"})
	t.Cleanup(brokers.Close)
	for id := int32(1); id <= 3; id++ {
		if _, err := brokers.Add(id, broker.Settings{}); err != nil {
			t.Fatal(err)
		}
	}
	if err := brokers.Start(clitest.Soon(t)); err != nil {
		t.Fatal(err)
	}
	a := model.TopicAssignment{Version: 3, ID: model.Uuid{1}}
	for i := range int32(3) {
		a.Partitions = append(a.Partitions, model.PartitionAssignment{Partition: i, ReplicaAssignment: model.ReplicaAssignment{Replicas: []int32{1, 2, 3}}})
	}
	put := func(path string, data []byte) {
		t.Helper()
		if r, _ := l.Store().Apply(0, server.Create("/kafka"+path, data, 0)); r.Code != server.OK {
			t.Fatal(path, r.Code)
		}
	}
	put(model.TopicPath("orders"), model.EncodeTopic(a))
	clitest.AwaitState(t, l.Addr()+"/kafka", "that all is online", func(st *clitest.ClusterState) bool { return clitest.OnlineIn(st, 3, 9) })
	p.Await(clitest.Timeout, "the findings", clitest.Holding("0 offline", "ZooKeeper shows no problems"))
	p.Idle("RUNNING") // otherwise it might pause at a late answer
	p.Keys("Space")
	p.Await(clitest.Timeout, "that it is paused", clitest.Holding("PAUSED"))
	put(model.DeleteTopicPath("orders"), nil)
	p.Await(clitest.Timeout, "the event, held", clitest.Holding("next: Handle event: the deletion requests changed"))
	p.Keys("Right")
	p.Await(clitest.Timeout, "the time that is left", func(text string) bool { return countdown.MatchString(text) })
	if _, code := l.Store().Exists("/kafka" + model.TopicPath("orders")); code != server.OK {
		t.Errorf("it did not hold: %v", code)
	}
	wait.For(t, "the topic is gone", func() bool {
		_, code := l.Store().Exists("/kafka" + model.TopicPath("orders"))
		return code == server.NoNode
	})
	p.Await(clitest.Timeout, "that it went on by itself", clitest.Holding("RUNNING", "without a command"))
	pid, err := strconv.Atoi(strings.TrimSpace(p.Tmux("display-message", "-p", "#{pane_pid}")))
	if err != nil {
		t.Fatal(err)
	}
	if err := syscall.Kill(pid, syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the role is given up", func() bool {
		_, code := l.Store().Exists("/kafka" + model.ControllerPath)
		return code == server.NoNode
	})
}

// Without --dead-man, the death of a leader ends a pause, and the screen says so, also after a key.
func TestThePauseEndsWhenALeaderDies(t *testing.T) {
	t.Parallel()
	l := labtest.Start(t, lab.Options{Brokers: 3})
	l.Up()
	l.Do(model.CreateTopic{Topic: "t", Assignment: [][]int32{{2, 1, 3}}})
	p := clitest.OpenPane(t, 80, 24, "control", "--zookeeper", l.Cluster().Addr(), "--listener", "127.0.0.1:"+clitest.FreePort(t), "--take-over", "--paused")
	p.Await(clitest.Timeout, "that it is paused", clitest.Holding("PAUSED"))
	l.Do(model.KillBroker{Broker: 2})
	p.Await(clitest.Timeout, "why it continues", clitest.Holding("RUNNING", "broker 2 died while leading"))
	p.Keys("2")
	p.Await(clitest.Timeout, "the reason after a key", clitest.Holding("the pause ended at", "broker 2 died"))
}
