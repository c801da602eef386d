package hold_test

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// These tests check when the operator may ask for a drop, and what a drop takes with it. Hold.BeginDrop
// returns that as an input for the controller.
//
//	outdated   The cluster has changed during the pause, so that the step would do harm.
//	stepped    Describes a topic deletion that the operator requested during a pause. Any drop withdraws it.
//	spare      To carry a queued request over to the new epoch.
//	refuse     To answer a waiting client with an error.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there. noticeChanges lets the Hold see what has just happened.
// The announce methods tell the Hold how the pause ends, but unlike resumeByTimer don't let the controller run.

func pauseBeforeElectionIsWritten(r *rig) {
	requestPreferredElection(r)
	r.pauseBefore(leaderAndISRWrite)
}

func pauseAfterElectionIsWritten(r *rig) {
	requestPreferredElection(r)
	r.pauseBefore(nextRequestToBroker)
}

// pauseAtOutdatedISRChange pauses before the controller adds broker 2 to the ISR, and restarts that broker.
func pauseAtOutdatedISRChange(r *rig) {
	r.shrinkISRToLeader()
	r.leaderProposesISR(1, 2)
	r.pauseBefore(leaderAndISRWrite)
	r.restartBroker(2)
}

func TestRequestDropNeedsReason(t *testing.T) {
	tests := []struct {
		name    string
		prepare func(*rig)
		command command.DropStep
		wantErr string
	}{
		{
			name:    "dropping a step that is not outdated",
			prepare: pauseBeforeElectionIsWritten,
			wantErr: "not outdated",
		},
		{
			name:    "abandoning without a request",
			prepare: pauseAtOutdatedISRChange,
			command: command.DropStep{Abandon: true},
			wantErr: "not working on",
		},
		{
			name:    "abandoning a written election",
			prepare: pauseAfterElectionIsWritten,
			command: command.DropStep{Abandon: true},
			wantErr: "too late",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			tt.prepare(r)
			r.noticeChanges()

			err := r.hold.RequestDrop(tt.command)

			if err == nil {
				t.Fatalf("got no error, want one with %q", tt.wantErr)
			}
			wantPhrase(t, "error", err.Error(), tt.wantErr)
			wantEqual(t, "a drop is scheduled", r.hold.IsDropDue(), false)
		})
	}
}

func TestOperatorMayDropOutdatedStep(t *testing.T) {
	r := newRig(t)
	pauseAtOutdatedISRChange(r)
	r.noticeChanges()

	r.mustRequestDrop(command.DropStep{})

	wantEqual(t, "a drop is scheduled", r.hold.IsDropDue(), true)
}

func TestOperatorMayDropAnyStepDuringSteppedDeletion(t *testing.T) {
	r := newRig(t)
	pauseAfterElectionIsWritten(r)
	r.operatorRequestsSteppedDeletion("t")
	r.noticeChanges()

	r.mustRequestDrop(command.DropStep{})

	wantEqual(t, "a drop is scheduled", r.hold.IsDropDue(), true)
}

// The way in which the pause ends decides the drop's reason, whether the new epoch is paused, and whether
// the deletion's clients are refused.
func TestDropOfSteppedDeletionDependsOnExit(t *testing.T) {
	tests := []struct {
		name        string
		endPause    func(*rig)
		wantWhy     string
		wantPause   bool // in the new epoch
		wantRefusal bool // of clients that wait for the deletion
	}{
		{
			name: "keypress",
			endPause: func(r *rig) {
				r.announceKeypress()
				r.mustRequestDrop(command.DropStep{Abandon: true})
			},
			wantWhy:     "you asked",
			wantPause:   true,
			wantRefusal: true,
		},
		{
			name:        "timer",
			endPause:    func(r *rig) { r.announceTimeout() },
			wantWhy:     "ended automatically",
			wantRefusal: true,
		},
		{
			name:        "quitting",
			endPause:    func(r *rig) { r.announceQuit() },
			wantWhy:     "is resigning",
			wantRefusal: true,
		},
		{
			name:        "losing the role",
			endPause:    func(r *rig) { r.announceRoleLoss() },
			wantWhy:     "lost the controller role",
			wantRefusal: false, // the next controller will carry out a client's request
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.operatorRequestsSteppedDeletion("t")
			r.pauseBefore(leaderAndISRWrite)

			tt.endPause(r)
			drop := r.hold.BeginDrop().Input

			wantPhrase(t, "reason", drop.Why, tt.wantWhy)
			wantEqual(t, "abandoned request", drop.Abandons, "the deletion of t")
			wantEqual(t, "the new epoch is paused", drop.Pauses, tt.wantPause)
			wantEqual(t, "clients are refused", drop.Refuse != nil, tt.wantRefusal)
		})
	}
}

// Abandoning a reassignment of t-0 also refuses its retry. Any other client request is spared, even an
// election for the same partition.
func TestDropSparesUnrelatedClientRequests(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(1, 2))
	r.clientReassignsT0To(4) // the request to abandon
	r.clientReassignsT0To(4) // its retry
	otherReassignment := r.clientSends(reassignment(moveTo(u0, 4)))
	election := r.clientRequestsElection(model.UncleanElection, t0)
	r.operatorSends(reassignment(moveTo(u0, 3))) // not from a client
	r.leaderProposesISR(1, 2)                    // not from a client either
	r.pauseBefore(startOfEvent)

	r.mustRequestDrop(command.DropStep{Abandon: true})
	drop := r.hold.BeginDrop().Input

	wantEqual(t, "IDs of the spared requests", drop.Spare, []uint64{otherReassignment, election})
}

func TestDropWithdrawsOperatorsDeletionButNotClients(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.clientMarksForDeletion("t")
	r.pauseBefore(leaderAndISRWrite)
	r.operatorRequestsSteppedDeletion("u")

	r.resumeByTimer()

	wantEqual(t, "the client's topic exists", r.engine.View().KnowsTopic("t"), false)
	wantEqual(t, "the operator's topic exists", r.engine.View().KnowsTopic("u"), true)
}

func TestQuittingDuringDropSchedulesNoSecondDrop(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(leaderAndISRWrite)
	r.announceTimeout()
	r.hold.BeginDrop()

	r.announceQuit()

	wantEqual(t, "another drop is scheduled", r.hold.IsDropDue(), false)
}

// There are two reasons to withdraw this deletion: the operator abandons it, and its znode has been removed.
func TestDropWithdrawsDeletionOnce(t *testing.T) {
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	r.deleteZnode(znode.DeleteTopicPath("t"))
	r.noticeChanges()

	r.mustRequestDrop(command.DropStep{Abandon: true})
	drop := r.hold.BeginDrop().Input

	wantEqual(t, "withdrawn deletions", drop.Withdraw.Deletions, []string{"t"})
}
