package engine

import (
	"slices"
	"testing"

	"kstate/model"
)

// These tests call the replica state machine on a fixture (see fixture_test.go). t0 and t1 are the
// partitions t-0 and t-1. In newImbalancedFixture, both are on brokers 1 and 2 and are led by broker 2.
//
// Kafka: ZkReplicaStateMachine.

// movedReplicas returns the replicas that have changed state, in order.
func (f *fixture) movedReplicas() []model.Replica {
	var moved []model.Replica
	for _, move := range OfType[*model.MoveReplica](f.steps) {
		moved = append(moved, move.Replica)
	}
	return moved
}

func TestReplicaBatchIsNotOpenedWithoutReplicas(t *testing.T) {
	f := newThreeBrokerFixture(t)

	f.moveReplicas(model.OfflineReplica)

	wantEqual(t, "batches", OfType[*model.OpenBatch](f.steps), nil)
}

// Kafka visits the brokers in the order of a Scala hash map. The engine copies that order only where it
// affects the result, and otherwise sorts them.
func TestReplicasMoveInSortedOrderUnlessHashOrderMatters(t *testing.T) {
	brokers := []int32{1, 2, 3, 4, 5}
	tests := []struct {
		from, to  model.ReplicaState
		wantOrder []int32
	}{
		{model.OfflineReplica, model.OnlineReplica, brokers},
		{model.ReplicaDeletionSuccessful, model.NonExistentReplica, inHashOrder(slices.Clone(brokers))},
	}
	for _, tt := range tests {
		t.Run("to "+tt.to.String(), func(t *testing.T) {
			f := newThreeBrokerFixture(t)
			for _, tp := range []model.TopicPartition{t0, t1} {
				f.addNew(tp, brokers)
				f.setReplicaStates(tp, tt.from)
			}
			var want []model.Replica
			for _, id := range tt.wantOrder {
				want = append(want, replicaOn(id, t0), replicaOn(id, t1))
			}
			reversed := slices.Clone(want)
			slices.Reverse(reversed)

			f.moveReplicas(tt.to, reversed...)

			wantEqual(t, "moved replicas", f.movedReplicas(), want)
		})
	}
}

func TestReplicaStaysOnlineIfItCannotLeaveISR(t *testing.T) {
	tests := []struct {
		name         string
		failingCall  string
		resultForT0  model.OpResult
		wantMoved    []model.Replica
		wantRefusals int
	}{
		{
			name:        "read is denied",
			failingCall: "get_state", resultForT0: noAuthResult,
			wantMoved: []model.Replica{replicaOn(2, t1)}, wantRefusals: 1,
		},
		{
			name:        "write is denied",
			failingCall: "update_state", resultForT0: noAuthResult,
			wantMoved: []model.Replica{replicaOn(2, t1)}, wantRefusals: 1,
		},
		{
			name:        "invalid state aborts the whole batch",
			failingCall: "get_state", resultForT0: invalidStateResult,
			wantMoved: nil, wantRefusals: 0,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := newImbalancedFixture(t)
			f.failFirstOp(tt.failingCall, tt.resultForT0)

			f.moveReplicas(model.OfflineReplica, replicaOn(2, t0), replicaOn(2, t1))

			wantEqual(t, "moved replicas", f.movedReplicas(), tt.wantMoved)
			wantEqual(t, "refusals", len(OfType[*model.RefuseReplica](f.steps)), tt.wantRefusals)
		})
	}
}

func TestReplicaStaysOnlineIfNewerControllerWritesFirst(t *testing.T) {
	f := newImbalancedFixture(t)
	raiseEpoch := func(stored *model.LeaderIsrAndControllerEpoch) { stored.ControllerEpoch = 2 }
	f.beforeEachWrite(func() { f.editStateZnode(t0, raiseEpoch) })

	f.moveReplicas(model.OfflineReplica, replicaOn(1, t0))

	wantEqual(t, "moved replicas", f.movedReplicas(), nil)
	wantEqual(t, "ISR", f.ctx.Leadership(t0).ISR, []int32{2, 1})
}

// After Engine.Resume, a failover skips the transitions from OnlineReplica to OnlineReplica.
func TestResumedStartupSkipsOnlineReplicas(t *testing.T) {
	f := newImbalancedFixture(t)
	topicChanged := func(string) bool { return false }
	f.Resume(topicChanged)

	f.mustRunEvent(func() error { return f.replicas.startup(f.controller.failoverCache.isResuming()) })

	wantEqual(t, "moved replicas", f.movedReplicas(), nil)
}
