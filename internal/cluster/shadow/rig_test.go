package shadow

// The tests of this package share one rig. It runs a controller (kstate's engine, standing in for
// Kafka's) on an in-memory ZooKeeper with simulated brokers. Beside it runs the tracker under test,
// which is fed the znode changes and nothing else. A test makes something happen and checks that the
// tracker reports the same state transitions as the controller made:
//
//	rig := newRig(t, 1, 2)              // with brokers 1 and 2
//	rig.createTopic("t", []int32{1, 2}) // one partition, with these replicas
//	rig.attachTracker()
//	rig.checkFollows("broker 1 dies", func() { rig.killBroker(1) })
//
// Transitions are written "t-0 OnlinePartition>OfflinePartition" for a partition, and
// "t-0@1 OnlineReplica>OfflineReplica" for its replica on broker 1.
//
// Everything runs on the test's goroutine, and time passes only in elapse. The rig's actions are in
// rig_actions_test.go, and its checks in rig_checks_test.go.

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

type testRig struct {
	t       *testing.T
	now     int64 // Unix milliseconds
	tracker *tracker

	// The cluster.
	store         *server.Store
	controller    *engine.Engine
	world         *world.World    // performs the controller's I/O, and owns its ZooKeeper session
	sessions      map[int32]int64 // the brokers' ZooKeeper sessions
	lastRequestID uint64

	// Faults that a test can set.
	controllerPaused   bool
	pauseControllerIf  func() bool // if set, it is called before each of the controller's steps
	ignoresStopReplica map[int32]bool
	inFailedDir        map[model.Replica]bool

	// The watch that feeds the tracker. By default it reads the changed znodes after each of the
	// controller's steps.
	unreadPaths []string
	slowWatch   bool // read only when the controller is idle, and so miss overwritten values
	watchPaused bool // read nothing for now

	// What has happened since the last resetResults.
	actual   []string        // the controller's transitions
	reported []string        // the transitions that the tracker reported
	inferred map[string]bool // Record.Inferred, for each reported transition
	output   Output
}

// newRig returns a rig with the given brokers. The tracker sees nothing until attachTracker.
func newRig(t *testing.T, brokers ...int32) *testRig {
	t.Helper()
	return newRigWithConfig(t, func(*engine.Config) {}, brokers...)
}

// newRigWithConfig is like newRig, but lets configure change the controller's config. The tracker is
// not told about the change.
func newRigWithConfig(t *testing.T, configure func(*engine.Config), brokers ...int32) *testRig {
	t.Helper()
	r := &testRig{
		t:                  t,
		now:                1_000_000,
		tracker:            newTracker(),
		sessions:           map[int32]int64{},
		ignoresStopReplica: map[int32]bool{},
		inFailedDir:        map[model.Replica]bool{},
		inferred:           map[string]bool{},
	}
	r.store = server.NewStore(server.Options{FirstZxid: 1, Now: func() time.Time { return time.UnixMilli(r.now) }})
	r.world = world.New(world.Options{Store: r.store, Respond: r.respondAsBroker})

	const controllerID = 1000
	config := engine.DefaultConfig(controllerID)
	config.AutoRebalance = false
	configure(&config)
	r.controller = engine.New(config)
	t.Cleanup(r.controller.Close)
	t.Cleanup(r.tracker.stopEngine)

	for _, path := range znode.PersistentPaths() {
		r.create(path, nil)
	}
	for _, id := range brokers {
		r.startBroker(id)
	}
	r.world.Push(&model.Started{Session: r.world.Session})
	return r
}

// attachTracker lets the controller finish its work, gives the tracker all znodes, and checks that
// it begins to follow without reporting any transition.
func (r *testRig) attachTracker() {
	r.t.Helper()
	r.runController()
	r.watch(r)

	var updates []Update
	r.store.Walk("/", func(path string, data []byte, stat server.Stat) bool {
		if path != "/" && !strings.HasPrefix(path, "/zookeeper") {
			updates = append(updates, Update{Znode: model.Znode{Path: path, Data: data, Stat: stat.Stat}})
		}
		return true
	})
	updates = append(updates, Update{SyncStatus: Synced, View: r.decodeStore()})
	r.feed(updates...)
	r.elapse(time.Second)

	if status := r.tracker.status(); !status.Following {
		r.t.Fatalf("the tracker is not following: %s", status.Why)
	}
	if len(r.reported) > 0 {
		r.t.Fatalf("the tracker reported %v while starting, want nothing", r.reported)
	}
	r.actual = nil
}

// attachTrackerUnchecked gives the tracker all znodes, but doesn't require that it can follow.
func (r *testRig) attachTrackerUnchecked() {
	r.t.Helper()
	r.watch(r)
	r.store.Walk("/", func(path string, _ []byte, _ server.Stat) bool {
		r.unreadPaths = append(r.unreadPaths, path)
		return true
	})
	r.deliverChanges()
	r.feed(Update{SyncStatus: Synced})
}

func (r *testRig) resetResults() {
	r.actual = nil
	r.reported = nil
	r.inferred = map[string]bool{}
	r.output = Output{}
}

