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
)

// This file simulates a cluster whose controller always works, but takes its time. A test changes the
// cluster, and the controller then spreads its writes at random over the time that it is allowed:
//
//	w := newWatchedCluster(t, seed)
//	w.afterRefresh = checkSomething // called around the writes, and every few seconds in between
//	w.kill(2)
//	w.wait(time.Minute)
//
// watched_events_test.go has the things that can happen to the cluster, such as kill.

// The longest times that the simulated controller takes.
const (
	longestVacancy  = time.Second      // until a broker creates /controller
	longestTakeover = 25 * time.Second // from then until it has taken over
	longestElection = 5 * time.Second  // to elect a broker that returns after its failure was handled
	longestReaction = 2 * time.Second  // to react to anything else
)

var watchedBrokers = []int32{1, 2, 3, 4}

// watchedTopics is the number of random topics, which are named topic0, topic1 and so on.
const watchedTopics = 4

// A watchedCluster has a real engine as its controller, a clock, and a dashboard that sees every write.
type watchedCluster struct {
	t       *testing.T
	random  *rand.Rand
	history []string // the events so far, for failure messages
	now     int64    // the simulated clock, in Unix milliseconds

	origin  *state.Snapshot // supplies the config
	store   *server.Store   // ZooKeeper
	session int64           // shared by all brokers

	controller *engine.Engine // nil while no broker is up
	world      *world.World   // carries out the controller's calls
	deadline   int64          // when the controller must have finished its current work
	starting   []int32        // brokers that may register in the middle of that work

	monitor      Monitor
	dashboard    *model.Attention // the monitor's latest result
	afterRefresh func()
}

// newWatchedCluster returns a healthy cluster whose controller took over a minute ago. It has the topics
// of healthyCluster, and watchedTopics more with random replicas.
func newWatchedCluster(t *testing.T, seed int) *watchedCluster {
	w := &watchedCluster{
		t:            t,
		random:       rand.New(rand.NewPCG(uint64(seed), 126)),
		now:          writtenAt,
		afterRefresh: func() {},
	}
	w.logEvent("seed %d", seed)

	c := healthyCluster()
	c.Config.Inferred.Release = model.Release{}.Since(model.IBP_2_8_IV0)
	c.Znodes.Remove(model.ControllerPath)
	c.Znodes.Remove(model.TopicPartitionsPath("t")) // the first controller writes all states
	c.Znodes.Remove(model.TopicPartitionsPath("u"))
	c.addBroker(4)
	c.setBrokerConfig("<default>", "min.insync.replicas", "1")
	for i := range watchedTopics {
		c.setReplicas(fmt.Sprint("topic", i), w.randomAssignment(), w.randomAssignment())
	}

	w.origin = c.snapshotAfter(0)
	clock := func() time.Time { return time.UnixMilli(w.now) }
	w.store, w.session = server.NewStoreOf(w.origin.Znodes, server.Options{FirstZxid: 1, Now: clock})
	t.Cleanup(w.stopController)

	w.electIdleController()
	w.letControllerWork(0)
	w.wait(time.Minute)
	return w
}

func (w *watchedCluster) logEvent(format string, args ...any) {
	w.history = append(w.history, fmt.Sprintf(format, args...))
}

func (w *watchedCluster) randomAssignment() []int32 {
	return randomReplicas(w.random, len(watchedBrokers), 3)
}

// randomDelay returns a random duration. Half of its results are one of the two extremes.
func (w *watchedCluster) randomDelay(longest time.Duration) time.Duration {
	switch w.random.IntN(4) {
	case 0:
		return 0
	case 1:
		return longest
	}
	return time.Duration(w.random.Int64N(int64(longest) + 1))
}

// snapshot returns the znodes as a command would read them now.
func (w *watchedCluster) snapshot() *state.Snapshot {
	snap := w.origin.Fork()
	snap.Znodes = w.store.Znodes()
	snap.Timing = state.Timing{Timeouts: state.DefaultTimeouts, Now: w.now}

	// A real controller uses its broker's session.
	if snap.Znodes.Find(model.ControllerPath) != nil {
		snap.Znodes.Edit(model.ControllerPath).Owner = w.session
	}
	return snap
}

func (w *watchedCluster) view() *model.View { return state.ClusterOf(w.snapshot()).View() }

func (w *watchedCluster) controllerID() int32 { return w.controller.Config().ID }

// wait lets time pass without running the controller. It refreshes the dashboard at the start, at the
// end and in between.
func (w *watchedCluster) wait(d time.Duration) {
	const interval = 3 * time.Second

	start := w.now
	end := start + d.Milliseconds()
	w.refreshDashboard()
	for w.now < end {
		// Long waits would be slow at that interval, and little changes in their later parts.
		step := max(interval.Milliseconds(), (w.now-start)/2)
		w.now = min(w.now+step, end)
		w.refreshDashboard()
	}
}

func (w *watchedCluster) refreshDashboard() {
	frame := &model.Frame{Now: w.now, Mode: model.ObserveMode, Connection: model.Connection{Connected: true}}
	if w.monitor.Check(w.snapshot(), frame) != nil {
		w.dashboard = w.monitor.Try()
	}
	w.afterRefresh()
}

// write changes a znode, without giving the controller a chance to react.
func (w *watchedCluster) write(op server.Op) {
	w.t.Helper()
	if result, _ := w.store.Apply(w.session, op); result.Code != server.OK {
		w.t.Fatalf("%v: writing %s gave %v", w.history, op.Path, result.Code)
	}
}

