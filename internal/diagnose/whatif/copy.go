package whatif

import (
	"context"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A Copy is a simulated cluster, made up of an in-memory znode tree and a controller that runs against it.
type Copy struct {
	origin *state.Snapshot // the snapshot from which the simulation started

	// The simulated ZooKeeper.
	store         *server.Store
	brokerSession int64    // the one ZooKeeper session that all brokers share
	unreadable    []string // znodes that kstate may not read; the controller finds them empty

	// The controller.
	engine        *engine.Engine
	world         *world.World // executes the engine's steps and queues its inputs
	lastRequestID uint64       // of the latest client request sent to the controller

	// The simulated brokers. A Copy from NewFailover has none, so nothing responds to its controller.
	brokers    *brokers
	membership membership // as of the last call to updateOmitted

	// What the controller has done so far.
	wasElected    bool                // it has won the controller election, even if it resigned at once
	firstEventErr error               // the error of the first event that failed
	neverIdle     bool                // its last run has exceeded the runLimit
	generatedIDs  map[model.Uuid]bool // the topic IDs that it has generated

	// Optional recording.
	stepCounter   *progress.Task // set by CountSteps
	trace         *stopTrace     // set by TraceStop
	keepsRequests bool           // set by TakeOver; requests take more space than the controller's state
}

// NewFailover returns a Copy of snap for a new controller to take over. It removes /controller if
// that znode is ephemeral, to simulate the failure of the current controller. It returns a
// *state.MissingFacts if required znodes are unreadable. Any other error means that the tree file's
// config is invalid.
func NewFailover(snap *state.Snapshot) (*Copy, error) {
	c, cfg, err := load(snap, controllerFails)
	if err != nil {
		return nil, err
	}

	c.engine = engine.New(cfg)
	c.engine.CoalesceWrites()
	return c, nil
}

// setBrokers makes the simulated brokers b respond to the controller's requests.
func (c *Copy) setBrokers(b *brokers) {
	c.brokers = b
	c.world.Respond = b.respond
}

// simulatesBrokers reports whether c has brokers that respond to the controller and track data loss.
func (c *Copy) simulatesBrokers() bool { return c.brokers != nil }

// Active reports whether c has an active controller.
func (c *Copy) Active() bool { return c.engine != nil && c.engine.IsActive() }

// CountSteps starts a progress task with the given label. The task counts the controller's steps
// until the caller ends it.
func (c *Copy) CountSteps(ctx context.Context, label string) *progress.Task {
	c.stepCounter = progress.Begin(ctx, label, progress.Steps)
	return c.stepCounter
}

// Snapshot returns a snapshot of the simulated cluster's current state.
func (c *Copy) Snapshot() *state.Snapshot {
	snap := c.origin.Fork()
	snap.Znodes = c.store.Znodes()
	snap.Elections = 0

	// The simulated controller has a session of its own, but a real one uses its broker's.
	if snap.Znodes.Znode(znode.ControllerPath).Stat.EphemeralOwner != 0 {
		snap.Znodes.Edit(znode.ControllerPath).Owner = c.brokerSession
	}

	// A new controller authenticates as the same principal as the old one, so the ACL carries over.
	if acl := c.origin.ACL(znode.ControllerPath); acl != nil {
		snap.SetACL(znode.ControllerPath, acl)
	}
	return snap
}

// Close stops the simulated controller, if there is one.
func (c *Copy) Close() {
	if c.engine != nil {
		c.engine.Close()
	}
}
