package lab_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
)

// These tests cover the commands that move leaders by reordering replicas: elect drain, balance, restore
// and run --leader. startSkewedLab has one topic, t, whose partitions are all on brokers 1,2,3 and led
// by broker 1. perBroker{0, 3, 3} means no partitions for broker 1, and three each for brokers 2 and 3.

func TestDrainRestoreAndBalance(t *testing.T) {
	t.Parallel()
	const partitions = 6
	cluster, op := startSkewedLab(t, partitions)
	orderFile := tempPath(t, "order.json")

	// A drain moves the broker to the end of each replica list, and saves the old order.
	result := op.apply(clitest.ExitOK, "elect drain --broker 1 --batch-size 4 --pause 0 --save "+orderFile)
	if len(result.Partitions) != partitions {
		t.Fatalf("the drain reports %d partitions, want %d", len(result.Partitions), partitions)
	}
	t0 := result.Partitions["t-0"]
	if t0.Replicas[0] != *t0.Leader || t0.Replicas[2] != 1 {
		t.Errorf("t-0 has the replicas %v and leader %d, want the leader first and broker 1 last", t0.Replicas, *t0.Leader)
	}
	if result.OrderFile != orderFile {
		t.Errorf("got order file %q, want %q", result.OrderFile, orderFile)
	}
	op.checkAuditRecords(9) // an intent and an outcome for each of four steps, and the end
	cluster.waitForLeaders(perBroker{0, 3, 3})

	// Another command must not overwrite the saved order.
	result = op.apply(clitest.ExitError, "elect balance --save "+orderFile)
	checkContains(t, "the error", result.Error, "does not overwrite it")

	// While the broker is down, only the order can be restored.
	cluster.killBroker(1)
	result = op.apply(clitest.ExitFound, "elect restore "+orderFile)
	checkContains(t, "the error", result.Error, "broker 1 is down")
	cluster.waitForLeadersAndPreferred(perBroker{0, 3, 3}, perBroker{6, 0, 0})

	// Once it is back in sync, so can its leaderships.
	cluster.startBroker(1)
	cluster.Await("broker 1 is in sync", func(f *model.Frame) bool {
		for _, partition := range f.View.Topic("t").Partitions() {
			if partition.IsUnderReplicated() {
				return false
			}
		}
		return true
	})
	op.apply(clitest.ExitOK, "elect restore "+orderFile)
	cluster.waitForLeaders(perBroker{6, 0, 0})

	// The plan of a balance counts all partitions.
	result = op.apply(clitest.ExitOK, "elect balance --save "+tempPath(t, "balance.json"))
	checkPlanExpects(t, result.Plan, "broker 1: 6 -> 2 leaders")
	cluster.waitForLeaders(perBroker{2, 2, 2})

	// The plan for a named leader says that it counts only the chosen ones, so it doesn't read like a drain.
	result = op.apply(clitest.ExitOK, "elect run --leader 3 --topic t")
	checkPlanExpects(t, result.Plan, "broker 1: 2 -> 0 leaders among the chosen partitions")
	cluster.waitForLeaders(perBroker{0, 0, 6})

	// Even a drain with nothing to do refuses an old file, which a later restore would otherwise apply.
	op.apply(clitest.ExitError, "elect drain --broker 2 --save "+orderFile)
	emptyOrderFile := tempPath(t, "empty.json")
	op.apply(clitest.ExitOK, "elect drain --broker 2 --save "+emptyOrderFile)
	result = op.apply(clitest.ExitOK, "elect restore "+emptyOrderFile)
	if got, want := result.Plan.Nothing, "no partition was reordered"; got != want {
		t.Errorf("restoring an empty order: got the explanation %q, want %q", got, want)
	}

	// Another cluster's file is refused.
	result = op.apply(clitest.ExitError, "elect restore "+clitest.ProjectRoot+"internal/ops/order/testdata/format-1.json")
	checkContains(t, "the error", result.Error, "was saved on cluster Ppe9KEmQX9qcLzd4XX9U1Q")
}

func checkPlanExpects(t *testing.T, plan *clitest.PlanOutput, want string) {
	t.Helper()
	if !slices.Contains(plan.Expect, want) {
		t.Errorf("the plan expects %q, want the line %q", plan.Expect, want)
	}
}

func TestDrainWarnsIfItWouldUndoAnotherDrain(t *testing.T) {
	t.Parallel()
	_, op := startSkewedLab(t, 12)
	op.apply(clitest.ExitOK, "elect drain --broker 1 --save "+tempPath(t, "order.json"))

	out := op.run("elect drain --broker 2 --dry-run")

	checkStdout(t, out, clitest.ExitOK, "drain them together: --broker 1,2")
}

func TestElectingOutOfSyncLeaderNeedsUncleanElection(t *testing.T) {
	t.Parallel()
	cluster, op := startSkewedLab(t, 1)
	const electBroker3 = "elect run --leader 3 --topic t --partition 0"

	// Broker 1 dies as the last ISR member, and only the others come back.
	cluster.killBroker(2)
	cluster.killBroker(3)
	cluster.killBroker(1)
	cluster.startBroker(2)
	cluster.startBroker(3)

	// An unclean election can't be requested through ZooKeeper.
	result := op.apply(clitest.ExitError, electBroker3)
	checkNotWritten(t, result)
	checkContains(t, "the error", result.Error, "pass --bootstrap-server")

	// It loses records, so "y" isn't enough to confirm it.
	endpoint := cluster.Frame().View.Broker(2).Endpoints[0]
	line := fmt.Sprintf("%s --bootstrap-server %s:%d", electBroker3, endpoint.Host, endpoint.Port)
	out := op.runAndType(line, "y\n")
	checkStdout(t, out, clitest.ExitError, "then ElectLeaders UNCLEAN of 1 partition", "records will be LOST: t-0")
	checkContains(t, "stderr", out.Err, "you did not type t")

	// With --yes it goes ahead, and the audit log records both replica orders.
	op.apply(clitest.ExitOK, line)
	cluster.waitForLeaders(perBroker{0, 0, 1})
	checkContains(t, "the audit log", string(clitest.MustReadFile(t, op.Log)), `t-0: replicas 1,2,3 -\u003e 3,1,2`)
}
