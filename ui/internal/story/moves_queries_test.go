package story

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/ui/internal/graph"
)

// appendEvent adds a controller event with a single step to the history.
func appendEvent(history *model.History, seq uint64, event model.Event, step model.Step) {
	queued := model.QueuedEvent{Seq: seq, Event: event}
	for _, s := range []model.Step{&model.Begin{Event: queued}, step, &model.End{Event: queued}} {
		history.Append(model.Record{Step: s, EventSeq: seq})
	}
}

func appendBrokerExit(history *model.History, broker int32) {
	path := model.BrokerIDPath(broker)
	exit := model.ZnodeChange{Op: model.Op{Kind: model.OpDelete, Path: path}}
	history.Append(model.Record{
		Input:   &model.ZnodeSeen{Path: path, Gone: true},
		Changed: &model.StepZnodes{Changes: []model.ZnodeChange{exit}},
	})
}

func TestShutdownOfControllersBrokerIncludesFailover(t *testing.T) {
	const stopping = 1
	tp := model.TP("orders", 0)
	election := &model.MovePartition{TopicPartition: tp, From: model.OnlinePartition, To: model.OnlinePartition}
	resend := &model.MoveReplica{From: model.OnlineReplica, To: model.OnlineReplica}
	shutdown := &model.ControlledShutdownEvent{Request: &model.ControlledShutdown{BrokerID: stopping}}
	leaderMoved, _ := graph.TransitionOf(election)

	for exiting, wantOneThing := range map[int32]bool{stopping: true, stopping + 1: false} {
		history := model.NewHistory(0)
		appendEvent(history, 1, shutdown, election)
		appendBrokerExit(history, exiting)
		appendEvent(history, 2, &model.Reelect{}, resend)

		var following Following
		_, moves := following.LastMoves(history.Snapshot().Episodes)

		if got := slices.Contains(moves.Edges, EdgeCount{leaderMoved.Edge, 1}); got != wantOneThing {
			t.Errorf("broker %d exits: got %v, want the shutdown's transition: %t", exiting, moves.Edges, wantOneThing)
		}
	}
}
