package admin

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// Operation.Run shows a plan, has it confirmed, checks it again, and carries it out. It records its intent
// in the audit log before the change, and the outcome after it. These tests make each stage fail, and
// check what the operator is told. An UnknownError means that kstate can't tell the outcome, or lacks
// permission. An operationRig (see server_test.go) runs on a ZooKeeper without a controller.

// pausedEngine is a controller that hasn't yet handled the death of a broker.
type pausedEngine struct{ Engine }

func (pausedEngine) Settings() *config.Broker               { return nil }
func (pausedEngine) Urgent(context.Context) (string, error) { return "broker 2 has died", nil }

// The faults that TestRunReportsFailuresAroundWrite injects.

var errNoTerminal = errors.New("the terminal is closed")

func failToShowPlan(rig *operationRig) {
	rig.options.Show = func(*command.Plan) error { return errNoTerminal }
}

func failToReadConfirmation(rig *operationRig) {
	rig.options.Ask = func(word string) (string, error) { return word, errNoTerminal }
}

func giveImpossibleAuditPath(rig *operationRig) {
	rig.admin.Audit = nil // so that Run has to open the log itself
	rig.options.AuditLog = filepath.Join(rig.auditPath, "below-a-file")
}

func interruptDuringRecheck(rig *operationRig) {
	// The recheck reads from a snapshot, so that the interrupt isn't noticed merely as a failed read.
	rig.admin.SavedSnapshot = testCluster().Snapshot()
	rig.operation.planFunc = func(p *Planner) (*Plan, error) { // the recheck plans the change again
		rig.interrupt()
		return p.DeleteTopic("t")
	}
}

func pauseOwnController(rig *operationRig) { rig.admin.Engine = pausedEngine{} }

func denyWrites(rig *operationRig) { rig.rejectWrites(server.NoAuth) }

func loseResponseAndRemoveMarker(rig *operationRig) {
	rig.loseNextResponse()
	rig.beforeReconnect(deleteOp(znode.DeleteTopicPath("t")))
}

func closeAuditDuringWrite(rig *operationRig) {
	rig.beforeEachWrite(func() server.Verdict {
		rig.audit.Close()
		return server.Verdict{} // let the write proceed
	})
}

func closeAuditAndTimeOutAfterWrite(rig *operationRig) {
	rig.options.Wrote = func() { rig.audit.Close() }
	rig.options.Timeout = time.Nanosecond
}

// The operation deletes topic t, which it does by creating a marker znode.
func TestRunReportsFailuresAroundWrite(t *testing.T) {
	marker := znode.DeleteTopicPath("t")
	tests := []struct {
		name        string
		injectFault func(rig *operationRig)
		wantErr     string
		wantUnknown bool // the error is an UnknownError
		wantMarker  bool // the marker exists afterwards
	}{
		{
			name:        "plan cannot be shown",
			injectFault: failToShowPlan,
			wantErr:     errNoTerminal.Error(),
		},
		{
			name:        "confirmation cannot be read",
			injectFault: failToReadConfirmation,
			wantErr:     errNoTerminal.Error(),
		},
		{
			name:        "audit log cannot be opened",
			injectFault: giveImpossibleAuditPath,
			wantErr:     "--audit-log",
		},
		{
			name:        "operator interrupts the recheck",
			injectFault: interruptDuringRecheck,
			wantErr:     "could not be checked again",
		},
		{
			name:        "kstate's own controller has urgent work",
			injectFault: pauseOwnController,
			wantErr:     "let it continue first",
		},
		{
			name:        "write is not allowed",
			injectFault: denyWrites,
			wantErr:     "NOAUTH",
			wantUnknown: true,
		},
		{
			name:        "response is lost and the marker is gone",
			injectFault: loseResponseAndRemoveMarker,
			wantErr:     "the cluster does not show whether",
			wantUnknown: true,
		},
		{
			name:        "outcome cannot be recorded",
			injectFault: closeAuditDuringWrite,
			wantErr:     "could not be recorded",
			wantMarker:  true,
		},
		{
			name:        "timeout cannot be recorded",
			injectFault: closeAuditAndTimeOutAfterWrite,
			wantErr:     "audit log",
			wantUnknown: true,
			wantMarker:  true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			rig := prepareOperation(t, testCluster(), planDeletion("t"))
			tt.injectFault(rig)

			err := rig.run()

			if tt.wantUnknown {
				checkUnknownError(t, err, tt.wantErr)
			} else {
				checkError(t, err, tt.wantErr)
			}
			rig.checkExists(marker, tt.wantMarker)
		})
	}
}

// A fakeController handles the request of an operation that doesn't write znodes.
type fakeController struct {
	err       error     // the failure of the whole request
	rejection *Progress // the partitions that it rejects
	onRequest func()    // if set, runs while the request is in flight
	received  bool
}

// prepareRequest prepares a reassignment that is sent to the controller.
func prepareRequest(t *testing.T, controller *fakeController) *operationRig {
	rig := prepareOperation(t, testCluster(), planReassignment(moveTo("u-0", 1)))
	rig.operation.callController = func(context.Context) (string, error) {
		controller.received = true
		if controller.onRequest != nil {
			controller.onRequest()
		}
		return "", controller.err
	}
	rig.operation.findRejection = func() *Progress { return controller.rejection }
	return rig
}

