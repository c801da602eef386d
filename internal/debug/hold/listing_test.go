package hold_test

import (
	"testing"

	"kstate/model"
)

// The Hold responds to ListPartitionReassignments on behalf of a paused controller. It must not omit a
// reassignment, or kafka-reassign-partitions --verify would remove its throttles. If in doubt, it returns nil,
// and the client has to wait for the controller.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there. noticeChanges lets the Hold see what has just happened.

var listAll = &model.ListPartitionReassignments{All: true}

func TestListingKeepsReassignmentUntilItsLastEventEnds(t *testing.T) {
	r := newRig(t)
	r.clientReassignsT0To(1, 2, 4)
	r.run()
	r.leaderProposesISR(1, 2, 3, 4) // broker 4 has caught up, so this event completes the reassignment

	steps := []string{startOf("AlterPartition"), requestToBroker(3, "StopReplica"), endOf("AlterPartition")}
	for _, step := range steps {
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

func TestListingIsLeftToRunningController(t *testing.T) {
	r := newRig(t)

	wantEqual(t, "response", r.hold.ListReassignments(listAll), nil)
}

func TestListingWaitsIfItMightOmitReassignment(t *testing.T) {
	tests := []struct {
		name        string
		duringPause func(*rig)
	}{
		{"reassignment is queued", func(r *rig) { r.clientReassignsT0To(4) }},
		{"reassignment by znode is queued", func(r *rig) { r.clientReassignsT0ByZnodeTo(4) }},
		{"reassignment is being started", func(r *rig) {
			r.clientReassignsT0To(4)
			r.pauseBefore(endOf("ApiPartitionReassignment"))
		}},
		{"failover is in progress", func(r *rig) {
			r.triggerFailover()
			r.pauseBefore(nextReplicaTransition)
		}},
		{"new controller epoch is about to start", func(r *rig) {
			// If the pause times out during the operator's deletion, the Hold drops the controller's
			// next step, which means starting a new epoch in its place.
			r.operatorRequestsSteppedDeletion("t")
			r.announceTimeout()
		}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.pause()

			tt.duringPause(r)
			r.noticeChanges()

			wantEqual(t, "response", r.hold.ListReassignments(listAll), nil)
		})
	}
}

// The event that changes kstate's settings has the same ControllerState as a failover, but it loads no
// reassignments from ZooKeeper.
func TestListingDoesNotWaitForSettingsChange(t *testing.T) {
	r := newRig(t)
	r.pause()

	r.inject(&model.SettingsLearned{}) // queues a SettingsChange event

	wantEqual(t, "pending events", len(r.hold.Events()), 1)
	if r.hold.ListReassignments(listAll) == nil {
		t.Error("got no response, want one")
	}
}

// In the middle of an event, the Hold lists the reassignments as they were when the event began.
func TestListingWaitsIfStateBeforeEventIsUnknown(t *testing.T) {
	r := newRig(t)
	r.killBroker(1)
	r.pauseBefore(nextPartitionTransition)

	r.forgetStateAtEventStart()

	wantEqual(t, "response", r.hold.ListReassignments(listAll), nil)
	r.wantNoHeldRequest() // nor does it make up a reassignment for the operator to abandon
}

// forgetStateAtEventStart puts the Hold in the position of one that has taken over a controller in the middle
// of an event, without being given the controller's earlier state.
func (r *rig) forgetStateAtEventStart() { r.hold.Adopt(nil, nil) }
