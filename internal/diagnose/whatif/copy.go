package whatif

import (
	"context"
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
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

// ControllerReads lists the facts that must be readable to make a Copy. The real controller may be
// allowed to read what kstate can't, so a simulation without them would mislead. Unreadable topic
// configs are tolerated and count as not set (see state.Alternatives).
const ControllerReads = state.AllFacts &^ (state.TopicSettings | state.OtherZnodes)

// A controllerFate says what happens to the cluster's current controller when a Copy is loaded.
type controllerFate uint8

const (
	controllerStays controllerFate = iota
	controllerFails                // its session ends, which removes an ephemeral /controller
)

// load returns a Copy of snap that has no engine yet, along with the config for its controller.
func load(snap *state.Snapshot, fate controllerFate) (*Copy, engine.Config, error) {
	tree := snap.Fork().Znodes

	registration := tree.Znode(model.ControllerPath)
	controllerID := noBroker
	if id, ok, err := model.DecodeController(registration.Path, registration.Data); ok && err == nil {
		controllerID = id
	}
	if fate == controllerFails && registration.Stat.EphemeralOwner != 0 {
		tree.Remove(model.ControllerPath)
	}

	unreadable := unreadableBelow(tree.Find("/"))
	for _, path := range unreadable {
		if facts := state.FactsAt(path); facts&ControllerReads != 0 {
			return nil, engine.Config{}, &state.MissingFacts{Facts: facts, Reason: state.PermissionDenied, Path: path}
		}
	}

	c := &Copy{origin: snap, unreadable: unreadable, generatedIDs: map[model.Uuid]bool{}}
	stoppedClock := func() time.Time { return time.UnixMilli(1) }
	c.store, c.brokerSession = server.NewStoreOf(tree, server.Options{FirstZxid: 1, Now: stoppedClock})

	cfg, err := c.engineConfig(controllerID)
	if err != nil {
		return nil, cfg, err
	}
	c.world = world.New(world.Options{Store: c.store, May: snap.ACLs().May})
	return c, cfg, nil
}

// unreadableBelow returns the paths, relative to parent, of the descendants that could not be read.
// Unlike a tree walk, it avoids building a path for every znode.
func unreadableBelow(parent *znodes.Node) (paths []string) {
	for name, child := range parent.Children() {
		if child.Code != model.CodeOK {
			paths = append(paths, "/"+name)
		}
		for _, below := range unreadableBelow(child) {
			paths = append(paths, "/"+name+below)
		}
	}
	return paths
}

// noBroker stands for a broker ID that is unknown or not set.
const noBroker int32 = -1

// engineConfig returns the config for the simulated controller. It takes the broker ID from the
// first of these that has one: the snapshot's config, /controller (given as registeredID), and the
// lowest registered broker.
func (c *Copy) engineConfig(registeredID int32) (engine.Config, error) {
	cluster := c.origin.Config

	id := cluster.ControllerID
	if id == noBroker {
		id = registeredID
	}
	if id == noBroker {
		id = c.lowestBrokerID()
	}

	cfg := engine.DefaultConfig(max(id, 0))
	protocol, err := cluster.Protocol()
	if err != nil {
		return cfg, err
	}
	cfg.IBP = protocol
	cfg.InterBrokerListener = cluster.Listener()
	cfg.DeleteTopicEnable = cluster.DeleteTopicEnable()
	cfg.AutoRebalance = false
	cfg.BrokerConfig = engine.WithDynamicSettings(cluster.BrokerConfig(), id, func(path string) []byte {
		data, _, _ := c.store.Get(path)
		return data
	})
	return cfg, nil
}

// lowestBrokerID returns the lowest ID of any registered broker, or noBroker.
func (c *Copy) lowestBrokerID() int32 {
	names, _, _ := c.store.Children(model.BrokerIDsPath)

	var ids []int32
	for _, name := range names {
		if id, ok := model.ParseID(name); ok {
			ids = append(ids, id)
		}
	}
	if len(ids) == 0 {
		return noBroker
	}
	return slices.Min(ids)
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
	if snap.Znodes.Znode(model.ControllerPath).Stat.EphemeralOwner != 0 {
		snap.Znodes.Edit(model.ControllerPath).Owner = c.brokerSession
	}

	// A new controller authenticates as the same principal as the old one, so the ACL carries over.
	if acl := c.origin.ACL(model.ControllerPath); acl != nil {
		snap.SetACL(model.ControllerPath, acl)
	}
	return snap
}

// Close stops the simulated controller, if there is one.
func (c *Copy) Close() {
	if c.engine != nil {
		c.engine.Close()
	}
}
