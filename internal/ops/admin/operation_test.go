package admin

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// These tests cover an Operation from its recheck to its last audit record. They run on an embedded
// ZooKeeper without a controller (see server_test.go) that holds testCluster (see cluster_test.go).

func TestRunRechecksUnlessPlanIsFreshAndUnprompted(t *testing.T) {
	const (
		fresh = -time.Hour // a plan from the future stays fresh on a slow machine
		old   = time.Hour
	)
	confirm := func(word string) (string, error) { return word, nil }
	tests := []struct {
		name        string
		age         time.Duration
		prompt      func(string) (string, error)
		wantRecheck bool
	}{
		{"fresh plan without a prompt", fresh, nil, false},
		{"fresh plan with a prompt", fresh, confirm, true},
		{"old plan without a prompt", old, nil, true},
		{"old plan with a prompt", old, confirm, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			// The recheck fails, so that the error shows whether it has run.
			zk := startServer(t, testCluster())
			operation := &Operation{
				admin:     &Administrator{Ctx: t.Context(), Conn: zk.conn, Planner: zk.planner, Audit: zk.audit},
				plan:      zk.mustPlan(planCreation(model.CreateTopic{Topic: "new", Assignment: [][]int32{{1}}})),
				plannedAt: time.Now().Add(-tt.age),
				planFunc:  func(*Planner) (*Plan, error) { return nil, context.DeadlineExceeded },
			}

			_, err := operation.Run(RunOptions{
				Show:   func(*model.Plan) error { return nil },
				Ask:    tt.prompt,
				Wrote:  func() {},
				Report: func(Progress) {},
			})

			checkMentions(t, "error", fmt.Sprint(err), "could not be checked again", tt.wantRecheck)
			zk.checkExists(model.TopicPath("new"), !tt.wantRecheck)
		})
	}
}

func TestRecheckAcceptsHarmlessChange(t *testing.T) {
	op := prepareOperation(t, testCluster(), planReassignment(moveTo("u-0", 1)))
	op.touch(model.TopicPath("u"))

	if err := op.run(); err != nil {
		t.Fatal(err)
	}

	op.checkExists(model.ReassignPartitionsPath, true)
}

func TestRecheckStopsFailoverThatWouldNowChangeLeader(t *testing.T) {
	op := prepareOperation(t, testCluster(), planControllerMove)
	op.apply(setOp(stateOfT0, partitionState(model.NoLeader, "1,2")))

	checkError(t, op.run(), "for t-0 you confirmed no change")
}

// Without a sync, a ZooKeeper server that lags responds with stale data.
func TestPlansAndBatchStepsBeginWithSync(t *testing.T) {
	op := prepareOperation(t, testCluster(), planElection("t"))

	op.syncs.Store(0)
	if err := op.newBatchRun().newStep().failure(); err != nil {
		t.Fatal(err)
	}
	if op.syncs.Load() == 0 {
		t.Error("got no sync before a batch step, want at least one")
	}

	// If the sync fails, Prepare must not get as far as planning.
	op.conn.Close()
	op.interrupt() // otherwise the sync would be retried
	_, err := op.operation.admin.Prepare(func(*Planner) (*Plan, error) {
		return nil, errors.New("planned without a sync")
	})
	checkUnknownError(t, err, context.Canceled.Error())
}

func TestDryRunConnectionCannotWrite(t *testing.T) {
	const dryRun = true
	zk := startServer(t, testCluster())
	admin := &Administrator{Ctx: t.Context()}
	if err := admin.Connect(zkwatch.Options{Servers: zk.conn.Address().String()}, Settings{}, dryRun); err != nil {
		t.Fatal(err)
	}
	defer admin.Close()

	err := Execute(t.Context(), admin.Conn, zk.mustPlan(planDeletion("t")), zk.audit, 0)

	checkError(t, err, "write gate: read-only")
}

// The dashboard uses Write and Poll instead of Run. Closing afterwards must not record a second end.
func TestPollRecordsEndOfChangeOnce(t *testing.T) {
	op := prepareOperation(t, testCluster(), planDeletion("t"))
	if _, err := op.operation.Write(); err != nil {
		t.Fatal(err)
	}
	deleted := clusterOf(testCluster(znodes{
		"/brokers/topics/t": absent,
		"/config/topics/t":  absent,
		stateOfT0:           absent,
		stateOfT1:           absent,
	}))

	for now := time.Now(); ; now = now.Add(time.Minute) {
		if _, _, done := op.operation.Poll(deleted, now); done {
			break
		}
	}
	op.operation.admin.Close()

	if got := op.mustHaveAuditRecords(3)[2].Outcome; !strings.HasPrefix(got, "done") {
		t.Errorf("recorded the end %q, want done", got)
	}
}

// The znodes may suggest other blockers than the controller really has. The dashboard's findings know
// better, so Poll leaves the explanation to them.
func TestPollDoesNotNameBlockersOfDeletion(t *testing.T) {
	operation := &Operation{
		admin:    &Administrator{},
		plan:     &Plan{Plan: model.Plan{Erases: true}},
		follower: &deletionFollower{topic: "t", czxid: testCzxid},
	}
	blocked := clusterOf(testCluster(markedForDeletion("t"), brokerDown(1)))

	state, line, done := operation.Poll(blocked, time.Now())

	if state != "waiting" || done {
		t.Errorf("got state %q and done = %t, want waiting and not done", state, done)
	}
	checkOmits(t, "status line", line.Text, "broker 1")
}

func TestCloseRecordsUnfinishedChange(t *testing.T) {
	op := prepareOperation(t, testCluster(), planDeletion("t"))
	if _, err := op.operation.Write(); err != nil {
		t.Fatal(err)
	}

	op.operation.admin.Close()

	checkContains(t, "recorded end", op.mustHaveAuditRecords(3)[2].Outcome, "the request remains in effect")
}

func TestCloseRecordsWriteWithUnknownOutcome(t *testing.T) {
	op := prepareOperation(t, testCluster(), planDeletion("t"))
	received := make(chan struct{})
	op.beforeEachWrite(func() server.Verdict {
		close(received)
		return server.Verdict{DropReply: true}
	})
	go op.operation.Write()
	<-received

	op.operation.admin.Close()

	checkContains(t, "recorded outcome", op.mustHaveAuditRecords(2)[1].Outcome, "can't tell")
}
