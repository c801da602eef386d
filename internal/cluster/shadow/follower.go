package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
)

const (
	// settleMillis is how long a change waits in the queue. Changes arrive out of order, and by then the earlier
	// ones have arrived.
	settleMillis = 120
	// unclaimedMillis is how long a write of the real controller waits if the engine has not proposed it. The change
	// that caused the write may still be on its way.
	unclaimedMillis = 400
)

// follower infers the steps of a cluster's real controller from the znodes that it changes. It runs a second
// controller, the engine, on a private copy of the znodes, the tree, which it keeps a little behind ZooKeeper.
//
// Every change of a znode first waits in a queue. A change by a broker or a tool is then applied to the tree, and the
// engine reacts as the real controller did. A change by the real controller stays in the queue until the engine
// proposes the same write. That confirms the engine's steps, which are then reported.
//
// A follower has no goroutine: it works only within feed and advance.
type follower struct {
	followerOptions
	clock clock

	// The znodes.
	tree    znodes.Tree
	synced  bool            // the tree is complete, and no changes are being missed
	guessed map[string]bool // paths whose data in the tree is the engine's proposal; see applyUnreadWrite
	changes changeQueue     // seen in ZooKeeper, but not yet applied to the tree
	decoded *model.View     // the cluster after all those changes, which saves a new engine the decoding; may be nil

	// The engine, and when the next one starts.
	run           engineRun
	restarts      restartSchedule
	obstacle      obstacle
	epoch         int32  // the controller epoch of the last engine
	hadEngine     bool   // an engine has run since kstate last connected to ZooKeeper
	lastRequestID uint64 // numbers the requests that the follower makes up for the engine
	lastTopicID   uint64 // numbers the topic ids that the engine asks for

	// What is known or assumed of the real controller. It outlives the engines.
	deletions    deletionTracker
	assumptions  deletionAssumptions
	lastDirEvent dirEvent
	unresponsive bool // the controller seems to hang, so its writes are awaited for longer

	out outbox
}

// followerOptions are set before a follower is first used.
type followerOptions struct {
	adopting          bool // the engine will be handed to a caller, whose simulated brokers answer its requests; see Adopt
	origins           bool // records name the line of the engine's code that made them
	maxListedReplicas int  // tests lower the constant of this name
}

// obstacle is why the controller cannot be followed at present. The zero value means that it can.
type obstacle struct {
	reason string
	path   string // the znode that the engine could not decode, if that is the reason
}

func newFollower() *follower {
	return &follower{
		followerOptions: followerOptions{maxListedReplicas: maxListedReplicas},
		tree:            znodes.New(),
		guessed:         map[string]bool{},
	}
}

func (f *follower) feed(list []Update, now int64) {
	f.clock.set(now)
	for i := range list {
		c := &list[i]
		f.decoded = c.View
		c.View = nil // a queued change would keep the whole view in memory
		switch {
		case c.Mark == Synced:
			f.applyAllPending()
			f.synced = true
			if c.Tree != nil {
				f.tree = *c.Tree
			}
			f.deletions.resync(&f.tree)
		case c.Mark == Lost:
			f.stopEngine()
			f.synced = false
			f.hadEngine = false
			f.obstacle = obstacle{}
			f.restarts.hurry(f.clock.now + restMillis) // what has kept the engine from starting may be gone
			f.applyAllPending()
		case !f.synced:
			f.apply(*c)
		default:
			f.pauseDuringReorder(c)
			if !f.queueLateRequest(*c) {
				f.enqueue(*c)
			}
		}
	}
}

func (f *follower) enqueue(c Update) {
	known := int64(0)
	if z := f.tree.Find(c.Znode.Path); z != nil {
		known = z.Czxid
	}
	if f.run.await != nil {
		f.run.await.fresh = append(f.run.await.fresh, c.Znode.Path)
	}
	p := f.changes.add(c, known, f.clock.now)
	f.noteDirEvent(p)
}

// applyAllPending applies all pending changes. It is for when no engine runs.
func (f *follower) applyAllPending() {
	for p := f.changes.head(); p != nil; p = f.changes.head() {
		f.applyPending(p)
	}
}

// applyPending applies a pending change to the tree.
func (f *follower) applyPending(p *pendingChange) {
	f.deletions.noteChange(f.deletionEvidence(), p)
	f.changes.take(p)
	if p.ref.Kind == model.DeleteTopicZnode && p.Znode.Missing { // the next topic of that name is another one
		f.assumptions.forget(p.ref.Topic)
	}
	f.apply(p.Update)
}

// advance does all that can be done now. It returns when to call it again if nothing
// happens before, 0 for never.
func (f *follower) advance(now int64) int64 {
	f.clock = clock{now: max(f.clock.now, now)}
	for f.step() {
	}
	return f.clock.wakeAt
}

// step does one thing; false if there is nothing to do now.
func (f *follower) step() bool {
	switch {
	case !f.synced:
		return false
	case f.run.engine == nil:
		return f.stepWithoutEngine()
	case f.run.await != nil && f.run.engine.TakeoverError() != nil: // the engine wants to resign; the real controller will not follow
		f.breakOff()
		return true
	case f.run.await != nil:
		return f.answerAwaited()
	}
	if at := f.run.engine.At(); at != nil {
		f.perform(at)
		return true
	}
	return f.stepBetweenEvents()
}

