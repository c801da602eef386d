package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
)

const (
	// arrivalDelayMillis is how long a change waits in the queue. Changes arrive out of order, and by then the earlier
	// ones have arrived.
	arrivalDelayMillis = 120
	// lateChangeMillis is how long a write of the real controller waits if the engine has not proposed it. The change
	// that caused the write may still be on its way.
	lateChangeMillis = 400
)

// A tracker infers the steps of a cluster's real controller from the znodes that it changes. It
// runs a second controller (the engine) on a private copy of the znodes (the tree), which it keeps
// slightly behind ZooKeeper.
//
// Every znode change is queued first. A change made by a broker or a tool is then applied to the
// tree, and the engine reacts as the real controller did. A change made by the real controller
// stays queued until the engine proposes the same write, which confirms the engine's steps so that
// they can be reported.
//
// An engine is disposable because a new one can rebuild its state from the tree. It is stopped when
// the ZooKeeper connection is lost, when another broker becomes the controller, and while a tool is
// reordering replicas, which happens too fast to follow. It is replaced when it mispredicts the
// real controller. Starting an engine reads the whole cluster, so restarts are rate-limited.
//
// A tracker has no goroutine of its own. All work happens in calls to feed and advance.
type tracker struct {
	trackerOptions
	clock clock

	// The znodes.
	tree         znodes.Tree
	synced       bool            // the tree is complete, and no changes are being missed
	guessedPaths map[string]bool // paths that have the engine's data, because the real write was overwritten unread
	changes      changeQueue     // seen in ZooKeeper, but not yet applied to the tree
	decoded      *model.View     // the cluster after all those changes, which saves a new engine the decoding; may be nil

	// The engine, and when the next one starts.
	run           engineRun
	restarts      restartSchedule
	obstacle      obstacle
	epoch         int32  // the controller epoch of the last engine
	hadEngine     bool   // an engine has run since kstate last connected to ZooKeeper
	lastRequestID uint64 // numbers the requests that the tracker makes up for the engine
	lastTopicID   uint64 // numbers the topic ids that the engine asks for

	// What is known or assumed of the real controller. It outlives the engines.
	deletions         deletionLedger      // which steps of each deletion have been reported
	assumptions       deletionAssumptions // what ZooKeeper does not show of them
	missed            missedMoves         // transitions that no engine has reported
	lastLogDirFailure logDirFailure       // the last report of a failed log directory
	unresponsive      bool                // the controller seems to hang, so its writes are awaited for longer

	out outbox
}

// trackerOptions holds the settings that must be in place before a tracker is first used.
type trackerOptions struct {
	forSimulation     bool // the engine will be handed to a caller, whose simulated brokers answer its requests; see Adopt
	traceOrigins      bool // records name the line of the engine's code that made them
	maxListedReplicas int  // tests lower the constant of this name
}

// An obstacle is the reason why the tracker currently can't follow the real controller. The zero
// value means that there is none.
type obstacle struct {
	reason string
	path   string // the znode that the engine could not decode, if that is the reason
}

func (o obstacle) exists() bool { return o.reason != "" }

func newTracker() *tracker {
	return &tracker{
		trackerOptions: trackerOptions{maxListedReplicas: maxListedReplicas},
		tree:           znodes.New(),
		guessedPaths:   map[string]bool{},
		missed: missedMoves{
			proven:  map[model.TopicPartition]*model.MovePartition{},
			dropped: map[model.TopicPartition]*model.MovePartition{},
		},
	}
}

// feed accepts updates from ZooKeeper, oldest first. It doesn't run the engine, so the caller must
// follow it with advance.
func (tr *tracker) feed(list []Update, now int64) {
	tr.clock.set(now)
	for i := range list {
		c := &list[i]
		tr.decoded = c.View
		c.View = nil // a queued change would keep the whole view in memory
		switch {
		case c.Mark == Synced:
			tr.applyAllPending()
			tr.synced = true
			if c.Tree != nil {
				tr.tree = *c.Tree
			}
			tr.deletions.resync(&tr.tree)
		case c.Mark == Lost:
			tr.stopEngine()
			tr.synced = false
			tr.hadEngine = false
			tr.obstacle = obstacle{}
			tr.restarts.bringForward(tr.clock.now + restartDelayMillis) // cut a long backoff short: its cause may be gone
			tr.applyAllPending()
			tr.reportMissedMoves()
		case !tr.synced:
			tr.applyToTree(*c)
		default:
			tr.stopIfReplicasReordered(c)
			// The cause of a deletion may be seen after its effects, and goes before them.
			if !tr.enqueueLateDeletionRequest(*c) && !tr.enqueueLateBrokerReturn(*c) {
				tr.enqueue(*c)
			}
		}
	}
}

