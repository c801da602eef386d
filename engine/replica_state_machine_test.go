package engine

import (
	"slices"
	"testing"

	"kstate/model"
)

// Kafka: ZkReplicaStateMachine.

func (b *bench) movedReplicas() (moved []model.Replica) {
	for _, m := range stepsOf[*model.MoveReplica](b) {
		moved = append(moved, m.Replica)
	}
	return moved
}

func TestReplicaBatchIsNotOpenedForNothing(t *testing.T) {
	b := smallCluster(t)
	b.moveReplicas(model.OfflineReplica)
	wantEqual(t, "batches", stepsOf[*model.OpenBatch](b), nil)
}

func TestReplicasMoveInSortedOrderUnlessKafkasOrderMatters(t *testing.T) {
	brokers := []int32{1, 2, 3, 4, 5}
	for _, c := range []struct {
		from, to model.ReplicaState
		order    []int32
	}{
		{model.OfflineReplica, model.OnlineReplica, brokers},
		{model.ReplicaDeletionSuccessful, model.NonExistentReplica, inHashOrder(slices.Clone(brokers))},
	} {
		b := smallCluster(t)
		for _, tp := range []model.TopicPartition{t0, t1} {
			b.unled(tp, brokers...)
			b.putReplicas(tp, c.from)
		}
		var want []model.Replica
		for _, id := range c.order {
			want = append(want, replicaOn(id, t0), replicaOn(id, t1))
		}
		given := slices.Clone(want)
		slices.Reverse(given)
		b.moveReplicas(c.to, given...)
		wantEqual(t, c.to.String(), b.movedReplicas(), want)
	}
}

func TestReplicaStaysOnlineIfItCannotLeaveTheISR(t *testing.T) {
	denied := model.OpResult{Code: model.CodeNoAuth}
	onlyTheOther := []model.Replica{replicaOn(2, t1)}
	for name, c := range map[string]struct {
		purpose string
		result  model.OpResult // for t-0
		moved   []model.Replica
		refused int
	}{
		"the read is denied":   {"get_state", denied, onlyTheOther, 1},
		"the write is denied":  {"update_state", denied, onlyTheOther, 1},
		"the state is invalid": {"get_state", invalidState, nil, 0},
	} {
		b := imbalancedCluster(t)
		b.answerOnce(c.purpose, c.result)
		b.moveReplicas(model.OfflineReplica, replicaOn(2, t0), replicaOn(2, t1))
		wantEqual(t, name+": moved", b.movedReplicas(), c.moved)
		wantEqual(t, name+": refused", len(stepsOf[*model.RefuseReplica](b)), c.refused)
	}
}

func TestReplicaStaysOnlineIfANewerControllerWritesFirst(t *testing.T) {
	b := imbalancedCluster(t)
	b.call = func(c *model.Call) *model.Result {
		if c.Writes() {
			b.interfere(machineFault{Partition: "t-0", ControllerEpoch: new(int32(2))})
		}
		return nil
	}
	b.moveReplicas(model.OfflineReplica, replicaOn(1, t0))
	wantEqual(t, "moved", b.movedReplicas(), nil)
	wantEqual(t, "ISR", b.e.ctx.Leadership(t0).ISR, []int32{2, 1})
}

func TestReplicasStayOnlineWithoutAStepWhenResuming(t *testing.T) {
	b := imbalancedCluster(t)
	b.e.Resume(func(string) bool { return false })
	b.succeed(func() error { return b.e.replicas.startup(b.e.controller.failoverCache.isResuming()) })
	wantEqual(t, "moved", b.movedReplicas(), nil)
}
