package debugger

import (
	"slices"

	"kstate/internal/util/cow"
	"kstate/model"
)

// This file tracks the controller's ZooKeeper watches that have not fired yet, so that a copy of the
// controller can set them again and learn of any change that it has missed.

// A Watch holds a ZooKeeper read that set a watch, along with the read's result.
type Watch struct {
	Op     model.Op
	result model.OpResult
}

// Missed returns the notification that w would have fired, or nil if the znode hasn't changed. now is
// the result of repeating the read that set the watch.
func (w *Watch) Missed(now *model.OpResult) *model.WatchFired {
	fired := &model.WatchFired{Path: w.Op.Path}
	existenceChanged := now.Code != w.result.Code
	switch {
	case existenceChanged && now.Code == model.CodeNoNode:
		fired.Kind = model.NodeDeleted
	case existenceChanged:
		fired.Kind = model.NodeCreated
	case !slices.Equal(now.Children, w.result.Children):
		fired.Kind = model.NodeChildrenChanged
	case w.Op.Kind != model.OpChildren && now.Stat.Version != w.result.Stat.Version:
		fired.Kind = model.NodeDataChanged
	default:
		return nil
	}
	return fired
}

// watchKey returns the key in ExternalState.Watches for a watch on a znode or on its children.
func watchKey(path string, onChildren bool) string {
	if onChildren {
		return path + "/"
	}
	return path
}

// RecordWatches records the watches that were set by step, given its result.
func (t *ExternalState) RecordWatches(step model.Step, result *model.Result) {
	call, ok := step.(*model.Call)
	if !ok || len(result.Ops) != len(call.Ops) || t.Expired {
		return
	}

	for i := range call.Ops {
		op, got := &call.Ops[i], &result.Ops[i]
		if !setsWatch(op, got) {
			continue
		}
		watch := &Watch{Op: *op, result: model.OpResult{Code: got.Code, Stat: got.Stat, Children: got.Children}}
		cow.Put(&t.Watches, t.generation, watchKey(op.Path, op.Kind == model.OpChildren), watch)
	}
}

// setsWatch reports whether op left a watch in ZooKeeper. Only exists can watch a missing znode.
func setsWatch(op *model.Op, result *model.OpResult) bool {
	watchesMissingZnode := result.Code == model.CodeNoNode && op.Kind == model.OpExists
	return op.Watch && (result.Code == model.CodeOK || watchesMissingZnode)
}

// removeWatch removes the watch that has fired. Deleting a znode also fires the watch on its children.
func (t *ExternalState) removeWatch(fired *model.WatchFired) {
	cow.Remove(&t.Watches, t.generation, watchKey(fired.Path, fired.Kind == model.NodeChildrenChanged))
	if fired.Kind == model.NodeDeleted {
		cow.Remove(&t.Watches, t.generation, watchKey(fired.Path, true))
	}
}