// enqueue adds c to the change queue. If the engine is waiting for writes, it also flags c's path
// to be checked for a match.
func (tr *tracker) enqueue(c Update) {
	known := int64(0)
	if z := tr.tree.Find(c.Znode.Path); z != nil {
		known = z.Czxid
	}
	if tr.run.awaited != nil {
		tr.run.awaited.pathsToCheck = append(tr.run.awaited.pathsToCheck, c.Znode.Path)
	}
	p := tr.changes.add(c, known, tr.clock.now)
	tr.recordLogDirFailure(p)
}

// applyAllPending applies all queued changes to the tree. It must not be called while an engine is running.
func (tr *tracker) applyAllPending() {
	for p := tr.changes.head(); p != nil; p = tr.changes.head() {
		tr.applyPending(p)
	}
}

// applyPending removes p from the queue and applies it to the tree.
func (tr *tracker) applyPending(p *pendingChange) {
	tr.deletions.recordChange(tr.deletionEvidence(), p)
	tr.recordLeaderChange(&p.Znode)
	tr.changes.remove(p)
	tr.applyToTree(p.Update)
	isRemoval := p.Znode.Missing && (p.ref.Kind == model.DeleteTopicZnode || p.ref.Kind == model.TopicZnode)
	if isRemoval && !tr.isBeingDeleted(p.ref.Topic) { // the next topic of that name is another one
		tr.assumptions.forget(p.ref.Topic)
	}
}

// advance does all the work that is due at the given time. It returns the time at which it must be
// called again if no update arrives first, or 0 if there is no such deadline.
func (tr *tracker) advance(now int64) int64 {
	tr.clock = clock{now: max(tr.clock.now, now)}
	for tr.step() {
	}
	return tr.clock.wakeAt
}

// step performs one unit of work. Like the helpers that it calls, it returns false if there is
// nothing to do right now.
func (tr *tracker) step() bool {
	switch {
	case !tr.synced:
		return false
	case tr.run.engine == nil:
		return tr.stepWithoutEngine()
	case tr.run.awaited != nil && tr.run.engine.TakeoverError() != nil: // the engine wants to resign; the real controller will not make those writes
		tr.stopFailedEngine()
		return true
	case tr.run.awaited != nil: // the engine has proposed writes, which wait for the real controller's
		return tr.stepAwaitedCall()
	}
	if at := tr.run.engine.At(); at != nil {
		tr.perform(at)
		return true
	}
	return tr.stepBetweenEvents()
}

// stepBetweenEvents performs the most urgent unit of work while the engine is idle. New changes
// have the lowest priority, so that the engine finishes handling earlier ones first.
func (tr *tracker) stepBetweenEvents() bool {
	tr.reportMissedMoves()
	tr.deletions.finishDue(tr.deletionEvidence())
	switch {
	case !tr.run.engine.IsActive():
		tr.stopFailedEngine()
		return true
	case !tr.forSimulation && tr.answerStopReplica(): // in place of a broker
		return true
	case tr.rereadStates(): // of partitions for which the real controller wrote something unexpected
		return true
	case tr.run.catchingUp: // an idle engine has caught up, so its quiet start ends here
		for topic := range tr.run.engine.View().TopicsToBeDeleted.All() {
			tr.deletions.track(tr.deletionEvidence(), topic)
		}
		tr.run.catchingUp = false
		if tr.traceOrigins {
			tr.run.engine.TraceOrigins()
		}
		return true
	case !tr.restarts.planned() && hasLeaderMismatch(tr.run.engine, tr.run.rereader.takeUnverified()): // rereading has not corrected the engine
		tr.restarts.plan(tr.clock.now)
		return true
	case tr.restarts.planned() && tr.restarts.mayStart(&tr.clock):
		tr.restartEngine()
		return true
	}
	return tr.applyNextChanges()
}