func (w *watchedCluster) unregister(id int32) {
	w.write(server.Delete(model.BrokerIDPath(id), server.AnyVersion))
}

func (w *watchedCluster) register(id int32) {
	w.write(server.Create(model.BrokerIDPath(id), []byte(registration(id)), server.Ephemeral))
}

// letControllerWork runs the controller until it is idle, which takes at most the given time. The live
// replicas then catch up at once.
func (w *watchedCluster) letControllerWork(longest time.Duration) {
	w.deadline = w.now + longest.Milliseconds()
	w.runController()
	w.refreshDashboard()

	w.deadline = w.now
	for w.expandOneISR() {
		w.runController()
	}
	w.refreshDashboard()
}

func (w *watchedCluster) runController() {
	for {
		if step, _ := w.world.TakeStep(w.controller); step == nil {
			return
		}
	}
}

// delayWrite uses up some of the controller's time before each write. It never makes a call fail.
func (w *watchedCluster) delayWrite(call *model.Call) *model.Result {
	writes := slices.ContainsFunc(call.Ops, func(op model.Op) bool { return op.Kind.Writes() })
	if !writes || w.now >= w.deadline {
		return nil
	}

	// During a cold start, the next broker may register in the middle of the controller's work.
	if len(w.starting) > 0 && w.random.IntN(2) == 0 {
		id := w.starting[0]
		w.starting = w.starting[1:]
		w.deadline = min(w.deadline, w.now+w.timeToHandleReturn(id, longestTakeover).Milliseconds())
		w.logEvent("%d registers meanwhile", id)
		w.register(id)
	}

	w.wait(w.randomDelay(time.Duration(w.deadline-w.now) * time.Millisecond))
	return nil
}

// timeToHandleReturn returns how long the controller may take when a broker registers. That is less than
// usual if the broker is still listed as a leader.
func (w *watchedCluster) timeToHandleReturn(id int32, usual time.Duration) time.Duration {
	if leads, _ := w.leadership(id); leads {
		return longestReaction
	}
	return usual
}

// leadership reports whether a broker leads a partition that is not being deleted, and whether another
// replica could take over such a partition.
func (w *watchedCluster) leadership(id int32) (leads, replaceable bool) {
	view := w.view()
	for topic := range view.Topics() {
		for _, p := range topic.Partitions() {
			if p.Leader() == id && !view.IsQueued(topic.Name) {
				leads = true
				followers := model.Without(p.ISR(), []int32{id})
				replaceable = replaceable || slices.ContainsFunc(followers, view.IsLive)
			}
		}
	}
	return leads, replaceable
}

func (w *watchedCluster) sendRequest(request model.Request) {
	w.world.Push(&model.Asked{From: "test", Request: request})
}

// expandOneISR asks the controller to add the live replicas of one partition to its ISR. It returns false
// if there is no such partition.
func (w *watchedCluster) expandOneISR() bool {
	view := w.controller.View()
	for topic := range view.Topics() {
		for n, p := range topic.Partitions() {
			behind := model.Without(p.Assignment.Replicas, p.ISR())
			behind = slices.DeleteFunc(behind, func(id int32) bool { return !view.IsLive(id) })
			canCatchUp := p.IsOnline() && view.IsLive(p.Leader()) && !view.IsQueued(topic.Name)
			if len(behind) > 0 && canCatchUp {
				w.requestISRExpansion(model.TP(topic.Name, n), behind...)
				return true
			}
		}
	}
	return false
}

// requestISRExpansion sends the request with which a leader adds followers to the ISR.
func (w *watchedCluster) requestISRExpansion(tp model.TopicPartition, ids ...int32) {
	view := w.controller.View()
	current := view.Leadership(tp)
	w.sendRequest(&model.AlterPartition{
		Version:     1,
		BrokerID:    current.Leader,
		BrokerEpoch: view.Broker(current.Leader).Epoch,
		Partitions: []model.AlterPartitionEntry{{
			TopicPartition: tp,
			ISR:            slices.Concat(current.ISR, ids),
			LeaderEpoch:    current.LeaderEpoch,
			PartitionEpoch: current.PartitionEpoch,
		}},
	})
}

// stopController stops the controller and removes /controller.
func (w *watchedCluster) stopController() {
	if w.controller != nil {
		w.world.Expire()
		w.controller.Close()
		w.controller = nil
	}
}

// electIdleController makes one of the live brokers the controller, and stops it before its takeover.
func (w *watchedCluster) electIdleController() {
	live := w.view().Live()
	engineConfig := engine.DefaultConfig(live[w.random.IntN(len(live))])
	engineConfig.AutoRebalance = false
	w.logEvent("%d is elected", engineConfig.ID)

	w.controller = engine.New(engineConfig)
	w.world = world.New(world.Options{Store: w.store, Respond: world.Obey, Fault: w.delayWrite})
	w.world.Push(&model.Started{Session: w.world.Session})

	w.deadline = w.now
	for w.snapshot().Znodes.Find(model.ControllerPath) == nil {
		w.world.TakeStep(w.controller)
	}
}

// electController lets one of the live brokers take over, if there is any.
func (w *watchedCluster) electController() {
	if len(w.view().Live()) > 0 {
		w.wait(w.randomDelay(longestVacancy))
		w.electIdleController()
		w.letControllerWork(longestTakeover)
	}
}
