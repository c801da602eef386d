package debugger_test

import (
	"testing"

	"kstate/model"
)

// ListPartitionReassignments changes nothing, so a paused controller responds to it at once, provided that
// the response is reliable.
//
// Each case is a script: a list of actions and checks (see rig_test.go). At its start, kstate is the
// controller of brokers 0, 1 and 2, and broker 0 leads the only partition, t0-0.
// In most cases the operator pauses it and steps through the deletion of t0, while a client reassigns the
// partition of a second topic, "extra".

func TestListReassignmentsDuringPause(t *testing.T) {
	// Broker 7 never catches up, so this reassignment stays in progress.
	startEndlessReassignment := inOrder(createExtraTopic, startBroker(7), clientReassigns(extraPartition, toBrokers(7)))

	// Without ZooKeeper, the controller can't finish abandoning the deletion.
	getStuckAbandoning := inOrder(operatorStepsIntoDeletion, stallZooKeeper, abandonRequest)

	runScripts(t, controlMode(), scripts{
		"responds at each step of a deletion": {
			startEndlessReassignment, startSteppedDeletion, wantPausedWithPendingStep,
			beforeEachStep(listAndWantReassignment),
			wantDeleted("t0"), listAndWantReassignment,
		},
		"waits behind a queued reassignment": {
			createExtraTopic, startSteppedDeletion, clientReassignsExtra,
			listAndWantNoResponse,
		},
		"waits while a request is being abandoned": {
			getStuckAbandoning,
			listAndWantNoResponse,
		},
		"waits while ZooKeeper is unreachable": {
			pause, disconnect,
			listAndWantNoResponse,
		},
		"fails while another broker is the controller": {
			loseRole, pause,
			listAndWantNotController,
		},
	})
}

// beforeEachStep takes single steps until the controller is idle, and runs check before each of them.
func beforeEachStep(check action) action {
	return func(r *rig) {
		for r.frame().PendingStep != nil {
			r.do(check, takeOneStep)
		}
	}
}

// listAndWantReassignment checks that extra-0 is listed, and that asking doesn't affect the pause.
func listAndWantReassignment(r *rig) {
	before := r.frame()
	waitASecond(r) // so that a restart of the pause's timer would show

	response := r.listReassignments()

	if response == nil || len(response.Partitions) != 1 {
		r.t.Fatalf("at %v: got response %+v, want one reassignment", before.PendingStep, response)
	}
	checkEqual(r.t, "listed partition", response.Partitions[0].TopicPartition, extraPartition)
	after := r.frame()
	checkEqual(r.t, "end of the pause", after.Pause.ContinuesAt, before.Pause.ContinuesAt)
	checkEqual(r.t, "end of the history", after.History.End(), before.History.End())
	checkEqual(r.t, "a client is shown as waiting", after.Pause.ClientWaits, false)
}

func listAndWantNoResponse(r *rig) {
	response := r.listReassignments()
	if response != nil {
		r.t.Errorf("got response %+v, want the request to wait", response)
	}
}

func listAndWantNotController(r *rig) {
	response := r.listReassignments()
	if response == nil || response.Error != model.ErrNotController {
		r.t.Errorf("got response %+v, want NOT_CONTROLLER", response)
	}
}

// listReassignments sends the request, and returns the response, or nil if none comes at once.
func (r *rig) listReassignments() *model.ListPartitionReassignmentsResponse {
	const requestID = 99 // no other request in the scripts has this ID
	r.forgetResponses()
	r.do(input(&model.Asked{ID: requestID, Request: &model.ListPartitionReassignments{All: true}}))
	response, _ := r.lastResponse().(*model.ListPartitionReassignmentsResponse)
	return response
}

func (r *rig) forgetResponses() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.world.Replies = nil
}

// lastResponse returns the controller's latest response to a client, or nil.
func (r *rig) lastResponse() model.Response {
	r.mu.Lock()
	defer r.mu.Unlock()
	replies := r.world.Replies
	if len(replies) == 0 {
		return nil
	}
	return replies[len(replies)-1].Response
}
