package debugger_test

import (
	"testing"

	"kstate/model"
)

// ListPartitionReassignments changes nothing, so a paused controller responds to it at once, provided that
// the response is reliable. The cases are scripts: lists of actions and checks (see rig_test.go).

func TestListReassignmentsDuringPause(t *testing.T) {
	scripts{
		"responds at each step of a deletion": {
			createExtraTopic, startBroker(7), reassign(extraPartition, 7),
			startSteppedDeletion, wantLateListedAtEachStep,
			wantDeleted("t0"), wantLateListed,
		},
		"waits behind a queued reassignment": {
			createExtraTopic, startSteppedDeletion, clientReassignsExtra,
			wantNoListResponse,
		},
		"waits while a request is being abandoned": {
			operatorStepsIntoDeletion, stallZooKeeper, abandonRequest,
			wantNoListResponse,
		},
		"waits while ZooKeeper is unreachable": {
			pause, disconnect,
			wantNoListResponse,
		},
		"fails on standby": {
			loseRole, pause,
			wantNotControllerResponse,
		},
	}.run(t, model.ControlMode)
}

// listReassignments sends the request, and returns the response, or nil if none comes at once.
func (r *rig) listReassignments() (response *model.ListPartitionReassignmentsResponse) {
	r.change(func() { r.world.Replies = nil })
	r.do(input(&model.Asked{ID: 99, Request: &model.ListPartitionReassignments{All: true}}))
	r.change(func() {
		for _, reply := range r.world.Replies {
			response, _ = reply.Response.(*model.ListPartitionReassignmentsResponse)
		}
	})
	return response
}

// wantLateListed checks that the reassignment of extra-0 is listed, and that asking doesn't affect the pause.
func wantLateListed(r *rig) {
	before := r.frame()
	waitASecond(r) // so that a restart of the pause's timer would show

	response := r.listReassignments()
	if response == nil || len(response.Partitions) != 1 || response.Partitions[0].TopicPartition != extraPartition {
		r.t.Fatalf("at %v: got response %+v, want only extra-0", before.At, response)
	}

	after := r.frame()
	checkEqual(r.t, "end of the pause", after.ContinuesAt, before.ContinuesAt)
	checkEqual(r.t, "end of the history", after.History.End(), before.History.End())
	checkEqual(r.t, "ClientWaits", after.ClientWaits, false)
}

func wantLateListedAtEachStep(r *rig) {
	wantPausedWithPendingStep(r)
	for r.frame().At != nil {
		r.do(wantLateListed, stepBy(model.IOGrain))
	}
}

func wantNoListResponse(r *rig) {
	if response := r.listReassignments(); response != nil {
		r.t.Errorf("got response %+v, want the request to wait", response)
	}
}

func wantNotControllerResponse(r *rig) {
	if response := r.listReassignments(); response == nil || response.Error != model.ErrNotController {
		r.t.Errorf("got response %+v, want NOT_CONTROLLER", response)
	}
}
