package lab_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/lab"
	"kstate/internal/testkit/clitest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// These tests run docs/rolling-restart.sh, the script that operators copy. For each broker, it drains
// the leaders, checks that the broker may stop, calls the operator's restart program, and restores the
// leaders. Here it has the real kstate and a simulated cluster.

func TestRollingRestartRestartsEachBrokerAndRestoresItsLeaders(t *testing.T) {
	t.Parallel()
	cluster, script := newRestartScriptOnLab(t)
	script.Ignore = "offline-partition:scratch"

	out, restarted := script.Run(t, "3", "2", "1")

	checkStdout(t, out, 0, "broker 1 is done")
	if want := []int32{3, 2, 1}; !slices.Equal(restarted, want) {
		t.Fatalf("restarted the brokers %v, want %v", restarted, want)
	}
	cluster.waitForLeaders(perBroker{broker1: 1, broker2: 1, broker3: 0}) // as before
	clitest.CheckRestartIsBrief(t, out)
}

func TestRollingRestartStopsAtOnceForLeftoverThrottle(t *testing.T) {
	t.Parallel()
	cluster, script := newRestartScriptOnLab(t)
	throttle := map[string]string{"follower.replication.throttled.replicas": "0:2"}
	cluster.Do(command.CreateTopic{Topic: "slow", Assignment: [][]int32{{1, 2}}, Config: throttle})
	cluster.AwaitOnline(4, 9)
	script.TimeOutOn = "the cluster is healthy"

	out, restarted := script.Run(t, "1")

	checkStderr(t, out, clitest.ScriptStopped, "STOPPED: waiting will not end leftover-throttle")
	checkContains(t, "stdout", out.Out, "Fix: ")
	checkRestarted(t, restarted, nil)
}

func TestRollingRestartRefusesToTakePartitionOffline(t *testing.T) {
	t.Parallel()
	_, script := newRestartScriptOnLab(t)
	script.TimeOutOn = "the cluster can do without broker 3"

	out, restarted := script.Run(t, "1", "3")

	checkStdout(t, out, clitest.ScriptStopped, "no other broker has a replica of scratch-0")
	checkContains(t, "stderr", out.Err, "STOPPED: the cluster cannot do without broker 3")
	checkOmits(t, "stdout", out.Out, "drain broker")
	if len(restarted) > 0 {
		t.Errorf("restarted the brokers %v, want none", restarted)
	}
}

// newRestartScriptOnLab starts three brokers, and returns a script that restarts them with the real
// kstate. Brokers 1 and 2 each lead a partition of the topic t. Broker 3 has the only replica of scratch.
func newRestartScriptOnLab(t *testing.T) (labCluster, clitest.RestartScript) {
	cluster := startLabWith(t, lab.Options{Brokers: 3, Topics: []command.CreateTopic{
		{Topic: "t", Assignment: [][]int32{{1, 2, 3}, {2, 3, 1}}},
		{Topic: "scratch", Assignment: [][]int32{{3}}},
	}})
	cluster.AwaitOnline(3, 7) // partitions and replicas
	cluster.AwaitSettled()
	t0 := model.TP("t", 0)
	t1 := model.TP("t", 1)

	restart := func(id int32) int {
		cluster.Await(fmt.Sprintf("broker %d has been drained", id), func(f *frame.Frame) bool {
			return f.View.Partition(t0).Leader() != id && f.View.Partition(t1).Leader() != id
		})
		cluster.killBroker(id)
		cluster.startBroker(id)

		// This only saves time: a check that finds a lagging replica takes three seconds.
		cluster.Await("all replicas are in sync", func(f *frame.Frame) bool {
			return len(f.View.Partition(t0).ISR()) == 3 && len(f.View.Partition(t1).ISR()) == 3
		})
		cluster.AwaitSettled()
		return 0
	}
	return cluster, clitest.NewRestartScript(t, cluster.addr(), restart)
}
