package admin

import (
	"errors"
	"fmt"
	"reflect"
	"testing"
	"time"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover the steps of a batched election or reorder, on a ZooKeeper without a controller
// (see server_test.go). In testCluster, broker 2 leads both t-0 (replicas 1,2) and t-1 (replicas 2,3).

// Kafka's controller can elect a leader and still respond with REQUEST_TIMED_OUT, if its own metadata
// cache is late. So an election has succeeded if, and only if, ZooKeeper shows the new leader.
func TestStateZnodeDecidesElectionOutcome(t *testing.T) {
	view := clusterOf(testCluster(brokerDown(1))).View()
	tests := []struct {
		name      string
		partition model.TopicPartition
		response  model.KafkaError
		want      ElectionOutcome
	}{
		{
			name:      "not elected, no error in the response",
			partition: model.TP("t", 0),
			response:  model.ErrNone,
			want: ElectionOutcome{
				Leader: 2,
				ISR:    []int32{1, 2},
				Error:  "PREFERRED_LEADER_NOT_AVAILABLE",
				Why:    "broker 1 is down",
			},
		},
		{
			name:      "not elected, timed out",
			partition: model.TP("t", 0),
			response:  model.ErrRequestTimedOut,
			want: ElectionOutcome{
				Leader: 2,
				ISR:    []int32{1, 2},
				Error:  "REQUEST_TIMED_OUT",
				Why:    "broker 1 is down",
			},
		},
		{
			name:      "elected",
			partition: model.TP("t", 1),
			response:  model.ErrNone,
			want:      ElectionOutcome{Leader: 2, ISR: []int32{2, 3}},
		},
		{
			name:      "elected, but timed out",
			partition: model.TP("t", 1),
			response:  model.ErrRequestTimedOut,
			want: ElectionOutcome{
				Leader: 2,
				ISR:    []int32{2, 3},
				Why:    "according to the state znode; the controller did not respond in time",
			},
		},
		{
			name:      "topic deleted",
			partition: model.TP("x", 0),
			response:  model.ErrNone,
			want: ElectionOutcome{
				Leader: model.NoLeader,
				ISR:    []int32{},
				Error:  "UNKNOWN_TOPIC_OR_PARTITION",
				Why:    "deleted",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			run := &batchRun{
				rollout:         leaders.NewRollout("", nil),
				electionResults: map[model.TopicPartition]model.ElectionResult{tt.partition: {Error: tt.response}},
			}
			replicas := view.Assignment(tt.partition).Replicas
			election := &model.LeaderChange{
				TopicPartition: tt.partition,
				From:           replicas,
				To:             replicas,
				Election:       model.PreferredStrategy,
			}

			got := run.outcomeOf(view, election)

			tt.want.TopicPartition = tt.partition
			if !reflect.DeepEqual(got, tt.want) {
				t.Errorf("got %#v, want %#v", got, tt.want)
			}
		})
	}
}

// Kafka reports a failed unclean election with another error than a failed preferred election.
func TestFailedUncleanElectionHasNoEligibleLeaders(t *testing.T) {
	t0 := model.TP("t", 0)
	view := clusterOf(testCluster(brokerDown(1), brokerDown(2))).View()
	replicas := view.Assignment(t0).Replicas
	election := &model.LeaderChange{TopicPartition: t0, From: replicas, To: replicas, Election: model.OfflineUncleanStrategy}
	run := &batchRun{rollout: leaders.NewRollout("", nil)}

	got := run.outcomeOf(view, election)

	if want := "ELIGIBLE_LEADERS_NOT_AVAILABLE"; got.Error != want {
		t.Errorf("got error %q, want %q", got.Error, want)
	}
}

// Execute won't write a refused step. A request bypasses Execute, so it needs a check of its own.
func TestRefusedStepSendsNoRequest(t *testing.T) {
	op := prepareOperation(t, testCluster(), planElection("t"))
	run := op.newBatchRun()
	run.batches.via = byRequest
	op.apply(setOp("/controller", kraftInCharge["/controller"]))

	err := run.sendStep(run.newStep(), func() (string, error) {
		t.Error("the request was sent")
		return "sent", nil
	})

	checkError(t, err, "KRaft controller 3000")
}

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
			beforeWrite:  func(zk *testServer) { zk.touch(model.ControllerEpochPath) },
			wantAttempts: 1,
			wantErr:      "someone else changed it",
		},
		{
			name:         "topic keeps changing",
			change:       reorder,
			beforeWrite:  func(zk *testServer) { zk.touch(model.TopicPath("t")) },
			wantAttempts: reorderTries,
			wantErr:      "someone else changed it",
		},
		{
			name:         "another reassignment comes first",
			change:       reorder,
			beforeWrite:  func(zk *testServer) { zk.store.Apply(0, createOp(model.ReassignPartitionsPath)) },
			wantAttempts: 1,
			wantErr:      "someone else created it",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			op := prepareOperation(t, testCluster(), tt.change)
			op.options.Timeout = time.Millisecond
			op.beforeEachWrite(func() server.Verdict {
				tt.beforeWrite(op.testServer)
				return server.Verdict{}
			})

			err := op.run()

			checkContains(t, "error", fmt.Sprint(err), tt.wantErr)
			attempts := 0
			for _, record := range op.auditRecords() {
				if record.Stage == "intent" {
					attempts++
				}
			}
			if attempts != tt.wantAttempts {
				t.Errorf("got %d attempts in the audit log, want %d", attempts, tt.wantAttempts)
			}
		})
	}
}

