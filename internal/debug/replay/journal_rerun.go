package replay

import (
	"errors"
	"fmt"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/model/history"
)

// An engineRerun feeds a journal's records to this release's controller engine, and tracks whether
// the engine is in sync, which means that it has taken exactly the recorded steps.
//
// The engine gets in sync at a journal.Engine record, which marks the start of a controller process.
// It stays in sync until a step differs or records are missing. After that, it gets no records until
// the next process starts.
type engineRerun struct {
	replay     *debugger.Replay // runs the engine; nil in state rerunImpossible
	reproduced int              // how many inputs and steps the engine has reproduced so far

	state      rerunState
	divergence *debugger.NoCheckpoint // why the engine is out of sync, in state rerunDiverged; otherwise nil
}

// A rerunState says whether the engine of an engineRerun has the recorded controller's state.
type rerunState int

const (
	rerunImpossible rerunState = iota // the journal lacks its beginning, or kstate only observed the controller
	rerunNotStarted                   // no controller process has started yet
	rerunInSync
	rerunDiverged
)

// newEngineRerun prepares to rerun the records of in. The rerun calls play for each input, and for
// each step that matches the recording, just before the engine processes it.
func newEngineRerun(in *journal.Reader, play func(history.Record)) *engineRerun {
	replay, err := debugger.NewReplay(in)
	if err != nil {
		return &engineRerun{state: rerunImpossible} // The journal can still be played without an engine.
	}

	r := &engineRerun{replay: replay, state: rerunNotStarted}
	replay.Before = func(inputOrStep history.Record) {
		r.reproduced++
		play(inputOrStep)
	}
	return r
}

func (r *engineRerun) isPossible() bool { return r.state != rerunImpossible }
func (r *engineRerun) inSync() bool     { return r.state == rerunInSync }

// engine returns the engine. It has the recorded controller's state only while the rerun is in sync.
func (r *engineRerun) engine() *engine.Engine { return r.replay.Engine }

// accepts reports whether rec may be passed to feed.
func (r *engineRerun) accepts(rec *journal.Record) bool {
	startsProcess := rec.Kind == journal.Engine
	return r.isPossible() && (r.inSync() || startsProcess)
}

// feed reruns rec, and returns how many of its inputs or steps the engine reproduced.
func (r *engineRerun) feed(rec *journal.Record) int {
	before := r.reproduced
	if err := r.replay.Feed(rec); err != nil {
		r.state = rerunDiverged
		r.divergence = &debugger.NoCheckpoint{Why: rerunErrorAt(rec)}
	} else {
		r.state = rerunInSync
		r.divergence = nil
	}
	return r.reproduced - before
}

// rerunErrorAt returns the error to show the operator when the engine fails to reproduce rec.
func rerunErrorAt(rec *journal.Record) error {
	if rec.Kind == journal.Gap {
		return errors.New("records of the journal are missing")
	}
	return fmt.Errorf("this kstate takes other steps than the recorded one, from record %d on", rec.N)
}

func (r *engineRerun) close() {
	if r.isPossible() {
		r.replay.Close()
	}
}
