package whatif

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/shadow"
	"kstate/internal/cluster/state"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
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
// controller and an outsider, such as kstate itself, don't need a registration.
func (c *Copy) checkControllerIsUp() error {
	data, _, _ := c.store.Get(model.ControllerPath)
	if data == nil {
		return nil
	}

	controller, err := model.DecodeControllerRegistration(model.ControllerPath, data)
	isBroker := err == nil && !controller.Outsider && !controller.IsKRaft()
	if isBroker && !c.znodeExists(model.BrokerIDPath(controller.Broker)) {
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

// Change applies steps, in the format used by tree files, and runs the simulation until the
// controller is idle, the brokers have responded and their replicas have caught up.
func (c *Copy) Change(steps ...model.Change) error {
	for i := range steps {
		step := &steps[i]
		if err := c.applyStep(step, &After{}); err != nil {
			return fmt.Errorf("step %s: %w", step.Do, err)
		}

		// The controller doesn't watch config znodes, and there may be one such step for each topic,
		// so running the simulation after each of them would waste time.
		changesConfig := model.ParsePath(step.Path).Kind == model.ConfigEntityZnode
		isLast := i == len(steps)-1
		if changesConfig && !isLast {
			continue
		}

		if err := c.runUntilIdle(); err != nil {
			return err
		}
	}
	return nil
}

// Write applies ops as if an external client had written them to ZooKeeper, then runs the
// simulation until it is idle. Paths must not include the chroot.
func (c *Copy) Write(ops []model.Op) error {
	c.brokers.operatorActed = true
	if err := c.applyOps(ops); err != nil {
		return err
	}
	return c.runUntilIdle()
}

// SnapshotAfterWrites returns a copy of snap with ops applied, before any controller has reacted to them.
func SnapshotAfterWrites(snap *state.Snapshot, ops []model.Op) (*state.Snapshot, error) {
	c, _, err := load(snap, controllerStays)
	if err != nil {
		return nil, err
	}
	if err := c.applyOps(ops); err != nil {
		return nil, err
	}
	return c.Snapshot(), nil
}

func (c *Copy) applyOps(ops []model.Op) error {
	for i := range ops {
		if err := c.applyOp(server.OpOf(&ops[i])); err != nil {
			return err
		}
	}
	return nil
}

// Ask sends request to the controller and runs the simulation until it is idle. The response is nil
// if the controller sent none, as happens when it fails while handling the request.
func (c *Copy) Ask(request model.Request) (model.Response, error) {
	switch request.(type) {
	case *model.ElectLeaders, *model.OperatorElects:
		c.brokers.operatorActed = true
	}

	response, err := c.sendRequest(request)
	if err != nil {
		return response, err
	}
	return response, c.runUntilIdle()
}

// Lost returns the partitions that have lost records in the simulation, or may have.
func (c *Copy) Lost() []model.TopicPartition { return partitionsOf(c.brokers.losses) }
