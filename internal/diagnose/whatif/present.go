package whatif

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/model"
	"kstate/model/znode"
)

// This file simulates changes under the cluster's current controller. The usual sequence is:
//
//	before, err := Adopt(snap, cluster)
//	after := before.Fork()
//	err = after.Change(steps...)
//	effects := Compare(before, after)

// Adopt returns a Copy that continues with the cluster's current controller instead of electing a
// new one. The controller's in-memory state is reconstructed without changing any znodes. Brokers
// respond immediately, and a broker's replicas catch up when it starts. Adopt returns an error if
// the current controller can't be reconstructed, in which case a new one may still be able to take over.
//
// The snapshot may hold just some of the cluster's topics. The cluster must not change while the
// Copy is in use.
func Adopt(snap *state.Snapshot, whole *state.Cluster) (*Copy, error) {
	return adopt(snap, whole, nil)
}

// adopt implements Adopt, and counts the controller's steps in stepCounter, which may be nil.
func adopt(snap *state.Snapshot, whole *state.Cluster, stepCounter *progress.Task) (*Copy, error) {
	c, cfg, err := load(snap, controllerStays)
	if err != nil {
		return nil, err
	}
	if err := c.checkControllerIsUp(); err != nil {
		return nil, err
	}

	// Reconstruct the controller from the znodes. Those that kstate may not read appear empty to it.
	tree := c.store.Znodes()
	for _, path := range c.unreadable {
		tree.Edit(path).Code = model.CodeOK
	}
	adopted, err := shadow.Adopt(tree, cfg, stepCounter)
	if err != nil {
		return nil, err
	}
	c.engine = adopted.Engine
	c.engine.CoalesceWrites()
	c.world.Adopt(adopted.Watches, adopted.Gen)

	c.setBrokers(brokersOf(snap, whole))
	c.membership = membershipOf(c.engine.View())

	// A live replica that is already out of sync lags for an unknown reason, so don't let it catch up.
	for r := range c.outOfSync() {
		c.brokers.stuckOutOfSync[r] = true
	}

	// The reconstructed controller is still waiting for the brokers to delete replicas.
	for _, sent := range adopted.Unanswered {
		if completesReassignment(sent.Request, whole.View()) {
			continue
		}
		if response, ok := c.brokers.respond(sent.Broker, sent.Request); ok {
			c.world.Push(&model.Responded{Broker: sent.Broker, Request: sent.Request, Response: response})
		}
	}
	return c, nil
}

// checkControllerIsUp returns an error if /controller names a broker that isn't registered. A KRaft
// controller and a brokerless one, such as kstate itself, don't need a registration.
func (c *Copy) checkControllerIsUp() error {
	data, _, _ := c.store.Get(znode.ControllerPath)
	if data == nil {
		return nil
	}

	controller, err := znode.DecodeControllerRegistration(znode.ControllerPath, data)
	isBroker := err == nil && !controller.Brokerless && !controller.IsKRaft()
	if isBroker && !c.znodeExists(znode.BrokerIDPath(controller.Broker)) {
		return fmt.Errorf("the controller, broker %d, is down", controller.Broker)
	}
	return nil
}

func (c *Copy) znodeExists(path string) bool {
	_, code := c.store.Exists(path)
	return code == model.CodeOK
}

// completesReassignment reports whether request is a StopReplica request that completes a
// reassignment rather than a topic deletion. The simulated controller sends it on startup, but the
// real one can't have sent it yet because ZooKeeper still shows the reassignment. The simulated
// brokers must therefore not execute it.
func completesReassignment(request model.ControlRequest, v *model.View) bool {
	stop, ok := request.(*model.StopReplicaRequest)
	if !ok {
		return false
	}
	deletesTopic := func(e model.StopReplicaEntry) bool { return v.IsQueued(e.Topic) }
	return !slices.ContainsFunc(stop.Entries, deletesTopic)
}

// Fork returns an independent Copy in the same state as c. It is very cheap. Call it only while c
// is idle, such as after Adopt, Change or another Fork.
func (c *Copy) Fork() *Copy {
	fork := *c
	fork.world = c.world.Fork()
	fork.store = fork.world.Store
	fork.engine = c.engine.Fork()
	fork.generatedIDs = maps.Clone(c.generatedIDs)
	if c.simulatesBrokers() {
		fork.setBrokers(c.brokers.fork())
	}
	return &fork
}
