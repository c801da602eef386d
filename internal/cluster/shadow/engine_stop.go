package shadow

import (
	"errors"

	"kstate/model/znode"
)

// The engine, the tracker's copy of the controller, is disposable: a new one can rebuild its state
// from the znodes. This file stops an engine and schedules the next one.

// stopEngine stops the running engine, if any, discards its pending work and schedules a restart.
func (tr *tracker) stopEngine() {
	if !tr.run.isRunning() {
		return
	}

	tr.discardEvent()
	tr.run.engine.Close()
	tr.run = engineRun{}
	tr.restarts.planAt(tr.clock.now + restartDelayMillis)
}

func (tr *tracker) restartEngine() {
	tr.stopEngine()
	tr.startEngine(catchUp)
}

// stopFailedEngine stops an engine that has resigned or failed to take over, and schedules another
// attempt. It normally notifies the operator.
func (tr *tracker) stopFailedEngine() {
	// Stay silent if the engine failed only because the real controller didn't make a proposed
	// write. The next engine will not wait for that write.
	if tr.run.event.abandoned {
		tr.stopEngine()
		return
	}

	tr.obstacle = obstacleFor(tr.run.engine.TakeoverError())
	tr.stopEngine()
	tr.restarts.planAfterFailure(tr.clock.now)
	tr.out.notifyCannotFollow(tr.clock.now, tr.obstacle.reason)
}

// obstacleFor describes why an engine has failed. takeoverErr is nil if the engine simply resigned.
func obstacleFor(takeoverErr error) obstacle {
	if takeoverErr == nil {
		return obstacle{reason: "the engine resigned"}
	}

	o := obstacle{reason: takeoverErr.Error()}
	if decodeErr, ok := errors.AsType[*znode.DecodeError](takeoverErr); ok {
		o.path = decodeErr.Path
	}
	return o
}
