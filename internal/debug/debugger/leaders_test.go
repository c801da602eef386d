package debugger_test

import (
	"fmt"
	"testing"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
)

// The MoveLeaders command moves leaders in batches, and must stop when that is no longer safe or wanted.
//
// Each case is a script: a list of actions and checks (see rig_test.go). At its start, kstate is the
// controller of brokers 0, 1 and 2, and broker 0 leads the only partition, t0-0.

func TestMoveLeadersStopConditions(t *testing.T) {
	// This move can't begin until the controller is resumed and has processed the creation of a topic.
	queueMoveToBroker1 := inOrder(pause, createExtraTopic, moveLeadersTo(1))

	runScripts(t, labMode(), scripts{
		"second move is rejected": {
			queueMoveToBroker1, moveLeadersTo(2), wantError("already being moved"),
			resume, wantPartitionsMoved(1),
		},
		"move on standby is rejected": {
			loseRole, moveLeadersTo(1),
			wantError("not the controller"),
		},
		"move to an unknown broker is rejected": {
			moveLeadersTo(7),
			wantError("cannot"),
		},
		"move to the current leader does nothing": {
			moveLeadersTo(0),
			wantNotice("nothing to do"),
		},
		"operator stops the move": {
			queueMoveToBroker1, execute(command.StopBatches{}), resume,
			wantNothingMoved,
		},
		"losing the controller role stops the move": {
			queueMoveToBroker1, loseRole, resume,
			wantNotice("no longer the controller"),
		},
		"broker's death stops the move": {
			queueMoveToBroker1, killBroker(2), resume,
			wantNotice("gone down"), wantNothingMoved,
		},
		"reset discards the move": {
			queueMoveToBroker1, execute(command.ResetLab{}),
			wantNothingMoved, wantNoNoticeOfResult,
		},
		"disconnected target gets no leaders": {
			disconnectBroker(1), moveLeadersTo(1),
			wantNothingMoved,
		},
		"unresponsive target gets no leaders": {
			makeUnresponsive(1), moveLeadersTo(1),
			wantNothingMoved,
		},
		"another broker's disconnection doesn't matter": {
			disconnectBroker(2), moveLeadersTo(1),
			wantPartitionsMoved(1),
		},
		"second batch follows after a delay": {
			createBatchOfTopics, moveLeadersTo(1), wantPartitionsMoved(leaders.ReorderBatch),
			sleep(leaders.DefaultPause), wantPartitionsMoved(leaders.ReorderBatch + 1),
		},
	})
}

func moveLeadersTo(broker int32) action {
	return execute(command.MoveLeaders{Goal: command.NamedLeader, Leader: broker})
}

// disconnectBroker shows a request in the broker's queue that the controller has no connection to send.
func disconnectBroker(id int32) action {
	return setChannels(model.Channel{Broker: id, Connected: false, Depth: 1})
}

// makeUnresponsive shows a request in the broker's queue that has long been waiting for its response.
func makeUnresponsive(id int32) action {
	const longAgo = 1 // in Unix milliseconds
	return setChannels(model.Channel{Broker: id, Connected: true, Depth: 1, HeadSince: longAgo})
}

// wantNoNoticeOfResult checks that the operator was told only of the move's start and of the reset.
func wantNoNoticeOfResult(r *rig) {
	if notices := r.frame().Notices; len(notices) != 2 {
		r.t.Fatalf("got notices %v, want one for the start of the move and one for the reset", notices)
	}
}

var wantNothingMoved = wantPartitionsMoved(0)

// wantPartitionsMoved checks how many partitions are led by broker 1, which leads none at the start.
func wantPartitionsMoved(partitions int) action {
	return func(r *rig) {
		if got := r.frame().View.Leads(1); got != partitions {
			r.t.Fatalf("broker 1 leads %d partitions, want %d", got, partitions)
		}
	}
}

// createBatchOfTopics creates as many single-partition topics as fit in one batch. With t0-0, that is one
// partition too many for it.
func createBatchOfTopics(r *rig) {
	var names []string
	for i := range leaders.ReorderBatch {
		names = append(names, fmt.Sprint("more", i))
	}
	r.createTopics(names...)
}
