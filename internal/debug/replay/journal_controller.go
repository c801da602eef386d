package replay

import (
	"fmt"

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
// The controllerMemory is kept up to date throughout, so that it can take over if the engine diverges.
type journalController struct {
	player       *Player
	rerun        *engineRerun
	recordNumber uint64 // of the journal record that is being played

	// The controller's reconstructed state.
	memory         *controllerMemory       // its in-memory state
	znodes         leadershipTree          // the znodes that it has read or written
	external       *debugger.ExternalState // its watches, timers and broker connections
	queue          eventQueue
	settings       []model.SettingValue // its current settings
	hasReadCluster bool                 // it has finished an event while active, so its znodes are worth showing

	pausedBeforeNextStep bool // the operator had paused it in the debugger; see journal_commands.go

	// Steps whose outcome is in a later record, by their record numbers.
	awaitingResult   map[uint64]awaitedStep
	awaitingResponse map[uint64]model.ControlRequest
}

// newJournalController returns a controller for the records of in. It uses open to read ahead in
// the same journal. The caller must close the controller.
func newJournalController(p *Player, in *journal.Reader, open journalOpener) *journalController {
	c := &journalController{
		player: p,
		znodes: leadershipTree{tree: znodes.New()},
		queue:  eventQueue{open: open},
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
	c.memory = newControllerMemory()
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
	case journal.Taken:
		c.playSteps(rec, reproduced)
	case journal.Result:
		c.applyResult(rec.Of, rec.Result)
	case journal.Gap:
		c.reportGap(rec)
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
	if c.rerun.inSync() {
		return reproduced
	}

	// c.memory takes over. The history can't derive that state from the engine's.
	c.memory.requestSnapshot()
	if rec.Kind != journal.Gap { // A gap gets a warning of its own.
		c.player.operatorNote = describeRerunDivergence(c.rerun.divergence.Why)
	}
	return reproduced
}

// describeRerunDivergence tells the operator that the engine has diverged. L is the dashboard's key
// for starting a simulation from the moment that is shown.
func describeRerunDivergence(why error) string {
	return fmt.Sprintf("%v; all records are shown, but from there L starts a new controller", why)
}

// startProcess handles the start of a controller process. Its settings are known only if an engine runs.
func (c *journalController) startProcess() {
	c.resetProcessState()
	if !c.rerun.inSync() {
		return
	}

	engine := c.rerun.engine()
	engine.TraceCallStacks()
	c.memory.dropsLeftoverState = engine.Config().Fix.GhostStates

	// Later inputs may change c.settings, but the player keeps the initial ones.
	c.settings = config.ChangeableSettings(engine.Config())
	c.player.settings = c.settings
}

// playSteps plays the steps of rec that the engine hasn't reproduced. A record holds one step, which
// may come with its result, or a run of state transitions.
func (c *journalController) playSteps(rec *journal.Record, reproduced int) {
	for i := reproduced; i < rec.Moves; i++ {
		c.playInputOrStep(c.decodeStep(rec, i))
	}

	if rec.Settled {
		c.applyResult(rec.N, rec.Result)
	}
}

// reportGap warns that records are missing, and marks the reconstructed state as incomplete.
func (c *journalController) reportGap(gap *journal.Record) {
	c.player.Warn(dataMissing, gap.Text)
	c.hasReadCluster = false
	c.memory.completeSinceElection = false
}
