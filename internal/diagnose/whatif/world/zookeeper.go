package world

import (
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file executes the controller's ZooKeeper calls against the in-memory store. A call is a batch
// of ops, which run either one by one or as a single transaction.

// injectFault returns the result that Options.Fault supplies for call, or nil if the call should proceed.
func (w *World) injectFault(call *model.Call) *model.Result {
	if w.Fault == nil {
		return nil
	}
	result := w.Fault(call)
	if result == nil {
		return nil
	}

	w.retryLostOps(call, result)
	result.At = w.Now
	return result
}

// retryLostOps retries the ops in call that failed with a connection loss and updates result, as
// Kafka's ZooKeeper client does after reconnecting.
func (w *World) retryLostOps(call *model.Call, result *model.Result) {
	retry := *call
	retry.Ops = nil

	var lost []int // indexes into call.Ops
	for i, r := range result.Ops {
		if r.Code == model.CodeConnectionLoss {
			lost = append(lost, i)
			retry.Ops = append(retry.Ops, call.Ops[i])
		}
	}
	if lost == nil {
		return
	}

	w.Repeated = lost
	for i, r := range w.execute(&retry) {
		result.Ops[lost[i]] = r
	}
}

// execute runs the ops in call and returns one result for each.
func (w *World) execute(call *model.Call) []model.OpResult {
	if call.Atomic {
		return w.executeAtomically(call.Ops)
	}

	results := make([]model.OpResult, len(call.Ops))
	for i := range call.Ops {
		op := &call.Ops[i]
		switch {
		case !op.Kind.Writes():
			results[i] = w.read(op)
		case call.Fenced:
			results[i] = w.writeFenced(op, call.Epoch)
		default:
			results[i] = w.write(op)
		}
	}
	return results
}

// executeAtomically runs ops in one transaction. If one of them isn't permitted, none takes effect.
func (w *World) executeAtomically(ops []model.Op) []model.OpResult {
	results := make([]model.OpResult, len(ops))

	transaction := make([]server.Op, len(ops))
	for i := range ops {
		if !w.isPermitted(&ops[i]) {
			results[i].Code = model.CodeNoAuth
			return results
		}
		transaction[i] = server.OpOf(&ops[i])
	}

	storeResults, _ := w.Store.Multi(w.Session, transaction)
	for i, r := range storeResults {
		results[i] = r.Model()
	}
	return results
}

func (w *World) isPermitted(op *model.Op) bool { return w.May == nil || w.May(op) }

func (w *World) write(op *model.Op) model.OpResult {
	if !w.isPermitted(op) {
		return model.OpResult{Code: model.CodeNoAuth}
	}
	result, _ := w.Store.Apply(w.Session, server.OpOf(op))
	return result.Model()
}

// writeFenced executes op only if /controller_epoch still has the given version, which keeps a
// replaced controller from writing. A failed check takes precedence over a missing permission.
func (w *World) writeFenced(op *model.Op, epochVersion int32) model.OpResult {
	permitted := w.isPermitted(op)

	transaction := make([]server.Op, 0, 2)
	transaction = append(transaction, server.Check(znode.ControllerEpochPath, epochVersion))
	if permitted {
		transaction = append(transaction, server.OpOf(op))
	}
	results, _ := w.Store.Multi(w.Session, transaction)

	if check := results[0]; check.Code != server.OK {
		return model.OpResult{Code: model.CodeRuntimeInconsistency, Check: check.Code}
	}
	if !permitted {
		return model.OpResult{Code: model.CodeNoAuth}
	}
	return results[1].Model()
}

// read executes a read op and sets the watch that it asks for.
func (w *World) read(op *model.Op) model.OpResult {
	var result model.OpResult
	var stat server.Stat
	switch op.Kind {
	case model.OpGet:
		result.Data, stat, result.Code = w.Store.Get(op.Path)
	case model.OpExists:
		stat, result.Code = w.Store.Exists(op.Path)
	default:
		result.Children, stat, result.Code = w.Store.Children(op.Path)
	}
	result.Stat = stat.Stat

	// As in ZooKeeper, only an exists op can watch a znode that doesn't exist.
	awaitsCreation := op.Kind == model.OpExists && result.Code == model.CodeNoNode
	if op.Watch && (result.Code == model.CodeOK || awaitsCreation) {
		w.watches.Add(w.watchesGen, op.Path, op.Kind)
	}
	return result
}
