package engine

import (
	"strings"
	"testing"
	"time"

	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A fixture lets a test call one of the engine's internal methods as if an event had called it.
// The engine believes that it is the active controller, and its ZooKeeper is in memory. The test
// fills in the controller's state directly, runs the method, and inspects the steps that it took:
//
//	f := newThreeBrokerFixture(t)
//	f.addOnline(t0, onBrokers(1, 2), withISR(2, 1))
//	f.mustRunEvent(f.controller.checkAndTriggerAutoLeaderRebalance)
//	elections := OfType[*model.Elect](f.steps)
type fixture struct {
	*Engine

	t     *testing.T
	store *server.Store // the znodes
	world *world.World  // performs the engine's steps
	steps []model.Step  // the steps taken so far

	// intercept, if set, sees each ZooKeeper call first. A non-nil result replaces ZooKeeper's.
	intercept func(*model.Call) *model.Result
}

// The partitions t-0, t-1 and u-0, which most tests use.
var (
	t0 = model.TP("t", 0)
	t1 = model.TP("t", 1)
	u0 = model.TP("u", 0)
)

// newFixture returns a fixture without brokers or topics.
func newFixture(t *testing.T, cfg Config) *fixture {
	f := &fixture{Engine: New(cfg), t: t}
	t.Cleanup(f.Close)

	f.store = server.NewStore(server.Options{FirstZxid: 1, Now: func() time.Time { return time.UnixMilli(1) }})
	for _, path := range znode.PersistentPaths() {
		f.putZnode(path, nil)
	}
	f.world = world.New(world.Options{Store: f.store, Fault: f.interceptCall})
	f.controller.activeControllerID = cfg.ID
	return f
}

// newThreeBrokerFixture returns a fixture in controller epoch 1, with the live brokers 1, 2 and 3.
// Tests use brokers 4 and 5 as brokers that are down.
func newThreeBrokerFixture(t *testing.T) *fixture {
	f := newFixture(t, DefaultConfig(9))
	f.setControllerEpoch(1)
	f.addBrokers(1, 2, 3)
	return f
}

// Running the engine.

// runEvent runs body as an event, performs all its steps, and returns its error.
func (f *fixture) runEvent(body func() error) error {
	f.t.Helper()
	var err error
	f.pendingStep = f.start(model.QueuedEvent{Event: &model.ControllerChange{}}, func() error {
		err = body()
		return err
	})
	f.runUntilIdle()
	return err
}

// mustRunEvent is like runEvent for a body that must succeed. It first clears f.steps.
func (f *fixture) mustRunEvent(body func() error) {
	f.t.Helper()
	f.steps = nil
	if err := f.runEvent(body); err != nil {
		f.t.Fatalf("the event failed: %v", err)
	}
}

// runUntilIdle takes steps until no event is running or queued.
func (f *fixture) runUntilIdle() {
	f.t.Helper()
	const maxSteps = 100_000
	for taken := 0; f.At() != nil; taken++ {
		if taken > maxSteps {
			f.t.Fatalf("the engine is still busy after %d steps, at %v", maxSteps, f.At())
		}
		f.takeStep()
	}
}

func (f *fixture) takeStep() {
	step := f.At()
	f.steps = append(f.steps, step)
	f.Settle(f.world.Perform(step))
}

// movePartitions asks the partition state machine for a transition, and returns the election results.
func (f *fixture) movePartitions(to model.PartitionState, strategy model.Strategy, tps ...model.TopicPartition) outcomes {
	f.t.Helper()
	var results outcomes
	f.mustRunEvent(func() (err error) {
		results, err = f.partitions.handleStateChanges(tps, to, strategy, "a test")
		return err
	})
	return results
}

// moveReplicas asks the replica state machine for a transition.
func (f *fixture) moveReplicas(to model.ReplicaState, replicas ...model.Replica) {
	f.t.Helper()
	f.mustRunEvent(func() error { return f.replicas.handleStateChanges(replicas, to, "a test") })
}

// Setting up the controller's state.

// setControllerEpoch sets the epoch both in memory and in ZooKeeper, so that fenced writes succeed.
func (f *fixture) setControllerEpoch(epoch int32) {
	const zkVersion = 1
	f.putZnodeWithVersion(znode.ControllerEpochPath, znode.EncodeControllerEpoch(epoch), zkVersion)
	f.ctx.Epoch = epoch
	f.ctx.EpochZkVersion = zkVersion
}

// addBrokers adds live brokers to the controller's state and opens their channels. It creates no znodes.
func (f *fixture) addBrokers(ids ...int32) {
	for _, id := range ids {
		f.ctx.PutBroker(model.Broker{ID: id, Epoch: fixtureBrokerEpoch(id), Endpoints: LocalEndpoints(9092 + id)})
		f.channels.open[id] = true
	}
}

func fixtureBrokerEpoch(id int32) int64 { return int64(100 + id) }

// onBrokers and withISR label the arguments of addOnline and addNew.
func onBrokers(ids ...int32) []int32 { return ids }
func withISR(ids ...int32) []int32   { return ids }

// addOnline adds an online partition with online replicas. The first member of the ISR is the leader.
func (f *fixture) addOnline(tp model.TopicPartition, replicas, isr []int32) {
	leadership := &leadershipSpec{Leader: isr[0], ISR: isr, ControllerEpoch: 1}
	f.addPartition(tp, partitionSpec{Replicas: replicas, State: "Online", Znode: leadership, Cached: leadership})
	f.setReplicaStates(tp, model.OnlineReplica)
}

// addNew adds a partition in state NewPartition, which has never had a leader.
func (f *fixture) addNew(tp model.TopicPartition, replicas []int32) {
	f.addPartition(tp, partitionSpec{Replicas: replicas, State: "New"})
}

// addPartition adds a partition to the controller's state and to ZooKeeper.
func (f *fixture) addPartition(tp model.TopicPartition, spec partitionSpec) {
	f.t.Helper()
	f.putZnode(znode.TopicPath(tp.Topic), nil)
	f.setAssignment(tp, model.ReplicaAssignment{Replicas: spec.Replicas, Adding: spec.Adding, Removing: spec.Removing})
	if spec.Cached != nil {
		f.ctx.PutLeadership(tp, spec.Cached.toModel())
	}
	if spec.State != "" {
		f.ctx.PutPartitionState(tp, mustParse(f.t, parsePartitionState, spec.State))
	}
	if spec.Znode != nil {
		f.putZnodeWithVersion(znode.TopicPartitionStatePath(tp), spec.Znode.encode(), spec.Znode.Version)
	}
}

func (f *fixture) setAssignment(tp model.TopicPartition, assignment model.ReplicaAssignment) {
	f.ctx.AddTopic(tp.Topic)
	f.ctx.UpdateAssignment(tp, assignment)
}

// setLeader sets a partition's leader and ISR in memory only.
func (f *fixture) setLeader(tp model.TopicPartition, leader int32, isr []int32) {
	spec := leadershipSpec{Leader: leader, ISR: isr}
	f.ctx.PutLeadership(tp, spec.toModel())
}

func (f *fixture) setReplicaStates(tp model.TopicPartition, to model.ReplicaState) {
	for _, id := range f.ctx.Assignment(tp).Replicas {
		f.ctx.PutReplicaState(replicaOn(id, tp), to)
	}
}

func replicaOn(broker int32, tp model.TopicPartition) model.Replica {
	return model.Replica{TopicPartition: tp, Broker: broker}
}

// Changing ZooKeeper, and making it fail.

// putZnode creates a znode and its parents.
func (f *fixture) putZnode(path string, data []byte) {
	f.t.Helper()
	f.putZnodeWithVersion(path, data, 0)
}

func (f *fixture) putZnodeWithVersion(path string, data []byte, version int32) {
	f.t.Helper()
	if err := f.store.Load([]server.Znode{{Path: path, Data: data, Version: version}}); err != nil {
		f.t.Fatalf("creating %s: %v", path, err)
	}
}

func (f *fixture) setZnode(path string, data []byte) {
	f.store.Apply(0, server.Set(path, data, server.AnyVersion))
}

func (f *fixture) deleteZnode(path string) {
	f.store.Apply(0, server.Delete(path, server.AnyVersion))
}

func (f *fixture) exists(path string) bool {
	_, code := f.store.Exists(path)
	return code == server.OK
}

// editStateZnode changes a partition's state znode without the controller's knowledge.
func (f *fixture) editStateZnode(tp model.TopicPartition, edit func(*model.LeaderIsrAndControllerEpoch)) {
	path := znode.TopicPartitionStatePath(tp)
	data, _, _ := f.store.Get(path)
	stored, _, err := znode.DecodePartitionState(path, data)
	if err != nil {
		f.t.Fatalf("decoding %s: %v", path, err)
	}
	edit(&stored)
	f.setZnode(path, znode.EncodePartitionState(stored))
}

// raiseStoredEpoch makes every fenced write fail, as after the election of another controller.
func (f *fixture) raiseStoredEpoch() {
	f.setZnode(znode.ControllerEpochPath, znode.EncodeControllerEpoch(2))
}

func (f *fixture) interceptCall(call *model.Call) *model.Result {
	if f.intercept == nil {
		return nil
	}
	return f.intercept(call)
}

// beforeEachWrite runs action just before each ZooKeeper call that writes.
func (f *fixture) beforeEachWrite(action func()) {
	f.intercept = func(call *model.Call) *model.Result {
		if call.Writes() {
			action()
		}
		return nil
	}
}

// failFirstOp gives the first operation of the next call with this Call.Purpose the given result.
// The call's other operations are performed as usual.
func (f *fixture) failFirstOp(purpose string, result model.OpResult) {
	f.intercept = func(call *model.Call) *model.Result {
		if call.Purpose != purpose {
			return nil
		}
		f.intercept = nil
		rest := *call
		rest.Ops = call.Ops[1:]
		return &model.Result{Ops: append([]model.OpResult{result}, f.world.Perform(&rest).Ops...)}
	}
}

// Results for failFirstOp.
var (
	noAuthResult       = model.OpResult{Code: model.CodeNoAuth}
	invalidStateResult = model.OpResult{Data: []byte(`{"leader":1}`)} // JSON on which Kafka's decoder throws
)

// Inspecting the steps.

// sentRequests returns the requests of type R among f's steps.
func sentRequests[R model.ControlRequest](f *fixture) []R {
	var found []R
	for _, send := range OfType[*model.Send](f.steps) {
		if request, ok := send.Request.(R); ok {
			found = append(found, request)
		}
	}
	return found
}

func (f *fixture) wantNoRequests() {
	f.t.Helper()
	wantEqual(f.t, "requests to brokers", OfType[*model.Send](f.steps), nil)
}

// wantLogLines checks how many log lines contain phrase.
func (f *fixture) wantLogLines(want int, phrase string) {
	f.t.Helper()
	lines := OfType[*model.Log](f.steps)
	matching := keep(lines, func(line *model.Log) bool { return strings.Contains(line.Text, phrase) })
	if len(matching) != want {
		f.t.Errorf("got %d log lines with %q, want %d; the log is %v", len(matching), phrase, want, lines)
	}
}
