package shadow

// If the controller writes something that the tracker did not predict, the tracker must adopt it. It
// may report a divergence only if Kafka would never make that write. The rig is explained in
// rig_test.go.

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"kstate/engine"
	"kstate/internal/testkit/rounds"
	"kstate/model"
	"kstate/model/znode"
)

// The tracker can't know that the controller's server.properties enables unclean elections.
func TestUnpredictedUncleanElectionIsAdopted(t *testing.T) {
	enableUnclean := func(c *engine.Config) { c.BrokerConfig = map[string]string{model.UncleanSetting: "true"} }
	rig := newRigWithConfig(t, enableUnclean, 1, 2)
	rig.createTopic("t", []int32{1, 2})
	rig.attachTracker()
	rig.checkFollows("broker 2 dies", func() { rig.killBroker(2) })

	rig.killBroker(1)
	rig.elapse(300 * time.Millisecond)
	rig.startBroker(2)
	rig.elapse(20 * time.Second)

	rig.checkTrackedLeader(model.TP("t", 0), 2)
}

// One write can't raise the leader epoch from 0 to 7.
func TestImpossibleStateIsAdoptedAsDivergence(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{1, 2, 3})
	rig.attachTracker()

	rig.writeState("t", model.LeaderAndIsr{Leader: 3, LeaderEpoch: 7, ISR: []int32{1, 2, 3}})
	rig.elapse(12 * time.Second)

	if got := rig.output.Divergences; len(got) == 0 || got[0].Subject != "t-0" {
		t.Errorf("got divergences %v, want one for t-0", got)
	}
	tracked := rig.trackerView().Leadership(model.TP("t", 0))
	checkEqual(t, "leader in the tracker", tracked.Leader, 3)
	checkEqual(t, "leader epoch in the tracker", tracked.LeaderEpoch, 7)
	rig.checkTrackerIsActive()
	rig.checkDivergedPartitions(1)
}

func TestWrongLeaderIsAdoptedAsDivergence(t *testing.T) {
	rig := newRig(t, 1, 2, 3)
	rig.createTopic("t", []int32{2, 3, 1})
	rig.attachTracker()
	rig.controllerPaused = true

	// Kafka would elect broker 3, the next replica in the assignment.
	rig.killBroker(2)
	rig.writeState("t", model.LeaderAndIsr{Leader: 1, LeaderEpoch: 1, ISR: []int32{1, 3}})
	rig.elapse(3 * time.Second)

	if len(rig.output.Divergences) != 1 {
		t.Fatalf("got divergences %v, want one", rig.output.Divergences)
	}
	divergence := rig.output.Divergences[0]
	checkEqual(t, "Subject", divergence.Subject, "t-0")
	checkEqual(t, "Text", divergence.Text,
		"expected leader 3, ISR 3,1, leader epoch 1, but it wrote leader 1, ISR 1,3, leader epoch 1")

	rig.checkTrackedLeader(model.TP("t", 0), 1)
	rig.checkReportedAsInferred("t-0 OfflinePartition>OnlinePartition")
	rig.checkTrackerIsActive()
	rig.checkDivergedPartitions(1)
}

// Whatever happens to the cluster, and however late the controller reacts or the tracker sees it, a
// controller that behaves like Kafka's must never be reported as diverging.
func TestKafkaControllerNeverDiverges(t *testing.T) {
	for seed := range rounds.Of(50, 2000) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			allowUnclean := strconv.FormatBool(seed%3 == 0) // in every third cluster
			configure := func(c *engine.Config) { c.BrokerConfig = engine.WithUnclean(c.BrokerConfig, allowUnclean) }
			rig := newRigWithConfig(t, configure, 1, 2, 3, 4)
			rig.attachTracker()

			for range 25 {
				rig.slowWatch = oneIn(random, 2)
				rig.watchPaused = oneIn(random, 8)
				rig.controllerPaused = oneIn(random, 8)
				doRandomAction(rig, random)
				rig.elapse(pickOne(random, 20*time.Millisecond, 600*time.Millisecond, 7*time.Second))
			}

			rig.watchPaused = false
			rig.controllerPaused = false
			rig.elapse(30 * time.Second)
			rig.checkNoDivergence()
		})
	}
}

// The actions from which doRandomAction draws.
const (
	actionKillBroker = iota
	actionShutDownBroker
	actionFailLogDir
	actionReassign
	actionReassignToSameReplicas
	actionElectPreferred
	actionElectUnclean
	actionDeleteTopic
	actionMoveController

	// Three more values stand for followers that catch up, so that ISRs grow back.
	actionCount = iota + 3
)

// doRandomAction does something to one of brokers 1 to 4, or to a partition of topic a or b.
func doRandomAction(rig *testRig, random *rand.Rand) {
	broker := 1 + random.Int32N(4)
	topic := pickOne(random, "a", "b")
	tp := model.TP(topic, random.Int32N(2))
	shuffled := []int32{1, 2, 3, 4}
	random.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	action := random.IntN(actionCount)

	view := rig.controller.View()
	switch {
	// If the chosen topic or broker is missing, bring it back.
	case !rig.exists(znode.TopicPath(topic)):
		rig.createTopic(topic, shuffled[:3], shuffled[2:])
	case !rig.exists(znode.BrokerIDPath(broker)):
		rig.startBroker(broker)

	case action == actionKillBroker:
		rig.killBroker(broker)
	case action == actionShutDownBroker && view.IsLive(broker):
		rig.requestShutdown(broker)
	case action == actionFailLogDir:
		rig.failLogDir(broker, tp)
	case action == actionReassign:
		rig.reassign(tp, shuffled[:random.IntN(4)]) // an empty list cancels a reassignment
	case action == actionReassignToSameReplicas:
		rig.reassign(tp, view.Assignment(tp).Replicas)
	case action == actionElectPreferred:
		rig.requestElection(model.PreferredElection, tp)
	case action == actionElectUnclean:
		rig.requestElection(model.UncleanElection, tp)
	case action == actionDeleteTopic:
		rig.requestDeletion(topic)
	case action == actionMoveController && rig.exists(znode.ControllerPath):
		rig.remove(znode.ControllerPath)
	default:
		letFollowersCatchUp(rig, tp)
	}
}

// letFollowersCatchUp makes tp's leader, if it is live, put all online replicas into the ISR.
func letFollowersCatchUp(rig *testRig, tp model.TopicPartition) {
	view := rig.controller.View()
	current := view.Leadership(tp)
	if current == nil || !view.IsLive(current.Leader) {
		return
	}

	const includeShuttingDown = false
	var followers []int32
	for _, id := range view.Assignment(tp).Replicas {
		if id != current.Leader && view.IsReplicaOnline(id, tp, includeShuttingDown) {
			followers = append(followers, id)
		}
	}
	rig.alterISR(tp, append(followers, current.Leader))
}

func pickOne[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }
