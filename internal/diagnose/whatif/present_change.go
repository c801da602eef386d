package whatif

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file lets a caller act on a Copy: by steps such as stopping a broker (Change), by writing
// to its ZooKeeper (Write), or by a client request to its controller (Ask).

// Change applies steps, in the format used by tree files, and runs the simulation until the
// controller is idle, the brokers have responded and their replicas have caught up.
func (c *Copy) Change(steps ...finding.Change) error {
	for i := range steps {
		step := &steps[i]
		if err := c.applyStep(step, &After{}); err != nil {
			return fmt.Errorf("step %s: %w", step.Do, err)
		}

		// The controller doesn't watch config znodes, and there may be one such step for each topic,
		// so running the simulation after each of them would waste time.
		changesConfig := znode.ParsePath(step.Path).Kind == znode.ConfigEntityKind
		isLast := i == len(steps)-1
		if changesConfig && !isLast {
			continue
		}

		c.runUntilIdle()
	}
	return nil
}

// Write applies ops as if an external client had written them to ZooKeeper, then runs the
// simulation until it is idle. Paths must not include the chroot.
func (c *Copy) Write(ops []model.Op) error {
	c.noteOperatorAction()
	if err := c.applyOps(ops); err != nil {
		return err
	}
	c.runUntilIdle()
	return nil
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
func (c *Copy) Ask(request model.Request) model.Response {
	response := c.sendRequest(request)
	c.runUntilIdle()
	return response
}

// noteOperatorAction records that the elections from now on may have been asked for, so that their
// possible losses count (see brokers.maySkipElection).
func (c *Copy) noteOperatorAction() {
	if c.simulatesBrokers() {
		c.brokers.operatorActed = true
	}
}

// Lost returns the partitions that have lost records in the simulation, or may have.
func (c *Copy) Lost() []model.TopicPartition { return partitionsOf(c.brokers.losses) }
