package audit

import (
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/testkit/worldtest"
	"kstate/model"
	"kstate/model/znode"
)

// This file runs the controller of a watchedCluster (watched_cluster_test.go). It always works, but takes
// its time: letControllerWork sets a deadline, and the controller spreads its writes at random until then.
// Between those calls, the deadline is in the past, and its writes take no time.

// The longest times that the simulated controller takes.
const (
	longestVacancy  = time.Second      // until a broker creates /controller
	longestTakeover = 25 * time.Second // from then until it has taken over
	longestElection = 5 * time.Second  // to give a restarted broker the partitions that were offline without it
	longestReaction = 2 * time.Second  // to react to anything else
)

func (w *watchedCluster) controllerID() int32 { return w.controller.Config().ID }

// electController lets one of the live brokers take over, if there is any.
func (w *watchedCluster) electController() {
	if len(w.view().Live()) > 0 {
		w.wait(w.randomDelay(longestVacancy))
		w.electIdleController()
		w.letControllerElectLeaders(longestTakeover)
	}
}

// electIdleController makes one of the live brokers the controller, and stops it before its takeover.
func (w *watchedCluster) electIdleController() {
	live := w.view().Live()
	engineConfig := engine.DefaultConfig(randomElement(w.random, live))
	engineConfig.AutoRebalance = false
	w.logEvent("%d is elected", engineConfig.ID)

	w.controller = engine.New(engineConfig)
	w.world = world.New(world.Options{Store: w.zooKeeper, Respond: worldtest.Obey, Fault: w.delayWrite, May: w.delayState})
	w.world.Push(&model.Started{Session: w.world.Session})

	w.endDelays()
	for w.snapshot().Znodes.Find(znode.ControllerPath) == nil {
		w.world.TakeStep(w.controller)
	}
}

// stopController stops the controller and removes /controller.
func (w *watchedCluster) stopController() {
	if w.controller != nil {
		w.world.Expire()
		w.controller.Close()
		w.controller = nil
	}
}

// letControllerWork runs the controller until it is idle, which takes at most the given time. The live
// replicas then catch up at once.
func (w *watchedCluster) letControllerWork(longest time.Duration) {
	w.deadline = w.now.Add(longest)
	w.runUntilIdle()
	w.refreshDashboard()

	w.endDelays()
	w.expandAllISRs()
	w.refreshDashboard()
}

// letControllerWorkInstantly is like letControllerWork, but no time passes.
func (w *watchedCluster) letControllerWorkInstantly() { w.letControllerWork(0) }

// endDelays lets the controller's further writes take no time.
func (w *watchedCluster) endDelays() {
	w.deadline = w.now
	w.longWork = longWork{}
}

func (w *watchedCluster) runUntilIdle() {
	for {
		if step, _ := w.world.TakeStep(w.controller); step == nil {
			return
		}
	}
}

// delayWrite uses up some of the controller's time before each write. It is the hook with which a
// world.World injects faults, but returns nil so that the call succeeds.
func (w *watchedCluster) delayWrite(call *model.Call) *model.Result {
	writes := slices.ContainsFunc(call.Ops, func(op model.Op) bool { return op.Kind.Writes() })
	hasTimeLeft := w.now.Before(w.deadline)
	if !writes || !hasTimeLeft {
		return nil
	}

	w.maybeRegisterStartingBroker()
	timeLeft := w.deadline.Sub(w.now)
	w.wait(w.randomDelay(timeLeft))
	return nil
}

// randomDelay returns a random duration. Half of its results are one of the two extremes.
func (w *watchedCluster) randomDelay(longest time.Duration) time.Duration {
	switch fourSidedDie := w.random.IntN(4); fourSidedDie {
	case 0:
		return 0
	case 1:
		return longest
	default:
		return time.Duration(w.random.Int64N(int64(longest) + 1))
	}
}

// expandAllISRs lets every live replica that has a live leader rejoin its ISR.
func (w *watchedCluster) expandAllISRs() {
	for {
		tp, followers, found := nextISRExpansion(w.controller.View())
		if !found {
			return
		}
		w.requestISRExpansion(tp, followers...)
		w.runUntilIdle()
	}
}

// nextISRExpansion finds a partition with followers that are out of sync, but able to catch up.
func nextISRExpansion(view *model.View) (tp model.TopicPartition, followers []int32, found bool) {
	for topic := range view.Topics() {
		for n, partition := range topic.Partitions() {
			outOfSync := model.Without(partition.Assignment.Replicas, partition.ISR())
			followers = filter(outOfSync, view.IsLive)
			hasLiveLeader := partition.IsOnline() && view.IsLive(partition.Leader())
			if len(followers) > 0 && hasLiveLeader && !view.IsQueued(topic.Name) {
				return model.TP(topic.Name, n), followers, true
			}
		}
	}
	return model.TopicPartition{}, nil, false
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

func (w *watchedCluster) sendRequest(request model.Request) {
	w.world.Push(&model.Asked{From: "test", Request: request})
}
