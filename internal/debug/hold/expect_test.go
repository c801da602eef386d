package hold_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"kstate/internal/debug/hold"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file has the checks that tests make on a rig (see rig_test.go). Those that examine the held request
// or whether a step is outdated first let the Hold learn of the test's latest changes.

func wantEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

// wantPhrase checks that text contains phrase. If phrase is empty, text must be empty too.
func wantPhrase(t *testing.T, what, text, phrase string) {
	t.Helper()
	if !strings.Contains(text, phrase) || (phrase == "" && text != "") {
		t.Errorf("%s: got %q, want %q", what, text, phrase)
	}
}

func wantNoPhrase(t *testing.T, what, text, phrase string) {
	t.Helper()
	if strings.Contains(text, phrase) {
		t.Errorf("%s: got %q, want it without %q", what, text, phrase)
	}
}

// wantPhraseIf checks that text contains phrase if wanted is true, and that it doesn't otherwise.
func wantPhraseIf(t *testing.T, what, text, phrase string, wanted bool) {
	t.Helper()
	if wanted {
		wantPhrase(t, what, text, phrase)
	} else {
		wantNoPhrase(t, what, text, phrase)
	}
}

// heldRequest returns the request that the controller is working on. It ends the test if there is none.
func (r *rig) heldRequest() *frame.HeldRequest {
	r.t.Helper()
	r.noticeChanges()
	if r.hold.Request() == nil {
		r.t.Fatalf("got no held request at the step %v, want one", r.engine.At())
	}
	return r.hold.Request()
}

func (r *rig) wantNoHeldRequest() {
	r.t.Helper()
	r.noticeChanges()
	wantEqual(r.t, "held request", r.hold.Request(), nil)
}

// wantCanBeAbandoned checks that there is a held request, and that it is not too late to abandon it.
func (r *rig) wantCanBeAbandoned() {
	r.t.Helper()
	wantEqual(r.t, "reason why it is too late", r.heldRequest().TooLate, "")
}

// wantTooLateToAbandon checks that the held request can't be abandoned any more, for the given reason.
func (r *rig) wantTooLateToAbandon(reason string) {
	r.t.Helper()
	wantPhrase(r.t, "reason why it is too late", r.heldRequest().TooLate, reason)
}

// wantUnwrittenRequest checks that the held request has the given description and has not changed ZooKeeper yet.
func (r *rig) wantUnwrittenRequest(what string) {
	r.t.Helper()
	held := r.heldRequest()
	wantEqual(r.t, "What", held.What, what)
	isUnwritten := strings.HasPrefix(held.Done, "Nothing has been written") ||
		strings.HasPrefix(held.Done, "This election has written and sent nothing")
	if !isUnwritten {
		r.t.Errorf("Done: got %q, want it to say that nothing has been written", held.Done)
	}
}

// wantStepOutdated checks that the pending step is outdated for the given reason, and that the Hold stops it.
func (r *rig) wantStepOutdated(reason string) {
	r.t.Helper()
	r.noticeChanges()
	outdated := r.hold.Outdated()
	if outdated == nil {
		r.t.Errorf("the step %v is current, want it outdated because %s", r.engine.At(), reason)
		return
	}
	wantEqual(r.t, "reason", hold.Explain(outdated), reason)
	wantEqual(r.t, "verdict", r.hold.Judge(), hold.Stop)
}

// wantStepNotOutdated checks that the pending step is not outdated.
func (r *rig) wantStepNotOutdated() {
	r.t.Helper()
	r.noticeChanges()
	if outdated := r.hold.Outdated(); outdated != nil {
		r.t.Errorf("the step %v is outdated by %+v, want it current", r.engine.At(), outdated)
	}
}

func (r *rig) wantDepartedBrokers(brokers ...int32) {
	r.t.Helper()
	if got := r.hold.DepartedBrokers(); !slices.Equal(got, brokers) {
		r.t.Errorf("departed brokers: got %v, want %v", got, brokers)
	}
}

func (r *rig) wantNoDepartedBrokers() {
	r.t.Helper()
	r.wantDepartedBrokers()
}

// wantDropMessage checks that a drop has finished and that its message to the operator has all the phrases.
func (r *rig) wantDropMessage(phrases ...string) {
	r.t.Helper()
	if r.dropOutcome == nil {
		r.t.Fatalf("no step was dropped, want an outcome with %q", phrases)
	}
	for _, phrase := range phrases {
		wantPhrase(r.t, "outcome", r.dropOutcome.Text, phrase)
	}
}

// storedState returns the leader and ISR that ZooKeeper has for t-0.
func (r *rig) storedState() model.LeaderAndIsr {
	path := znode.TopicPartitionStatePath(t0)
	data, _, _ := r.store.Get(path)
	state, _, _ := znode.DecodePartitionState(path, data)
	return state.LeaderAndIsr
}

// wantLeaderAndISR checks the state that ZooKeeper has for t-0.
func (r *rig) wantLeaderAndISR(leader int32, isr []int32) {
	r.t.Helper()
	if got := r.storedState(); got.Leader != leader || !slices.Equal(got.ISR, isr) {
		r.t.Errorf("t-0: got leader %d and ISR %v, want leader %d and ISR %v", got.Leader, got.ISR, leader, isr)
	}
}

// wantReplicas checks that t-0 is on the given brokers and is not being reassigned.
func (r *rig) wantReplicas(brokers ...int32) {
	r.t.Helper()
	if got := r.engine.View().Assignment(t0); !slices.Equal(got.Replicas, brokers) || got.IsBeingReassigned() {
		r.t.Errorf("t-0: got the assignment %+v, want %v without a reassignment", got, brokers)
	}
}

// lastResponse returns the controller's last response to a request, or nil.
func (r *rig) lastResponse(requestID uint64) (response model.Response) {
	for _, reply := range r.world.Replies {
		if reply.RequestID == requestID {
			response = reply.Response
		}
	}
	return response
}
