//go:build real

package control_test

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/znode"
)

// An operator (see rig_test.go) runs "kstate control" in a terminal, as the controller of a real
// cluster. op.press(key).waitFor(texts...) presses a key, and waits until the screen shows the texts.

// If the cluster changes while kstate is paused before an election, that step is outdated. However
// the pause then ends, kstate must drop the step instead of electing the wrong broker.
//
// The pauses in this test time out after 8 s without a key. waitWithoutPauseTimeout prevents that by
// pressing a harmless one.
func TestRealControlDropsOutdatedElections(t *testing.T) {
	tests := []struct {
		name     string
		endPause func(*operator) // also ends kstate
	}{
		{"key", endPauseByStepping},
		{"timer", endPauseByTimeout},
		{"quit", endPauseByQuitting},
		{"signal", endPauseBySIGTERM},
		{"move", endPauseByMovingController},
	}

	// The cases share a cluster, which is bound to t, so they are not subtests.
	cluster := startProductionCluster(t, 3)
	for _, tt := range tests {
		t.Log("ending the pause by ", tt.name)
		op := newOperator(t, cluster)
		testInSyncBrokerReturns(op, "ledger-"+tt.name, tt.endPause)
		testChosenBrokerDies(op, "orders-"+tt.name, tt.endPause)
	}
}

// endPauseByStepping tries to take the outdated step, once kstate has finished simulating what that
// will do instead: start a new controller epoch.
func endPauseByStepping(op *operator) {
	op.Await(clitest.Timeout, "the forecast for the new epoch", func(screen string) bool {
		stillSimulating := strings.Contains(screen, "Testing that on a copy")
		return strings.Contains(screen, "starts a new controller epoch.") && !stillSimulating
	})
	op.takeStep()
	op.waitFor("The step was dropped", "PAUSED")
	op.quit()
}

// endPauseByTimeout presses no key until the pause has timed out.
func endPauseByTimeout(op *operator) {
	op.waitFor("The step was dropped", "RUNNING")
	op.quit()
}

func endPauseByQuitting(op *operator) { op.quit() }

func endPauseBySIGTERM(op *operator) { op.terminate() }

func endPauseByMovingController(op *operator) {
	op.runCommand("controller", "move", "--accept-data-loss")
	op.waitFor("The step was dropped: kstate has lost the controller role") // it may win the role again
	op.quit()
}

// testInSyncBrokerReturns pauses before the unclean election of broker 1, and then starts broker 2, the
// in-sync replica. Going ahead with the election would lose records.
func testInSyncBrokerReturns(op *operator, topic string, endPause func(*operator)) {
	writes := op.takeOverAndPauseBeforeUncleanElection(topic)

	op.cluster.StartBroker(2)
	op.waitWithoutPauseTimeout(2*time.Minute, "OUTDATED", "broker 2 is back")
	endPause(op)

	wait.For(op.t, "a leader", func() bool { return op.stateOf(topic).Leader != model.NoLeader })
	writes.waitForNewAcks()
	writes.checkNothingLost()
	op.waitForISR(topic, 1, 2)

	mustDeleteTopic(op, topic)
}

// testChosenBrokerDies pauses before the preferred election of broker 3, and then kills that broker.
// Going ahead with the election would make a dead broker the leader.
func testChosenBrokerDies(op *operator, topic string, endPause func(*operator)) {
	writes := op.createTopicWithProducer(topic, []int32{1, 2, 3})
	op.reorderReplicas(topic, "3,1,2") // broker 1 still leads, but broker 3 is preferred
	before := op.stateOf(topic)
	op.takeOver(append(breakBeforeElection(topic), pauseTimeoutFlag, "8s")...)
	op.showStepView()
	op.waitUntilIdle("RUNNING") // a failover deletes a request that arrives in its midst
	op.requestPreferredElection(topic)
	op.waitFor("PAUSED", "Elect broker 3 for "+topic)

	op.cluster.KillBroker(3)
	op.waitWithoutPauseTimeout(2*time.Minute, "OUTDATED", "broker 3 is down")
	endPause(op)

	// The only change is that the ISR has shrunk, which takes one leader epoch.
	op.waitForISR(topic, 1, 2)
	op.checkLeader(topic, 1)
	if got, want := op.stateOf(topic).LeaderEpoch, before.LeaderEpoch+1; got != want {
		op.t.Errorf("%s-0 has leader epoch %d, want %d", topic, got, want)
	}
	writes.waitForNewAcks()
	writes.checkNothingLost()

	op.cluster.StartBroker(3)
	op.cluster.WaitBrokers(1, 2, 3)
	mustDeleteTopic(op, topic)
}

func mustDeleteTopic(op *operator, topic string) {
	op.t.Helper()
	if err := op.cluster.DeleteTopic(topic); err != nil {
		op.t.Fatal(err)
	}
	wait.For(op.t, "the deletion of "+topic, func() bool {
		exists, _, err := op.cluster.Conn.Exists(op.cluster.Chroot + znode.TopicPath(topic))
		return err == nil && !exists
	})
}
