package engine

import (
	"fmt"
	"slices"
	"testing"

	"kstate/internal/util/cow"
	"kstate/model"
)

// This file holds helpers for the runners of the JSON cases that use a fixture (see fixture_test.go).
// TestCases, in cases_test.go, loads the cases and calls the runners.

// caseHeader has the descriptive fields of a case, which no runner uses. Runners that reject
// unknown fields embed it.
type caseHeader struct {
	ID, What, Source string
	VerifiedBy       []string `json:"verified_by"`
}

// mustReadCase decodes a case with the given function, json.Unmarshal or UnmarshalStrict.
func mustReadCase(t *testing.T, unmarshal func([]byte, any) error, text []byte, into any) {
	t.Helper()
	if err := unmarshal(text, into); err != nil {
		t.Fatalf("the case cannot be read: %v", err)
	}
}

// wantJSON checks that got, converted to JSON, matches want exactly.
func wantJSON(t *testing.T, what string, got, want Object) {
	t.Helper()
	ReportDiffs(t, new(JSONMatcher).Diff(what, ToJSONValue(got), want))
}

// wantPartialJSON is like wantJSON, but ignores the keys that want lacks.
func wantPartialJSON(t *testing.T, what string, got, want Object) {
	t.Helper()
	ReportDiffs(t, new(JSONMatcher).DiffPartial(what, ToJSONValue(got), want))
}

func (f *fixture) parsePartition(name string) model.TopicPartition {
	f.t.Helper()
	return mustParse(f.t, model.ParseTopicPartition, name)
}

func (f *fixture) parsePartitions(names []string) []model.TopicPartition {
	f.t.Helper()
	var tps []model.TopicPartition
	for _, name := range names {
		tps = append(tps, f.parsePartition(name))
	}
	return tps
}

// parseReplicas parses names such as "orders-0@2", and sorts the replicas.
func (f *fixture) parseReplicas(names []string) []model.Replica {
	f.t.Helper()
	var replicas []model.Replica
	for _, name := range names {
		replicas = append(replicas, mustParse(f.t, parseReplica, name))
	}
	slices.SortFunc(replicas, model.Replica.Compare)
	return replicas
}

func (f *fixture) markShuttingDown(brokers []int32) {
	for _, id := range brokers {
		f.ctx.SetShuttingDown(id, true)
	}
}

// markOfflineDirs records which partitions each broker has in a failed log directory.
func (f *fixture) markOfflineDirs(partitionsByBroker map[int32][]string) {
	for broker, names := range partitionsByBroker {
		for _, tp := range f.parsePartitions(names) {
			f.ctx.SetOfflineDir(replicaOn(broker, tp), true)
		}
	}
}

// markDeletions records which topics are queued for deletion, and which deletions have started.
func (f *fixture) markDeletions(queued, started []string) {
	for _, topic := range queued {
		f.ctx.QueueTopicDeletion(topic)
	}
	for _, topic := range started {
		f.ctx.BeginTopicDeletion(topic)
	}
}

// addChangeHandler registers a handler for changes to a znode, without taking a step.
func (f *fixture) addChangeHandler(path string) {
	cow.Put(&f.zk.nodeHandlers, 0, path, struct{}{})
}

// assignmentObjects returns the replica assignments in the controller's memory, by partition name.
func (f *fixture) assignmentObjects() Object {
	assignments := Object{}
	for topic := range f.ctx.Entries() {
		for number, partition := range topic.Partitions() {
			assignments[model.TP(topic.Name, number).String()] = AssignmentObject(*partition.Assignment)
		}
	}
	return assignments
}

// requestObjects returns the requests among f's steps, by broker.
func (f *fixture) requestObjects(withVersion bool) map[int32][]Object {
	requests := map[int32][]Object{}
	for _, send := range OfType[*model.Send](f.steps) {
		object, version := DescribeRequest(send.Request, fixtureBrokerEpoch(send.Broker))
		if withVersion {
			object["version"] = version
		}
		requests[send.Broker] = append(requests[send.Broker], object)
	}
	return requests
}

// A case injects a ZooKeeper fault by naming a kind of call ("zk_op") and an error. The kind is a
// Call.Purpose, or "controller_epoch" for any fenced call. The error is a ZooKeeper code, which
// every operation of the call returns, or one of these:
const (
	faultException       = "EXCEPTION"        // the call as a whole fails, without results
	faultControllerMoved = "CONTROLLER_MOVED" // the check of the controller epoch fails
)

// ValidateFault returns an error if a case can't inject this fault.
func ValidateFault(zkOp, errorName string) error {
	supported := []string{"get_state", "create_state", "update_state", "get_config", "controller_epoch"}
	if !slices.Contains(supported, zkOp) {
		return fmt.Errorf("unknown zk_op %q", zkOp)
	}
	if errorName == faultException || errorName == faultControllerMoved {
		return nil
	}
	_, err := model.ParseCode(errorName)
	return err
}

// FaultResult returns the result of call under the given fault, or nil if the fault is for another
// kind of call.
func FaultResult(call *model.Call, zkOp, errorName string) *model.Result {
	hitsFence := zkOp == "controller_epoch" && call.Fenced
	if call.Purpose != zkOp && !hitsFence {
		return nil
	}
	if errorName == faultException {
		return &model.Result{Code: model.CodeRuntimeInconsistency}
	}

	var failure model.OpResult
	if hitsFence || errorName == faultControllerMoved {
		failure = model.OpResult{Code: model.CodeRuntimeInconsistency, Check: model.CodeBadVersion}
	} else {
		failure.Code, _ = model.ParseCode(errorName)
	}
	return &model.Result{Ops: slices.Repeat([]model.OpResult{failure}, len(call.Ops))}
}
