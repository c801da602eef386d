package shadow

import (
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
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
// A tracker has no goroutine of its own. Its caller passes changes to feed, and then calls advance
// (see advance.go) to run the engine.
type tracker struct {
	trackerOptions
	clock clock

	// The znodes.
	tree         znodes.Tree
	synced       bool            // the tree is complete, and no changes are being missed
	guessedPaths map[string]bool // znodes that hold the engine's data, because kstate missed the real write
	changes      changeQueue     // seen in ZooKeeper, but not yet applied to the tree
	latestView   *model.View     // the latest Update.View, which a new engine can reuse; may be nil

	// The engine, and when the next one starts.
	run       engineRun
	restarts  restartSchedule
	obstacle  obstacle
	epoch     int32 // the controller epoch of the last engine
	hadEngine bool  // an engine has run since kstate last connected to ZooKeeper

	// Counters for the IDs that the tracker makes up for the engine.
	lastRequestID uint64
	lastTopicID   uint64

	// What is known or assumed about the real controller. It outlives the engines.
	deletions         deletionLedger      // which steps of each topic deletion have been reported
	assumptions       deletionAssumptions // what ZooKeeper does not show about those deletions
	missed            missedMoves         // partition transitions that no engine has reported
	lastLogDirFailure logDirFailure
	unresponsive      bool // the controller seems to hang, so its writes are awaited for longer

	out outbox
}

// trackerOptions holds the settings that must be in place before a tracker is first used.
type trackerOptions struct {
	// forSimulation is set if the engine will be handed to a caller whose simulated brokers respond
	// to its requests. See Adopt.
	forSimulation bool

	traceCallStacks   bool // records include the call stacks of their steps
	maxListedReplicas int  // the constant of this name, except in tests
}

// An obstacle is the reason why the tracker currently can't follow the real controller. The zero
// value means that there is none.
type obstacle struct {
	reason string
	path   string // the znode that the engine could not decode, if that is the reason
}

func (o obstacle) exists() bool { return o.reason != "" }

func (o obstacle) isReordering() bool { return o.reason == whyReordering }

func newTracker() *tracker {
	return &tracker{
		trackerOptions: trackerOptions{maxListedReplicas: maxListedReplicas},
		tree:           znodes.New(),
		guessedPaths:   map[string]bool{},
		missed: missedMoves{
			proven:   map[model.TopicPartition]*model.MovePartition{},
			unproven: map[model.TopicPartition]*model.MovePartition{},
		},
	}
}

// feed accepts updates from ZooKeeper, oldest first. It doesn't run the engine, so the caller must
// follow it with advance.
func (tr *tracker) feed(updates []Update, now int64) {
	tr.clock.set(now)

	for i := range updates {
		c := &updates[i]
		tr.latestView = c.View
		c.View = nil // a queued change would keep the whole view in memory

		switch {
		case c.SyncStatus == Synced:
			tr.handleSynced(c.Tree)
		case c.SyncStatus == Lost:
			tr.handleLost()
		case !tr.synced:
			// The tree is still being loaded, so there is no engine to keep in step with it.
			tr.applyToTree(*c)
		default:
			tr.stopIfReplicasReordered(c)
			tr.enqueue(*c)
		}
	}
}

// handleSynced marks the tree as complete. If replacement is not nil, it becomes the tree.
func (tr *tracker) handleSynced(replacement *znodes.Tree) {
	tr.applyAllPending()
	tr.synced = true
	if replacement != nil {
		tr.tree = *replacement
	}
	tr.deletions.resync(&tr.tree)
}

// handleLost stops following the controller until the next Synced update.
func (tr *tracker) handleLost() {
	tr.stopEngine()
	tr.synced = false
	tr.hadEngine = false

	// Whatever kept an engine from starting may be gone after the reload, so cut a long backoff short.
	tr.obstacle = obstacle{}
	tr.restarts.bringForward(tr.clock.now + restartDelayMillis)

	tr.applyAllPending()
	tr.reportMissedMoves()
}

// applyAllPending applies all queued changes to the tree. It must not be called while an engine is
// running.
func (tr *tracker) applyAllPending() {
	for p := tr.changes.head(); p != nil; p = tr.changes.head() {
		tr.applyPending(p)
	}
}

// applyPending removes p from the queue and applies it to the tree.
func (tr *tracker) applyPending(p *pendingChange) {
	// These two compare the change with the tree, so they come first.
	tr.deletions.recordChange(tr.deletionEvidence(), p)
	tr.recordLeaderChange(&p.Znode)

	tr.changes.remove(p)
	tr.applyToTree(p.Update)

	// Assumptions about a finished deletion must not carry over to a new topic of the same name.
	isTopicOrRequest := p.ref.Kind == znode.TopicKind || p.ref.Kind == znode.DeleteTopicKind
	if isTopicOrRequest && p.Znode.Missing && !tr.isBeingDeleted(p.ref.Topic) {
		tr.assumptions.forget(p.ref.Topic)
	}
}
