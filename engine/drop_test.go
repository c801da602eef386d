package engine_test

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// An operator who has paused the controller can drop its next step (model.StepDropped). The engine then
// abandons the event, undoes the work that a model.Withdrawal lists, and starts a new term, which is a
// new controller epoch. These tests check what it undoes.
//
// In newDropCluster (see drop_helpers_test.go), partition t-0 has the replicas 1,2 and the leader 1, and
// broker 3 has no replicas. runUntil stops the controller just before the given step.

func TestDroppedWriteIsNotPerformed(t *testing.T) {
	c := newDropCluster(t)
	shutdown := c.requestShutdown(1)
	c.runUntil(stateWriteStep)

	c.dropStep(model.StepDropped{})

	c.wantLeader(partitionT0, 1)
	c.wantISR(partitionT0, []int32{1, 2})
	c.wantActive()
	c.wantEpoch(2)
	response := c.response(shutdown).(*model.ControlledShutdownResponse)
	if response.Error == model.ErrNone {
		t.Error("the controlled shutdown succeeded, want an error because broker 1 still leads")
	}
}

// If broker 2 has become the controller during the pause, the engine withdraws nothing.
func TestDropLeavesRoleWithOtherController(t *testing.T) {
	c := newDropCluster(t)
	c.markForDeletion("t")
	c.runUntil(deletionEventStep)
	c.setZnode(znode.ControllerPath, oldControllerZnode(2))

	c.dropStep(model.StepDropped{Withdraw: model.Withdrawal{Deletions: []string{"t"}}})

	c.wantInactive()
	wantEqual(t, "active controller", c.engine.ActiveController(), 2)
	c.wantZnode(znode.DeleteTopicPath("t"))
}

// leadersBeforeDeletion has the leader and ISR of t-0, which a deletion overwrites before replicaDeletionStep.
var leadersBeforeDeletion = []model.FormerLeader{{TopicPartition: partitionT0, Leader: 1, ISR: []int32{1, 2}}}

func TestWithdrawnDeletionRestoresLeaderAndISR(t *testing.T) {
	c := newDropCluster(t)
	c.markForDeletion("t")
	c.runUntil(replicaDeletionStep)

	c.dropStep(model.StepDropped{Withdraw: model.Withdrawal{Deletions: []string{"t"}, Leaders: leadersBeforeDeletion}})

	c.wantLeader(partitionT0, 1)
	c.wantISR(partitionT0, []int32{1, 2})
	wantEqual(t, "brokers told to delete their logs", c.brokersToldToDelete(), nil)
	c.wantNoZnode(znode.DeleteTopicPath("t"))
}

// Without the withdrawal, the new term would complete this reassignment, because broker 3 is in sync.
func TestWithdrawnReassignmentRemovesOnlyAddedReplica(t *testing.T) {
	c := newDropCluster(t)
	c.call(reassignRequest(partitionT0, []int32{3}))
	c.proposeISR(partitionT0, []int32{1, 2, 3})
	c.runUntil(electionStep)

	original := model.ReassignmentTarget{TopicPartition: partitionT0, Target: []int32{1, 2}}
	c.dropStep(model.StepDropped{Withdraw: model.Withdrawal{Reassignments: []model.ReassignmentTarget{original}}})

	c.wantLeader(partitionT0, 1)
	c.wantISR(partitionT0, []int32{1, 2})
	stored := c.storedTopic("t").Partitions[0]
	wantEqual(t, "stored replicas", stored.Replicas, []int32{1, 2})
	wantEqual(t, "stored as being reassigned", stored.IsBeingReassigned(), false)
	wantEqual(t, "brokers told to delete their logs", c.brokersToldToDelete(), []int32{3})
}

func TestWithdrawalKeepsNewTermFromRepeatingElection(t *testing.T) {
	c := newClusterWithoutController(t, 1, 2)
	c.startBrokerless(withAutoRebalance)
	allowUnclean := map[string]string{"unclean.leader.election.enable": "true"}
	c.putZnode(znode.TopicConfigPath("t"), znode.EncodeConfig(allowUnclean))
	c.putTopic("t", []int32{1, 2})
	c.run()

	// Broker 2 falls out of sync. When broker 1 dies, the controller is about to elect broker 2 uncleanly.
	c.killBroker(2)
	c.run()
	c.startBroker(2)
	c.run()
	c.killBroker(1)
	c.runUntil(stateWriteStep)

	c.dropStep(model.StepDropped{Withdraw: model.Withdrawal{ForbidUnclean: []string{"t"}, StopBalancer: true}})

	c.wantLeader(partitionT0, model.NoLeader)
	c.wantISR(partitionT0, []int32{1})
	wantEqual(t, "AutoRebalance", c.engine.Config().AutoRebalance, false)
}

