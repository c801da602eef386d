package query

// A breakpoint can name one of Kafka's methods, as in "method=resumeDeletions". Each step's CallStack
// holds its call stack, innermost method first.

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/history"
)

// These are call stacks. The first is that of the event thread between two calls.
var (
	inEventLoop   = model.CallStack{"EventThread.doWork"}
	inMoveOnline  = model.CallStack{"StateMachine.move(Online)", "EventThread.doWork"}
	inMoveOffline = model.CallStack{"StateMachine.move(Offline)", "EventThread.doWork"}
	inNestedRead  = model.CallStack{"ZkClient.read", "StateMachine.move(Online)", "EventThread.doWork"}
	inAdminRead   = model.CallStack{"ZkClient.read"}
)

// A method condition matches the first step of each call, and not the later steps of that call.
func TestMethodMatchesWhereItIsEntered(t *testing.T) {
	// An admin request runs outside the event queue, so it has a call stack of its own.
	const adminRequestID = 7
	adminStep := history.Record{Step: &model.Log{}, AdminRequestID: adminRequestID, CallStack: &inAdminRead}
	eventStep := func(stack model.CallStack) history.Record {
		return history.Record{Step: &model.Log{}, CallStack: &stack}
	}
	beginEvent := history.Record{Step: &model.Begin{Event: model.QueuedEvent{Event: &model.Startup{}}}, CallStack: &inEventLoop}

	// All cases search this one history, and refer to its steps by name.
	steps := []struct {
		name   string
		record history.Record
	}{
		{"first event begins", beginEvent},
		{"first event moves online", eventStep(inMoveOnline)},
		{"admin request arrives", history.Record{Input: &model.Asked{ID: adminRequestID, Request: &model.ElectLeaders{}}}},
		{"admin request reads", adminStep},
		{"first event reads within the move", eventStep(inNestedRead)},
		{"first event moves offline", eventStep(inMoveOffline)},
		{"admin request is still reading", adminStep},
		{"first event is back in the event loop", eventStep(inEventLoop)},
		{"second event begins", beginEvent},
		{"second event moves online", eventStep(inMoveOnline)},
	}
	h := history.New(0)
	for _, step := range steps {
		h.Append(step.record)
	}
	snapshot := h.Snapshot()

	tests := []struct {
		name      string
		condition string
		wantSteps []string
	}{
		{
			name:      "each event enters its outermost method anew",
			condition: "method=doWork",
			wantSteps: []string{"first event begins", "second event begins"},
		},
		{
			name:      "exact name stays on the stack if only the argument changes",
			condition: "method=move",
			wantSteps: []string{"first event moves online", "second event moves online"},
		},
		{
			name:      "name with its class, in any case",
			condition: "method=statemachine.MOVE",
			wantSteps: []string{"first event moves online", "second event moves online"},
		},
		{
			name:      "name with its argument",
			condition: "method=move(Offline)",
			wantSteps: []string{"first event moves offline"},
		},
		{
			name:      "colon matches a substring, so it also finds the call with a new argument",
			condition: "method:move",
			wantSteps: []string{"first event moves online", "first event moves offline", "second event moves online"},
		},
		{
			name:      "event and admin request enter a method separately",
			condition: "method=read",
			wantSteps: []string{"admin request reads", "first event reads within the move"},
		},
		{name: "plain word doesn't search the call stack", condition: "move"},
		{name: "field's name alone is a plain word", condition: "method"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			matches := mustCompile(t, Records, tt.condition)

			var got []string
			for n, step := range steps {
				if matches(RecordAt(&snapshot, n)) {
					got = append(got, step.name)
				}
			}
			if !slices.Equal(got, tt.wantSteps) {
				t.Errorf("%s: got the steps %q, want %q", tt.condition, got, tt.wantSteps)
			}
		})
	}
}

// A breakpoint can stop only at a step, and isTopicEligibleForDeletion takes none for an ineligible topic.
// A breakpoint on it therefore stops in its caller, resumeDeletions.
func TestEligibilityBreakpointStopsInCaller(t *testing.T) {
	stack := model.CallStack{"TopicDeletionManager.resumeDeletions"}
	matches := mustCompile(t, RecordsWith(stack), "method=isTopicEligibleForDeletion")

	stepInCaller := Record{Record: &history.Record{Step: &model.Log{}, CallStack: &stack}}
	if !matches(stepInCaller) {
		t.Errorf("the breakpoint doesn't match a step in %s", stack[0])
	}
}

// The user gets a note if a breakpoint may not stop in the method that it names.
func TestStopNote(t *testing.T) {
	wantNote := map[string]bool{
		"method=isTopicEligibleForDeletion":       true, // stops in its caller
		"method=addLeaderAndIsrRequestForBrokers": true, // seldom takes a step
		"method=resumeDeletions":                  false,
	}
	for condition, want := range wantNote {
		note := StopNote(condition)
		if hasNote := note != ""; hasNote != want {
			t.Errorf("StopNote(%q) = %q, want a note: %t", condition, note, want)
		}
	}
}
