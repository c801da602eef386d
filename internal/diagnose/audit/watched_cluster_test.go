package audit

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/znode"
)

// This file simulates a cluster with a clock, and a kstate dashboard that watches it:
//
//	w := newWatchedCluster(t, seed)
//	w.kill(2)
//	w.wait(time.Minute)
//	concerns := w.dashboard.Concerns
//
// Its controller is in watched_controller_test.go, and events such as kill are in watched_events_test.go.

var watchedBrokers = []int32{1, 2, 3, 4}

// watchedTopics is the number of random topics, which are named topic0, topic1 and so on.
const watchedTopics = 4

// A watchedCluster has a real engine as its controller, a clock, and a dashboard that sees every write.
type watchedCluster struct {
	t       *testing.T
	random  *rand.Rand
	history []string  // the events so far, for failure messages
	now     time.Time // the simulated clock, in whole milliseconds

	initial       *state.Snapshot // supplies the config
	zooKeeper     *server.Store
	brokerSession int64 // shared by all brokers

	controller *engine.Engine // nil while no broker is up
	world      *world.World   // carries out the controller's calls
	deadline   time.Time      // when the controller must have finished its current work
	starting   []int32        // brokers that may register in the middle of that work
	isLarge    bool           // see makeLarge
	longWork   longWork       // the controller's current work, if that is long

	monitor      Monitor
	dashboard    *finding.Attention // the monitor's latest result
	afterRefresh func()             // lets a test check each result
}

// newWatchedCluster returns a healthy cluster whose controller took over a minute ago.
func newWatchedCluster(t *testing.T, seed int) *watchedCluster {
	const stream = 126 // an arbitrary second half of the random seed
	w := &watchedCluster{
		t:            t,
		random:       rand.New(rand.NewPCG(uint64(seed), stream)),
		now:          time.UnixMilli(writtenAt),
		afterRefresh: func() {},
	}
	w.logEvent("seed %d", seed)

	w.initial = w.clusterBeforeFirstController()
	options := server.Options{FirstZxid: 1, Now: func() time.Time { return w.now }}
	w.zooKeeper, w.brokerSession = server.NewStoreOf(w.initial.Znodes, options)
	t.Cleanup(w.stopController)

	w.electIdleController()
	w.letControllerWorkInstantly()
	w.wait(time.Minute)
	return w
}

// clusterBeforeFirstController returns healthyCluster with a fourth broker and some random topics. It
// has no partition states, because the first controller writes them.
func (w *watchedCluster) clusterBeforeFirstController() *state.Snapshot {
	c := healthyCluster()
	c.Config.Inferred.Releases = model.ReleaseRange{}.Since(model.IBP_2_8_IV0)
	c.Znodes.Remove(znode.ControllerPath)
	c.Znodes.Remove(znode.TopicPartitionsPath("t"))
	c.Znodes.Remove(znode.TopicPartitionsPath("u"))
	c.addBroker(4)
	c.setBrokerConfig("<default>", "min.insync.replicas", "1")
	for i := range watchedTopics {
		c.setReplicas(fmt.Sprint("topic", i), w.randomAssignment(), w.randomAssignment())
	}
	return c.snapshotAfter(0)
}

func (w *watchedCluster) logEvent(format string, args ...any) {
	w.history = append(w.history, fmt.Sprintf(format, args...))
}

func (w *watchedCluster) randomAssignment() []int32 {
	const maxReplicas = 3
	return randomReplicas(w.random, len(watchedBrokers), maxReplicas)
}

// snapshot returns the znodes as a command would read them now.
func (w *watchedCluster) snapshot() *state.Snapshot {
	snap := w.initial.Fork()
	snap.Znodes = w.zooKeeper.Znodes()
	snap.Timing = state.Timing{Timeouts: state.DefaultTimeouts, Now: w.now.UnixMilli()}

	// A real controller uses its broker's session.
	if snap.Znodes.Find(znode.ControllerPath) != nil {
		snap.Znodes.Edit(znode.ControllerPath).Owner = w.brokerSession
	}
	return snap
}

func (w *watchedCluster) view() *model.View { return state.ClusterOf(w.snapshot()).View() }

// wait lets time pass without running the controller. It refreshes the dashboard at the start, at the
// end and in between.
func (w *watchedCluster) wait(d time.Duration) {
	const shortestStep = 3 * time.Second
	d = d.Truncate(time.Millisecond)

	w.refreshDashboard()
	for elapsed := time.Duration(0); elapsed < d; {
		// The steps grow, because little changes in the later part of a long wait.
		step := max(shortestStep, elapsed/2).Truncate(time.Millisecond)
		step = min(step, d-elapsed)

		elapsed += step
		w.now = w.now.Add(step)
		w.refreshDashboard()
	}
}

func (w *watchedCluster) refreshDashboard() {
	f := &frame.Frame{Now: w.now.UnixMilli(), Mode: frame.ObserveMode, Connection: frame.Connection{Connected: true}}
	if w.monitor.Check(w.snapshot(), f) != nil {
		w.dashboard = w.monitor.Try()
	}
	w.afterRefresh()
}

// write changes a znode, without giving the controller a chance to react.
func (w *watchedCluster) write(op server.Op) {
	w.t.Helper()
	result, _ := w.zooKeeper.Apply(w.brokerSession, op)
	if result.Code != server.OK {
		w.t.Fatalf("%v: writing %s gave %v", w.history, op.Path, result.Code)
	}
}

func (w *watchedCluster) unregister(id int32) {
	w.write(server.Delete(znode.BrokerIDPath(id), server.AnyVersion))
}

func (w *watchedCluster) register(id int32) {
	w.write(server.Create(znode.BrokerIDPath(id), []byte(registration(id)), server.Ephemeral))
}

// isLeader reports whether a broker leads a partition that is not being deleted.
func (w *watchedCluster) isLeader(id int32) bool {
	return len(isrsLedBy(w.view(), id)) > 0
}

// isReplaceableLeader reports whether a live follower could take over such a partition.
func (w *watchedCluster) isReplaceableLeader(id int32) bool {
	view := w.view()
	for _, inSync := range isrsLedBy(view, id) {
		followers := model.Without(inSync, []int32{id})
		if slices.ContainsFunc(followers, view.IsLive) {
			return true
		}
	}
	return false
}

// isrsLedBy returns the ISR of each partition that a broker leads, unless it is being deleted.
func isrsLedBy(view *model.View, id int32) [][]int32 {
	var isrs [][]int32
	for topic := range view.Topics() {
		for _, partition := range topic.Partitions() {
			if partition.Leader() == id && !view.IsQueued(topic.Name) {
				isrs = append(isrs, partition.ISR())
			}
		}
	}
	return isrs
}