// Withdrawal.Gone lists the brokers whose failures the controller hasn't finished handling. They leave the
// ISRs even if they are up again, because their logs may lack the latest records.
func TestDropRemovesFailedBrokersFromISRInOrder(t *testing.T) {
	tests := []struct {
		name       string
		gone       []int32
		wantLeader int32
		wantISR    []int32
	}{
		{name: "leader", gone: []int32{1}, wantLeader: 2, wantISR: []int32{2}},
		{name: "follower is last and stays", gone: []int32{1, 2}, wantLeader: 2, wantISR: []int32{2}},
		{name: "leader is last and stays", gone: []int32{2, 1}, wantLeader: 1, wantISR: []int32{1}},
		{name: "broker without a replica", gone: []int32{3}, wantLeader: 1, wantISR: []int32{1, 2}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newDropCluster(t)

			c.dropStep(model.StepDropped{Withdraw: model.Withdrawal{Gone: tt.gone}})

			c.wantLeader(partitionT0, tt.wantLeader)
			c.wantISR(partitionT0, tt.wantISR)
		})
	}
}

func TestDropRetriesWriteThatConflictsWithLeader(t *testing.T) {
	c := newDropCluster(t)
	c.world.Push(&model.StepDropped{Withdraw: model.Withdrawal{Gone: []int32{1}}})
	c.runUntil(stateWriteStep)

	// The leader adds broker 3 to the ISR just before the withdrawal removes broker 1.
	expanded := model.LeaderIsrAndControllerEpoch{
		LeaderAndIsr:    model.LeaderAndIsr{Leader: 1, ISR: []int32{1, 2, 3}},
		ControllerEpoch: 1,
	}
	c.setZnode(znode.TopicPartitionStatePath(partitionT0), znode.EncodePartitionState(expanded))
	c.run()

	c.wantLeader(partitionT0, 2)
	c.wantISR(partitionT0, []int32{2, 3})
}

// If the operator quits kstate during the pause, the drop is followed at once by model.Stopping. The
// engine still undoes the work, but starts no new term. Here it restores an ISR and removes a failed
// broker from it, in a single write.
func TestQuittingWritesEachStateOnceAndElectsNobody(t *testing.T) {
	c := newDropCluster(t)
	c.markForDeletion("t")
	c.runUntil(replicaDeletionStep)
	before := c.storedState(partitionT0)
	sentBefore := len(c.world.Sent)

	c.world.Push(&model.StepDropped{Withdraw: model.Withdrawal{Leaders: leadersBeforeDeletion, Gone: []int32{1}}})
	c.world.Push(&model.Stopping{})
	c.run()

	after := c.storedState(partitionT0)
	wantEqual(t, "stored leader", after.Leader, model.NoLeader)
	wantEqual(t, "stored ISR", after.ISR, []int32{2})
	wantEqual(t, "writes to the state znode", after.PartitionEpoch-before.PartitionEpoch, 1)
	wantEqual(t, "new requests to brokers", len(c.world.Sent)-sentBefore, 0)
}

// The marker is the znode below /admin/delete_topics. If the process dies between the two writes, the next
// controller must not find it and delete the topic.
func TestQuittingRemovesTheMarkerBeforeItRestoresTheISR(t *testing.T) {
	c := newDropCluster(t)
	c.markForDeletion("t")
	c.runUntil(replicaDeletionStep)
	epoch := c.engine.Epoch()

	c.world.Push(&model.StepDropped{
		Abandons: "the deletion of t",
		Withdraw: model.Withdrawal{Deletions: []string{"t"}, Leaders: leadersBeforeDeletion},
	})
	c.world.Push(&model.Stopping{})
	c.runUntil(stateWriteStep)

	c.wantNoZnode(znode.DeleteTopicPath("t"))
	c.wantEpoch(epoch)

	c.run()

	restored := c.storedState(partitionT0)
	wantEqual(t, "stored leader", restored.Leader, 1)
	wantEqual(t, "stored ISR", restored.ISR, []int32{1, 2})
}