// elapse lets the controller and the tracker run for the given simulated time.
func (r *testRig) elapse(d time.Duration) {
	const tickMillis = 20
	end := r.now + d.Milliseconds()
	for r.now < end {
		r.now += tickMillis
		r.runController()
		r.advanceTracker()
	}
}

// letReact gives the controller and the tracker a moment to take up the latest change, so that the
// next one is a separate event.
func (r *testRig) letReact() { r.elapse(200 * time.Millisecond) }

// settle lets enough time pass for the tracker to report an event of a working controller.
func (r *testRig) settle() { r.elapse(2 * time.Second) }

// outlastTimeouts lets so much time pass that the tracker has stopped waiting for any write that is
// missing, and has replaced its engine if it had to.
func (r *testRig) outlastTimeouts() { r.elapse(20 * time.Second) }

// controllerVacancy is how long the tests leave a cluster without a controller during a failover.
const controllerVacancy = 500 * time.Millisecond

// runController runs the controller until it is idle or paused. No time passes.
func (r *testRig) runController() {
	const maxSteps = 100_000
	for range maxSteps {
		if r.controllerPaused {
			break
		}
		if r.pauseControllerIf != nil && r.pauseControllerIf() {
			break
		}

		// Hand over the pending inputs: watch events, requests and responses.
		for input, ok := r.world.Next(); ok; input, ok = r.world.Next() {
			r.controller.Accept(input)
		}

		// Perform the controller's next step, and give it the result.
		step := r.controller.At()
		if step == nil {
			break
		}
		if transition, ok := formatTransition(step); ok {
			r.actual = append(r.actual, transition)
		}
		r.controller.Settle(r.world.Perform(step))

		if !r.slowWatch {
			r.deliverChanges()
		}
	}
	r.deliverChanges()
}

// respondAsBroker returns a broker's response to the controller, and whether the broker sends it.
func (r *testRig) respondAsBroker(broker int32, request model.ControlRequest) (model.ControlResponse, bool) {
	var response model.ControlResponse
	switch request := request.(type) {
	case *model.StopReplicaRequest:
		for _, entry := range request.Entries {
			response.Partitions = append(response.Partitions, model.PartitionError{TopicPartition: entry.TopicPartition})
		}
		return response, !r.ignoresStopReplica[broker]

	case *model.LeaderAndIsrRequest:
		for _, entry := range request.Entries {
			if r.inFailedDir[model.Replica{TopicPartition: entry.TopicPartition, Broker: broker}] {
				failure := model.PartitionError{TopicPartition: entry.TopicPartition, Error: model.ErrKafkaStorageError}
				response.Partitions = append(response.Partitions, failure)
			}
		}
	}
	return response, true
}

// watch sets a recursive watch on all znodes.
func (r *testRig) watch(watcher server.Watcher) {
	r.t.Helper()
	if code := r.store.Watch(watcher, "/"); code != server.OK {
		r.t.Fatalf("watch /: %s", code)
	}
}

// Notify implements server.Watcher.
func (r *testRig) Notify(e server.Event) { r.unreadPaths = append(r.unreadPaths, e.Path) }

// deliverChanges reads the znodes that have changed, and lets the tracker process them.
func (r *testRig) deliverChanges() {
	if len(r.unreadPaths) == 0 || r.watchPaused {
		return
	}

	var updates []Update
	for _, path := range r.unreadPaths {
		updates = append(updates, Update{Znode: r.read(path)})
	}
	updates[len(updates)-1].View = r.decodeStore() // the cluster after the whole batch
	r.unreadPaths = nil

	r.feed(updates...)
	r.advanceTracker()
}

func (r *testRig) feed(updates ...Update) { r.tracker.feed(updates, r.now) }

// advanceTracker runs the tracker and collects its output.
func (r *testRig) advanceTracker() {
	r.tracker.advance(r.now)

	output := r.tracker.out.take()
	r.output.Notices = append(r.output.Notices, output.Notices...)
	r.output.Divergences = append(r.output.Divergences, output.Divergences...)
	r.output.Records = append(r.output.Records, output.Records...)
	for _, record := range output.Records {
		if transition, ok := formatTransition(record.Step); ok {
			r.reported = append(r.reported, transition)
			r.inferred[transition] = record.Inferred
		}
	}
}

// trackerView returns the controller's in-memory state, as the tracker has inferred it.
func (r *testRig) trackerView() *model.View { return r.tracker.run.engine.View() }

// decodeStore returns the cluster as the znodes show it now.
func (r *testRig) decodeStore() *model.View {
	return state.ClusterOf(state.SnapshotOf(r.store.Znodes(), nil)).Freeze()
}

// formatTransition returns step in the tests' notation, or false if it is not a state transition.
func formatTransition(step model.Step) (string, bool) {
	switch move := step.(type) {
	case *model.MovePartition:
		return fmt.Sprintf("%s %s>%s", move.TopicPartition, move.From, move.To), true
	case *model.MoveReplica:
		return fmt.Sprintf("%s %s>%s", move.Replica, move.From, move.To), true
	}
	return "", false
}
