package engine_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// This file checks the "assert" object of a step in a recorded scenario (see cases_trace_test.go).
// Each key is one assertion about the step's effect. This one says that broker 1 now leads t-0, and
// that a znode is gone:
//
//	{"states": {"t-0": {"leader": 1}}, "absent": ["/admin/delete_topics/t"]}
//
// Values are decoded JSON: an engine.Object is an object, and numbers are float64. The type
// assertions panic on a malformed case, which TestCases reports as a failure.

// An assertChecker compares what happened in one step with that step's assertions.
type assertChecker struct {
	matcher       *engine.JSONMatcher
	before, after *labSnapshot  // the znodes and the controller's state around the step
	response      any           // the controller's response to the step's request, or nil
	requests      engine.Object // the list of requests that each broker received, by broker ID

	failures []string
}

// check returns a message for each assertion that fails.
func (c *assertChecker) check(assertions engine.Object) []string {
	for _, key := range slices.Sorted(maps.Keys(assertions)) {
		c.checkOne(key, assertions[key])
	}
	return c.failures
}

func (c *assertChecker) checkOne(key string, want any) {
	switch key {
	// Znodes.
	case "states":
		c.checkStates(want.(engine.Object))
	case "state_versions":
		for partition, wantVersion := range want.(engine.Object) {
			node := c.after.tree[statePath(partition)]
			c.wantExact(key+" "+partition, float64(node.Stat.Version), wantVersion)
		}
	case "recovery":
		for partition, wantRecovery := range want.(engine.Object) {
			node := c.after.tree[statePath(partition)]
			state, _, _ := znode.DecodePartitionState("", node.Data)
			c.wantExact(key+" "+partition, state.Recovery.String(), wantRecovery)
		}
	case "present", "absent":
		for _, path := range stringList(want) {
			_, exists := c.after.tree[path]
			c.wantExact(key+": "+path+" exists", exists, key == "present")
		}
	case "unchanged":
		c.checkUnchanged(stringList(want))
	case "data":
		c.checkWritten(want.(engine.Object))
	case "controller":
		c.wantExact(key, c.after.controller["id"], want)
	case "controller_epoch":
		c.wantExact(key, c.after.controller["epoch"], want)

	// The controller's in-memory state, and its response.
	case "engine":
		c.wantPartial(key, c.after.memory, want)
	case "engine_absent":
		c.checkNotInMemory(stringList(want))
	case "unclean_elections":
		c.wantExact(key, float64(c.after.uncleanElections-c.before.uncleanElections), want)
	case "response":
		c.wantPartial(key, c.response, want)

	// Requests to brokers.
	case "no_requests":
		if gotNone := len(c.requests) == 0; gotNone != want.(bool) {
			c.failf("no_requests is %v, but got the requests %s", want, engine.ToJSON(c.requests))
		}
	case "leader_and_isr_to":
		c.wantExact(key, c.recipientsOf("LEADER_AND_ISR"), want)
	case "update_metadata_to":
		c.wantExact(key, c.recipientsOf("UPDATE_METADATA"), want)
	case "stop_replica":
		c.checkStopReplica(want.(engine.Object))
	case "metadata_includes":
		c.checkMetadataIncludes(want.(engine.Object))

	default:
		c.failf("%s: unknown assertion", key)
	}
}

func (c *assertChecker) failf(format string, args ...any) {
	c.failures = append(c.failures, "assert "+fmt.Sprintf(format, args...))
}

func (c *assertChecker) wantExact(what string, got, want any) {
	c.failures = append(c.failures, c.matcher.Diff("assert "+what, got, want)...)
}

// wantPartial is like wantExact, but ignores the keys that want lacks.
func (c *assertChecker) wantPartial(what string, got, want any) {
	c.failures = append(c.failures, c.matcher.DiffPartial("assert "+what, got, want)...)
}

// checkStates checks state znodes, by partition name. null stands for a missing znode.
func (c *assertChecker) checkStates(want engine.Object) {
	got := engine.Object{}
	for partition := range want {
		got[partition] = nil
		if node, exists := c.after.tree[statePath(partition)]; exists {
			got[partition] = stateObject(node)
		}
	}
	c.wantPartial("states", engine.ToJSONValue(got), want)
}