// stepWithoutEngine starts an engine if one should start now, and otherwise applies the next queued
// change that is due.
func (tr *tracker) stepWithoutEngine() bool {
	tr.reportMissedMoves()
	tr.deletions.finishDue(tr.deletionEvidence())
	if tr.canStartEngine() {
		_, epoch, _ := tr.controller()
		quiet := !tr.hadEngine || epoch == tr.epoch // only the takeover of a newly elected controller is reported
		tr.startEngine(quiet)
		return true
	}
	p := tr.changes.head()
	if p == nil {
		return false
	}
	if !tr.clock.reached(p.seenAt + arrivalDelayMillis) {
		return false
	}
	if tr.mustFollow(p) {
		p.startedEngine = true
		tr.startEngine(true)
		return true
	}
	if p.Znode.Path == tr.obstacle.path {
		tr.restarts.bringForward(tr.clock.now) // the znode may have been repaired
	}
	if p.ref.Kind == model.BrokerZnode { // that halts or resumes deletions
		tr.reportLostDeletions(func(string) bool { return true })
	}
	tr.applyPending(p)
	return true
}

// mustFollow reports whether the change p justifies starting an engine ahead of schedule. Only a topic
// deletion request qualifies, because a blocked deletion would otherwise show no steps until it finished.
func (tr *tracker) mustFollow(p *pendingChange) bool {
	_, _, elected := tr.controller()
	requestsDeletion := p.ref.Kind == model.DeleteTopicZnode && !p.Znode.Missing
	return requestsDeletion && !p.startedEngine && elected && (tr.obstacle.reason == "" || tr.obstacle.reason == whyReordering) && !tr.changes.failoverIsNext(&tr.tree)
}

// canStartEngine reports whether an engine should start now. For a newly elected controller, the
// engine starts immediately so that it can follow the failover. Otherwise it waits until the queue
// is empty and the restart schedule allows it.
func (tr *tracker) canStartEngine() bool {
	_, epoch, ok := tr.controller()
	switch {
	case !ok || tr.changes.failoverIsNext(&tr.tree):
		return false
	case tr.hadEngine && epoch > tr.epoch:
		return true
	case tr.changes.head() != nil:
		return false
	}
	return tr.restarts.mayStart(&tr.clock)
}

// controller returns the controller's broker ID and epoch according to the tree. ok is false if
// there is no controller.
func (tr *tracker) controller() (id, epoch int32, ok bool) {
	c, e := tr.tree.Find(model.ControllerPath), tr.tree.Find(model.ControllerEpochPath)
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

// applyNextChanges handles the change at the head of the queue once it has waited long enough. If
// the real controller made the change, the tracker tries to infer its cause, since the engine
// didn't propose it. Otherwise it applies all the changes up to the controller's next write.
func (tr *tracker) applyNextChanges() bool {
	p := tr.changes.head()
	if p == nil {
		return false
	}
	ready := p.seenAt + arrivalDelayMillis
	fromController := isControllerWrite(p, tr.tree.Find(p.Znode.Path))
	if fromController {
		ready = p.seenAt + lateChangeMillis
	}
	if !tr.clock.reached(ready) {
		return false
	}
	if tr.changes.failoverIsNext(&tr.tree) {
		tr.stopEngine()
		return true
	}
	if fromController {
		tr.explainWrite(p)
		return true
	}
	for ; p != nil && !isControllerWrite(p, tr.tree.Find(p.Znode.Path)); p = tr.changes.head() {
		tr.inferDeletionSetting(p)
		tr.applyPending(p)
		tr.forwardConfigChange(p)
	}
	return true
}

func (tr *tracker) deletionEvidence() deletionEvidence {
	return deletionEvidence{now: tr.clock.now, tree: &tr.tree, changes: &tr.changes, engine: tr.run.engine, reportMissed: tr.reportMissedDeletion}
}

// reportMissedDeletion reports the final steps of a topic deletion that the real controller
// completed but the engine did not.
func (tr *tracker) reportMissedDeletion(steps []model.Record) {
	tr.out.addRecords(steps...)
	if tr.run.engine != nil {
		tr.restarts.plan(tr.clock.now) // the engine still has the topic in its memory
	}
}
