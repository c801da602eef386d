package replay

import (
	"errors"
	"fmt"

	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/model/history"
)

// An engineRerun feeds a journal's records to this release's controller engine, and tracks whether
// the engine is in sync, which means that it has taken exactly the recorded steps.
//
// The engine gets in sync at a record that starts an engine, and stays so until a step differs or
// records are missing. Once out of sync, it gets no records until the journal starts another engine.
type engineRerun struct {
	replay  *debugger.Replay // nil unless isPossible
	inSync  bool
	failure *debugger.NoCheckpoint // why the engine is out of sync, once it has been fed a record

	reproduced int // counts inputs and steps during a call to feed
}

// newEngineRerun prepares to rerun the records of in. The rerun calls play for each input, and for
// each step that matches the recording, just before the engine processes it.
func newEngineRerun(in *journal.Reader, play func(history.Record)) *engineRerun {
	replay, err := debugger.NewReplay(in)
	if err != nil {
		return &engineRerun{} // The journal can still be played without an engine.
	}

	r := &engineRerun{replay: replay}
	replay.Before = func(inputOrStep history.Record) {
		r.reproduced++
		play(inputOrStep)
	}
	return r
}

// isPossible reports whether the journal has its beginning and was recorded by kstate's own controller.
func (r *engineRerun) isPossible() bool { return r.replay != nil }

// accepts reports whether rec may be passed to feed.
func (r *engineRerun) accepts(rec *journal.Record) bool {
	startsEngine := rec.Kind == journal.Engine
	return r.isPossible() && (r.inSync || startsEngine)
}

// feed reruns rec, and returns how many of its inputs or steps the engine reproduced.
func (r *engineRerun) feed(rec *journal.Record) (reproduced int) {
	r.reproduced = 0
	err := r.replay.Feed(rec)
	r.inSync = err == nil

	switch {
	case rec.Kind == journal.Gap:
		r.failure = &debugger.NoCheckpoint{Why: errors.New("records of the journal are missing")}
	case err != nil:
		why := fmt.Errorf("this kstate takes other steps than the recorded one, from record %d on", rec.N)
		r.failure = &debugger.NoCheckpoint{Why: why}
	default:
		r.failure = nil
	}
	return r.reproduced
}

func (r *engineRerun) close() {
	if r.isPossible() {
		r.replay.Close()
	}
}
