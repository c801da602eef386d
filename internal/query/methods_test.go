package query

import (
	"slices"
	"testing"

	"kstate/model"
)

func TestMethodMatchesWhereItIsEntered(t *testing.T) {
	step := func(aside uint64, stack ...string) model.Record {
		return model.Record{Step: &model.Log{}, Aside: aside, Origin: new(model.Origin(stack))}
	}
	begin := model.Record{Step: &model.Begin{Event: model.QueuedEvent{Event: &model.Startup{}}}, Origin: &model.Origin{"A.loop"}}
	history := model.NewHistory(0)
	for _, r := range []model.Record{
		0: begin,
		1: step(0, "B.move(On)", "A.loop"),
		2: {Input: &model.Asked{ID: 7, Request: &model.ElectLeaders{}}},
		3: step(7, "C.read"),
		4: step(0, "C.read", "B.move(On)", "A.loop"),
		5: step(0, "B.move(Off)", "A.loop"),
		6: step(7, "C.read"),
		7: step(0, "A.loop"),
		8: begin,
		9: step(0, "B.move(On)", "A.loop"),
	} {
		history.Append(r)
	}
	h := history.Snapshot()
	for condition, want := range map[string][]int{
		"method=loop":      {0, 8},
		"method=move":      {1, 9},
		"method=b.MOVE":    {1, 9},
		"method=move(Off)": {5},
		"method:move":      {1, 5, 9},
		"method=read":      {3, 4},
		"move":             nil,
		"method":           nil,
	} {
		matches, err := Records.Compile(condition)
		if err != nil {
			t.Fatal(err)
		}
		var got []int
		for n := range h.End() {
			if matches(RecordAt(&h, n)) {
				got = append(got, n)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s matches %v, want %v", condition, got, want)
		}
	}
}

func TestEligibilityStopsAtItsCaller(t *testing.T) {
	const condition = "method=isTopicEligibleForDeletion"
	origin := model.Origin{"TopicDeletionManager.resumeDeletions"}
	matches, err := RecordsWith(origin).Compile(condition)
	if err != nil || !matches(Record{Record: &model.Record{Step: &model.Log{}, Origin: &origin}}) {
		t.Errorf("it does not stop: %v", err)
	}
	if StopNote(condition) == "" || StopNote("method=resumeDeletions") != "" {
		t.Error("only the alias must have a note")
	}
	if StopNote("method=addLeaderAndIsrRequestForBrokers") == "" {
		t.Error("a method that seldom takes a step has no note")
	}
}
