package engine_test

import (
	"slices"
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// These tests pin down how Kafka's controller watches znodes, bugs included, in situations
// that no case in testdata covers. They run on a simulation (see simulation_test.go), an in-memory cluster
// with the listed brokers. An action such as killBroker takes effect when run lets the controller react.
// wantSteps looks for phrases in the controller's steps and log. orders0 is the partition orders-0.

// protocolsByISRChange has an inter-broker protocol for each way in which leaders change their ISRs.
var protocolsByISRChange = map[string]model.InterBrokerProtocol{
	"leaders write to ZooKeeper":  model.IBP_2_6_IV0,
	"leaders send AlterPartition": model.IBP_3_9_IV0,
}

// startControllerOverOrders starts a controller in a cluster that has brokers 1 to 3, and orders-0 on 1 and 2.
func startControllerOverOrders(t *testing.T, ibp model.InterBrokerProtocol) *simulation {
	s := newEmptySimulation(t, func(cfg *engine.Config) { cfg.IBP = ibp })
	s.createRootZnodes()
	for _, broker := range []int32{1, 2, 3} {
		s.startBroker(broker)
	}
	s.putTopic("orders", []int32{1, 2})
	s.startController()
	return s
}

// zkOps returns the ZooKeeper operations of the controller's steps.
func (s *simulation) zkOps() []model.Op {
	var ops []model.Op
	for _, call := range engine.OfType[*model.Call](s.steps) {
		ops = append(ops, call.Ops...)
	}
	return ops
}

// hasWatched reports whether the controller has set a watch on path, with an operation of this kind.
func (s *simulation) hasWatched(kind model.OpKind, path string) bool {
	return slices.ContainsFunc(s.zkOps(), func(op model.Op) bool { return op.Watch && op.Kind == kind && op.Path == path })
}

func TestFailoverWatchesWhatBrokersAndOperatorsWrite(t *testing.T) {
	wantWatches := []struct {
		kind model.OpKind
		path string
	}{
		{model.OpExists, znode.ControllerPath},
		{model.OpChildren, znode.BrokerIDsPath},
		{model.OpExists, znode.BrokerIDPath(1)},
		{model.OpChildren, znode.TopicsPath},
		{model.OpGet, znode.TopicPath("orders")},
		{model.OpChildren, znode.DeleteTopicsPath},
		{model.OpChildren, znode.LogDirEventNotificationPath},
		{model.OpChildren, znode.IsrChangeNotificationPath},
		{model.OpExists, znode.PreferredReplicaElectionPath},
		{model.OpExists, znode.ReassignPartitionsPath},
	}
	for name, ibp := range protocolsByISRChange {
		t.Run(name, func(t *testing.T) {
			s := startControllerOverOrders(t, ibp)

			for _, want := range wantWatches {
				if !s.hasWatched(want.kind, want.path) {
					t.Errorf("got no watch from %s %s, want one", want.kind, want.path)
				}
			}
		})
	}
}

// The leader shrinks the ISR between the controller's read and its write, which starts a reassignment. The
// controller must not overwrite that ISR. If leaders don't send AlterPartition, it must also watch the
// state znode, to see the new replica catch up.
func TestControllerWatchesAndKeepsBrokersWrites(t *testing.T) {
	tests := []struct {
		ibp              model.InterBrokerProtocol
		wantStateWatched bool
	}{
		{ibp: model.IBP_2_6_IV0, wantStateWatched: true},
		{ibp: model.IBP_3_9_IV0, wantStateWatched: false},
	}
	for _, tt := range tests {
		t.Run(tt.ibp.String(), func(t *testing.T) {
			s := startControllerOverOrders(t, tt.ibp)
			shrinkISR := func(stored *model.LeaderIsrAndControllerEpoch) { stored.ISR = []int32{1} }
			s.beforeNextCall("update_state", func() { s.editStateZnode(orders0, shrinkISR) })
			s.forgetSteps()

			s.send(reassignRequest(orders0, []int32{1, 3}))
			s.run()

			s.wantISR(orders0, []int32{1})
			wantEqual(t, "leader epoch", s.engine.View().Leadership(orders0).LeaderEpoch, 1) // raised only once

			stateWatched := false
			for _, op := range s.zkOps() {
				if op.Path != znode.TopicPartitionStatePath(orders0) {
					continue
				}
				if op.Watch {
					stateWatched = true
				}
				if op.Kind == model.OpSet && op.Version < 0 {
					t.Errorf("got an unconditional write to %s, want it to check the version", op.Path)
				}
			}
			wantEqual(t, "the state znode is watched", stateWatched, tt.wantStateWatched)
		})
	}
}

// If a watched parent znode is deleted, that is no event for its children.
func TestDeletedParentZnodeQueuesNoEvent(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)
	s.forgetSteps()

	s.deleteZnode(znode.DeleteTopicsPath)
	s.run()

	s.wantEvents("TopicDeletion", 0)
}

// If a watched parent znode is deleted and created again, nobody watches it until
// the next failover.
func TestRecreatedParentZnodeIsUnwatchedUntilFailover(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	createOrders(s)
	s.deleteZnode(znode.DeleteTopicsPath)
	s.run()
	s.putZnode(znode.DeleteTopicsPath, nil)

	s.markForDeletion("orders")
	s.run()

	wantEqual(t, "orders is queued for deletion", s.engine.View().IsQueued("orders"), false)
	s.wantZnode(znode.TopicPath("orders"))

	s.failOver()
	s.wantNoZnode(znode.TopicPath("orders"))
}
