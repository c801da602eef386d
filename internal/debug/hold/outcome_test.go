package hold_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/command"
)

// An Outcome is the message that the operator gets after a step is dropped. These tests check what it claims.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

// Each of these phrases stands for one claim that an outcome can make.
const (
	saysDropped            = "the step was dropped"
	saysAbandoned          = "is abandoned"            // the request has been withdrawn
	saysWhyAbandoned       = "abandoned because"       // needed only if the operator didn't ask for it
	saysRequestLost        = "was discarded"           // a request was only in memory, and ended with the epoch
	saysNotRestored        = "Not restored"            // some damage remains, such as deleted offsets
	saysClientGotSuccess   = "has already been told"   // a client believes that its request succeeded
	saysUncleanOff         = "is now false"            // unclean.leader.election.enable has been turned off
	saysLeftISR            = "left every ISR"          // a broker that went down has been removed from the ISRs
	saysRestartUndetected  = "can't detect a restart"  // a restarted broker may wrongly stay in an ISR
	saysUnconfirmed        = "has not confirmed"       // ZooKeeper may not have the withdrawal
	saysMayBeDeleted       = "may be deleted"          // the topic's deletion may go ahead after all
	saysISRMayLackReplicas = "may be missing replicas" // the ISRs that a deletion shrank may not be restored

	// These would be out of place in any of the outcomes below.
	saysYouAsked    = "you asked"
	saysRecordsKept = "All records in"
)

var allClaims = []string{
	saysDropped, saysAbandoned, saysWhyAbandoned, saysYouAsked, saysRequestLost, saysRecordsKept,
	saysNotRestored, saysClientGotSuccess, saysUncleanOff, saysLeftISR, saysRestartUndetected,
	saysUnconfirmed, saysMayBeDeleted, saysISRMayLackReplicas,
}

// These functions end a pause with a drop.

func abandon(r *rig)       { r.operatorAbandonsRequest() }
func endByTimer(r *rig)    { r.resumeByTimer() }
func endByQuitting(r *rig) { r.quit() }

func loseRole(r *rig) {
	r.makeBroker2Controller()
	r.endPause(hold.ByLosingRole)
}

func loseRoleAfterRestartOf(broker int32) func(*rig) {
	return func(r *rig) {
		r.restartBroker(broker)
		loseRole(r)
	}
}

func killBroker2AndDrop(r *rig) {
	r.killBroker(2)
	r.noticeChanges()
	r.mustRequestDrop(command.DropStep{})
	r.run()
}

