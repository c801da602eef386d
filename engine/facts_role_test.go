package engine_test

import (
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// These tests pin down how Kafka's controller gains and loses its role, bugs included, in situations
// that no case in testdata covers. They run on a simulation (see simulation_test.go), an in-memory cluster
// with the listed brokers. An action such as killBroker takes effect when run lets the controller react.
// wantSteps looks for phrases in the controller's steps and log. orders0 is the partition orders-0.
// A test that causes a fault calls relaxInvariants, because the simulation checks invariants at each step.

// If the response to the controller's registration is lost, the retry fails because /controller exists. The
// znodes show that the first attempt succeeded, so the election is won.
func TestControllerElectionSurvivesLostResponse(t *testing.T) {
	s := newEmptySimulation(t, defaultConfig)
	s.createRootZnodes()
	performButLoseResponse := func(call *model.Call) *model.Result {
		s.world.Perform(call)
		return failWith(model.CodeConnectionLoss)(call)
	}
	const registration = "controller_epoch" // the transaction that creates /controller and raises the epoch
	s.setFault(&callFault{purpose: registration, act: performButLoseResponse})

	s.startController()

	s.wantActive()
	s.wantEpoch(1)
	_, stat, _ := s.readZnode(znode.ControllerEpochPath)
	wantEqual(t, "cached version of /controller_epoch", s.engine.View().EpochZkVersion, stat.Version)
}

// The engine runs in a broker, whose ID another process takes between two sessions. The broker can't
// register again, and does not try to become the controller.
func TestFailedBrokerRegistrationPreventsControllerElection(t *testing.T) {
	s := newSimulation(t, runningInBroker, 1)
	s.expireControllerSession()
	s.run()
	s.startBroker(engineID)

	s.renewControllerSession()
	s.run()

	s.wantInactive()
	s.wantNoZnode(znode.ControllerPath)
	wantEqual(t, "an event failed", len(s.eventErrors) > 0, true)
}

// At the end of every failover, the controller deletes the znode for elections of
// preferred leaders, even if there is none. Then it queues the event that watches for the
// next one.
func TestFailoverEndsWithPreferredElection(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)

	isDeletion := func(call *model.Call) bool { return call.Purpose == "delete_preferred_election" }
	wantEqual(t, "tried to delete the admin znode", slices.ContainsFunc(s.calls, isDeletion), true)
	s.wantEvents("ReplicaLeaderElection", 1)
}

// If somebody raises the controller epoch by hand, the controller does not resign,
// but all its writes fail.
func TestEpochRaisedByHandMakesZombieController(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.raiseControllerEpochByHand()

	for _, topic := range []string{"orders", "payments"} {
		s.putTopic(topic, []int32{1, 2})
		s.run()

		s.wantNoZnode(znode.TopicPartitionStatePath(partition0(topic)))
		s.wantActive()
	}
	if len(s.eventErrors) < 2 {
		t.Fatalf("got the event errors %v, want one for each topic", s.eventErrors)
	}
}

// The controller and each state machine collect their requests to brokers in a batch of their own. If a
// transition fails and leaves requests in a state machine's batch, all later transitions of that machine
// fail, even after the next failover (KAFKA-12315).
func TestUnsentRequestsBlockStateMachineInNextTerm(t *testing.T) {
	t.Run("as in Kafka", func(t *testing.T) {
		s := newSimulation(t, defaultConfig, 1, 2, 3)
		loseAndRegainRoleMidTransition(s)

		s.putTopic("later", []int32{1, 2})
		s.run()

		if got := s.replicaState(partition0("later"), 1); got == model.OnlineReplica {
			t.Errorf("state of the new replica: got %v, want its transition to fail", got)
		}
		const unsentRequestsNotice = "KAFKA-12315" // the engine's messages about unsent requests cite the bug
		s.wantSteps(unsentRequestsNotice)
	})

	t.Run("fixed", func(t *testing.T) {
		s := newSimulation(t, withFix(engine.Fixes{ClearBatches: true}), 1, 2, 3)
		loseAndRegainRoleMidTransition(s)

		s.putTopic("later", []int32{1, 2})
		s.run()

		wantEqual(t, "state of the new replica", s.replicaState(partition0("later"), 1), model.OnlineReplica)
	})
}

