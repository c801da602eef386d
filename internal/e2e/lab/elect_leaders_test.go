package lab_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model/frame"
)

// These tests cover the commands that move leaders by reordering replicas: elect drain, balance, restore
// and run --leader. startSkewedLab has one topic, t, with the given number of partitions, all on brokers
// 1,2,3 and led by broker 1. op.apply runs a command line with --yes and --json, requires the given exit
// code, and returns the decoded result.

func TestDrainRestoreAndBalance(t *testing.T) {
	t.Parallel()
	cluster, op := startSkewedLab(t, 6)
	orderFile := tempPath(t, "order.json")

	// Each stage starts from the leaders that the previous one has left.
	drainBroker1(t, cluster, op, orderFile)
	restoreWhileBroker1IsDown(t, cluster, op, orderFile)
	restoreAfterBroker1Returns(cluster, op, orderFile)
	balanceLeaders(t, cluster, op)
	moveLeadersToBroker3(t, cluster, op)
}

// A drain moves the broker to the end of each replica list, and saves the old order.
func drainBroker1(t *testing.T, cluster labCluster, op operator, orderFile string) {
	result := op.apply(clitest.ExitOK, "elect drain --broker 1 --batch-size 4 --pause 0 --save "+orderFile)

	if len(result.Partitions) != 6 {
		t.Fatalf("the drain reports %d partitions, want all 6", len(result.Partitions))
	}
	t0 := result.Partitions["t-0"]
	if t0.Replicas[0] != *t0.Leader || t0.Replicas[2] != 1 {
		t.Errorf("t-0 has the replicas %v and leader %d, want the leader first and broker 1 last", t0.Replicas, *t0.Leader)
	}
	if result.OrderFile != orderFile {
		t.Errorf("got order file %q, want %q", result.OrderFile, orderFile)
	}
	// Each of the two batches has a reordering and an election. Each of those four steps logs its intent
	// and its outcome, and one more record ends the drain.
	op.checkAuditRecords(9)
	cluster.waitForLeaders(perBroker{broker1: 0, broker2: 3, broker3: 3})
}

// A broker that is down becomes the preferred replica again, but can't lead.
func restoreWhileBroker1IsDown(t *testing.T, cluster labCluster, op operator, orderFile string) {
	cluster.killBroker(1)

	result := op.apply(clitest.ExitFound, "elect restore "+orderFile)

	checkContains(t, "the error", result.Error, "broker 1 is down")
	wantLeaders := perBroker{broker1: 0, broker2: 3, broker3: 3}
	wantPreferred := perBroker{broker1: 6, broker2: 0, broker3: 0}
	cluster.waitForLeadersAndPreferred(wantLeaders, wantPreferred)
}

// Once the broker is in sync again, a restore gives it back its leaderships.
func restoreAfterBroker1Returns(cluster labCluster, op operator, orderFile string) {
	cluster.startBroker(1)
	cluster.Await("broker 1 is in sync", func(f *frame.Frame) bool {
		for _, partition := range f.View.Topic("t").Partitions() {
			if partition.IsUnderReplicated() {
				return false
			}
		}
		return true
	})

	op.apply(clitest.ExitOK, "elect restore "+orderFile)

	cluster.waitForLeaders(perBroker{broker1: 6, broker2: 0, broker3: 0})
}

// The plan of a balance counts all partitions.
func balanceLeaders(t *testing.T, cluster labCluster, op operator) {
	result := op.apply(clitest.ExitOK, "elect balance --save "+tempPath(t, "balance.json"))

	checkPlanExpects(t, result.Plan, "broker 1: 6 -> 2 leaders")
	cluster.waitForLeaders(perBroker{broker1: 2, broker2: 2, broker3: 2})
}

// The plan for a named leader says that it counts only the chosen partitions, so it doesn't read like a drain.
func moveLeadersToBroker3(t *testing.T, cluster labCluster, op operator) {
	result := op.apply(clitest.ExitOK, "elect run --leader 3 --topic t")

	checkPlanExpects(t, result.Plan, "broker 1: 2 -> 0 leaders among the chosen partitions")
	cluster.waitForLeaders(perBroker{broker1: 0, broker2: 0, broker3: 6})
}

func checkPlanExpects(t *testing.T, plan *clitest.PlanOutput, want string) {
	t.Helper()
	if !slices.Contains(plan.Expect, want) {
		t.Errorf("the plan expects %q, want the line %q", plan.Expect, want)
	}
}

