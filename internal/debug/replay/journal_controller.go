package replay

import (
	"strings"

	"kstate/internal/config"
	"kstate/internal/debug/debugger"
	"kstate/internal/debug/journal"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/history"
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
	player       *Player
	rerun        *engineRerun
	recordNumber uint64 // of the journal record that is being played

	// The reconstructed state.
	leadershipTree                         // the znodes that the controller has read or written
	memory         *controllerMemory       // its in-memory state
	external       *debugger.ExternalState // its watches, timers and broker connections
	queue          eventQueue
	settings       []model.SettingValue
	hasReadCluster bool // it has finished an event as the controller, so the tree is worth showing
	paused         bool // the operator paused it before its next step

	// Later records refer to these steps by record number.
	awaitingResult   map[uint64]awaitedStep
	awaitingResponse map[uint64]model.ControlRequest
}

// newJournalController returns a controller for the records of in. It uses open to read ahead in
// the same journal. The caller must close the controller.
func newJournalController(p *Player, in *journal.Reader, open journalOpener) *journalController {
	c := &journalController{
		player:         p,
		leadershipTree: leadershipTree{tree: znodes.New()},
		queue:          eventQueue{open: open},
	}
	c.rerun = newEngineRerun(in, c.playInputOrStep)
	c.resetProcessState()
	return c
}

func (c *journalController) close() {
	c.rerun.close()
	c.queue.close()
}

// resetProcessState discards the state that a newly started controller process wouldn't have.
func (c *journalController) resetProcessState() {
	c.memory = newMemory()
	c.external = debugger.NewExternalState()
	c.hasReadCluster = false
	c.awaitingResult = map[uint64]awaitedStep{}
	c.awaitingResponse = map[uint64]model.ControlRequest{}
}

// play plays one journal record. The engine gets the record first, and any input or steps that it
// doesn't reproduce are then played as they were recorded.
func (c *journalController) play(rec *journal.Record) {
	c.recordNumber = rec.N
	reproduced := c.playOnEngine(rec)

	switch rec.Kind {
	case journal.Engine:
		c.startProcess()
	case journal.Input:
		c.restoreRequest(rec)
		if reproduced == 0 {
			c.playInputOrStep(history.Record{At: rec.At, EventSeq: c.memory.eventSeq(), Input: rec.Input})
		}
	case journal.Taken: // one step, or a run of state transitions
		for i := reproduced; i < rec.Moves; i++ {
			c.playInputOrStep(c.decodeStep(rec, i))
		}
		if rec.Settled { // The record includes the step's result.
			c.applyResult(rec.N, rec.Result)
		}
	case journal.Result:
		c.applyResult(rec.Of, rec.Result)
	case journal.Gap:
		c.player.Doubt("missing", rec.Text)
		c.hasReadCluster = false
		c.memory.followedSinceElection = false
	case journal.Command:
		c.applyCommand(rec.Text)
	}
}

// playOnEngine plays as much of rec as the engine reproduces, and returns the number of inputs or
// steps that were played.
func (c *journalController) playOnEngine(rec *journal.Record) (reproduced int) {
	if !c.rerun.accepts(rec) {
		return 0
	}
	reproduced = c.rerun.feed(rec)
	if c.rerun.inSync {
		return reproduced
	}

	// The memory takes over. Its state can't be derived from the engine's, so make the history store
	// it in full with the next record.
	c.memory.expectedDigest = 0
	if rec.Kind != journal.Gap { // A gap gets a warning of its own.
		c.player.remark = c.rerun.failure.Why.Error() +
			"; all records are shown, but from there L starts a new controller"
	}
	return reproduced
}

// startProcess handles the start of a controller process. Only an engine can tell its settings.
func (c *journalController) startProcess() {
	c.resetProcessState()
	if !c.rerun.inSync {
		return
	}

	engine := c.rerun.replay.Engine
	engine.TraceCallStacks()
	c.settings = config.ChangeableSettings(engine.Config())
	c.player.settings = c.settings
	c.memory.dropsGhosts = engine.Config().Fix.GhostStates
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
