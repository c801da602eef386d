package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// In control mode, the cluster's controller is kstate's own Engine. These tests cover how it and the
// operator's changes keep each other informed. For prepareOperation, see server_test.go.

// A recordingEngine remembers which znodes it has been told are the operator's.
type recordingEngine struct {
	Engine
	announceErr error // the result of AnnounceWrite
	mustStep    bool
	announced   []string
	stepped     []string
}

func (e *recordingEngine) AnnounceWrite(_ context.Context, created []string, _ time.Time) (bool, error) {
	if e.announceErr == nil {
		e.announced = created
	}
	return e.mustStep, e.announceErr
}

func (e *recordingEngine) RequestStepped(_ context.Context, topic string) error {
	e.stepped = append(e.stepped, topic)
	return nil
}

func (e *recordingEngine) RetractWrite([]string) { e.announced = nil }

// ZooKeeper doesn't show who has requested a deletion. The engine must take the marker for the
// operator's only if the operator's write has succeeded.
func TestEngineKnowsWhetherOperatorWroteMarker(t *testing.T) {
	marker := znode.DeleteTopicPath("t")
	tests := []struct {
		name          string
		announceErr   error
		earlierWrites []server.Op
		wantMarker    bool
		wantWritten   bool // by the operator
	}{
		{name: "write succeeds", wantMarker: true, wantWritten: true},
		{name: "engine forbids the write", announceErr: errors.New("the pause ended")},
		{name: "another client creates the marker first", earlierWrites: []server.Op{createOp(marker)}, wantMarker: true},
		{name: "controller epoch changes first", earlierWrites: []server.Op{setOp(znode.ControllerEpochPath, "99")}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			rig := prepareOperation(t, testCluster(), planDeletion("t"))
			engine := &recordingEngine{announceErr: tt.announceErr}
			rig.admin.Engine = engine
			rig.apply(tt.earlierWrites...)

			_, err := rig.operation.send(t.Context())

			if succeeded := err == nil; succeeded != tt.wantWritten {
				t.Errorf("send: got error %v, want success = %t", err, tt.wantWritten)
			}
			rig.checkExists(marker, tt.wantMarker)
			if got := slices.Contains(engine.announced, marker); got != tt.wantWritten {
				t.Errorf("the engine takes the marker for the operator's = %t, want %t", got, tt.wantWritten)
			}
		})
	}
}

// A stepped deletion erases offsets before its marker is written, so it may begin only if that write would succeed.
func TestSteppedDeletionIsRehearsedButNotWritten(t *testing.T) {
	readOnly := []server.ACL{{Perms: server.PermRead, Scheme: "world", ID: "anyone"}}
	tests := []struct {
		name          string
		earlierWrites []server.Op
		forbidsCreate bool
		wantErr       string
	}{
		{name: "write would succeed"},
		{name: "permission is missing", forbidsCreate: true, wantErr: "NOAUTH"},
		{name: "controller epoch has changed", earlierWrites: []server.Op{setOp(znode.ControllerEpochPath, "99")}, wantErr: "BADVERSION"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			rig := prepareOperation(t, testCluster(), planDeletion("t"))
			engine := &recordingEngine{mustStep: true}
			rig.admin.Engine = engine
			rig.apply(tt.earlierWrites...)
			if tt.forbidsCreate {
				rig.apply(server.Op{Kind: server.OpSetACL, Path: znode.DeleteTopicsPath, ACL: readOnly, Version: server.AnyVersion})
			}

			_, err := rig.operation.send(t.Context())

			rig.checkExists(znode.DeleteTopicPath("t"), false)
			if tt.wantErr == "" && (err != nil || engine.stepped == nil) {
				t.Errorf("got error %v and the stepped deletions %v, want that of t", err, engine.stepped)
			}
			if tt.wantErr != "" && (!strings.Contains(fmt.Sprint(err), tt.wantErr) || engine.stepped != nil) {
				t.Errorf("got error %v and the stepped deletions %v, want %s and none", err, engine.stepped, tt.wantErr)
			}
		})
	}
}

// A change counts as abandoned only once ZooKeeper has confirmed that its request was withdrawn.
func TestAbandonmentEndsChangeOnlyOnceConfirmed(t *testing.T) {
	const stopsBatches = false
	for _, confirmed := range []bool{true, false} {
		abandonment := new(Administrator).Abandon(model.Withdrawal{}, stopsBatches)
		if progress := abandonment.progress(); progress.Result != Ongoing {
			t.Errorf("before Settle: got %+v, want the change to be open", progress)
		}

		abandonment.Settle(confirmed)

		progress := abandonment.progress()
		isAbandoned := progress != nil && progress.State == "abandoned"
		if isAbandoned != confirmed {
			t.Errorf("after Settle(%t): got %+v, want abandoned = %t", confirmed, progress, confirmed)
		}
	}
}

func TestAbandonedDeletionWithoutMarkerIsNotWithdrawn(t *testing.T) {
	const stopsBatches = false
	abandonment := new(Administrator).Abandon(model.Withdrawal{}, stopsBatches)
	deletion := &Operation{markerIsUnwritten: true}
	deletion.withdrawalAttempt.Store(abandonment)

	if got, want := deletion.withdrawalProgress().State, "held"; got != want {
		t.Errorf("before Settle: got %q, want it to stay %q", got, want)
	}

	abandonment.Settle(true)

	if got, want := deletion.withdrawalProgress().summary(), "abandoned: the request was never written"; got != want {
		t.Errorf("after Settle: got %q, want %q", got, want)
	}
}

// A stepped deletion ends without a withdrawal if kstate loses its connection or the controller role.
func TestVanishedStandInIsNotBlamedOnController(t *testing.T) {
	standIn := znode.UnwrittenMarker("t", firstPoll.UnixMilli())
	written := model.Znode{Path: markerOfT}
	removed := model.Znode{Path: markerOfT, Missing: true}

	tests := []struct {
		name             string
		polledMarkers    []model.Znode
		wantNeverWritten bool
	}{
		{"gone before the first poll", []model.Znode{removed, removed}, true},
		{"gone after a poll", []model.Znode{standIn, removed}, true},
		{"written, and then removed", []model.Znode{standIn, written, removed}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := clusterOf(testCluster())
			deletion := &Operation{
				admin:             new(Administrator),
				plan:              &Plan{Plan: command.Plan{Erases: true}, Topics: []string{"t"}},
				follower:          &deletionFollower{topic: "t", czxid: testCzxid},
				markerIsUnwritten: true,
			}

			var end Progress
			for i, marker := range tt.polledMarkers {
				cluster.Apply(marker)
				end = deletion.pollForDashboard(cluster, firstPoll.Add(time.Duration(i)*unseenRequestTimeout))
			}

			isNeverWritten := end.summary() == "abandoned: the request was never written"
			if end.Result != Refused || isNeverWritten != tt.wantNeverWritten {
				t.Errorf("got %+v, want a refusal with never written = %t", end, tt.wantNeverWritten)
			}
		})
	}
}
