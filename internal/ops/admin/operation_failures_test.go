package admin

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests make each stage of Operation.Run fail, and check what the operator is told. An
// UnknownError means that kstate can't tell the outcome, or lacks permission. The operations run on an
// embedded ZooKeeper without a controller; see prepareOperation in server_test.go.

// pausedEngine is a controller that hasn't yet handled the death of a broker.
type pausedEngine struct{ Engine }

func (pausedEngine) Settings() *config.Broker               { return nil }
func (pausedEngine) Urgent(context.Context) (string, error) { return "broker 2 has died", nil }

func TestRunReportsFailuresAroundWrite(t *testing.T) {
	marker := model.DeleteTopicPath("t")
	errNoTerminal := errors.New("the terminal is closed")
	tests := []struct {
		name        string
		injectFault func(op *testOperation)
		wantErr     string
		wantUnknown bool
		wantMarker  bool
	}{
		{
			name: "plan cannot be shown",
			injectFault: func(op *testOperation) {
				op.options.Show = func(*model.Plan) error { return errNoTerminal }
			},
			wantErr: errNoTerminal.Error(),
		},
		{
			name: "confirmation cannot be read",
			injectFault: func(op *testOperation) {
				op.options.Ask = func(word string) (string, error) { return word, errNoTerminal }
			},
			wantErr: errNoTerminal.Error(),
		},
		{
			name: "audit log cannot be opened",
			injectFault: func(op *testOperation) {
				op.operation.admin.Audit = nil
				op.options.AuditLog = filepath.Join(op.auditPath, "below-a-file")
			},
			wantErr: "--audit-log",
		},
		{
			name: "operator interrupts the recheck",
			injectFault: func(op *testOperation) {
				op.operation.admin.Saved = testCluster().Snapshot() // so that no read fails
				op.operation.planFunc = func(p *Planner) (*Plan, error) {
					op.interrupt()
					return p.DeleteTopic("t")
				}
			},
			wantErr: "could not be checked again",
		},
		{
			name:        "kstate's own controller has urgent work",
			injectFault: func(op *testOperation) { op.operation.admin.Engine = pausedEngine{} },
			wantErr:     "let it continue first",
		},
		{
			name:        "write is not allowed",
			injectFault: func(op *testOperation) { op.rejectWrites(server.NoAuth) },
			wantErr:     "NOAUTH",
			wantUnknown: true,
		},
		{
			name: "response is lost and the marker is gone",
			injectFault: func(op *testOperation) {
				op.cutNextWrite(server.CutAfter)
				op.afterCut(deleteOp(marker))
			},
			wantErr:     "the cluster does not show whether",
			wantUnknown: true,
		},
		{
			name: "outcome cannot be recorded",
			injectFault: func(op *testOperation) {
				op.beforeEachWrite(func() server.Verdict {
					op.audit.Close()
					return server.Verdict{}
				})
			},
			wantErr:    "could not be recorded",
			wantMarker: true,
		},
		{
			name: "timeout cannot be recorded",
			injectFault: func(op *testOperation) {
				op.options.Timeout = time.Nanosecond
				op.options.Wrote = func() { op.audit.Close() }
			},
			wantErr:     "audit log",
			wantUnknown: true,
			wantMarker:  true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			op := prepareOperation(t, testCluster(), planDeletion("t"))
			tt.injectFault(op)

			err := op.run()

			if tt.wantUnknown {
				checkUnknownError(t, err, tt.wantErr)
			} else {
				checkError(t, err, tt.wantErr)
			}
			op.checkExists(marker, tt.wantMarker)
		})
	}
}

func TestRunReportsFailuresAroundRequest(t *testing.T) {
	tests := []struct {
		name             string
		closeAuditBefore bool      // before the request is sent
		closeAuditDuring bool      // while the request is in flight
		requestErr       error     // the failure of the whole request
		rejection        *Progress // the partitions that the controller rejects
		wantErr          string
		wantUnknown      bool
	}{
		{
			name:             "intent cannot be recorded",
			closeAuditBefore: true,
			wantErr:          "nothing was sent",
		},
		{
			name:             "outcome cannot be recorded",
			closeAuditDuring: true,
			wantErr:          "the request was sent, but",
		},
		{
			name:        "no response",
			requestErr:  errors.New("timed out"),
			wantErr:     "timed out",
			wantUnknown: true,
		},
		{
			name:        "request is not allowed",
			requestErr:  &client.Refusal{Code: model.ErrClusterAuthorizationFailed},
			wantErr:     "permission denied",
			wantUnknown: true,
		},
		{
			name:       "request is rejected",
			requestErr: &client.Refusal{Code: model.ErrNotController},
			wantErr:    "NOT_CONTROLLER",
		},
		{
			name:      "one partition is rejected",
			rejection: &Progress{Text: "1 of 2 refused"},
			wantErr:   "1 of 2 refused",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			op := prepareOperation(t, testCluster(), planReassignment(moveTo("u-0", 1)))
			if tt.closeAuditBefore {
				op.audit.Close()
			}
			sent := false
			op.operation.callController = func(context.Context) (string, error) {
				sent = true
				if tt.closeAuditDuring {
					op.audit.Close()
				}
				return "", tt.requestErr
			}
			op.operation.rejection = func() *Progress { return tt.rejection }

			err := op.run()

			if tt.wantUnknown {
				checkUnknownError(t, err, tt.wantErr)
			} else {
				checkError(t, err, tt.wantErr)
			}
			if want := !tt.closeAuditBefore; sent != want {
				t.Errorf("request sent = %t, want %t", sent, want)
			}
		})
	}
}

// A drain must save the previous replica order before its first write, but a dry run must not.
func TestDrainWritesNothingIfOrderCannotBeSaved(t *testing.T) {
	useTempStateDir(t)
	op := prepareOperation(t, testCluster(), planDrain(2, byZnode))
	orderFile := op.operation.Plan().OrderFile

	op.options.DryRun = true
	if err := op.run(); err != nil {
		t.Fatal(err)
	}

	// A directory in the file's place makes saving fail. It can't be created if the dry run has saved.
	if err := os.MkdirAll(orderFile, 0o700); err != nil {
		t.Fatalf("the dry run has created the order file: %v", err)
	}
	op.options.Timeout = time.Millisecond
	_, err := op.operation.newRun(t.Context(), op.options).run()

	checkError(t, err, "nothing was written because the previous order could not be saved")
	op.checkExists(model.ReassignPartitionsPath, false)
	op.checkExists(model.PreferredReplicaElectionPath, false)
}
