package lab_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// These helpers interrupt and repeat commands for change_repeat_test.go.

func skipUnlessThorough(t *testing.T) {
	t.Helper()
	if !rounds.Thorough() {
		t.Skip("slow; set KSTATE_THOROUGH=1 to run it")
	}
}

// startLabWithTopicT starts a lab with three brokers, and creates the topic t, whose two partitions are
// on brokers 1 and 2.
func startLabWithTopicT(t *testing.T) (labCluster, operator) {
	t.Helper()
	cluster := startLab(t)
	op := newOperator(t, cluster.addr())
	op.apply(clitest.ExitOK, "topics create t --replica-assignment 1:2,1:2")
	cluster.AwaitSettled()
	return cluster, op
}

// interruptAfterWrite runs a command, and interrupts it as soon as it has written its change.
func interruptAfterWrite(t *testing.T, op operator, line string) {
	t.Helper()
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var stdout, stderr clitest.SharedText
	exited := make(chan int, 1)
	go func() {
		exited <- clitest.Execute(ctx, op.args(line+" --yes --timeout 2s"), strings.NewReader(""), &stdout, &stderr)
	}()

	wait.For(t, "the write of "+line, func() bool {
		return strings.Contains(stdout.String(), "\nwritten\n") || len(exited) > 0
	})
	interrupt()

	code := <-exited
	if code != clitest.ExitUnknown && code != clitest.ExitFound {
		t.Fatalf("interrupting %s: got exit code %d, want %d or %d; output:\n%s%s",
			line, code, clitest.ExitUnknown, clitest.ExitFound, &stdout, &stderr)
	}
}

// repeatExpectingWait repeats a command, which must wait for the unfinished change until it times out.
func repeatExpectingWait(t *testing.T, op operator, line string) {
	t.Helper()
	repeatUnfinished(t, op, line, clitest.ExitUnknown)
}

// repeatExpectingRefusal repeats a command, which must fail.
func repeatExpectingRefusal(t *testing.T, op operator, line string) {
	t.Helper()
	repeatUnfinished(t, op, line, clitest.ExitError)
}

// repeatUnfinished repeats a command, as a dry run and then for real. Neither run may claim that
// there is nothing to do, or write anything.
func repeatUnfinished(t *testing.T, op operator, line string, wantCode int) {
	t.Helper()
	records := op.AuditRecordCount()
	for _, flags := range []string{" --dry-run", " --yes --timeout 200ms"} {
		out := op.run(line + flags)
		checkExit(t, out, wantCode)
		checkOmits(t, "stdout", out.Out, "nothing to do")
		op.checkAuditRecords(records)
		if t.Failed() {
			t.Fatalf("the failing command was: %s%s", line, flags)
		}
	}
}

// A placement is a partition's replicas and leader.
type placement struct {
	replicas []int32
	leader   int32
}

// checkPlacementOfT0 compares partition t-0, as it is in ZooKeeper, with want.
func checkPlacementOfT0(t *testing.T, op operator, want placement) {
	t.Helper()
	_, snap := op.export()
	partition := state.ClusterOf(snap).View().Partition(model.TP("t", 0))
	if got := partition.Assignment.Replicas; !slices.Equal(got, want.replicas) {
		t.Errorf("after a successful run, t-0 has replicas %v, want %v", got, want.replicas)
	}
	if got := partition.Leader(); got != want.leader {
		t.Errorf("after a successful run, t-0 has leader %d, want %d", got, want.leader)
	}
}
