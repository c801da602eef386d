package replay

import (
	"errors"
	"fmt"
	"strings"

	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// A journalController reconstructs the state of the Kafka controller that a journal recorded,
// including its knowledge of the cluster.
//
// A journal holds the controller's inputs, its steps (ZooKeeper calls, broker requests, state
// transitions and so on) and their results. There are two ways to get the state from those:
//
//   - Rerun the inputs on this release's engine. That gives the exact state, but only for as long
//     as the engine takes the recorded steps.
//   - Apply the recorded steps to a controllerMemory. That gives less detail, but needs no engine.
//
// The memory is kept up to date throughout, so that it can take over if the engine diverges.
type journalController struct {
	player *Player
	rerun  engineRerun

	// The reconstructed state.
	leadershipTree                         // the znodes that the controller has read or written
	memory         *controllerMemory       // its in-memory state
	external       *debugger.ExternalState // its watches, timers and broker connections
	queue          eventQueue
	settings       []model.SettingValue
	hasReadCluster bool // it has finished an event as the controller, so the tree is worth showing
	paused         bool // the operator paused it before its next step

	// The journal record that is being played. One record may hold a whole run of transitions.
	record      *journal.Record
	playedCount int // how many of its inputs or steps have been played

	// The steps that are still waiting, by record number.
	awaitingResult   map[uint64]model.Record
	awaitingResponse map[uint64]model.ControlRequest
}

// An engineRerun is the attempt to rerun a journal on this release's engine. It gets in sync at a
// record that starts an engine, and stays so until a step differs or records are missing.
type engineRerun struct {
	replay  *debugger.Replay       // nil if no engine can play this journal
	inSync  bool                   // the engine has taken all recorded steps since it started
	failure *debugger.NoCheckpoint // why it is out of sync, if it has been tried
}

// isPossible reports whether the journal has its beginning and was recorded by kstate's own controller.
func (r *engineRerun) isPossible() bool { return r.replay != nil }

// newJournalController returns a controller for the records of in. It uses open to read ahead in
// the same journal. The caller must close the controller.
func newJournalController(p *Player, in *journal.Reader, open journalOpener) *journalController {
	c := &journalController{
		player:         p,
		leadershipTree: leadershipTree{tree: znodes.New()},
		queue:          eventQueue{open: open},
	}
	c.restart()

	c.rerun.replay, _ = debugger.NewReplay(in) // After an error, the memory does all the work.
	if c.rerun.isPossible() {
		c.rerun.replay.Before = c.playInputOrStep
	}
	return c
}

func (c *journalController) close() {
	if c.rerun.isPossible() {
		c.rerun.replay.Close()
	}
	c.queue.close()
}

// restart discards the state that a newly started controller process wouldn't have.
func (c *journalController) restart() {
	c.memory = newMemory()
	c.external = debugger.NewExternalState()
	c.hasReadCluster = false
	c.awaitingResult = map[uint64]model.Record{}
	c.awaitingResponse = map[uint64]model.ControlRequest{}
}

// play plays one journal record. The engine gets the record first, and any input or steps that it
// doesn't reproduce are then played as they were recorded.
func (c *journalController) play(rec *journal.Record) {
	c.record = rec
	c.playedCount = 0

	startsEngine := rec.Kind == journal.Engine
	if c.rerun.isPossible() && (c.rerun.inSync || startsEngine) {
		c.feedEngine(rec)
	}

	switch rec.Kind {
	case journal.Input:
		c.playRecordedInput(rec)
	case journal.Taken:
		for c.playedCount < rec.Moves {
			c.playRecordedStep(rec)
		}
		if rec.Settled {
			c.applyResult(rec.N, rec.Result)
		}
	case journal.Result:
		c.applyResult(rec.Of, rec.Result)
	case journal.Engine:
		c.restart()
		c.memory.dropsGhosts = c.rerun.inSync && c.rerun.replay.Engine.Config().Fix.GhostStates
	case journal.Gap:
		c.player.Doubt("missing", rec.Text)
		c.hasReadCluster = false
		c.memory.followedSinceElection = false
	case journal.Command:
		c.applyCommand(rec.Text)
	}
}

// feedEngine reruns rec on the engine, which calls playInputOrStep for each input and for each step
// that matches the recording.
func (c *journalController) feedEngine(rec *journal.Record) {
	err := c.rerun.replay.Feed(rec)
	c.rerun.inSync = err == nil
	c.rerun.failure = nil

	switch {
	case rec.Kind == journal.Gap:
		c.rerun.failure = &debugger.NoCheckpoint{Why: errors.New("records of the journal are missing")}
	case err != nil:
		why := fmt.Errorf("this kstate takes other steps than the recorded one, from record %d on", rec.N)
		c.rerun.failure = &debugger.NoCheckpoint{Why: why}
		c.player.remark = why.Error() + "; all records are shown, but from there L starts a new controller"
	case rec.Kind == journal.Engine:
		engine := c.rerun.replay.Engine
		engine.TraceOrigins()
		c.settings = config.Shown(engine.Config())
		c.player.settings = c.settings
	}

	// The history can't rebuild the memory's state from one of the engine's, so force a new moment.
	if !c.rerun.inSync {
		c.memory.expectedDigest = 0
	}
}

// applyCommand applies the effect of a debugger command that the operator gave during the recording.
func (c *journalController) applyCommand(text string) {
	switch {
	case strings.HasPrefix(text, "ResetLab"):
		c.tree = znodes.New()
	case strings.HasPrefix(text, "StepBy") || strings.HasPrefix(text, "Continue"):
		// The command resumed a pause if a step was pending. Without an engine, assume that one was.
		c.paused = !c.rerun.inSync || c.rerun.replay.Engine.At() != nil
	}
}

// playRecordedInput plays rec's input, unless the engine has already done so.
func (c *journalController) playRecordedInput(rec *journal.Record) {
	// A recorded response has only the kind of its request, so restore the rest.
	if response, ok := rec.Input.(*model.Responded); ok && c.awaitingResponse[rec.Of] != nil {
		response.Request = c.awaitingResponse[rec.Of]
		delete(c.awaitingResponse, rec.Of)
	}

	if c.playedCount == 0 {
		c.playInputOrStep(model.Record{At: rec.At, EventSeq: c.memory.eventSeq(), Input: rec.Input})
	}
}

// playRecordedStep decodes and plays the next step of rec without using an engine.
func (c *journalController) playRecordedStep(rec *journal.Record) {
	r := model.Record{
		At:       rec.At,
		EventSeq: rec.Event,
		Aside:    rec.Aside,
		Inferred: rec.Inferred,
		Step:     rec.StepAt(c.playedCount),
	}
	if isAdminRequest(&r) {
		r.EventSeq = c.memory.eventSeq()
	}

	c.memory.fillInStep(r.Step)
	c.playInputOrStep(r)
}

// isAdminRequest reports whether r is a step of an admin request that runs outside the event queue.
func isAdminRequest(r *model.Record) bool { return r.Aside != 0 }

// playInputOrStep forwards r to the player and updates the reconstructed state.
func (c *journalController) playInputOrStep(r model.Record) {
	c.playedCount++

	switch step := r.Step.(type) {
	case *model.End:
		c.hasReadCluster = c.memory.followedSinceElection
	case *model.Send:
		c.awaitingResponse[c.record.N] = step.Request
	case *model.Call, *model.Draw:
		c.awaitingResult[c.record.N] = r
	}

	if r.Step != nil {
		r.Stop = c.paused
		c.paused = false
	} else if !c.rerun.inSync && c.memory.event == nil {
		// An input between events shows that the controller was idle, not paused.
		c.paused = false
	}

	inRange := c.memory.apply(c.player, Entry{Record: r})
	if !inRange {
		return
	}

	c.settings = settingsAfter(c.settings, r.Input)
	if c.rerun.inSync {
		c.external.Update(&r, c.rerun.replay.Engine)
	} else {
		c.external.Update(&r, c.memory)
	}
}

// applyResult applies the result of the step with the given record number.
func (c *journalController) applyResult(recordNumber uint64, result model.Result) {
	pending := c.awaitingResult[recordNumber]
	delete(c.awaitingResult, recordNumber)
	if pending.Step == nil || c.player.err != nil {
		return
	}

	// In observe mode, a journal has empty results, and its calls are the writes that kstate saw.
	call, isCall := pending.Step.(*model.Call)
	if isCall && result.Ops == nil && result.Code == model.CodeOK {
		c.memory.applyObservedWrites(call)
		return
	}

	if c.player.onResult != nil {
		c.player.onResult(pending.Step, result)
	}
	c.external.RecordWatches(pending.Step, &result)
	if !isCall {
		return
	}

	c.tree.Learn(call, &result, c.external.Session)

	// The controller learns of an admin request's writes through its watches, as it does of anyone's.
	if !isAdminRequest(&pending) {
		c.memory.applyCallResult(call, &result)
	}
}