// stepBetweenEvents is what happens between two events.
func (f *follower) stepBetweenEvents() bool {
	f.deletions.finishDue(f.deletionEvidence())
	switch {
	case !f.run.engine.IsActive():
		f.breakOff()
		return true
	case !f.adopting && f.answerStopReplica():
		return true
	case f.rereadStates():
		return true
	case f.run.quiet: // the engine has caught up, and its steps are reported from now on
		for topic := range f.run.engine.View().TopicsToBeDeleted.All() {
			f.deletions.track(f.deletionEvidence(), topic)
		}
		f.run.quiet = false
		if f.origins {
			f.run.engine.TraceOrigins()
		}
		return true
	case !f.restarts.planned() && f.run.rereader.findMismatch(f.run.engine):
		f.restarts.plan(f.clock.now)
		return true
	case f.restarts.planned() && f.restarts.mayStart(&f.clock):
		f.restartEngine()
		return true
	}
	return f.applyNextChanges()
}

// stepWithoutEngine applies changes until there is a controller to follow.
func (f *follower) stepWithoutEngine() bool {
	f.deletions.finishDue(f.deletionEvidence())
	if f.canStartEngine() {
		_, epoch, _ := f.controller()
		quiet := !f.hadEngine || epoch == f.epoch // only the takeover of a newly elected controller is reported
		f.startEngine(quiet)
		return true
	}
	p := f.changes.head()
	if p == nil {
		return false
	}
	if !f.clock.reached(p.at + settleMillis) {
		return false
	}
	if f.mustFollow(p) {
		p.tried = true
		f.startEngine(true)
		return true
	}
	if p.Znode.Path == f.obstacle.path {
		f.restarts.hurry(f.clock.now) // the znode may have been repaired
	}
	f.applyPending(p)
	return true
}

// mustFollow tells whether a change is worth starting the engine early: a deletion that is blocked would otherwise
// show no step until it ends.
func (f *follower) mustFollow(p *pendingChange) bool {
	_, _, elected := f.controller()
	requestsDeletion := p.ref.Kind == model.DeleteTopicZnode && !p.Znode.Missing
	return requestsDeletion && !p.tried && elected && (f.obstacle.reason == "" || f.obstacle.reason == reordering) && !f.changes.controllerChangeIsNext(&f.tree)
}

// canStartEngine: there is a controller to follow. A new one is followed from its first change on,
// one that is known from before only when nothing is pending.
func (f *follower) canStartEngine() bool {
	_, epoch, ok := f.controller()
	switch {
	case !ok || f.changes.controllerChangeIsNext(&f.tree):
		return false
	case f.hadEngine && epoch > f.epoch:
		return true
	case f.changes.head() != nil:
		return false
	}
	return f.restarts.mayStart(&f.clock)
}

// controller reads who the controller is, and its epoch.
func (f *follower) controller() (id, epoch int32, ok bool) {
	c, e := f.tree.Find(model.ControllerPath), f.tree.Find(model.ControllerEpochPath)
	if c == nil || e == nil || c.Owner == 0 { // a /controller that is not ephemeral is a leftover, or KRaft's
		return 0, 0, false
	}
	id, present, err := model.DecodeController(model.ControllerPath, c.Data)
	if err != nil || !present || id < 0 {
		return 0, 0, false
	}
	epoch, err = model.DecodeControllerEpoch(model.ControllerEpochPath, e.Data)
	return id, epoch, err == nil
}

// applyNextChanges applies the next changes: either all that others made, up to the next one of
// the controller, or that one, which the engine has not proposed.
func (f *follower) applyNextChanges() bool {
	p := f.changes.head()
	if p == nil {
		return false
	}
	ready := p.at + settleMillis
	unclaimed := byController(p, f.tree.Find(p.Znode.Path))
	if unclaimed {
		ready = p.at + unclaimedMillis
	}
	if !f.clock.reached(ready) {
		return false
	}
	if f.changes.controllerChangeIsNext(&f.tree) {
		f.stopEngine()
		return true
	}
	if unclaimed {
		f.explainWrite(p)
		return true
	}
	for ; p != nil && !byController(p, f.tree.Find(p.Znode.Path)); p = f.changes.head() {
		f.inferDeletionSetting(p)
		f.applyPending(p)
		f.forwardConfigChange(p)
	}
	return true
}

func (f *follower) deletionEvidence() deletionEvidence {
	return deletionEvidence{now: f.clock.now, tree: &f.tree, changes: &f.changes, engine: f.run.engine, reportMissed: f.reportMissedDeletion}
}

// reportMissedDeletion reports the last steps of a deletion that has finished without the engine.
func (f *follower) reportMissedDeletion(steps []model.Record) {
	f.out.addRecords(steps...)
	if f.run.engine != nil {
		f.restarts.plan(f.clock.now) // the engine still has the topic in its memory
	}
}
