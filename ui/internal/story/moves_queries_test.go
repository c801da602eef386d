package story

import (
	"slices"
	"testing"

	"kstate/model"
	"kstate/model/history"
	"kstate/model/znode"
	"kstate/ui/internal/graph"
)

// appendEvent adds a controller event with a single step to the history.
func appendEvent(h *history.History, seq uint64, event model.Event, step model.Step) {
	queued := model.QueuedEvent{Seq: seq, Event: event}
	for _, s := range []model.Step{&model.Begin{Event: queued}, step, &model.End{Event: queued}} {
		h.Append(history.Record{Step: s, EventSeq: seq})
	}
}

func appendBrokerExit(h *history.History, broker int32) {
	path := znode.BrokerIDPath(broker)
	exit := history.ZnodeChange{Op: model.Op{Kind: model.OpDelete, Path: path}}
	h.Append(history.Record{
		Input:   &model.ZnodeSeen{Path: path, Gone: true},
		Changed: &history.StepZnodes{Changes: []history.ZnodeChange{exit}},
	})
}

// The history has no jobs here, as an observer's may not.
func TestShutdownIsLitTogetherWithItsExit(t *testing.T) {
	const stopping = 1
	shutdown := &model.ControlledShutdownEvent{Request: &model.ControlledShutdown{BrokerID: stopping}}
	election := &model.MovePartition{From: model.OnlinePartition, To: model.OnlinePartition}
	leaderMoved, _ := graph.TransitionOf(election)

	resend := &model.MoveReplica{From: model.OnlineReplica, To: model.OnlineReplica}
	stop := &model.MoveReplica{From: model.OnlineReplica, To: model.OfflineReplica}
	start := &model.MoveReplica{From: model.OfflineReplica, To: model.OnlineReplica}

	tests := []struct {
		name      string
		exiting   int32
		exitFirst bool
		event     model.Event
		step      model.Step
		want      bool
	}{
		{name: "a broker change", exiting: stopping, event: &model.BrokerChange{}, step: stop, want: true},
		{name: "a failover", exiting: stopping, event: &model.Reelect{}, step: resend, want: true},
		{name: "the exit is seen first", exiting: stopping, exitFirst: true, event: &model.Reelect{}, step: resend, want: true},
		{name: "another broker exits", exiting: stopping + 1, event: &model.Reelect{}, step: resend},
		{name: "the broker returns", exiting: stopping, event: &model.BrokerChange{}, step: start},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			h := history.New(0)
			appendEvent(h, 1, shutdown, election)
			if !tt.exitFirst {
				appendBrokerExit(h, tt.exiting)
			}
			appendEvent(h, 2, tt.event, tt.step)

			episodes := h.Snapshot().Episodes
			if tt.exitFirst {
				episodes.At(0).Gone = []int32{tt.exiting}
			}

			var index Index
			_, moves := index.LastMoves(episodes)

			if got := slices.Contains(moves.Edges, EdgeCount{leaderMoved.Edge, 1}); got != tt.want {
				t.Errorf("got %v, want the shutdown's transition: %t", moves.Edges, tt.want)
			}
		})
	}
}
