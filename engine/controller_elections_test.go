package engine

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// These tests cover the elections that clients, admin znodes and the automatic leader rebalance trigger.
// They call the controller's methods on a fixture (see fixture_test.go) in which brokers 1 to 3 are live
// and any others are down. t0, t1 and u0 are the partitions t-0, t-1 and u-0.
//
// Kafka: KafkaController.processReplicaLeaderElection, onReplicaElection, checkAndTriggerAutoLeaderRebalance.

// newImbalancedFixture returns a fixture with three partitions whose preferred replica is broker 1.
func newImbalancedFixture(t *testing.T) *fixture {
	f := newThreeBrokerFixture(t)
	f.addOnline(t0, onBrokers(1, 2), withISR(2, 1)) // broker 2 leads, and broker 1 could take over
	f.addOnline(t1, onBrokers(1, 2), withISR(2))    // broker 2 leads, and broker 1 is out of sync
	f.addOnline(u0, onBrokers(1, 2), withISR(1, 2)) // broker 1 leads
	return f
}

type errorsByPartition map[model.TopicPartition]model.KafkaError

// electByClient handles a client's request for preferred leaders, and returns the errors in the
// response. Without tps, the request is for all partitions.
func (f *fixture) electByClient(tps ...model.TopicPartition) (errorsByPartition, error) {
	const requestID = 1
	request := &model.ElectLeaders{Type: model.PreferredElection, Partitions: tps}
	f.clients.unanswered[requestID] = request
	event := &model.ReplicaLeaderElection{Trigger: model.AdminClientTriggered, RequestID: requestID, Request: request}

	err := f.runEvent(func() error { return f.controller.processReplicaLeaderElection(event) })

	codes := errorsByPartition{}
	for _, reply := range OfType[*model.Reply](f.steps) {
		for _, result := range reply.Response.(*model.ElectLeadersResponse).Results {
			codes[result.TopicPartition] = result.Error
		}
	}
	return codes, err
}

// electByZnode runs an election that an admin znode has triggered.
func (f *fixture) electByZnode(kind model.ElectionType, tps ...model.TopicPartition) error {
	return f.runEvent(func() error {
		_, err := f.controller.onReplicaElection(tps, kind, model.ZkTriggered)
		return err
	})
}

// Kafka: KafkaApis.handleElectLeaders.
func TestElectionOfAllPartitionsOmitsUnneededOnes(t *testing.T) {
	f := newImbalancedFixture(t)
	f.addNew(model.TP("new", 0), onBrokers(4))

	got, err := f.electByClient()

	wantEqual(t, "error", err, nil)
	wantEqual(t, "response", got, errorsByPartition{t0: model.ErrNone, t1: model.ErrPreferredLeaderNotAvailable})

	// The results go to the client, and not to the log.
	f.wantLogLines(0, "error completing")
	f.wantLogLines(0, "completed preferred")
}

func TestElectionReportsDistinctErrorForEachCause(t *testing.T) {
	f := newImbalancedFixture(t)
	unassigned := model.TP("t", 2)
	f.ctx.PutPartitionState(unassigned, model.NonExistentPartition)
	f.failFirstOp("get_state", noAuthResult) // the state of t-0

	got, err := f.electByClient(t0, t1, unassigned)

	wantEqual(t, "error", err, nil)
	wantEqual(t, "response", got, errorsByPartition{
		t0:         model.ErrUnknownServerError,
		t1:         model.ErrPreferredLeaderNotAvailable,
		unassigned: model.ErrUnknownTopicOrPartition,
	})
}

func TestElectionFailsEntirelyIfOnePartitionHasNoReplicas(t *testing.T) {
	f := newImbalancedFixture(t)
	f.setAssignment(u0, model.ReplicaAssignment{})

	if _, err := f.electByClient(t0, u0); err == nil {
		t.Error("the election succeeded, want an error")
	}
	wantEqual(t, "leader of t-0", f.ctx.Leadership(t0).Leader, 2)
}

