package engine_test

import (
	"reflect"
	"slices"
	"strings"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A testbed is an engine with an in-memory ZooKeeper. It provides the checks that are common to the two
// types that embed it: cluster (cluster_test.go) and simulation (simulation_test.go). The checks report
// an error and let the test continue.
type testbed struct {
	t      reporter
	store  *server.Store // the znodes
	world  *world.World  // performs the engine's steps, and queues its inputs
	engine *engine.Engine
	steps  []model.Step // the steps taken since the start, or since forgetSteps
}

// wantEqual reports an error unless got and want are deeply equal.
func wantEqual[T any](t reporter, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func wantContains(t reporter, what, got, want string) {
	t.Helper()
	if !strings.Contains(got, want) {
		t.Errorf("%s: got %q, want it to contain %q", what, got, want)
	}
}

func (tb *testbed) exists(path string) bool {
	_, code := tb.store.Exists(path)
	return code == server.OK
}

// expireControllerSession ends the engine's ZooKeeper session. The engine resigns when it next runs, and
// the cluster has no controller until renewControllerSession.
func (tb *testbed) expireControllerSession() { tb.world.Expire() }

// renewControllerSession gives the engine a new session, in which it tries to get elected when it next runs.
func (tb *testbed) renewControllerSession() { tb.world.Renew() }

// observeCalls runs observe before each ZooKeeper call, which then proceeds as usual. It replaces any
// other interception of calls.
func (tb *testbed) observeCalls(observe func(*model.Call)) {
	tb.world.Fault = func(call *model.Call) *model.Result {
		observe(call)
		return nil
	}
}

// storedTopic returns the content of a topic's znode.
func (tb *testbed) storedTopic(name string) znode.TopicAssignment {
	tb.t.Helper()
	data, _, code := tb.store.Get(znode.TopicPath(name))
	if code != server.OK {
		tb.t.Fatalf("reading topic %s: %v", name, code)
	}

	topic, _, err := znode.DecodeTopic(znode.TopicPath(name), data)
	if err != nil {
		tb.t.Fatalf("decoding topic %s: %v", name, err)
	}
	return topic
}

// replicasOf returns the replicas of each partition of a topic.
func replicasOf(topic znode.TopicAssignment) [][]int32 {
	var replicaLists [][]int32
	for _, partition := range topic.Partitions {
		replicaLists = append(replicaLists, partition.Replicas)
	}
	return replicaLists
}

func (tb *testbed) wantActive() {
	tb.t.Helper()
	wantEqual(tb.t, "the engine is the controller", tb.engine.IsActive(), true)
}

func (tb *testbed) wantInactive() {
	tb.t.Helper()
	wantEqual(tb.t, "the engine is the controller", tb.engine.IsActive(), false)
}

func (tb *testbed) wantEpoch(want int32) {
	tb.t.Helper()
	wantEqual(tb.t, "controller epoch", tb.engine.View().Epoch, want)
}

func (tb *testbed) wantZnode(path string) {
	tb.t.Helper()
	wantEqual(tb.t, path+" exists", tb.exists(path), true)
}

func (tb *testbed) wantNoZnode(path string) {
	tb.t.Helper()
	wantEqual(tb.t, path+" exists", tb.exists(path), false)
}

func (tb *testbed) wantLeader(tp model.TopicPartition, want int32) {
	tb.t.Helper()
	wantEqual(tb.t, "leader of "+tp.String(), tb.engine.View().Leadership(tp).Leader, want)
}

func (tb *testbed) wantISR(tp model.TopicPartition, want []int32) {
	tb.t.Helper()
	wantEqual(tb.t, "ISR of "+tp.String(), tb.engine.View().Leadership(tp).ISR, want)
}

func (tb *testbed) wantReplicas(tp model.TopicPartition, want []int32) {
	tb.t.Helper()
	wantEqual(tb.t, "replicas of "+tp.String(), tb.engine.View().Assignment(tp).Replicas, want)
}

func (tb *testbed) wantReassigning(tp model.TopicPartition, want bool) {
	tb.t.Helper()
	wantEqual(tb.t, tp.String()+" is being reassigned", tb.engine.View().IsBeingReassigned(tp), want)
}

func (tb *testbed) wantPartitionState(tp model.TopicPartition, want model.PartitionState) {
	tb.t.Helper()
	wantEqual(tb.t, "state of "+tp.String(), tb.engine.View().PartitionState(tp), want)
}

func (tb *testbed) wantOnlinePartitions(want int) {
	tb.t.Helper()
	wantEqual(tb.t, "online partitions", tb.engine.View().PartitionCounts[model.OnlinePartition], want)
}

func (tb *testbed) wantRequestsSent(want int) {
	tb.t.Helper()
	wantEqual(tb.t, "requests to brokers", len(engine.OfType[*model.Send](tb.steps)), want)
}

func (tb *testbed) replicaState(tp model.TopicPartition, broker int32) model.ReplicaState {
	return tb.engine.View().ReplicaState(model.Replica{TopicPartition: tp, Broker: broker})
}

// forgetSteps makes later checks ignore the steps so far.
func (tb *testbed) forgetSteps() { tb.steps = nil }

// findStep returns the index of the first step that contains phrase, or -1. Log lines are steps too.
func (tb *testbed) findStep(phrase string) int {
	return slices.IndexFunc(tb.steps, func(step model.Step) bool { return strings.Contains(step.String(), phrase) })
}

// wantSteps checks that each phrase occurs in a step, and that their first occurrences are in this order.
func (tb *testbed) wantSteps(phrases ...string) {
	tb.t.Helper()
	previous := -1
	for i, phrase := range phrases {
		index := tb.findStep(phrase)
		if index < 0 {
			tb.t.Errorf("no step contains %q", phrase)
		} else if index <= previous {
			tb.t.Errorf("got %q in step %d, want it after %q in step %d", phrase, index, phrases[i-1], previous)
		}
		previous = index
	}
}

func (tb *testbed) wantNoStep(phrase string) {
	tb.t.Helper()
	if index := tb.findStep(phrase); index >= 0 {
		tb.t.Errorf("got the step %q, want none with %q", tb.steps[index], phrase)
	}
}

// wantEvents checks how many events with the given name have begun.
func (tb *testbed) wantEvents(name string, want int) {
	tb.t.Helper()
	got := 0
	for _, begin := range engine.OfType[*model.Begin](tb.steps) {
		if strings.HasPrefix(begin.Event.Event.String(), name) {
			got++
		}
	}
	wantEqual(tb.t, name+" events", got, want)
}

// orders0 is the partition that most tests look at.
var orders0 = partition0("orders")

func reassignRequest(tp model.TopicPartition, target []int32) model.Request {
	targets := []model.ReassignmentTarget{{TopicPartition: tp, Target: target}}
	return &model.AlterPartitionReassignments{Partitions: targets}
}

func cancelReassignmentRequest(tp model.TopicPartition) model.Request {
	targets := []model.ReassignmentTarget{{TopicPartition: tp, Cancel: true}}
	return &model.AlterPartitionReassignments{Partitions: targets}
}
