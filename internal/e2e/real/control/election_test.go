//go:build real

package control_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"kstate/internal/testkit/realkafka"
	"kstate/model"
	"kstate/model/znode"
)

// op is the operator rig of rig_test.go. op.press(key).waitFor(texts...) presses a key in
// kstate's dashboard, and waits until the screen shows the texts.

// The operator steps through an election with each of Kafka's four strategies, while a producer
// writes. ZooKeeper must keep the old leader until the step that announces the new one.
func TestRealControlStepsThroughElections(t *testing.T) {
	cluster := realkafka.StartCluster(t, realkafka.Require(t, "3.9.2"), realkafka.Options{
		NoAutoStart: true, // the brokers start after kstate
		BrokerConf:  map[string]string{"zookeeper.session.timeout.ms": "18000"},
	})
	op := newOperator(t, cluster)
	op.startKstate(80, 24, "--take-over", pauseTimeoutFlag, "120", "--audit-log", filepath.Join(t.TempDir(), "audit.log"),
		"--override", "auto.leader.rebalance.enable=false", "--break", "state=OfflinePartition partition=orders-0")
	op.waitFor("kstate epoch")
	cluster.StartAll()
	cluster.CreateTopic("orders", [][]int32{{1, 2, 3}}, nil)
	stopProducing := produceWithoutErrors(t, cluster, "orders")

	// The leader dies. Only a breakpoint keeps the controller from handling that at once.
	op.showStepView()
	cluster.KillBroker(1)
	stepThroughElection(op, wantElection{strategy: "offline", from: 1, to: 2, reason: "broker 1  down"})

	// It returns, and the operator elects it again.
	cluster.StartBroker(1)
	cluster.WaitBrokers(1, 2, 3)
	op.waitForISR("orders", 1, 2, 3)
	op.requestSteppedPreferredElection().waitFor("Next ═  Elect")
	stepThroughElection(op, wantElection{strategy: "preferred", from: 2, to: 1, reason: "broker 2  incumbent leader"})

	// It shuts down. TermBroker would block here, because the shutdown waits for the paused controller.
	op.pause()
	mustSendSIGTERM(t, cluster.PID(1))
	stepThroughElection(op,
		wantElection{strategy: "controlled shutdown", from: 1, to: 2, reason: "broker 1  shutting down"})
	cluster.WaitBrokerExit(1)

	// The partition is moved away from its leader.
	op.pause()
	cluster.Put(znode.ReassignPartitionsPath, reassignmentJSON(model.TP("orders", 0), []int32{3}))
	stepThroughElection(op, wantElection{strategy: "reassignment", from: 2, to: 3, reason: "not a reassignment target"})

	stopProducing()
}

// wantElection describes an expected election of orders-0.
type wantElection struct {
	strategy string
	from, to int32  // the old and the new leader
	reason   string // what the screen says about the old leader
}

// stepThroughElection steps the paused controller through an election, and then resumes it.
func stepThroughElection(op *operator, want wantElection) {
	op.t.Helper()
	announcement := fmt.Sprintf("Elect broker %d for orders-0 (strategy: %s)", want.to, want.strategy)
	op.stepUntilNextChecking(announcement, func() {
		if got := op.stateOf("orders").Leader; got != want.from {
			op.t.Fatalf("%s: got leader %d before the announced step, want %d", want.strategy, got, want.from)
		}
	})
	op.waitFor("Election for orders-0", want.reason)
	op.t.Logf("%s:\n%s", want.strategy, op.screen())

	op.press(keyStep).waitFor("Last ━  Elected")
	if got := op.stateOf("orders").Leader; got != want.to {
		op.t.Fatalf("%s: got leader %d after the step, want %d", want.strategy, got, want.to)
	}
	op.resume()
}
