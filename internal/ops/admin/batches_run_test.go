package admin

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// kstate moves leaders in batches of partitions. A batch takes one or more steps, such as a reorder of
// replicas or an election. Each step is either a ZooKeeper write or a request to the controller.
// These tests cover how the steps are sent, on a ZooKeeper without a controller (see server_test.go).
// In testCluster, broker 2 leads both t-0 (replicas 1,2) and t-1 (replicas 2,3).

// KRaft takes over after the plan was made, so the step must be refused. That matters most for a request:
// unlike a ZooKeeper write, it has no later check that would stop it.
func TestRefusedStepSendsNoRequest(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planElection("t"))
	run := rig.newBatchRun()
	run.batches.via = byRequest // send the steps to the controller instead of writing znodes
	sendRequest := func() (string, error) {
		t.Error("the request was sent")
		return "sent", nil
	}
	rig.apply(setOp("/controller", kraftInCharge["/controller"]))

	err := run.sendStep(run.newStepDraft(), sendRequest)

	checkError(t, err, "KRaft controller 3000")
}

// If a run is abandoned, the operator is told that reordered replicas stay so, unless it only elects.
func TestRunKnowsWhetherItOnlyElects(t *testing.T) {
	election := prepareOperation(t, testCluster(), planElection("t")).newBatchRun()
	if !election.rollout.OnlyElects {
		t.Error("got OnlyElects = false for an election, want true")
	}

	drain := prepareOperation(t, testCluster(), planDrain(2, byZnode)).newBatchRun()
	if drain.rollout.OnlyElects {
		t.Error("got OnlyElects = true for a drain, want false")
	}
}

// Of these failures, only a changed topic makes kstate try again.
func TestBatchStepFailures(t *testing.T) {
	election := planElection("t")
	reorder := planReassignment(moveTo("t-0", 2, 1))
	tests := []struct {
		name         string
		change       PlanFunc
		beforeWrite  func(*testServer) // runs just before each of kstate's writes
		wantAttempts int
		wantErr      string
	}{
		{
			name:         "controller does nothing",
			change:       election,
			beforeWrite:  func(*testServer) {},
			wantAttempts: 1,
			wantErr:      "the controller has not finished",
		},
		{
			name:         "controller has changed",
			change:       election,
			beforeWrite:  func(zk *testServer) { zk.touch(znode.ControllerEpochPath) },
			wantAttempts: 1,
			wantErr:      "someone else changed it",
		},
		{
			name:         "topic keeps changing",
			change:       reorder,
			beforeWrite:  func(zk *testServer) { zk.touch(znode.TopicPath("t")) },
			wantAttempts: maxReorderAttempts,
			wantErr:      "someone else changed it",
		},
		{
			name:         "another reassignment comes first",
			change:       reorder,
			beforeWrite:  func(zk *testServer) { zk.store.Apply(noSession, createOp(znode.ReassignPartitionsPath)) },
			wantAttempts: 1,
			wantErr:      "someone else created it",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			rig := prepareOperation(t, testCluster(), tt.change)
			rig.options.Timeout = time.Millisecond // no controller runs, so waiting is pointless
			rig.beforeEachWrite(func() server.Verdict {
				tt.beforeWrite(rig.testServer)
				return server.Verdict{} // let the write proceed
			})

			err := rig.run()

			checkContains(t, "error", fmt.Sprint(err), tt.wantErr)
			if attempts := countAttempts(rig.testServer); attempts != tt.wantAttempts {
				t.Errorf("got %d attempts in the audit log, want %d", attempts, tt.wantAttempts)
			}
		})
	}
}

// countAttempts counts the writes that kstate has attempted. Before each, it records its intent in the audit log.
func countAttempts(zk *testServer) int {
	attempts := 0
	for _, record := range zk.auditRecords() {
		if record.Stage == "intent" {
			attempts++
		}
	}
	return attempts
}

// A reorder is retried if the version check of its topic fails. A lost connection is reported for the
// transaction's first operation, which is that check, and must not be mistaken for a changed topic.
func TestReorderWithLostResponseIsNotRetried(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planReassignment(moveTo("t-0", 2, 1)))
	rig.loseNextResponse()
	// The znode is gone by the time kstate looks, so it can't tell whether its write was applied.
	rig.beforeReconnect(deleteOp(znode.ReassignPartitionsPath))

	err := rig.run()

	checkUnknownError(t, err, "the cluster does not show whether")
	rig.checkExists(znode.ReassignPartitionsPath, false) // a retry would have created it again
}

// A fault makes the next write fail.
type fault func(*testServer, *Administrator)

// Once a run has written a step, its errors must not claim that nothing was written.
func TestFailedStepSaysWhetherEarlierStepsWereWritten(t *testing.T) {
	tests := []struct {
		name        string
		injectFault fault
	}{
		{"version conflict", func(zk *testServer, _ *Administrator) { zk.rejectWrites(model.CodeBadVersion) }},
		{"no permission", func(zk *testServer, _ *Administrator) { zk.rejectWrites(model.CodeNoAuth) }},
		{"invalid ACL", func(zk *testServer, _ *Administrator) { zk.rejectWrites(model.CodeInvalidACL) }},
		{"lost request", func(zk *testServer, _ *Administrator) { zk.cutNextWrite(server.CutBefore) }},
		{"closed audit log", func(zk *testServer, _ *Administrator) { zk.audit.Close() }},
		{"kstate's own controller forbids the write", func(_ *testServer, admin *Administrator) {
			admin.Engine = &recordingEngine{announceErr: errors.New("the pause ended")}
		}},
	}
	const (
		nothingWritten = "nothing was written"
		earlierWritten = "this step was not written, but the earlier ones were"
	)
	for _, tt := range tests {
		t.Run(tt.name+" at the first step", func(t *testing.T) {
			run, step := newRunWithFault(t, tt.injectFault)

			err := run.sendStep(step, noRequest)

			checkContains(t, "error", fmt.Sprint(err), nothingWritten)
			checkOmits(t, "error", fmt.Sprint(err), earlierWritten)
		})

		t.Run(tt.name+" at a later step", func(t *testing.T) {
			run, step := newRunWithFault(t, tt.injectFault)
			run.wrote = true // as if an earlier step had been written

			err := run.sendStep(step, noRequest)

			checkContains(t, "error", fmt.Sprint(err), earlierWritten)
			checkOmits(t, "error", fmt.Sprint(err), nothingWritten)
		})
	}
}

// noRequest is the second argument of sendStep for a step that is written to ZooKeeper.
var noRequest func() (string, error)

// newRunWithFault returns a run that writes to a new ZooKeeper, and a step that the fault will make fail.
// What the step writes doesn't matter.
func newRunWithFault(t *testing.T, injectFault fault) (run *batchRun, step *draft) {
	zk := startServer(t, testCluster())
	admin := &Administrator{Conn: zk.conn, Audit: zk.audit}
	run = &batchRun{batches: &batches{via: byZnode}, admin: admin, workCtx: t.Context()}
	step = &draft{planner: zk.planner, plan: zk.mustPlan(planDeletion("t"))}
	injectFault(zk, admin)
	return run, step
}
