package lab_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// An operator who interrupts a command may run it again while the cluster is still working on the
// first request. The second run must neither report the change as done nor write it again.
//
// Unclean elections and cancelled reassignments aren't covered: the controller responds to those
// requests only when it is done, so they leave no unfinished work.

// A repeatCase is a command on a lab with three brokers and a topic t, whose two partitions are on
// brokers 1 and 2.
type repeatCase struct {
	line  string
	setup string // a command to run first

	broker2Down   bool // from before the setup command
	withOrderFile bool // both commands take a file for the replica order as their last argument

	// The change is held up by pausing the controller or, if this is set, by making broker 3 lag.
	laggingFollower bool

	wantSecondRun int // follows or refuses

	// If wantFinal is set, a third run must succeed once the change is no longer held up, and leave t-0 so.
	wantFinal *placement
}

// The exit codes of a second run.
const (
	follows = clitest.ExitUnknown // it waits for the unfinished change, and times out
	refuses = clitest.ExitError
)

type placement struct {
	replicas []int32
	leader   int32
}

var repeatCases = []repeatCase{
	{
		line:            "reassign --replace-broker 1 --topic t",
		laggingFollower: true,
		wantSecondRun:   follows,
		wantFinal:       &placement{replicas: []int32{3, 2}, leader: 3},
	},
	{
		line:            "reassign --replication-factor 3 --topic t",
		laggingFollower: true,
		wantSecondRun:   follows,
		wantFinal:       &placement{replicas: []int32{1, 2, 3}, leader: 1},
	},
}

var thoroughRepeatCases = []repeatCase{
	{
		line:          "reassign --replace-broker 1 --topic t",
		wantSecondRun: follows,
		wantFinal:     &placement{replicas: []int32{3, 2}, leader: 3},
	},
	{
		line:          "reassign --replication-factor 3 --topic t",
		wantSecondRun: follows,
		wantFinal:     &placement{replicas: []int32{1, 2, 3}, leader: 1},
	},
	{
		line:            "reassign --topic t --partition 0 --replicas 1,3",
		laggingFollower: true,
		wantSecondRun:   follows,
		wantFinal:       &placement{replicas: []int32{1, 3}, leader: 1},
	},
	{
		line:          "reassign --topic t --partition 0 --replicas 2,1",
		wantSecondRun: follows,
		wantFinal:     &placement{replicas: []int32{2, 1}, leader: 1},
	},
	{line: "topics create new --replica-assignment 1:2", wantSecondRun: refuses},
	{line: "topics alter t --partitions 3", wantSecondRun: refuses},
	{line: "topics delete t", wantSecondRun: refuses},
	{
		line:          "topics delete t --cancel",
		setup:         "topics delete t --timeout 0",
		broker2Down:   true, // keeps the deletion pending, so that there is something to cancel
		wantSecondRun: refuses,
	},
	{line: "controller move", wantSecondRun: refuses},
	{
		line:          "elect run --topic t",
		setup:         "reassign --topic t --partition 0 --replicas 2,1",
		wantSecondRun: refuses,
		wantFinal:     &placement{replicas: []int32{2, 1}, leader: 2},
	},
	{
		line:          "elect run --topic t --leader 2",
		wantSecondRun: refuses,
		wantFinal:     &placement{replicas: []int32{2, 1}, leader: 2},
	},
	{
		line:          "elect drain --topic t --broker 1",
		wantSecondRun: refuses,
		wantFinal:     &placement{replicas: []int32{2, 1}, leader: 2},
	},
	{line: "elect balance --topic t", wantSecondRun: refuses},
	{
		line:          "elect restore",
		setup:         "elect drain --topic t --broker 1 --save",
		withOrderFile: true,
		wantSecondRun: refuses,
		wantFinal:     &placement{replicas: []int32{1, 2}, leader: 1},
	},
}

func TestRepeatedChangeIsNotReportedDone(t *testing.T) {
	t.Parallel()
	tests := repeatCases
	if rounds.Thorough() {
		tests = append(tests, thoroughRepeatCases...)
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			t.Parallel()
			testRepeatedChange(t, tt)
		})
	}
}

func testRepeatedChange(t *testing.T, tt repeatCase) {
	cluster := startLab(t)
	op := newOperator(t, cluster.addr())
	t0 := model.TP("t", 0)
	var lastArg string
	if tt.withOrderFile {
		lastArg = " " + tempPath(t, "order.json")
	}
	line := tt.line + lastArg

	op.apply(clitest.ExitOK, "topics create t --replica-assignment 1:2,1:2")
	cluster.AwaitSettled()
	if tt.broker2Down {
		cluster.killBroker(2)
	}
	if tt.setup != "" {
		op.apply(clitest.ExitOK, tt.setup+lastArg)
		cluster.AwaitSettled()
	}

	// The first run writes the change, which can't complete.
	if tt.laggingFollower {
		cluster.broker(3).SetBehavior(clitest.Lagging)
		interruptAfterWrite(t, op, line)
		cluster.Await("t-0 is being reassigned", func(f *model.Frame) bool {
			return f.View.IsBeingReassigned(t0) && labtest.Idle(f)
		})
	} else {
		cluster.Pause()
		interruptAfterWrite(t, op, line)
	}

	// The second run finds it unfinished.
	mustFindUnfinished(t, op, line, tt.wantSecondRun)
	if tt.wantSecondRun == follows {
		result := op.apply(clitest.ExitOK, line+" --timeout 0")
		checkNotWritten(t, result)
		if got := result.Plan.Verdict; got != "in-progress" {
			t.Errorf("with --timeout 0: got verdict %q, want in-progress", got)
		}
	}
	if tt.wantFinal == nil {
		return
	}

	// The third run succeeds once the cluster can make progress.
	cluster.broker(3).SetBehavior(broker.Behavior{})
	cluster.Continue()
	if tt.wantSecondRun == refuses {
		wait.For(t, "the end of the first request", func() bool {
			return op.run(line+" --dry-run").Code == clitest.ExitOK
		})
	}
	op.apply(clitest.ExitOK, line)

	_, snap := op.export()
	partition := state.ClusterOf(snap).View().Partition(t0)
	if got, want := partition.Assignment.Replicas, tt.wantFinal.replicas; !slices.Equal(got, want) {
		t.Errorf("after a successful run, t-0 has replicas %v, want %v", got, want)
	}
	if got, want := partition.Leader(), tt.wantFinal.leader; got != want {
		t.Errorf("after a successful run, t-0 has leader %d, want %d", got, want)
	}
}

func TestRepeatedMigrateBackIsNotReportedDone(t *testing.T) {
	t.Parallel()
	// No broker runs here, so none becomes the controller, and the rollback stays unfinished.
	tree := labtest.LoadTree(t, clitest.MigrationTrees+"two-after-rollback.json")
	op := newOperator(t, clitest.Serve(t, tree)+tree.Chroot)

	interruptAfterWrite(t, op, "migrate back")
	mustFindUnfinished(t, op, "migrate back", follows)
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

// mustFindUnfinished repeats a command, as a dry run and then for real. Neither run may claim that
// there is nothing to do, or write anything.
func mustFindUnfinished(t *testing.T, op operator, line string, wantCode int) {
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
