package sim

import (
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file is the server's side of a controller's ZooKeeper call (zkCall). It translates the engine's
// operations into those of the store. A bug that was planted to test the simulation (Plant) may alter
// a write or its result here, or skip the check of the controller epoch.

// execute runs a request on the server and stores the outcome in c.results.
func (c *zkCall) execute(request *zkRequest) {
	z := c.session
	s := z.s
	c.topicExistence.record(s, c.call.Ops[request.first:request.end])

	// The monitor checks each transaction, and needs to know who caused it.
	s.monitor.caller = z.owner
	s.monitor.call = c.call
	defer s.monitor.clearCaller()

	if c.call.Atomic {
		c.executeMulti()
		return
	}

	op := &c.call.Ops[request.first]
	var result model.OpResult
	switch {
	case !op.Kind.Writes():
		result = c.read(op)
	case c.call.Fenced:
		result = c.writeFenced(op)
	default:
		result = c.write(op)
	}
	result = s.opt.Plant.alterResult(s, op, result)
	c.results[request.first] = result
	z.owner.recordResult(op, &result)
}

// executeMulti runs all of the call's operations as one transaction.
func (c *zkCall) executeMulti() {
	ops := make([]server.Op, len(c.call.Ops))
	for i := range ops {
		ops[i] = server.OpOf(&c.call.Ops[i])
	}
	results, _ := c.session.s.store.Multi(c.session.id, ops)
	for i, result := range results {
		c.results[i] = result.Model()
	}
}

func (c *zkCall) read(op *model.Op) model.OpResult {
	store := c.session.s.store
	var watcher server.Watcher
	if op.Watch {
		watcher = c.session
	}

	var result model.OpResult
	var stat server.Stat
	switch op.Kind {
	case model.OpGet:
		result.Data, stat, result.Code = store.GetW(watcher, op.Path)
	case model.OpExists:
		stat, result.Code = store.ExistsW(watcher, op.Path)
	default:
		result.Children, stat, result.Code = store.ChildrenW(watcher, op.Path)
	}
	result.Stat = stat.Stat
	return result
}

func (c *zkCall) write(op *model.Op) model.OpResult {
	result, _ := c.session.s.store.Apply(c.session.id, server.OpOf(op))
	return result.Model()
}

// writeFenced applies a write only if the controller epoch has not changed.
func (c *zkCall) writeFenced(op *model.Op) model.OpResult {
	s := c.session.s
	op = s.opt.Plant.alterWrite(c, op)
	if s.opt.Plant == FenceSkipped {
		return c.write(op)
	}

	fence := server.Check(znode.ControllerEpochPath, c.call.Epoch)
	results, _ := s.store.Multi(c.session.id, []server.Op{fence, server.OpOf(op)})
	if fenceResult := results[0]; fenceResult.Code != server.OK {
		return model.OpResult{Code: model.CodeRuntimeInconsistency, Check: fenceResult.Code}
	}
	return results[1].Model()
}