func TestRunReportsFailuresAroundRequest(t *testing.T) {
	tests := []struct {
		name        string
		controller  fakeController
		wantErr     string
		wantUnknown bool // the error is an UnknownError
	}{
		{
			name:        "no response",
			controller:  fakeController{err: errors.New("timed out")},
			wantErr:     "timed out",
			wantUnknown: true,
		},
		{
			name:        "request is not allowed",
			controller:  fakeController{err: &client.Refusal{Code: model.ErrClusterAuthorizationFailed}},
			wantErr:     "permission denied",
			wantUnknown: true,
		},
		{
			name:       "request is rejected",
			controller: fakeController{err: &client.Refusal{Code: model.ErrNotController}},
			wantErr:    "NOT_CONTROLLER",
		},
		{
			name:       "one partition is rejected",
			controller: fakeController{rejection: &Progress{Text: "1 of 2 refused"}},
			wantErr:    "1 of 2 refused",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			err := prepareRequest(t, &tt.controller).run()

			if tt.wantUnknown {
				checkUnknownError(t, err, tt.wantErr)
			} else {
				checkError(t, err, tt.wantErr)
			}
			if !tt.controller.received {
				t.Error("the request was not sent")
			}
		})
	}
}

func TestRequestIsNotSentIfIntentCannotBeRecorded(t *testing.T) {
	controller := &fakeController{}
	rig := prepareRequest(t, controller)
	rig.audit.Close()

	err := rig.run()

	checkError(t, err, "nothing was sent")
	if controller.received {
		t.Error("the request was sent")
	}
}

func TestRunSaysThatRequestWasSentIfOutcomeCannotBeRecorded(t *testing.T) {
	controller := &fakeController{}
	rig := prepareRequest(t, controller)
	controller.onRequest = func() { rig.audit.Close() }

	err := rig.run()

	checkError(t, err, "the request was sent, but its outcome could not be recorded")
	if !controller.received {
		t.Error("the request was not sent")
	}
}

// A drain saves the previous replica order to a file, so that it can be undone.
func TestDryRunOfDrainSavesNoOrder(t *testing.T) {
	useTempStateDir(t)
	rig := prepareOperation(t, testCluster(), planDrain(2, byZnode))
	rig.options.DryRun = true

	if err := rig.run(); err != nil {
		t.Fatal(err)
	}

	if _, err := os.Stat(rig.operation.Plan().OrderFile); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("looking for the order file: got the error %v, want ErrNotExist", err)
	}
	rig.checkExists(znode.ReassignPartitionsPath, false)
	rig.checkExists(znode.PreferredReplicaElectionPath, false)
}

func TestDrainWritesNothingIfOrderCannotBeSaved(t *testing.T) {
	useTempStateDir(t)
	rig := prepareOperation(t, testCluster(), planDrain(2, byZnode))
	rig.options.Timeout = time.Millisecond

	// A file in the directory's place makes saving fail.
	dir := filepath.Dir(rig.operation.Plan().OrderFile)
	if err := errors.Join(os.MkdirAll(filepath.Dir(dir), 0o700), os.WriteFile(dir, nil, 0o600)); err != nil {
		t.Fatal(err)
	}

	// Skip the confirmation and the recheck, and start with the first batch.
	batches := rig.operation.newBatchRun(t.Context(), rig.options)
	_, err := batches.run()

	checkError(t, err, "nothing was written because the previous order could not be saved")
	rig.checkExists(znode.ReassignPartitionsPath, false)
	rig.checkExists(znode.PreferredReplicaElectionPath, false)
}

func TestWrittenDespiteFailure(t *testing.T) {
	failWrite := func(injectFault func(*operationRig)) func(*testing.T) error {
		return func(t *testing.T) error {
			rig := prepareOperation(t, testCluster(), planDeletion("t"))
			injectFault(rig)
			return rig.run()
		}
	}
	failRequest := func(err error) func(*testing.T) error {
		return func(t *testing.T) error { return prepareRequest(t, &fakeController{err: err}).run() }
	}
	closeAuditDuringRequest := func(t *testing.T) error {
		controller := &fakeController{}
		rig := prepareRequest(t, controller)
		controller.onRequest = func() { rig.audit.Close() }
		return rig.run()
	}

	tests := []struct {
		name string
		run  func(*testing.T) error
		want state.Verdict
	}{
		{"write is denied", failWrite(denyWrites), state.No},
		{"response to the write is lost", failWrite(loseResponseAndRemoveMarker), state.Undecided},
		{"write is not recorded", failWrite(closeAuditDuringWrite), state.Yes},
		{"request is not sent", failRequest(errors.New("nothing was sent")), state.No},
		{"request is rejected", failRequest(&client.Refusal{Code: model.ErrNotController}), state.No},
		{"response to the request is lost", failRequest(client.ErrNoAnswer), state.Undecided},
		{"request is not recorded", closeAuditDuringRequest, state.Yes},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			err := tt.run(t)

			if got := WrittenDespite(err); got != tt.want {
				t.Errorf("WrittenDespite(%v) = %v, want %v", err, got, tt.want)
			}
		})
	}
}