func TestOutcomeClaimsWhatHappenedAndNothingElse(t *testing.T) {
	requestSteppedDeletion := func(r *rig) { r.operatorRequestsSteppedDeletion("t") }
	requestReassignmentThenDeletion := func(r *rig) {
		r.createTopic("u", onBrokers(1))
		r.clientReassignsT0To(4, 2)
		r.noticeChanges()
		r.operatorRequestsSteppedDeletion("u")
	}
	requestReassignmentWithISROfOne := func(r *rig) {
		r.shrinkISRToLeader()
		r.clientReassignsT0To(4, 2)
	}
	tests := []struct {
		name        string
		cause       func(*rig) // gives the controller work
		pauseBefore string
		end         func(*rig) // ends the pause
		wantLevel   model.Level
		wantClaims  []string
	}{
		{
			name:        "abandoned election",
			cause:       requestPreferredElection,
			pauseBefore: leaderAndISRWrite,
			end:         abandon,
			wantLevel:   model.Info,
			wantClaims:  []string{saysAbandoned},
		},
		{
			// The topic's config calls for this election, so abandoning it has to change the config.
			name:        "abandoned unclean election after a death",
			cause:       killLastInSync,
			pauseBefore: leaderAndISRWrite,
			end:         abandon,
			wantLevel:   model.Info,
			wantClaims:  []string{saysAbandoned, saysUncleanOff, saysLeftISR},
		},
		{
			name:        "deletion abandoned before it begins",
			cause:       requestSteppedDeletion,
			pauseBefore: startOfEvent,
			end:         abandon,
			wantLevel:   model.Info,
			wantClaims:  []string{saysAbandoned},
		},
		{
			name:        "deletion abandoned after offsets are erased",
			cause:       requestSteppedDeletion,
			pauseBefore: startOfLogDeletion,
			end:         abandon,
			wantLevel:   model.Warn,
			wantClaims:  []string{saysAbandoned, saysNotRestored},
		},
		{
			name:        "reassignment abandoned after the response",
			cause:       requestReassignment,
			pauseBefore: endOfEvent,
			end:         abandon,
			wantLevel:   model.Warn,
			wantClaims:  []string{saysAbandoned, saysClientGotSuccess},
		},
		{
			// Broker 2, the candidate, dies during the pause. The drop takes it out of the ISR.
			name:        "outdated election",
			cause:       requestPreferredElection,
			pauseBefore: leaderAndISRWrite,
			end:         killBroker2AndDrop,
			wantLevel:   model.Warn,
			wantClaims:  []string{saysDropped, saysRequestLost, saysLeftISR},
		},
		{
			name:        "timer drops an unclean election",
			cause:       requestUncleanElection,
			pauseBefore: leaderAndISRWrite,
			end:         endByTimer,
			wantLevel:   model.Warn,
			wantClaims:  []string{saysDropped, saysRequestLost},
		},
		{
			name:        "timer spares a client's request",
			cause:       requestReassignmentThenDeletion,
			pauseBefore: startOfEvent,
			end:         endByTimer,
			wantLevel:   model.Warn,
			wantClaims:  []string{saysAbandoned, saysWhyAbandoned},
		},
		{
			name:        "quitting loses a client's request",
			cause:       requestReassignmentThenDeletion,
			pauseBefore: startOfEvent,
			end:         endByQuitting,
			wantLevel:   model.Warn,
			wantClaims:  []string{saysAbandoned, saysWhyAbandoned, saysRequestLost},
		},
		{
			name:        "quitting keeps a request in a znode",
			cause:       requestPreferredElectionByZnode,
			pauseBefore: leaderAndISRWrite,
			end:         endByQuitting,
			wantLevel:   model.Warn,
			wantClaims:  []string{saysDropped},
		},
		{
			name:        "role lost",
			cause:       requestReassignment,
			pauseBefore: startOfEvent,
			end:         loseRole,
			wantLevel:   model.Warn,
			wantClaims:  []string{saysDropped, saysRequestLost},
		},
		{
			// Broker 1 may have lost records, yet stays in the ISR beside replicas that have them.
			name:        "role lost after the leader restarts",
			cause:       requestReassignment,
			pauseBefore: startOfEvent,
			end:         loseRoleAfterRestartOf(1),
			wantLevel:   model.Error,
			wantClaims:  []string{saysDropped, saysRequestLost, saysRestartUndetected},
		},
		{
			// Broker 4 is in no ISR, so its restart puts nothing at risk.
			name:        "role lost after an empty broker restarts",
			cause:       requestReassignment,
			pauseBefore: startOfEvent,
			end:         loseRoleAfterRestartOf(4),
			wantLevel:   model.Warn,
			wantClaims:  []string{saysDropped, saysRequestLost},
		},
		{
			// Broker 1 is alone in the ISR, and would stay there even if its restart were detected.
			name:        "role lost after the last in-sync replica restarts",
			cause:       requestReassignmentWithISROfOne,
			pauseBefore: startOfEvent,
			end:         loseRoleAfterRestartOf(1),
			wantLevel:   model.Warn,
			wantClaims:  []string{saysDropped, saysRequestLost},
		},
		{
			name:        "role lost before a deletion is confirmed",
			cause:       requestSteppedDeletion,
			pauseBefore: leaderAndISRWrite,
			end:         loseRole,
			wantLevel:   model.Warn,
			wantClaims:  []string{saysAbandoned, saysWhyAbandoned, saysNotRestored},
		},
		{
			name:        "role lost before a deletion that a client wants too is withdrawn",
			cause:       func(r *rig) { requestSteppedDeletion(r); r.clientMarksForDeletion("t") },
			pauseBefore: leaderAndISRWrite,
			end:         loseRole,
			wantLevel:   model.Error,
			wantClaims:  []string{saysUnconfirmed, saysMayBeDeleted},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			tt.cause(r)
			r.pauseBefore(tt.pauseBefore)

			tt.end(r)

			if r.dropOutcome == nil {
				t.Fatal("no step was dropped, want a drop")
			}
			wantEqual(t, "Level", r.dropOutcome.Level, tt.wantLevel)
			for _, claim := range allClaims {
				wantPhraseIf(t, "Text", r.dropOutcome.Text, claim, slices.Contains(tt.wantClaims, claim))
			}
			wantNoEmptySentence(t, r.dropOutcome.Text)
		})
	}
}

