package hold_test

import (
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
)

// The Hold responds to ListPartitionReassignments for a paused controller, or returns nil to make the client
// wait. It must not omit a reassignment, or kafka-reassign-partitions --verify would remove its throttles.
//
// The tests use the rig in rig_test.go. pauseBefore pauses the controller just before the named step.

var listAll = &model.ListPartitionReassignments{All: true}

func TestListingKeepsReassignmentUntilItsLastEventEnds(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(1, 2, 4)
	r.run()
	r.leaderProposesISR(1, 2, 3, 4) // completes the reassignment

	for _, step := range []string{startOf("AlterPartition"), requestToBroker(3, "StopReplica"), endOf("AlterPartition")} {
		r.pauseBefore(step)
		if got := r.hold.ListReassignments(listAll); got == nil || len(got.Partitions) != 1 {
			t.Errorf("at %q: got %+v, want one reassignment", step, got)
		}
	}

	r.run()
	if got := r.hold.ListReassignments(listAll); got == nil || got.Partitions != nil {
		t.Errorf("after the event: got %+v, want an empty list", got)
	}
}

func TestListingWaitsIfItMightOmitReassignment(t *testing.T) {
	tests := []struct {
		name    string
		prepare func(*rig)
	}{
		{"no pause", func(r *rig) { r.unpause() }},
		{"queued request", func(r *rig) { r.clientReassignsT0To(4) }},
		{"request in progress", func(r *rig) {
			r.clientReassignsT0To(4)
			r.pauseBefore(endOf("ApiPartitionReassignment"))
		}},
		{"request by znode", func(r *rig) {
			const request = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[4]}]}`
			r.putZnode(model.ReassignPartitionsPath, []byte(request))
		}},
		{"failover", func(r *rig) {
			r.triggerFailover()
			r.pauseBefore(nextReplicaTransition)
		}},
		{"drop is due", func(r *rig) {
			const isPaused = true
			r.hold.OperatorWrites([]string{model.DeleteTopicPath("t")}, isPaused)
			r.hold.Release(hold.Unattended)
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.pause()

			tt.prepare(r)
			r.noticeChanges()

			wantEqual(t, "response", r.hold.ListReassignments(listAll), nil)
		})
	}
}

// A change of settings reports the same controller state as a failover, but loads no reassignments.
func TestListingDoesNotWaitForSettingsChange(t *testing.T) {
	r := newRig(t)
	r.pause()

	r.inject(&model.SettingsLearned{})

	wantEqual(t, "pending events", len(r.hold.Events()), 1)
	if r.hold.ListReassignments(listAll) == nil {
		t.Error("got no response, want one")
	}
}

func TestListingWaitsIfStateBeforeEventIsUnknown(t *testing.T) {
	r := newRig(t)
	killLeader(r)
	r.pauseBefore(nextPartitionTransition)

	r.hold.Adopt(nil, nil) // forgets the controller's state at the start of the event

	wantEqual(t, "response", r.hold.ListReassignments(listAll), nil)
	r.wantNoHeldRequest()
}