// loseAndRegainRoleMidTransition elects a rival controller just before the replica state machine writes, so
// that the write is fenced. Then the rival goes away.
func loseAndRegainRoleMidTransition(s *simulation) {
	createOrders(s)
	s.relaxInvariants("a fenced write fails")
	s.beforeNextCall("update_state", s.electRival)
	s.killBroker(3) // it leads nothing, so only the replica state machine has work
	s.run()
	s.wantInactive()

	s.store.Expire(s.rivalSession)
	s.run()
}

// leaveUnsentRequest leaves a request in the controller's own batch, as an event that failed halfway would.
func (s *simulation) leaveUnsentRequest() {
	engine.LeaveUnsentRequest(s.engine)
	s.relaxInvariants("a request is left in the controller's batch")
}

// If the controller finds old requests in its own batch, it resigns. Without a rival, it is elected again.
func TestUnsentRequestsInOwnBatchForceResignation(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.leaveUnsentRequest()

	s.startBroker(4)
	s.run()

	s.wantActive()
	s.wantEpoch(2)
	wantEqual(t, "broker 4 is known", s.engine.View().Broker(4) != nil, true)
}

// If a rival has already been elected by then, the controller doesn't clean up. Its scheduler is still
// running, so its next attempt to become the controller fails.
func TestForcedResignationAfterRivalsElectionSkipsCleanUp(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3, 4)
	s.leaveUnsentRequest()

	// The rival takes epoch 2. The engine handles the broker's death, and keeps the state of epoch 1.
	s.killBroker(4)
	s.electRival()
	s.run()
	s.wantInactive()
	s.wantEpoch(1)
	wantEqual(t, "broker 4 is known", s.engine.View().Broker(4) != nil, false)

	// The rival goes away. The engine's failover in epoch 3 fails, and the one in epoch 4 succeeds.
	s.forgetSteps()
	s.store.Expire(s.rivalSession)
	s.run()
	s.wantSteps("this scheduler has already been started")
	s.wantActive()
	s.wantEpoch(4)
}

// The controller takes all steps of its resignation before it deletes /controller.
func TestControllerCleansUpBeforeDeletingControllerZnode(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)
	s.leaveUnsentRequest()
	s.forgetSteps()

	s.startBroker(2)
	s.run()

	s.wantSteps("forcing the controller to resign", "log controller INFO resigned", "delete "+znode.ControllerPath)
}

// The error names the kind of request that was left in a batch. Here, a new topic leaves both LeaderAndIsr and
// UpdateMetadata requests, and the error names the first.
func TestUnsentRequestsErrorNamesTheirKind(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2)
	s.relaxInvariants("a batch can't be sent")

	// The requests for topic a can't be sent, because its leader, broker 2, no longer has the listener on
	// which the controller connects to brokers.
	s.loseControllersListener(2)
	s.run()
	s.putTopic("a", []int32{2})
	s.run()
	s.forgetSteps()

	s.putTopic("b", []int32{1})
	s.run()

	s.wantSteps("LeaderAndIsr changes for brokers [2] might be lost")
}

// If a state znode has a newer controller epoch, even by one, the controller neither changes it nor resigns.
func TestStateOfNewerControllerIsNotOverwritten(t *testing.T) {
	tests := []struct {
		name    string
		trigger func(*simulation)
	}{
		{"new leader epoch", func(s *simulation) { s.send(reassignRequest(orders0, []int32{1, 2, 3})) }},
		{"change of the ISR", func(s *simulation) { s.killBroker(2) }},
		{"election", func(s *simulation) { s.killBroker(1) }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newSimulation(t, defaultConfig, 1, 2, 3)
			s.putTopic("orders", []int32{1, 2})
			s.run()
			s.relaxInvariants("a newer controller wrote")
			s.editStateZnode(orders0, func(stored *model.LeaderIsrAndControllerEpoch) { stored.ControllerEpoch++ })
			_, before, _ := s.readZnode(znode.TopicPartitionStatePath(orders0))

			tt.trigger(s)
			s.run()

			_, after, _ := s.readZnode(znode.TopicPartitionStatePath(orders0))
			wantEqual(t, "version of the state znode", after.Version, before.Version)
			s.wantActive()
		})
	}
}