// checkUnchanged checks that the step didn't create, write or delete any of the znodes.
func (c *assertChecker) checkUnchanged(paths []string) {
	for _, path := range paths {
		before, existed := c.before.tree[path]
		after, exists := c.after.tree[path]
		sameZxids := before.Stat.Czxid == after.Stat.Czxid && before.Stat.Mzxid == after.Stat.Mzxid
		if existed != exists || !sameZxids {
			c.failf("unchanged: %s has changed", path)
		}
	}
}

// checkWritten checks that the step wrote each znode, with the given data.
func (c *assertChecker) checkWritten(dataByPath engine.Object) {
	for path, want := range dataByPath {
		node, exists := c.after.tree[path]
		if !exists || node.Stat.Mzxid == c.before.tree[path].Stat.Mzxid {
			c.failf("data: %s was not written", path)
			continue
		}
		c.wantPartial("data "+path, decodeZnodeData(node.Data), want)
	}
}

// checkNotInMemory checks that the controller has none of the entries, such as "leadership/t-0".
func (c *assertChecker) checkNotInMemory(entries []string) {
	for _, entry := range entries {
		tableName, key, _ := strings.Cut(entry, "/")
		table, _ := c.after.memory[tableName].(engine.Object)
		if table[key] != nil {
			c.failf("engine_absent %s: got %s, want nothing", entry, engine.ToJSON(table[key]))
		}
	}
}

// checkStopReplica checks the partitions in each broker's StopReplica requests, in any order.
// Brokers that want doesn't list must have received none.
func (c *assertChecker) checkStopReplica(want engine.Object) {
	for broker := range c.requests {
		got := c.partitionsSent(broker, "STOP_REPLICA")
		if len(got) > 0 && want[broker] == nil {
			c.failf("stop_replica %s: got %s, want nothing", broker, engine.ToJSON(got))
		}
	}

	for broker := range want {
		got := c.partitionsSent(broker, "STOP_REPLICA")
		wantPartitions, _ := want[broker].([]any)
		c.wantPartial("stop_replica "+broker, sortedByField(got, "tp"), sortedByField(wantPartitions, "tp"))
	}
}

// checkMetadataIncludes checks that brokers received certain partition states in UpdateMetadata
// requests. want has the form {"<broker>": {"<partition>": {"leader": 1}}}.
func (c *assertChecker) checkMetadataIncludes(want engine.Object) {
	for broker, wantPartitions := range want {
		got := c.partitionsSent(broker, "UPDATE_METADATA")
		for name, wantFields := range wantPartitions.(engine.Object) {
			matches := func(partition any) bool {
				return stringField(partition, "tp") == name && len(c.matcher.DiffPartial("", partition, wantFields)) == 0
			}
			if !slices.ContainsFunc(got, matches) {
				c.failf("metadata_includes: broker %s did not get %s with %s", broker, name, engine.ToJSON(wantFields))
			}
		}
	}
}

// requestsSent returns the requests of one API that a broker received.
func (c *assertChecker) requestsSent(broker, api string) []engine.Object {
	var found []engine.Object
	requests, _ := c.requests[broker].([]any)
	for _, request := range requests {
		if stringField(request, "api") == api {
			found = append(found, request.(engine.Object))
		}
	}
	return found
}

// partitionsSent returns the partition entries of the requests of one API that a broker received.
func (c *assertChecker) partitionsSent(broker, api string) []any {
	var partitions []any
	for _, request := range c.requestsSent(broker, api) {
		partitions = append(partitions, request["partitions"].([]any)...)
	}
	return partitions
}

// recipientsOf returns the sorted IDs of the brokers that received a request of the API, as a JSON list.
func (c *assertChecker) recipientsOf(api string) any {
	ids := []int{}
	for broker := range c.requests {
		if len(c.requestsSent(broker, api)) > 0 {
			id, _ := strconv.Atoi(broker)
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return engine.ToJSONValue(ids)
}

// statePath returns the path of the state znode for a partition such as "t-0", or "" if the name is invalid.
func statePath(partition string) string {
	tp, err := model.ParseTopicPartition(partition)
	if err != nil {
		return ""
	}
	return znode.TopicPartitionStatePath(tp)
}

func stringList(jsonList any) []string {
	var list []string
	for _, element := range jsonList.([]any) {
		list = append(list, element.(string))
	}
	return list
}