// A reorder is retried if the version check of its topic fails. A lost connection is reported for the
// transaction's first operation, which is that check, and must not be mistaken for a changed topic.
func TestReorderWithLostResponseIsNotRetried(t *testing.T) {
	op := prepareOperation(t, testCluster(), planReassignment(moveTo("t-0", 2, 1)))
	op.cutNextWrite(server.CutAfter)
	op.beforeReconnect(deleteOp(model.ReassignPartitionsPath))

	err := op.run()

	checkUnknownError(t, err, "the cluster does not show whether")
	op.checkExists(model.ReassignPartitionsPath, false) // a retry would have created it again
}

// Once a run has written a step, its errors must not claim that nothing was written.
func TestFailedStepSaysWhetherEarlierStepsWereWritten(t *testing.T) {
	faults := map[string]func(*testServer, *Administrator){
		"version conflict": func(zk *testServer, _ *Administrator) { zk.rejectWrites(model.CodeBadVersion) },
		"no permission":    func(zk *testServer, _ *Administrator) { zk.rejectWrites(model.CodeNoAuth) },
		"invalid ACL":      func(zk *testServer, _ *Administrator) { zk.rejectWrites(model.CodeInvalidACL) },
		"lost request":     func(zk *testServer, _ *Administrator) { zk.cutNextWrite(server.CutBefore) },
		"closed audit log": func(zk *testServer, _ *Administrator) { zk.audit.Close() },
		"engine forbids the write": func(_ *testServer, admin *Administrator) {
			admin.Engine = &recordingEngine{announceErr: errors.New("the pause ended")}
		},
	}
	for name, injectFault := range faults {
		for _, wroteEarlier := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, wroteEarlier=%t", name, wroteEarlier), func(t *testing.T) {
				zk := startServer(t, testCluster())
				admin := &Administrator{Conn: zk.conn, Audit: zk.audit}
				run := &batchRun{batches: &batches{}, admin: admin, workCtx: t.Context(), wrote: wroteEarlier}
				step := &draft{planner: zk.planner, plan: zk.mustPlan(planDeletion("t"))}
				injectFault(zk, admin)

				message := fmt.Sprint(run.sendStep(step, nil))

				checkMentions(t, "error", message, "nothing was written", !wroteEarlier)
				checkMentions(t, "error", message, "this step was not written, but the earlier ones were", wroteEarlier)
			})
		}
	}
}