// wantNoEmptySentence checks that the claims that don't apply have left no stray periods in a text.
func wantNoEmptySentence(t *testing.T, text string) {
	t.Helper()
	if strings.Contains(text, ". .") || strings.HasSuffix(text, ". ") {
		t.Errorf("Text: got %q, want it without an empty sentence", text)
	}
}

func TestOutcomeSaysOnlyWhatZooKeeperHasConfirmed(t *testing.T) {
	tests := []struct {
		name          string
		roleLostAt    string // a step of the drop
		wantPhrase    string
		wantAbandoned bool
	}{
		{
			name:       "role lost before the request is removed",
			roleLostAt: zkDelete("/admin/delete_topics/t"),
			wantPhrase: "so t may be deleted",
		},
		{
			name:          "role lost before the ISR is restored",
			roleLostAt:    leaderAndISRWrite,
			wantPhrase:    "The ISRs for t may be missing replicas",
			wantAbandoned: true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.operatorRequestsSteppedDeletion("t")
			r.pauseBefore(startOfLogDeletion)
			r.mustRequestDrop(command.DropStep{Abandon: true})
			r.pauseBefore(tt.roleLostAt)

			r.makeBroker2Controller()
			r.run()

			r.wantDropMessage(tt.wantPhrase)
			wantEqual(t, "Abandoned", r.dropOutcome.Abandoned, tt.wantAbandoned)
			wantPhraseIf(t, "Text", r.dropOutcome.Text, saysAbandoned, tt.wantAbandoned)
		})
	}
}

func TestUnfinishedDropIsNotCalledAbandoned(t *testing.T) {
	timeout := errors.New("timeout")
	r := newRig(t)
	r.operatorRequestsSteppedDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	checkUnfinished := func(when string) {
		t.Helper()
		outcome := r.hold.UnfinishedDrop(timeout)
		if outcome == nil {
			t.Fatalf("%s: got no outcome, want one", when)
		}
		wantEqual(t, "Abandoned "+when, outcome.Abandoned, false)
		wantPhrase(t, "Text "+when, outcome.Text, saysMayBeDeleted)
	}
	wantEqual(t, "outcome without a drop", r.hold.UnfinishedDrop(timeout), nil)

	r.mustRequestDrop(command.DropStep{Abandon: true})
	checkUnfinished("while the drop is due")

	r.hold.BeginDrop()
	checkUnfinished("once the drop has begun")
}

func TestOutcomeIsAbsentIfEpochEndsWithoutDrop(t *testing.T) {
	r := newRig(t)

	r.inject(&model.Stopping{})
	r.run()

	wantEqual(t, "outcome", r.dropOutcome, nil)
}

// The drop withdraws only the operator's deletion of u. It doesn't matter that the ISR of t has shrunk.
func TestOutcomeIgnoresISRsOfTopicThatClientDeletes(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(4))
	r.clientMarksForDeletion("t")
	r.pauseBefore(startOfLogDeletion)
	r.operatorRequestsSteppedDeletion("u")
	r.announceQuit()

	text := r.hold.UnfinishedDrop(errors.New("timeout")).Text

	wantPhrase(t, "Text", text, "the deletion of u "+saysAbandoned)
	wantNoPhrase(t, "Text", text, saysISRMayLackReplicas)
}
