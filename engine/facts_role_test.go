package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests pin down how Kafka's controller gains and loses its role, in situations that no case in
// testdata covers. Where Kafka has a bug, the engine has it too. They run on a simulation (see
// simulation_test.go): newSimulation takes a change to the config and the brokers' IDs. orders0 is orders-0.

// If the response to the controller's registration is lost, the retry fails because /controller exists. The
// znodes show that the first attempt succeeded, so the election is won.
func TestControllerElectionSurvivesLostResponse(t *testing.T) {
	s := newEmptySimulation(t, nil)
	s.createRootZnodes()
	s.setFault(&callFault{purpose: "controller_epoch", act: func(call *model.Call) *model.Result {
		s.world.Perform(call)
		return failWith(model.CodeConnectionLoss)(call)
	}})
	s.startController()
	_, stat, _ := s.readZnode(model.ControllerEpochPath)
	s.wantActive()
	s.wantEpoch(1)
	wantEqual(t, "cached version of /controller_epoch", s.engine.View().EpochZkVersion, stat.Version)
}

// If another session has registered the same broker id, the event fails, and the
// process does not try to become the controller.
func TestFailedBrokerRegistrationPreventsControllerElection(t *testing.T) {
	s := newSimulation(t, runningInBroker, 1)
	s.world.Expire()
	s.run()
	s.startBroker(engineID) // in another session
	s.world.Renew()
	s.run()

	s.wantInactive()
	s.wantNoZnode(model.ControllerPath)

	if len(s.eventErrors) == 0 {
		t.Fatal("no event failed")
	}
}

// At the end of every failover, the controller deletes the znode for elections of
// preferred leaders, even if there is none. Then it queues the event that watches for the
// next one.
func TestFailoverEndsWithPreferredElection(t *testing.T) {
	s := newSimulation(t, nil, 1)

	isDeletion := func(call *model.Call) bool { return call.Purpose == "delete_preferred_election" }
	wantEqual(t, "tried to delete the admin znode", slices.ContainsFunc(s.calls, isDeletion), true)
	s.wantEvents("ReplicaLeaderElection", 1)
}

// If somebody raises the controller epoch by hand, the controller does not resign,
// but all its writes fail.
func TestEpochRaisedByHandMakesZombieController(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.apply(server.Set(model.ControllerEpochPath, []byte("7"), server.AnyVersion))
	s.checker.Fault("the epoch was raised by hand")
	for _, topic := range []string{"orders", "payments"} {
		s.putTopic(topic, []int32{1, 2})
		s.run()

		s.wantNoZnode(model.TopicPartitionStatePath(partition0(topic)))
		s.wantActive()
	}
	if len(s.eventErrors) < 2 {
		t.Fatalf("got the event errors %v, want one for each topic", s.eventErrors)
	}
}

// If a transition fails and leaves requests in a state machine's
// batch, all later transitions of that machine fail, even after the next failover
// (KAFKA-12315).
func TestUnsentRequestsBlockStateMachineInNextTerm(t *testing.T) {
	for _, fixed := range []bool{false, true} {
		s := newSimulation(t, func(cfg *engine.Config) { cfg.Fix.ClearBatches = fixed }, 1, 2, 3)
		createOrders(s)
		s.checker.Fault("a fence fails")
		s.setFault(&callFault{purpose: "update_state", act: func(call *model.Call) *model.Result {
			s.electRival()
			return nil
		}})
		s.killBroker(3) // it leads nothing, so only the replica machine has work, and its fenced write fails
		s.run()

		s.wantInactive()

		s.store.Expire(s.rivalSession)
		s.run()
		s.putTopic("later", []int32{1, 2})
		s.run()
		online := s.replicaState(partition0("later"), 1) == model.OnlineReplica
		wantEqual(t, fmt.Sprintf("the new replica is online if fixed is %t", fixed), online, fixed)

		if !fixed {
			s.wantSteps("KAFKA-12315")
		}
	}
}

// If the controller finds old requests in its own batch, it resigns. Without a
// competitor it is elected again, with an empty batch. If there is another
// controller already, it does not clean up its memory.
func TestUnsentRequestsInOwnBatchForceResignation(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	engine.LeaveUnsentRequest(s.engine)
	s.checker.Fault("something is left in the own batch")
	s.startBroker(4)
	s.run()

	s.wantActive()
	s.wantEpoch(2)
	wantEqual(t, "broker 4 is known after its start", s.engine.View().Broker(4) != nil, true)

	// With a rival, which takes epoch 3, the engine keeps the state of its old term.
	engine.LeaveUnsentRequest(s.engine)
	s.killBroker(4)
	s.electRival()
	s.run()

	s.wantInactive()
	s.wantEpoch(2)
	wantEqual(t, "broker 4 is known after its death", s.engine.View().Broker(4) != nil, false)

	// That state makes the failover in epoch 4 fail. The next one succeeds.
	s.forgetSteps()

	s.store.Expire(s.rivalSession)
	s.run()

	s.wantSteps("already been started")
	s.wantActive()
	s.wantEpoch(5)
}

// The controller takes all steps of its resignation before it deletes /controller.
func TestControllerCleansUpBeforeDeletingControllerZnode(t *testing.T) {
	s := newSimulation(t, nil, 1)
	engine.LeaveUnsentRequest(s.engine)
	s.checker.Fault("something is left in the own batch")
	s.forgetSteps()

	s.startBroker(2)
	s.run()

	s.wantSteps("forcing the controller to resign", "log controller INFO resigned", "delete "+model.ControllerPath)
}

// The error names the kind of request that was left in a batch. LeaderAndIsr comes
// first.
func TestUnsentRequestsErrorNamesTheirKind(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.checker.Fault("a flush fails")

	// The requests for topic a can't be sent, because its leader has lost the controller's listener.
	s.putZnode(model.BrokerIDPath(2), brokerRegistration(2, otherListener, "", nil))
	s.run()
	s.putTopic("a", []int32{2})
	s.run()
	s.forgetSteps()

	s.putTopic("b", []int32{1})
	s.run()

	s.wantSteps("LeaderAndIsr changes for brokers [2] might be lost")
}

// If a state was written with a newer controller epoch, the controller
// does not change it, even if the epoch is only one higher. That holds for new leader
// epochs, for changes of the ISR and for elections. The controller does not resign
// because of it.
func TestStateOfNewerControllerIsNotOverwritten(t *testing.T) {
	tp := orders0
	triggers := map[string]func(*simulation){
		"epoch": func(s *simulation) {
			s.send(reassignRequest(tp, []int32{1, 2, 3}))
		},
		"isr":      func(s *simulation) { s.killBroker(2) },
		"election": func(s *simulation) { s.killBroker(1) },
	}

	for name, trigger := range triggers {
		s := newSimulation(t, nil, 1, 2, 3)
		s.putTopic("orders", []int32{1, 2})
		s.run()

		data, stat, _ := s.readZnode(model.TopicPartitionStatePath(tp))
		newer, _, err := model.DecodePartitionState("", data)
		if err != nil {
			t.Fatal(err)
		}

		newer.ControllerEpoch++
		s.apply(server.Set(model.TopicPartitionStatePath(tp), model.EncodePartitionState(newer), stat.Version))
		s.checker.Fault("a newer controller wrote")

		trigger(s)
		s.run()
		_, after, _ := s.readZnode(model.TopicPartitionStatePath(tp))
		wantEqual(t, name+": version of the state znode", after.Version, stat.Version+1)
		s.wantActive()
	}
}
