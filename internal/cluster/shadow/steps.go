package shadow

import (
	"encoding/binary"

	"kstate/model"
	"kstate/model/history"
)

// kstate cannot see inside Kafka's controller. So a tracker runs a controller of its own, the
// engine, on a copy of the same znodes, and compares the engine's writes with the real ones.
//
// The engine does nothing by itself. It proposes one step at a time, such as a call to ZooKeeper, a
// request to a broker or a state transition, and waits for the result. This file gives it those
// results. The steps of each controller event lie between a Begin step and an End step.

// currentEvent holds the state of the event that the engine is handling. The event's steps are
// buffered until a write by the real controller confirms them, or until the event ends without a
// mismatch.
type currentEvent struct {
	// What kind of event it is.
	takeover        bool // the engine becomes the controller in it
	repeatsElection bool // the tracker made it up, to repeat an election whose cause it has missed

	// How well it agrees with the real controller.
	assumed   bool            // its cause or its course was assumed, not seen in ZooKeeper
	abandoned bool            // one of its writes didn't come, so nothing more of it is reported
	confirmed map[string]bool // paths that the real controller wrote as the engine proposed
	skipped   map[string]bool // paths whose optional writes were failed with codeNotWritten

	// What there is to report.
	records    []history.Record // steps that have not been reported yet
	noteworthy bool             // it has had a step to report besides Begin and End
}

// perform executes the step that the engine has proposed.
func (tr *tracker) perform(step model.Step) {
	var result model.Result
	switch s := step.(type) {
	case *model.Call:
		tr.performCall(s) // records and settles the step itself
		return
	case *model.Begin:
		tr.beginEvent(s.Event.Event)
	case *model.Send:
		tr.run.stopReplicas.add(s, tr.clock.now)
	case *model.Link: // the controller connects to a broker, or disconnects from it
		if !s.Up {
			tr.run.stopReplicas.dropBroker(s.Broker.ID)
		}
	case *model.Draw: // the engine asks for a random topic ID, which only has to be unique
		tr.lastTopicID++
		binary.BigEndian.PutUint64(result.ID[8:], tr.lastTopicID)
	}

	tr.recordStep(step)
	tr.settle(result)

	if _, ok := step.(*model.End); ok {
		tr.endEvent()
	}
}

// settle passes the result of the pending step to the engine so that it can continue.
func (tr *tracker) settle(result model.Result) {
	result.At = tr.clock.now
	tr.run.engine.Settle(result)
}

func (tr *tracker) beginEvent(event model.Event) {
	_, repeatsElection := event.(*model.OperatorElection)
	tr.run.event = currentEvent{
		takeover:        tr.run.electing,
		repeatsElection: repeatsElection,
		assumed:         hasUnseenInput(event),
		confirmed:       map[string]bool{},
		skipped:         map[string]bool{},
	}
}

// hasUnseenInput reports whether event is triggered by a request or response, neither of which is
// visible in ZooKeeper.
func hasUnseenInput(event model.Event) bool {
	switch event := event.(type) {
	case *model.AlterPartitionReceived,
		*model.ControlledShutdownEvent,
		*model.ApiPartitionReassignment,
		*model.OperatorElection,
		*model.OperatorTransition,
		*model.TopicDeletionStopReplicaResponseReceived,
		*model.LeaderAndIsrResponseReceived:
		return true
	case *model.ReplicaLeaderElection:
		return event.Request != nil
	}
	return false
}

// endEvent reports the current event's remaining steps. If the real controller failed to make one
// of the event's writes, it discards the steps instead and schedules a restart of the engine from
// the znodes.
func (tr *tracker) endEvent() {
	if tr.run.event.abandoned {
		tr.discardEvent()
		tr.restarts.plan(tr.clock.now)
		return
	}

	if tr.run.event.noteworthy {
		tr.reportEventSoFar()
	}
	tr.run.event = currentEvent{}
}

// reportEventSoFar reports the current event's buffered steps, along with any missed steps that
// must have come before them.
func (tr *tracker) reportEventSoFar() {
	for _, record := range tr.deletions.withMissedSteps(tr.run.event.records, tr.clock.now) {
		if move, ok := record.Step.(*model.MovePartition); ok {
			tr.reportPrecedingMove(move)
			// The engine reports this election, so reportMissedMoves must not repeat it.
			if move.To == model.OnlinePartition {
				delete(tr.missed.proven, move.TopicPartition)
			}
		}
		tr.out.addRecords(record)
	}
	tr.run.event.records = nil
}
