package engine_test

import (
	"fmt"
	"testing"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests pin down how Kafka's controller watches znodes, in situations that no case in
// testdata covers. Where Kafka has a bug, the engine has it too. They run on a simulation (see
// simulation_test.go): newSimulation takes a change to the config and the brokers' IDs. orders0 is orders-0.

// Real brokers write to ZooKeeper, too. The controller watches everything that
// they write, with the old and the new way to change ISRs. It never overwrites a state
// that it has not read.
func TestControllerWatchesAndKeepsBrokersWrites(t *testing.T) {
	for _, ibp := range []model.InterBrokerProtocol{model.IBP_2_6_IV0, model.IBP_3_9_IV0} {
		s := newEmptySimulation(t, func(cfg *engine.Config) { cfg.IBP = ibp })
		s.createRootZnodes()
		for b := range int32(3) {
			s.startBroker(b + 1)
		}
		s.putTopic("orders", []int32{1, 2})
		s.startController()

		// The failover watches everything that brokers and operators write.
		watches := map[string]bool{}
		for _, call := range s.calls {
			for i := range call.Ops {
				if op := &call.Ops[i]; op.Watch {
					watches[op.Kind.String()+" "+op.Path] = true
				}
			}
		}
		wantWatches := []string{
			"exists " + model.ControllerPath,
			"children " + model.BrokerIDsPath,
			"exists " + model.BrokerIDPath(1),
			"children " + model.TopicsPath,
			"get " + model.TopicPath("orders"),
			"children " + model.DeleteTopicsPath,
			"children " + model.LogDirEventNotificationPath,
			"children " + model.IsrChangeNotificationPath,
			"exists " + model.PreferredReplicaElectionPath,
			"exists " + model.ReassignPartitionsPath,
		}
		for _, want := range wantWatches {
			if !watches[want] {
				t.Errorf("%v: got no watch from %q, want one", ibp, want)
			}
		}

		// The leader writes between the controller's read and its write.
		tp := orders0
		s.setFault(&callFault{purpose: "update_state", act: func(*model.Call) *model.Result {
			data, stat, _ := s.readZnode(model.TopicPartitionStatePath(tp))
			shrunk, _, err := model.DecodePartitionState("", data)
			if err != nil {
				t.Fatal(err)
			}

			shrunk.ISR = []int32{1}
			s.apply(server.Set(model.TopicPartitionStatePath(tp), model.EncodePartitionState(shrunk), stat.Version))
			return nil
		}})
		s.send(reassignRequest(tp, []int32{1, 3}))
		s.run()

		s.wantISR(tp, []int32{1})
		wantEqual(t, "leader epoch", s.engine.View().Leadership(tp).LeaderEpoch, 1) // bumped only once

		// Writes to the state are conditional. Without AlterPartition, it is also watched during the reassignment.
		watched := false
		for _, call := range s.calls {
			for i := range call.Ops {
				op := &call.Ops[i]
				isState := model.ParsePath(op.Path).Kind == model.PartitionStateZnode
				watched = watched || (isState && op.Watch)
				if isState && op.Kind == model.OpSet && op.Version < 0 {
					t.Errorf("%v: the write to %s is unconditional", ibp, op.Path)
				}
			}
		}
		wantEqual(t, fmt.Sprint("the state is watched with ", ibp), watched, !ibp.AlterPartition())
	}
}

// If a watched parent znode is deleted, that is no event for its children.
func TestDeletedParentZnodeQueuesNoEvent(t *testing.T) {
	s := newSimulation(t, nil, 1)
	s.forgetSteps()

	s.apply(server.Delete(model.DeleteTopicsPath, server.AnyVersion))
	s.run()

	s.wantEvents("TopicDeletion", 0)
}

// If a watched parent znode is deleted and created again, nobody watches it until
// the next failover.
func TestRecreatedParentZnodeIsUnwatchedUntilFailover(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createOrders(s)
	s.apply(server.Delete(model.DeleteTopicsPath, server.AnyVersion))
	s.run()
	s.putZnode(model.DeleteTopicsPath, nil)
	s.markForDeletion("orders")
	s.run()

	wantEqual(t, "orders is queued for deletion", s.engine.View().IsQueued("orders"), false)
	s.wantZnode(model.TopicPath("orders"))

	s.failOver()
	s.wantNoZnode(model.TopicPath("orders"))
}
