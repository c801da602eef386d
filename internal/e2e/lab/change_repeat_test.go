package lab_test

import (
	"testing"

	"kstate/internal/lab/broker"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/wait"
	"kstate/model"
	"kstate/model/frame"
)

// An operator who interrupts a command may run it again while the cluster is still working on the
// first request. The repeated command must neither report the change as done nor write it again: it
// either waits for the change or refuses to run. The repeatExpecting helpers (helpers_repeat_test.go)
// check that, with --dry-run and for real.
//
// Topic t starts with two partitions on brokers 1 and 2, led by broker 1. Broker 3 has no replica of it.
//
// Unclean elections and cancelled reassignments aren't covered: the controller responds to those
// requests only when it is done, so they leave no unfinished work.

type reassignmentCase struct {
	line   string
	wantT0 placement // once the reassignment has completed
}

// Here the reassignment can't complete because its new replica, on broker 3, doesn't catch up.
func TestRepeatedChangeIsNotReportedDone(t *testing.T) {
	t.Parallel()
	tests := []reassignmentCase{
		{"reassign --replace-broker 1 --topic t", placement{replicas: []int32{3, 2}, leader: 3}},
		{"reassign --replication-factor 3 --topic t", placement{replicas: []int32{1, 2, 3}, leader: 1}},
	}
	if rounds.Thorough() {
		tests = append(tests, reassignmentCase{
			"reassign --topic t --partition 0 --replicas 1,3", placement{replicas: []int32{1, 3}, leader: 1},
		})
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			t.Parallel()
			cluster, op := startLabWithTopicT(t)
			cluster.broker(3).SetBehavior(clitest.Lagging)
			interruptAfterWrite(t, op, tt.line)
			cluster.Await("t-0 is being reassigned", func(f *frame.Frame) bool {
				return f.View.IsBeingReassigned(model.TP("t", 0)) && labtest.Idle(f)
			})

			repeatExpectingWait(t, op, tt.line)
			checkInProgress(t, op.apply(clitest.ExitOK, tt.line+" --timeout 0"))

			cluster.broker(3).SetBehavior(broker.Behavior{}) // catch up
			op.apply(clitest.ExitOK, tt.line)
			checkPlacementOfT0(t, op, tt.wantT0)
		})
	}
}

func TestRepeatedReassignmentWaitsForPausedController(t *testing.T) {
	skipUnlessThorough(t)
	t.Parallel()
	tests := []reassignmentCase{
		{"reassign --replace-broker 1 --topic t", placement{replicas: []int32{3, 2}, leader: 3}},
		{"reassign --replication-factor 3 --topic t", placement{replicas: []int32{1, 2, 3}, leader: 1}},
		{"reassign --topic t --partition 0 --replicas 2,1", placement{replicas: []int32{2, 1}, leader: 1}},
	}
	for _, tt := range tests {
		t.Run(tt.line, func(t *testing.T) {
			t.Parallel()
			cluster, op := startLabWithTopicT(t)
			cluster.Pause()
			interruptAfterWrite(t, op, tt.line)

			repeatExpectingWait(t, op, tt.line)
			checkInProgress(t, op.apply(clitest.ExitOK, tt.line+" --timeout 0"))

			cluster.Continue()
			op.apply(clitest.ExitOK, tt.line)
			checkPlacementOfT0(t, op, tt.wantT0)
		})
	}
}

// checkInProgress checks that a command found its change already under way, and wrote nothing.
func checkInProgress(t *testing.T, result clitest.ChangeOutput) {
	t.Helper()
	checkNotWritten(t, result)
	if got := result.Plan.Verdict; got != "in-progress" {
		t.Errorf("got verdict %q, want in-progress", got)
	}
}

func TestRepeatedMigrateBackIsNotReportedDone(t *testing.T) {
	t.Parallel()
	// No broker runs here, so none becomes the controller, and the rollback stays unfinished.
	tree := labtest.LoadTree(t, clitest.MigrationTrees+"two-after-rollback.json")
	op := newOperator(t, clitest.Serve(t, tree)+tree.Chroot)
	interruptAfterWrite(t, op, "migrate back --accept-data-loss")

	repeatExpectingWait(t, op, "migrate back")
}

func TestRepeatedChangeIsRefusedWhileControllerIsPaused(t *testing.T) {
	skipUnlessThorough(t)
	t.Parallel()
	lines := []string{
		"topics create new --replica-assignment 1:2",
		"topics alter t --partitions 3",
		"topics delete t",
		"controller move",
		"elect balance --topic t",
	}
	for _, line := range lines {
		t.Run(line, func(t *testing.T) {
			t.Parallel()
			cluster, op := startLabWithTopicT(t)
			cluster.Pause()
			interruptAfterWrite(t, op, line)

			repeatExpectingRefusal(t, op, line)
		})
	}
}

func TestRepeatedCancellationOfDeletionIsRefused(t *testing.T) {
	skipUnlessThorough(t)
	t.Parallel()
	cluster, op := startLabWithTopicT(t)
	cluster.killBroker(2) // keeps the deletion pending, so that there is something to cancel
	op.apply(clitest.ExitOK, "topics delete t --timeout 0")
	cluster.AwaitSettled()
	cluster.Pause()
	interruptAfterWrite(t, op, "topics delete t --cancel --accept-data-loss")

	repeatExpectingRefusal(t, op, "topics delete t --cancel --accept-data-loss")
}

func TestRepeatedElectionIsRefusedUntilFirstRequestEnds(t *testing.T) {
	skipUnlessThorough(t)
	t.Parallel()
	orderFile := tempPath(t, "order.json")
	tests := []struct {
		name   string
		setup  string // optional; a command that gives the election something to do
		line   string
		wantT0 placement
	}{
		{
			name:   "preferred leader",
			setup:  "reassign --topic t --partition 0 --replicas 2,1",
			line:   "elect run --topic t",
			wantT0: placement{replicas: []int32{2, 1}, leader: 2},
		},
		{
			name:   "named leader",
			line:   "elect run --topic t --leader 2",
			wantT0: placement{replicas: []int32{2, 1}, leader: 2},
		},
		{
			name:   "drain",
			line:   "elect drain --topic t --broker 1",
			wantT0: placement{replicas: []int32{2, 1}, leader: 2},
		},
		{
			name:   "restore",
			setup:  "elect drain --topic t --broker 1 --save " + orderFile,
			line:   "elect restore " + orderFile,
			wantT0: placement{replicas: []int32{1, 2}, leader: 1},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			cluster, op := startLabWithTopicT(t)
			if tt.setup != "" {
				op.apply(clitest.ExitOK, tt.setup)
				cluster.AwaitSettled()
			}
			cluster.Pause()
			interruptAfterWrite(t, op, tt.line)

			repeatExpectingRefusal(t, op, tt.line)

			cluster.Continue()
			wait.For(t, "the end of the first request", func() bool {
				return op.run(tt.line+" --dry-run").Code == clitest.ExitOK
			})
			op.apply(clitest.ExitOK, tt.line)
			checkPlacementOfT0(t, op, tt.wantT0)
		})
	}
}
