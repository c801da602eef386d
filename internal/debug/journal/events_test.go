package journal

import (
	"testing"

	"kstate/model"
)

// countEpisodes returns into how many episodes a history folds three inferred events of one kind.
func countEpisodes(event model.Event, duringDrain bool) int {
	history := model.NewHistory(1 << 20)
	if duringDrain {
		history.Append(model.Record{Input: &model.Remarked{Text: "drain broker 1", Leaders: model.Begins}})
	}
	queued := model.QueuedEvent{Event: event}
	for partition := range int32(3) {
		write := model.Op{Kind: model.OpSet, Path: model.TopicPartitionStatePath(model.TP("t", partition))}
		for _, step := range []model.Step{&model.Begin{Event: queued}, &model.Call{Ops: []model.Op{write}}, &model.End{Event: queued}} {
			history.Append(model.Record{At: 5_000, Inferred: true, Step: step})
		}
	}
	if duringDrain {
		history.Append(model.Record{At: 6_000, Input: &model.Remarked{Text: "broker 1 drained", Leaders: model.Ends}})
	}
	return history.Snapshot().Episodes.Len()
}

func TestRecordedEventsAreFoldedLikeLiveOnes(t *testing.T) {
	for _, event := range []model.Event{
		&model.ReplicaLeaderElection{Trigger: model.AdminClientTriggered, Request: &model.ElectLeaders{}},
		&model.ReplicaLeaderElection{Trigger: model.ZkTriggered},
		&model.ApiPartitionReassignment{Request: &model.AlterPartitionReassignments{}},
		&model.AlterPartitionReceived{Request: &model.AlterPartition{BrokerID: 1}},
		&model.IsrChangeNotification{},
	} {
		for _, duringDrain := range []bool{false, true} {
			live := countEpisodes(event, duringDrain)
			recorded := countEpisodes(ParseEvent(event.String()), duringDrain)
			if live != 1 || recorded != 1 {
				t.Errorf("%v, during a drain %v: %d episodes live, %d from a journal; want 1", event, duringDrain, live, recorded)
			}
		}
	}
}