func TestElectionByZnodeLogsEachResult(t *testing.T) {
	f := newImbalancedFixture(t)

	err := f.electByZnode(model.PreferredElection, t0, t1)

	wantEqual(t, "error", err, nil)
	f.wantLogLines(1, "t-0 completed")
	f.wantLogLines(1, "t-1 failed to complete")
	f.wantLogLines(1, "error completing")
}

// Even an election of no partitions ends with a fenced write, which deletes the admin znode.
func TestElectionByZnodeNoticesNewerController(t *testing.T) {
	f := newThreeBrokerFixture(t)
	f.raiseStoredEpoch()

	err := f.electByZnode(model.PreferredElection)

	wantEqual(t, "error", err, ErrControllerMoved)
}

// Only a client's request may force an unclean election against the topic's config.
func TestUncleanElectionByZnodeObeysTopicConfig(t *testing.T) {
	tests := []struct {
		uncleanEnable string
		wantLeader    int32
	}{
		{uncleanEnable: "true", wantLeader: 1},
		{uncleanEnable: "false", wantLeader: 4},
	}
	for _, tt := range tests {
		t.Run(tt.uncleanEnable, func(t *testing.T) {
			f := newThreeBrokerFixture(t)
			f.addOnline(t0, onBrokers(4, 1), withISR(4))
			config := map[string]string{model.UncleanSetting: tt.uncleanEnable}
			f.putZnode(znode.TopicConfigPath("t"), znode.EncodeConfig(config))

			err := f.electByZnode(model.UncleanElection, t0)

			wantEqual(t, "error", err, nil)
			wantEqual(t, "leader", f.ctx.Leadership(t0).Leader, tt.wantLeader)
		})
	}
}

func TestAutoRebalanceElectsOnlyWhereItCanSucceed(t *testing.T) {
	f := newImbalancedFixture(t)
	f.addOnline(model.TP("doomed", 0), onBrokers(1, 2), withISR(2, 1))
	f.ctx.QueueTopicDeletion("doomed")
	f.putZnode(znode.PreferredReplicaElectionPath, nil)

	f.mustRunEvent(f.controller.checkAndTriggerAutoLeaderRebalance)

	elections := OfType[*model.Elect](f.steps)
	if len(elections) != 1 || elections[0].TopicPartition != t0 {
		t.Errorf("got the elections %v, want one for t-0", elections)
	}
	if !f.exists(znode.PreferredReplicaElectionPath) {
		t.Error("the rebalance deleted an operator's election request")
	}
}

// An operator may hand an illegal transition to a state machine to watch it being rejected. A legal one
// isn't attempted, because only Kafka's own rules may change a state.
func TestOperatorTransitionIsCheckedButNotPerformed(t *testing.T) {
	tests := []struct {
		name                  string
		transition            model.Transition
		inactive              bool
		wantPartitionRefusals int
		wantReplicaRefusals   int
	}{
		{
			name:                  "illegal for a partition",
			transition:            model.Transition{Broker: model.NoBroker, ToPartition: model.NewPartition},
			wantPartitionRefusals: 1,
		},
		{
			name:                "illegal for a replica",
			transition:          model.Transition{Broker: 1, ToReplica: model.ReplicaDeletionStarted},
			wantReplicaRefusals: 1,
		},
		{
			name:       "legal",
			transition: model.Transition{Broker: 1, ToReplica: model.OfflineReplica},
		},
		{
			name:       "illegal on an inactive controller",
			transition: model.Transition{Broker: 1, ToReplica: model.ReplicaDeletionStarted},
			inactive:   true,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := newImbalancedFixture(t)
			if tt.inactive {
				f.controller.activeControllerID = 1
			}
			event := &model.OperatorTransition{Transition: tt.transition}
			event.Transition.TopicPartition = t0

			f.mustRunEvent(func() error { return f.controller.processOperatorTransition(event) })

			wantEqual(t, "refused partitions", len(OfType[*model.RefusePartition](f.steps)), tt.wantPartitionRefusals)
			wantEqual(t, "refused replicas", len(OfType[*model.RefuseReplica](f.steps)), tt.wantReplicaRefusals)
			f.wantNoRequests()
		})
	}
}
