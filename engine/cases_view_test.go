package engine_test

import (
	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// Each step of a recorded scenario (see cases_trace_test.go) has a "trace" with everything that Kafka did. This
// file builds the same trace for the engine, from snapshots of its simulated cluster before and after the step
// (see cases_snapshot_test.go). engine.Object is a decoded JSON object. A trace omits what didn't change:
//
//	"response":   the response to the step's request
//	"states":     the state znodes that were written or deleted, by partition
//	"znodes":     the other changes to znodes
//	"requests":   the requests to each broker
//	"engine":     the changed parts of the controller's in-memory state, or null if no controller is left
//	"controller": the ID and epoch in ZooKeeper

// observedTrace returns the trace of a step. The first step of a case also lists the controller and its
// in-memory state, as if there had been no controller before.
func (l *lab) observedTrace(before, after *labSnapshot, response any, isFirstStep bool) engine.Object {
	trace := engine.Object{}
	if response != nil {
		trace["response"] = response
	}
	if states := changedStates(before, after); len(states) > 0 {
		trace["states"] = states
	}
	if znodes := changedZnodes(before, after); len(znodes) > 0 {
		trace["znodes"] = znodes
	}
	if requests := l.requests(); len(requests) > 0 {
		trace["requests"] = requests
	}
	if memory, changed := changedMemory(before, after, isFirstStep); changed {
		trace["engine"] = memory
	}
	if controllerChanged(before, after, isFirstStep) {
		trace["controller"] = after.controller
	}
	return asDecodedJSON(trace)
}

func controllerChanged(before, after *labSnapshot, isFirstStep bool) bool {
	if isFirstStep {
		return after.controller["id"] != nil
	}
	return engine.ToJSON(before.controller) != engine.ToJSON(after.controller)
}

// changedMemory returns the parts of the controller's in-memory state that a trace lists.
func changedMemory(before, after *labSnapshot, isFirstStep bool) (parts engine.Object, changed bool) {
	hadController := before.memory != nil
	if after.memory == nil {
		return nil, hadController || isFirstStep
	}
	if isFirstStep || !hadController {
		return initialMemory(after.memory), true
	}

	parts = engine.Object{}
	for key, part := range after.memory {
		if engine.ToJSON(part) != engine.ToJSON(before.memory[key]) {
			parts[key] = part
		}
	}
	return parts, len(parts) > 0
}

// initialMemory returns the controller's ID, which may be 0, and the other parts that aren't blank.
func initialMemory(memory engine.Object) engine.Object {
	parts := engine.Object{}
	for key, part := range memory {
		if key == "controller" || !isBlank(part) {
			parts[key] = part
		}
	}
	return parts
}

// isBlank reports whether a decoded JSON value is null, 0, an empty list, or an object of only such values.
func isBlank(value any) bool {
	switch value := value.(type) {
	case nil:
		return true
	case float64:
		return value == 0
	case []any:
		return len(value) == 0
	case engine.Object:
		for _, field := range value {
			if !isBlank(field) {
				return false
			}
		}
		return true
	}
	return false
}

// changedStates returns the new content of each state znode that was written, and nil for each that was deleted.
func changedStates(before, after *labSnapshot) engine.Object {
	states := engine.Object{}
	for path, node := range after.tree {
		old, existed := before.tree[path]
		written := !existed || old.Stat.Mzxid != node.Stat.Mzxid
		if written && isStatePath(path) {
			states[partitionNameIn(path)] = stateObject(node)
		}
	}
	for _, path := range deletedPaths(before, after) {
		if isStatePath(path) {
			states[partitionNameIn(path)] = nil
		}
	}
	return states
}

// changedZnodes lists the changes to znodes, ordered by path. It leaves out updates of state znodes.
func changedZnodes(before, after *labSnapshot) []any {
	var changes []any
	for path, node := range after.tree {
		old, existed := before.tree[path]
		switch {
		case !existed:
			changes = append(changes, znodeChange("created", path, node))
		case old.Stat.Czxid != node.Stat.Czxid:
			changes = append(changes, znodeChange("recreated", path, node))
		case old.Stat.Mzxid != node.Stat.Mzxid && !isStatePath(path):
			changes = append(changes, znodeChange("updated", path, node))
		}
	}
	for _, path := range deletedPaths(before, after) {
		changes = append(changes, engine.Object{"path": path, "change": "deleted"})
	}
	return sortedByField(changes, "path")
}

// znodeChange describes a znode that was written. The content of a state znode is under "states" instead, and
// the traces don't record a broker's registration.
func znodeChange(how, path string, node server.Value) engine.Object {
	change := engine.Object{"path": path, "change": how}
	if isStatePath(path) {
		return change
	}

	change["version"] = node.Stat.Version
	isBroker := znode.ParsePath(path).Kind == znode.BrokerKind
	if data := decodeZnodeData(node.Data); data != nil && !isBroker {
		change["data"] = data
	}
	return change
}

func deletedPaths(before, after *labSnapshot) []string {
	var paths []string
	for path := range before.tree {
		if _, exists := after.tree[path]; !exists {
			paths = append(paths, path)
		}
	}
	return paths
}

func isStatePath(path string) bool { return znode.ParsePath(path).Kind == znode.PartitionStateKind }

func partitionNameIn(path string) string { return znode.ParsePath(path).TopicPartition().String() }
