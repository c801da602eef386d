package query

// A breakpoint can name one of Kafka's methods, as in "method=resumeDeletions". Each step's Origin
// holds its call stack, innermost method first.

import (
	"slices"
	"testing"

	"kstate/model"
)

// A method condition matches the first step of each call, and not the later steps of that call.
func TestMethodMatchesWhereItIsEntered(t *testing.T) {
	const adminRequest = 7 // runs outside the event queue, so it has a call stack of its own
	eventStep := func(stack ...string) model.Record {
		return model.Record{Step: &model.Log{}, Origin: new(model.Origin(stack))}
	}
	adminStep := model.Record{Step: &model.Log{}, Aside: adminRequest, Origin: &model.Origin{"C.read"}}
	beginEvent := model.Record{
		Step:   &model.Begin{Event: model.QueuedEvent{Event: &model.Startup{}}},
		Origin: &model.Origin{"A.loop"},
	}
	records := []model.Record{
		0: beginEvent,
		1: eventStep("B.move(On)", "A.loop"),
		2: {Input: &model.Asked{ID: adminRequest, Request: &model.ElectLeaders{}}},
		3: adminStep,
		4: eventStep("C.read", "B.move(On)", "A.loop"),
		5: eventStep("B.move(Off)", "A.loop"),
		6: adminStep,
		7: eventStep("A.loop"),
		8: beginEvent,
		9: eventStep("B.move(On)", "A.loop"),
	}
	history := model.NewHistory(0)
	for _, record := range records {
		history.Append(record)
	}
	snapshot := history.Snapshot()

	wantRecords := map[string][]int{
		"method=loop":      {0, 8},
		"method=move":      {1, 9},
		"method=b.MOVE":    {1, 9},
		"method=move(Off)": {5},
		"method:move":      {1, 5, 9},
		"method=read":      {3, 4},

		// Plain words don't search the call stack.
		"move":   nil,
		"method": nil,
	}
	for condition, want := range wantRecords {
		matches := mustCompile(t, Records, condition)

		var got []int
		for n := range snapshot.End() {
			if matches(RecordAt(&snapshot, n)) {
				got = append(got, n)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got records %v, want %v", condition, got, want)
		}
	}
}

// isTopicEligibleForDeletion takes no step for an ineligible topic, so it is an alias for its caller.
func TestEligibilityBreakpointStopsInCaller(t *testing.T) {
	origin := model.Origin{"TopicDeletionManager.resumeDeletions"}
	matches := mustCompile(t, RecordsWith(origin), "method=isTopicEligibleForDeletion")

	if !matches(Record{Record: &model.Record{Step: &model.Log{}, Origin: &origin}}) {
		t.Errorf("the breakpoint doesn't match a step in %s", origin[0])
	}
}

// The user gets a note if a breakpoint may not stop in the method that it names.
func TestStopNote(t *testing.T) {
	wantNote := map[string]bool{
		"method=isTopicEligibleForDeletion":       true, // an alias for its caller
		"method=addLeaderAndIsrRequestForBrokers": true, // seldom takes a step
		"method=resumeDeletions":                  false,
	}
	for condition, want := range wantNote {
		if note := StopNote(condition); (note != "") != want {
			t.Errorf("StopNote(%q) = %q, want a note: %t", condition, note, want)
		}
	}
}
