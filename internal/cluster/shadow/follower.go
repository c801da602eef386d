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
// An engine is disposable, because a new one can rebuild its state from the tree. It is stopped when the connection is
// lost, when another broker becomes the controller, and while replicas are being reordered. It is replaced when it
// has expected something else than the real controller did. A start reads the whole cluster, so a schedule keeps
// starts apart.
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
	lastDirEvent dirEvent // the last report of a failed log directory
	unresponsive bool     // the controller seems to hang, so its writes are awaited for longer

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

// feed takes updates from ZooKeeper, oldest first. It only stores them; advance acts on them.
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
			f.restarts.bringForward(f.clock.now + restMillis) // cut a long backoff short: its cause may be gone
			f.applyAllPending()
		case !f.synced:
			f.apply(*c)
		default:
			f.stopIfReplicasReordered(c)
			if !f.enqueueLateDeletionRequest(*c) { // such a request is seen after its effects, and goes before them
				f.enqueue(*c)
			}
		}
	}
}

// enqueue adds a change to the queue. If the engine is waiting for writes, the change may be one of them.
func (f *follower) enqueue(c Update) {
	known := int64(0)
	if z := f.tree.Find(c.Znode.Path); z != nil {
		known = z.Czxid
	}
	if f.run.await != nil {
		f.run.await.changedPaths = append(f.run.await.changedPaths, c.Znode.Path)
	}
	p := f.changes.add(c, known, f.clock.now)
	f.noteDirEvent(p)
}

// applyAllPending empties the queue into the tree. No engine may be running.
func (f *follower) applyAllPending() {
	for p := f.changes.head(); p != nil; p = f.changes.head() {
		f.applyPending(p)
	}
}

// applyPending moves one change from the queue into the tree.
func (f *follower) applyPending(p *pendingChange) {
	f.deletions.noteChange(f.deletionEvidence(), p)
	f.changes.take(p)
	if p.ref.Kind == model.DeleteTopicZnode && p.Znode.Missing { // the next topic of that name is another one
		f.assumptions.forget(p.ref.Topic)
	}
	f.apply(p.Update)
}

// advance does all the work that is due at the given time. It returns when it must be called again if no update
// comes before, or 0 if it need not be.
func (f *follower) advance(now int64) int64 {
	f.clock = clock{now: max(f.clock.now, now)}
	for f.step() {
	}
	return f.clock.wakeAt
}

// step does one piece of work. Like the functions that it calls, it returns false if nothing can be done now.
func (f *follower) step() bool {
	switch {
	case !f.synced:
		return false
	case f.run.engine == nil:
		return f.stepWithoutEngine()
	case f.run.await != nil && f.run.engine.TakeoverError() != nil: // the engine wants to resign; the real controller will not make those writes
		f.stopFailedEngine()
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

// stepBetweenEvents does the most urgent piece of work while the engine is idle. New changes come last, so that the
// engine has dealt with all earlier ones.
func (f *follower) stepBetweenEvents() bool {
	f.deletions.finishDue(f.deletionEvidence())
	switch {
	case !f.run.engine.IsActive():
		f.stopFailedEngine()
		return true
	case !f.adopting && f.answerStopReplica(): // in place of a broker
		return true
	case f.rereadStates(): // of partitions for which the real controller wrote something unexpected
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
	case !f.restarts.planned() && f.run.rereader.findMismatch(f.run.engine): // rereading has not corrected the engine
		f.restarts.plan(f.clock.now)
		return true
	case f.restarts.planned() && f.restarts.mayStart(&f.clock):
		f.restartEngine()
		return true
	}
	return f.applyNextChanges()
}

// stepWithoutEngine starts an engine if there is a controller to follow, and otherwise applies the next change.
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
		f.restarts.bringForward(f.clock.now) // the znode may have been repaired
	}
	f.applyPending(p)
	return true
}

// mustFollow reports whether a change is worth starting an engine ahead of the schedule. A request to delete a
// topic is: if the deletion is blocked, it would otherwise show no step until it ends.
func (f *follower) mustFollow(p *pendingChange) bool {
	_, _, elected := f.controller()
	requestsDeletion := p.ref.Kind == model.DeleteTopicZnode && !p.Znode.Missing
	return requestsDeletion && !p.tried && elected && (f.obstacle.reason == "" || f.obstacle.reason == reordering) && !f.changes.failoverIsNext(&f.tree)
}

// canStartEngine reports whether an engine should start now. A newly elected controller is followed at once, so
// that its takeover is seen. Any other is joined when the queue is empty and the schedule allows it.
func (f *follower) canStartEngine() bool {
	_, epoch, ok := f.controller()
	switch {
	case !ok || f.changes.failoverIsNext(&f.tree):
		return false
	case f.hadEngine && epoch > f.epoch:
		return true
	case f.changes.head() != nil:
		return false
	}
	return f.restarts.mayStart(&f.clock)
}

// controller returns the controller's broker id and epoch according to the tree. ok is false if there is none.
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

// applyNextChanges handles the head of the queue once it has waited long enough. If that is a write of the real
// controller, the engine has failed to propose it, so its cause is sought. Changes by others are applied together,
// up to the controller's next write.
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
	if f.changes.failoverIsNext(&f.tree) {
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
