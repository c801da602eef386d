package journal

import (
	"testing"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
)

// A history folds a run of similar events into one episode. A journal keeps only an event's text, so
// ParseEvent must recover enough of the event for the history to fold it in the same way.
func TestRecordedEventsAreFoldedLikeLiveOnes(t *testing.T) {
	events := []model.Event{
		&model.ReplicaLeaderElection{Trigger: model.AdminClientTriggered, Request: &model.ElectLeaders{}},
		&model.ReplicaLeaderElection{Trigger: model.ZkTriggered},
		&model.ApiPartitionReassignment{Request: &model.AlterPartitionReassignments{}},
		&model.AlterPartitionReceived{Request: &model.AlterPartition{BrokerID: 1}},
		&model.IsrChangeNotification{},
	}
	for _, event := range events {
		for _, duringDrain := range []bool{false, true} {
			live := countEpisodes(event, duringDrain)
			recorded := countEpisodes(ParseEvent(event.String()), duringDrain)

			if live != 1 || recorded != 1 {
				t.Errorf("%v (during a drain: %t): got %d episodes live and %d from a journal, want 1 of each",
					event, duringDrain, live, recorded)
			}
		}
	}
}

// countEpisodes returns the number of episodes in a history where event occurs three times, and writes the
// state of another partition each time. If duringDrain is set, they happen while a broker is being drained.
func countEpisodes(event model.Event, duringDrain bool) int {
	h := history.New(1 << 20)
	if duringDrain {
		h.Append(history.Record{Input: &model.Remarked{Text: "drain broker 1", Leaders: model.Begins}})
	}

	queued := model.QueuedEvent{Event: event}
	for partition := range int32(3) {
		write := model.Op{Kind: model.OpSet, Path: znode.TopicPartitionStatePath(model.TP("t", partition))}
		steps := []model.Step{&model.Begin{Event: queued}, &model.Call{Ops: []model.Op{write}}, &model.End{Event: queued}}
		for _, step := range steps {
			h.Append(history.Record{At: 5_000, Inferred: true, Step: step})
		}
	}

	if duringDrain {
		h.Append(history.Record{At: 6_000, Input: &model.Remarked{Text: "broker 1 drained", Leaders: model.Ends}})
	}
	return h.Snapshot().Episodes.Len()
}
