package whatif

import (
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// This file loads a snapshot into the simulated ZooKeeper of a Copy, and configures its controller.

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

	registration := tree.Znode(znode.ControllerPath)
	controllerID := noBroker
	if id, ok, err := znode.DecodeController(registration.Path, registration.Data); ok && err == nil {
		controllerID = id
	}
	if fate == controllerFails && registration.Stat.EphemeralOwner != 0 {
		tree.Remove(znode.ControllerPath)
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
	cfg.Fix = cluster.Fix
	cfg.BrokerConfig = engine.WithDynamicSettings(cluster.BrokerConfig(), id, func(path string) []byte {
		data, _, _ := c.store.Get(path)
		return data
	})
	return cfg, nil
}

// lowestBrokerID returns the lowest ID of any registered broker, or noBroker.
func (c *Copy) lowestBrokerID() int32 {
	names, _, _ := c.store.Children(znode.BrokerIDsPath)

	var ids []int32
	for _, name := range names {
		if id, ok := znode.ParseID(name); ok {
			ids = append(ids, id)
		}
	}
	if len(ids) == 0 {
		return noBroker
	}
	return slices.Min(ids)
}
