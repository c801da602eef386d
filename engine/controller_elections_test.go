package engine

import (
	"testing"

	"kstate/model"
)

// Kafka: KafkaController.processReplicaLeaderElection, onReplicaElection, checkAndTriggerAutoLeaderRebalance.

// imbalancedCluster can give t-0 its preferred leader, and cannot do so for t-1. u-0 has it already.
func imbalancedCluster(t *testing.T) *bench {
	b := smallCluster(t)
	b.led(t0, []int32{1, 2}, 2, 1)
	b.led(t1, []int32{1, 2}, 2)
	b.led(u0, []int32{1, 2}, 1, 2)
	return b
}

type electionCodes map[model.TopicPartition]model.KafkaError

// electByClient asks for preferred leaders, of all partitions if none is given.
func (b *bench) electByClient(tps ...model.TopicPartition) (electionCodes, error) {
	request := &model.ElectLeaders{Type: model.PreferredElection, Partitions: tps}
	b.e.clients.unanswered[1] = request
	err := b.run(func() error {
		return b.e.controller.processReplicaLeaderElection(&model.ReplicaLeaderElection{Trigger: model.AdminClientTriggered, RequestID: 1, Request: request})
	})
	codes := electionCodes{}
	for _, reply := range stepsOf[*model.Reply](b) {
		for _, r := range reply.Response.(*model.ElectLeadersResponse).Results {
			codes[r.TopicPartition] = r.Error
		}
	}
	return codes, err
}

// Kafka: KafkaApis.handleElectLeaders.
func TestElectionOfAllAnswersOnlyForThoseThatNeedIt(t *testing.T) {
	b := imbalancedCluster(t)
	b.unled(model.TP("new", 0), 4)
	codes, err := b.electByClient()
	wantEqual(t, "error", err, nil)
	wantEqual(t, "answer", codes, electionCodes{t0: model.ErrNone, t1: model.ErrPreferredLeaderNotAvailable})
	b.wantLogged("error completing", 0) // the client is told instead
	b.wantLogged("completed preferred", 0)
}

func TestElectionTellsAFaultFromAMissingCandidate(t *testing.T) {
	b := imbalancedCluster(t)
	unassigned := model.TP("t", 2)
	b.e.ctx.PutPartitionState(unassigned, model.NonExistentPartition)
	b.answerOnce("get_state", model.OpResult{Code: model.CodeNoAuth})
	codes, err := b.electByClient(t0, t1, unassigned)
	wantEqual(t, "error", err, nil)
	wantEqual(t, "answer", codes, electionCodes{
		t0: model.ErrUnknownServerError, t1: model.ErrPreferredLeaderNotAvailable, unassigned: model.ErrUnknownTopicOrPartition,
	})
}

func TestElectionFailsAsAWholeOnAPartitionWithoutReplicas(t *testing.T) {
	b := imbalancedCluster(t)
	b.assign(u0, model.ReplicaAssignment{})
	_, err := b.electByClient(t0, u0)
	wantEqual(t, "failed", err != nil, true)
	wantEqual(t, "leader", b.e.ctx.Leadership(t0).Leader, 2)
}

func (b *bench) electByZnode(kind model.ElectionType, tps ...model.TopicPartition) error {
	return b.run(func() error {
		_, err := b.e.controller.onReplicaElection(tps, kind, model.ZkTriggered)
		return err
	})
}

func TestElectionByZnodeLogsEachResult(t *testing.T) {
	b := imbalancedCluster(t)
	wantEqual(t, "error", b.electByZnode(model.PreferredElection, t0, t1), nil)
	b.wantLogged("t-0 completed", 1)
	b.wantLogged("t-1 failed to complete", 1)
	b.wantLogged("error completing", 1)
}

func TestElectionByZnodeNoticesAnotherControllerAtItsEnd(t *testing.T) {
	b := smallCluster(t)
	b.loseFence()
	wantEqual(t, "error", b.electByZnode(model.PreferredElection), ErrControllerMoved)
}

func TestElectionThatNoClientAskedForObeysTheUncleanSetting(t *testing.T) {
	for setting, leader := range map[string]int32{"true": 1, "false": 4} {
		b := smallCluster(t)
		b.led(t0, []int32{4, 1}, 4)
		b.create(model.TopicConfigPath("t"), model.EncodeConfig(map[string]string{model.UncleanSetting: setting}))
		wantEqual(t, "error", b.electByZnode(model.UncleanElection, t0), nil)
		wantEqual(t, setting, b.e.ctx.Leadership(t0).Leader, leader)
	}
}

func TestBalancerElectsOnlyWhereItCanSucceed(t *testing.T) {
	b := imbalancedCluster(t)
	b.led(model.TP("doomed", 0), []int32{1, 2}, 2, 1)
	b.e.ctx.QueueTopicDeletion("doomed")
	b.create(model.PreferredReplicaElectionPath, nil)
	b.succeed(b.e.controller.checkAndTriggerAutoLeaderRebalance)
	if elections := stepsOf[*model.Elect](b); len(elections) != 1 || elections[0].TopicPartition != t0 {
		t.Errorf("the elections are %v, want only that of t-0", elections)
	}
	wantEqual(t, "somebody else's request stays", b.has(model.PreferredReplicaElectionPath), true)
}

func TestOperatorTransitionIsRefusedAndNeverMade(t *testing.T) {
	for name, c := range map[string]struct {
		transition           model.Transition
		standby              bool
		partitions, replicas int // that are refused
	}{
		"illegal for a partition": {transition: model.Transition{Broker: model.NoBroker, ToPartition: model.NewPartition}, partitions: 1},
		"illegal for a replica":   {transition: model.Transition{Broker: 1, ToReplica: model.ReplicaDeletionStarted}, replicas: 1},
		"legal":                   {transition: model.Transition{Broker: 1, ToReplica: model.OfflineReplica}},
		"on standby":              {transition: model.Transition{Broker: 1, ToReplica: model.ReplicaDeletionStarted}, standby: true},
	} {
		b := imbalancedCluster(t)
		if c.standby {
			b.e.controller.activeControllerID = 1
		}
		c.transition.TopicPartition = t0
		b.succeed(func() error {
			return b.e.controller.processOperatorTransition(&model.OperatorTransition{Transition: c.transition})
		})
		wantEqual(t, name+": refused partitions", len(stepsOf[*model.RefusePartition](b)), c.partitions)
		wantEqual(t, name+": refused replicas", len(stepsOf[*model.RefuseReplica](b)), c.replicas)
		wantEqual(t, name+": requests", stepsOf[*model.Send](b), nil)
	}
}
