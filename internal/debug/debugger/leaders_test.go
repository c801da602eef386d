package debugger_test

import (
	"fmt"
	"testing"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// The MoveLeaders command moves leaders in batches, and must stop when that is no longer safe or wanted.
// The cases are scripts (see rig_test.go). At the start, broker 0 leads the only partition.

func TestMoveLeadersStopConditions(t *testing.T) {
	// This move can't begin until the controller is resumed and has processed an earlier event.
	queueMoveToBroker1 := inOrder(pause, createExtraTopic, moveLeadersTo(1))
	wantNoResultNotice := wantFrame("two notices, and no third with the move's result", func(f *model.Frame) bool {
		return len(f.Notices) == 2
	})

	scripts{
		"second move is rejected": {
			queueMoveToBroker1, moveLeadersTo(2), wantError("already being moved"),
			resume, wantLedByBroker1(1),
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
			queueMoveToBroker1, command(model.StopBatches{}), resume,
			wantLedByBroker1(0),
		},
		"losing the controller role stops the move": {
			queueMoveToBroker1, loseRole, resume,
			wantNotice("no longer the controller"),
		},
		"broker's death stops the move": {
			queueMoveToBroker1, killBroker(2), resume,
			wantNotice("gone down"), wantLedByBroker1(0),
		},
		"reset discards the move": {
			queueMoveToBroker1, command(model.ResetLab{}),
			wantLedByBroker1(0), wantNoResultNotice,
		},
		"disconnected target gets no leaders": {
			setChannels(model.Channel{Broker: 1, Depth: 1}), moveLeadersTo(1),
			wantLedByBroker1(0),
		},
		"unresponsive target gets no leaders": {
			setChannels(model.Channel{Broker: 1, Connected: true, Depth: 1, HeadSince: 1}), moveLeadersTo(1),
			wantLedByBroker1(0),
		},
		"another broker's disconnection doesn't matter": {
			setChannels(model.Channel{Broker: 2, Depth: 1}), moveLeadersTo(1),
			wantLedByBroker1(1),
		},
		"second batch follows after a delay": {
			createBatchOfTopics, moveLeadersTo(1), wantLedByBroker1(leaders.ReorderBatch),
			sleep(leaders.DefaultPause), wantLedByBroker1(leaders.ReorderBatch + 1),
		},
	}.run(t, model.LabMode)
}

func moveLeadersTo(broker int32) action {
	return command(model.MoveLeaders{Goal: model.NamedLeader, Leader: broker})
}

func wantLedByBroker1(partitions int) action {
	return func(r *rig) {
		if got := r.frame().View.Leads(1); got != partitions {
			r.t.Fatalf("broker 1 leads %d partitions, want %d", got, partitions)
		}
	}
}

// createBatchOfTopics creates as many single-partition topics as fit in one batch.
func createBatchOfTopics(r *rig) {
	var names []string
	for i := range leaders.ReorderBatch {
		names = append(names, fmt.Sprint("more", i))
	}
	r.createTopics(names...)
}
