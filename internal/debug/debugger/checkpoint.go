package debugger

import (
	"sync"

	"kstate/engine"
	"kstate/model/history"
)

// A checkpoint lets ForkAt recreate a controller as it was in the past. Checkpoints are stored in some of
// the history's moments, which are snapshots of the cluster. A history.Moment's Checkpoint field is either
// nil or one of three types: *checkpoint, *inheritedCheckpoint or *NoCheckpoint.

// minCheckpointInterval is the smallest number of records between two checkpoints.
const minCheckpointInterval = 256

// A checkpoint is a copy of a controller taken between two events.
type checkpoint struct {
	mu       sync.Mutex // forking modifies engine and external, which are copy-on-write
	engine   *engine.Engine
	external *ExternalState
}

// An inheritedCheckpoint takes the place of a forked controller's first checkpoint. Instead of holding
// a copy of the engine, it refers to a record in the original controller's history. Later forks of
// the forked controller are suitable only for a Forecast. Their ExternalState lacks the watches and
// other state that the original had set up.
type inheritedCheckpoint struct {
	history history.View
	record  int
}

// NoCheckpoint explains why the controller can't be rerun from a moment.
type NoCheckpoint struct{ Why error }

// Checkpoint sets m.Checkpoint to a copy of e and t if a checkpoint is due and the engine can be forked.
func (t *ExternalState) Checkpoint(m *history.Moment, e *engine.Engine) {
	if t.recordsUntilCheckpoint > 0 {
		return
	}

	// An inherited checkpoint is valid only for the first moment.
	inherited := t.inherited
	t.inherited = nil

	engineCopy := e.Fork() // nil in the middle of an event or admin request
	switch {
	case engineCopy != nil:
		m.Checkpoint = &checkpoint{engine: engineCopy, external: t.fork()}
		// Each checkpoint copies the event queue, so space them further apart when the queue is long.
		t.recordsUntilCheckpoint = minCheckpointInterval + m.QueueLen
	case inherited != nil:
		m.Checkpoint = inherited
	}
}

// restoreCheckpoint returns a new Fork created from m's checkpoint, which must not be nil.
func restoreCheckpoint(m *history.Moment) (*Fork, error) {
	switch c := m.Checkpoint.(type) {
	case *NoCheckpoint:
		return nil, c.Why
	case *inheritedCheckpoint:
		return ForkAt(c.history, c.record)
	}

	c := m.Checkpoint.(*checkpoint)
	c.mu.Lock()
	defer c.mu.Unlock()
	return &Fork{Engine: c.engine.Fork(), ExternalState: c.external.fork()}, nil
}
