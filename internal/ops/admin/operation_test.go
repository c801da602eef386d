package admin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// Before an Operation writes, it rechecks: it makes its plan again, in case the cluster has changed. It
// then leaves up to three records in the audit log: its intent, the outcome of the write, and the end of
// the change. These tests cover both. An operationRig (see server_test.go) runs on a ZooKeeper without a
// controller, which holds testCluster (see cluster_test.go).

func TestRunRechecksUnlessPlanIsFreshAndUnprompted(t *testing.T) {
	fresh := time.Now().Add(time.Hour) // a plan from the future stays fresh on a slow machine
	old := time.Now().Add(-time.Hour)
	confirm := func(word string) (string, error) { return word, nil }

	// Any recheck fails, so Run's error shows whether there was one.
	failToPlanAgain := func(*Planner) (*Plan, error) { return nil, context.DeadlineExceeded }

	tests := []struct {
		name        string
		plannedAt   time.Time
		prompt      func(string) (string, error)
		wantRecheck bool
	}{
		{name: "fresh plan without a prompt", plannedAt: fresh, wantRecheck: false},
		{name: "fresh plan with a prompt", plannedAt: fresh, prompt: confirm, wantRecheck: true},
		{name: "old plan without a prompt", plannedAt: old, wantRecheck: true},
		{name: "old plan with a prompt", plannedAt: old, prompt: confirm, wantRecheck: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			zk := startServer(t, testCluster())
			operation := &Operation{
				admin:     &Administrator{Ctx: t.Context(), Conn: zk.conn, Planner: zk.planner, Audit: zk.audit},
				plan:      zk.mustPlan(planCreation(command.CreateTopic{Topic: "new", Assignment: [][]int32{{1}}})),
				plannedAt: tt.plannedAt,
				planFunc:  failToPlanAgain,
			}
			options := confirmingOptions()
			options.Ask = tt.prompt

			_, err := operation.Run(options)

			rechecked := strings.Contains(fmt.Sprint(err), "could not be checked again")
			if rechecked != tt.wantRecheck {
				t.Errorf("got the error %v, want a failed recheck: %t", err, tt.wantRecheck)
			}
			wantWritten := !tt.wantRecheck
			zk.checkExists(znode.TopicPath("new"), wantWritten)
		})
	}
}

func TestRecheckAcceptsHarmlessChange(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planReassignment(moveTo("u-0", 1)))
	rig.touch(znode.TopicPath("u"))

	if err := rig.run(); err != nil {
		t.Fatal(err)
	}

	rig.checkExists(znode.ReassignPartitionsPath, true)
}

func TestRecheckStopsFailoverThatWouldNowChangeLeader(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planControllerMove)
	rig.apply(setOp(stateOfT0, partitionState(model.NoLeader, "1,2"))) // a new controller would elect a leader

	err := rig.run()

	checkError(t, err, "for t-0 you confirmed no change")
}

// Without a sync, a ZooKeeper server that lags responds with stale data.
func TestPlansAndBatchStepsBeginWithSync(t *testing.T) {
	t.Run("a batch step syncs", func(t *testing.T) {
		rig := prepareOperation(t, testCluster(), planElection("t"))
		run := rig.newBatchRun()
		syncsBefore := rig.syncs.Load()

		step := run.newStepDraft()

		if err := step.failure(); err != nil {
			t.Fatal(err)
		}
		if rig.syncs.Load() == syncsBefore {
			t.Error("got no sync before a batch step, want at least one")
		}
	})

	t.Run("nothing is planned if the sync fails", func(t *testing.T) {
		rig := prepareOperation(t, testCluster(), planElection("t"))
		rig.conn.Close()
		rig.interrupt() // otherwise the sync would be retried

		_, err := rig.admin.Prepare(func(*Planner) (*Plan, error) {
			return nil, errors.New("planned without a sync")
		})

		// An UnknownError says that kstate couldn't find out, as opposed to a refusal.
		checkUnknownError(t, err, context.Canceled.Error())
	})
}

func TestDryRunConnectionCannotWrite(t *testing.T) {
	const dryRun = true
	zk := startServer(t, testCluster())
	admin := &Administrator{Ctx: t.Context()}
	if err := admin.Connect(zkwatch.Options{Servers: zk.conn.Address().String()}, Settings{}, dryRun); err != nil {
		t.Fatal(err)
	}
	defer admin.Close()

	const noTimeout = 0
	err := Execute(t.Context(), admin.Conn, zk.mustPlan(planDeletion("t")), zk.audit, noTimeout)

	checkError(t, err, "write gate: read-only")
}

// The dashboard uses Write and Poll instead of Run. Closing afterwards must not record a second end.
func TestPollRecordsEndOfChangeOnce(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planDeletion("t"))
	if _, err := rig.operation.Write(); err != nil {
		t.Fatal(err)
	}
	deleted := clusterOf(testCluster(znodes{
		"/brokers/topics/t": absent,
		"/config/topics/t":  absent,
		stateOfT0:           absent,
		stateOfT1:           absent,
	}))

	pollUntilDone(rig.operation, deleted)
	rig.admin.Close()

	rig.checkAuditStages("intent", "outcome", "end")
	if got := rig.lastAuditOutcome(); !strings.HasPrefix(got, "done") {
		t.Errorf("recorded the end %q, want done", got)
	}
}

// pollUntilDone polls once a simulated minute, until the operation reports that its change is over.
func pollUntilDone(operation *Operation, cluster *state.Cluster) {
	for now := time.Now(); ; now = now.Add(time.Minute) {
		if _, _, done := operation.Poll(cluster, now); done {
			return
		}
	}
}

// The znodes may suggest other blockers than the controller really has. The dashboard's findings know
// better, so Poll leaves the explanation to them.
func TestPollDoesNotNameBlockersOfDeletion(t *testing.T) {
	// The deletion of t has been written, and is waiting for broker 1.
	operation := &Operation{
		admin:    &Administrator{},
		plan:     &Plan{Plan: command.Plan{Erases: true}},
		follower: &deletionFollower{topic: "t", czxid: testCzxid},
	}
	blocked := clusterOf(testCluster(markedForDeletion("t"), brokerDown(1)))

	stage, line, done := operation.Poll(blocked, time.Now())

	if stage != "waiting" || done {
		t.Errorf("got %q and done = %t, want waiting and not done", stage, done)
	}
	checkOmits(t, "status line", line.Text, "broker 1")
}

func TestCloseRecordsUnfinishedChange(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planDeletion("t"))
	if _, err := rig.operation.Write(); err != nil {
		t.Fatal(err)
	}

	rig.admin.Close()

	rig.checkAuditStages("intent", "outcome", "end")
	checkContains(t, "recorded end", rig.lastAuditOutcome(), "the request remains in effect")
}

func TestCloseRecordsWriteWithUnknownOutcome(t *testing.T) {
	rig := prepareOperation(t, testCluster(), planDeletion("t"))
	received := make(chan struct{})
	rig.beforeEachWrite(func() server.Verdict {
		close(received)
		return server.Verdict{DropReply: true}
	})
	go rig.operation.Write() // it waits for a response that never comes
	<-received

	rig.admin.Close()

	rig.checkAuditStages("intent", "outcome")
	checkContains(t, "recorded outcome", rig.lastAuditOutcome(), "can't tell")
}
