package engine

import (
	"slices"
	"testing"

	"kstate/internal/util/cow"
	"kstate/model"
)

// This file holds helpers for the runners of the JSON cases that use a fixture (see fixture_test.go).
// TestCases, in cases_test.go, loads the cases and calls the runners. A runner reads its case, sets up the
// controller's state, calls the engine, and compares the results as an Object, which is decoded JSON.

// Reading a case.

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

// Setting up the controller's state.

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

// The engine reacts to a watch only if it has a handler for the path. These two functions add the path to
// its sets of handlers directly, because the engine's own methods for that take a step.

func (f *fixture) addChangeHandler(path string) {
	cow.Put(&f.zk.nodeHandlers, f.forkGeneration, path, struct{}{})
}

func (f *fixture) addChildChangeHandler(parent string) {
	cow.Put(&f.zk.childHandlers, f.forkGeneration, parent, struct{}{})
}

// Comparing the results.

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
func (f *fixture) requestObjects() map[int32][]Object {
	requests := f.versionedRequestObjects()
	for _, objects := range requests {
		for _, object := range objects {
			delete(object, "version")
		}
	}
	return requests
}

// versionedRequestObjects is like requestObjects, but includes the version of each request.
func (f *fixture) versionedRequestObjects() map[int32][]Object {
	requests := map[int32][]Object{}
	for _, send := range OfType[*model.Send](f.steps) {
		object, version := DescribeRequest(send.Request, fixtureBrokerEpoch(send.Broker))
		object["version"] = version
		requests[send.Broker] = append(requests[send.Broker], object)
	}
	return requests
}
