//go:build unix

package terminal_test

import (
	"regexp"
	"syscall"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model/command"
	"kstate/model/znode"
)

// A paused controller must not leave a live cluster unattended. These tests cover the ways in which a
// pause of kstate control ends without the operator. For startControl, see control_cluster_test.go.

// With --dead-man 3, the controller resumes if no key is pressed for three seconds.
func TestPausedControllerResumesByItselfAndResignsOnHangup(t *testing.T) {
	t.Parallel()
	cluster := startControl(t, "--dead-man", "3", "--override", "auto.leader.rebalance.enable=false")
	pane := cluster.pane
	cluster.startBrokers(1, 2, 3)
	cluster.createTopic("orders", 3, []int32{1, 2, 3})
	cluster.waitUntilOnline(3, 9) // partitions, replicas
	waitForText(pane, "0 offline", "No problems found")
	pane.AwaitIdle("RUNNING") // otherwise it might pause at a late response

	// Pause, request a deletion, and take its first step.
	pane.Keys("Space")
	waitForText(pane, "PAUSED")
	cluster.createZnode(znode.DeleteTopicPath("orders"), nil)
	waitForText(pane, "next: Handle event: the deletion requests changed")
	pane.Keys("Right")

	// The screen counts down, and then the deletion finishes.
	countdown := regexp.MustCompile(`resuming in [1-3] s`)
	waitForScreen(pane, "the countdown", countdown.MatchString)
	if !cluster.exists(znode.TopicPath("orders")) {
		t.Error("the topic was deleted during the pause")
	}
	wait.For(t, "the topic is gone", func() bool { return !cluster.exists(znode.TopicPath("orders")) })
	waitForText(pane, "RUNNING", "without a command")

	// If the terminal is lost, the controller resigns.
	if err := syscall.Kill(pidOf(pane), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the controller has resigned", func() bool { return !cluster.exists(znode.ControllerPath) })
}

// The death of a leader ends a pause at once.
func TestPauseEndsWhenLeaderDies(t *testing.T) {
	t.Parallel()
	cluster, addr := startCluster(t)
	cluster.Do(command.CreateTopic{Topic: "t", Assignment: [][]int32{{2, 1, 3}}})
	listener := "127.0.0.1:" + clitest.FreePort(t)
	pane := clitest.OpenPane(t, 80, 24, "control", "--zookeeper", addr, "--listener", listener, "--take-over", "--paused")
	waitForText(pane, "PAUSED")

	cluster.Do(command.KillBroker{Broker: 2})

	waitForText(pane, "RUNNING", "broker 2 died while leading")

	// The reason must stay on the screen after a key is pressed.
	pane.Keys("2")
	waitForText(pane, "the pause ended at", "broker 2 died")
}