func TestSavedOrderIsNotOverwritten(t *testing.T) {
	t.Parallel()
	_, op := startSkewedLab(t, 6)
	orderFile := tempPath(t, "order.json")
	op.apply(clitest.ExitOK, "elect drain --broker 1 --save "+orderFile)

	balance := op.apply(clitest.ExitError, "elect balance --save "+orderFile)
	checkContains(t, "the error", balance.Error, "does not overwrite it")

	// Even a drain with nothing to do refuses the old file, which a later restore would otherwise apply.
	op.apply(clitest.ExitOK, "elect run --leader 3 --topic t") // now broker 2 leads nothing
	needlessDrain := op.apply(clitest.ExitError, "elect drain --broker 2 --save "+orderFile)
	checkContains(t, "the error", needlessDrain.Error, "does not overwrite it")
}

func TestNeedlessDrainSavesEmptyOrder(t *testing.T) {
	t.Parallel()
	_, op := startSkewedLab(t, 6)
	orderFile := tempPath(t, "empty.json")
	op.apply(clitest.ExitOK, "elect drain --broker 2 --save "+orderFile) // broker 2 leads nothing

	result := op.apply(clitest.ExitOK, "elect restore "+orderFile)

	if got, want := result.Plan.Nothing, "no partition was reordered"; got != want {
		t.Errorf("restoring an empty order: got the explanation %q, want %q", got, want)
	}
}

func TestRestoreRefusesOrderOfAnotherCluster(t *testing.T) {
	t.Parallel()
	_, op := startSkewedLab(t, 6)
	foreignOrderFile := clitest.ProjectRoot + "internal/ops/order/testdata/format-1.json"
	const clusterIDInFile = "Ppe9KEmQX9qcLzd4XX9U1Q"

	result := op.apply(clitest.ExitError, "elect restore "+foreignOrderFile)

	checkContains(t, "the error", result.Error, "was saved on cluster "+clusterIDInFile)
}

func TestDrainDoesNotUndoAnotherDrain(t *testing.T) {
	t.Parallel()
	_, op := startSkewedLab(t, 12)
	op.apply(clitest.ExitOK, "elect drain --broker 1 --save "+tempPath(t, "order.json"))

	out := op.run("elect drain --broker 2 --dry-run")

	checkStdout(t, out, clitest.ExitOK, "-> 3")
	checkOmits(t, "the plan", out.Out, "2 -> 1")
}

func TestElectingOutOfSyncLeaderNeedsUncleanElection(t *testing.T) {
	t.Parallel()
	cluster, op := startSkewedLab(t, 1)
	const electBroker3 = "elect run --leader 3 --topic t --partition 0"
	const uncleanly = " --strategy unclean"

	// Broker 1 dies as the last ISR member, and only the others come back.
	cluster.killBroker(2)
	cluster.killBroker(3)
	cluster.killBroker(1)
	cluster.startBroker(2)
	cluster.startBroker(3)
	endpoint := cluster.Frame().View.Broker(2).Endpoints[0]
	viaBroker := fmt.Sprintf(" --bootstrap-server %s:%d", endpoint.Host, endpoint.Port)

	// The command must name the strategy. Accepting a loss doesn't choose it.
	for _, flags := range []string{"", " --accept-data-loss"} {
		result := op.apply(clitest.ExitError, electBroker3+viaBroker+flags)
		checkNotWritten(t, result)
		checkContains(t, "the error", result.Error, "needs --strategy unclean")
	}

	// An unclean election can't be requested through ZooKeeper.
	result := op.apply(clitest.ExitError, electBroker3+uncleanly+" --zookeeper-only")
	checkNotWritten(t, result)
	checkContains(t, "the error", result.Error, "needs a connection to the brokers", "--ask-brokers")

	// It loses records, so the operator must confirm it by typing the topic's name, t, and not just "y".
	line := electBroker3 + uncleanly
	out := op.runAndType(line, "y\n")
	checkStdout(t, out, clitest.ExitError, "then ElectLeaders UNCLEAN of 1 partition", "records will be LOST: t-0")
	checkContains(t, "stderr", out.Err, "you did not type t")

	// With the --yes that apply adds, it goes ahead, and the audit log records both replica orders.
	op.apply(clitest.ExitOK, line)
	cluster.waitForLeaders(perBroker{broker1: 0, broker2: 0, broker3: 1})
	auditLog := string(clitest.MustReadFile(t, op.Log))
	checkContains(t, "the audit log", auditLog, `t-0: replicas 1,2,3 -\u003e 3,1,2`) // "->" in JSON
}
