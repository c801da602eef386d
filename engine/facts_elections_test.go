package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/model"
)

// These tests pin down how Kafka's controller elects leaders, in situations that no case in
// testdata covers. Where Kafka has a bug, the engine has it too. They run on a simulation (see
// simulation_test.go): newSimulation takes a change to the config and the brokers' IDs. orders0 is orders-0.

// If a client asks for an election of a partition that has never had a leader, it
// gets no answer. If the request is in the znode, the znode stays. Then every new
// controller fails on that znode, until somebody deletes it.
func TestElectionOfNeverLedPartitionStopsEveryController(t *testing.T) {
	s := newSimulation(t, nil, 1, 2)
	s.putTopic("orders", []int32{absentBroker})
	s.run()
	id := s.send(&model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{orders0}})
	s.run()

	wantEqual(t, "responses", s.responseCounts[id], 0)
	wantEqual(t, "failed events", len(s.eventErrors), 1)

	s.putElectionZnode(orders0)
	s.run()

	s.wantZnode(model.PreferredReplicaElectionPath)

	s.world.Expire()
	s.run()
	s.world.Renew()
	s.runAndWantFailoverLoop()

	s.deleteZnode(model.PreferredReplicaElectionPath)
	s.run()

	s.wantActive()
}

// If one topic has an invalid setting, the elections of all partitions in the
// same call fail. The partitions keep their states.
func TestInvalidTopicConfigBlocksOtherElections(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createTopicsWithDeadISR(s)
	s.setTopicConfig("orders", "retention.ms", "soon")
	s.setTopicConfig("payments", "unclean.leader.election.enable", "true")
	s.world.Push(&model.UncleanEnabled{})
	s.run()
	for _, topic := range []string{"orders", "payments"} {
		s.wantPartitionState(partition0(topic), model.OfflinePartition)
	}
	s.setTopicConfig("orders", "retention.ms", "1000")
	s.world.Push(&model.UncleanEnabled{})
	s.run()

	s.wantPartitionState(partition0("payments"), model.OnlinePartition)

	s.checkInvariants("in the end")
}

// If a topic's config can't be read, the controller logs that. Then it also logs
// that it found no leader, since the strategy does not get the record.
func TestUnreadableTopicConfigFailsElectionTwice(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	createTopicsWithDeadISR(s)
	s.checker.Fault("a read fails")
	s.forgetSteps()

	s.setFault(&callFault{purpose: "get_config", act: failWith(model.CodeNoAuth)})

	s.world.Push(&model.UncleanEnabled{})
	s.run()
	var why []string
	for _, refusal := range engine.OfType[*model.RefusePartition](s.steps) {
		if refusal.TopicPartition == orders0 {
			why = append(why, refusal.Reason)
		}
	}
	if len(why) != 2 {
		t.Fatalf("got the errors %q, want two", why)
	}
	wantContains(t, "first error", why[0], "NOAUTH")
	wantContains(t, "second error", why[1], "the leadership record is not available")
}

// After a failover, the controller continues the elections of preferred leaders,
// except for topics that are queued for deletion.
func TestFailoverResumesElectionsExceptForDeletedTopics(t *testing.T) {
	s := newSimulation(t, nil, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2})
	s.putTopic("payments", []int32{1, 2})
	s.run()
	s.bounceBroker(1)
	s.run()
	catchUpAllReplicas(s)

	// The election and the deletion are requested while there is no controller.
	s.world.Expire()
	s.run()
	s.killBroker(3)
	s.putElectionZnode(orders0, partition0("payments"))
	s.markForDeletion("payments")
	s.forgetSteps()

	s.world.Renew()
	s.run()

	s.wantSteps("resuming preferred replica election for 1 partitions")
	s.wantLeader(orders0, 1)
}

// The first check of preferred leaders is 5 s after the failover. Each
// check sets the timer for the next one, even if it fails. A resignation stops the timer.
func TestAutoRebalanceTimer(t *testing.T) {
	s := newSimulation(t, func(cfg *engine.Config) { cfg.AutoRebalance = true }, 1, 2)
	const alarm = "auto-leader-rebalance"
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.bounceBroker(1) // 2 leads now, and 1 is out of the ISR
	s.run()
	catchUpAllReplicas(s)
	s.setFault(&callFault{purpose: "update_state", act: func(*model.Call) *model.Result {
		s.checker.Fault("the election's write fails")
		return &model.Result{Code: model.CodeNoAuth}
	}})
	s.world.Push(&model.AlarmRang{Name: alarm})
	s.run()
	s.world.Expire()
	s.run()
	s.world.Push(&model.AlarmRang{Name: alarm}) // it rang before it was stopped
	s.run()

	want := []*model.Alarm{
		{Name: alarm, AfterMillis: 5000},
		{Name: alarm, AfterMillis: 300_000},
		{Name: alarm, Cancel: true},
	}
	wantEqual(t, "timer steps", engine.OfType[*model.Alarm](s.steps), want)
}

// Even if a check of the preferred leaders fails, it sets the timer for the next
// one.
func TestAutoRebalanceSetsTimerAfterFailedEvent(t *testing.T) {
	s := newSimulation(t, func(cfg *engine.Config) { cfg.AutoRebalance = true }, 1, 2)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	s.bounceBroker(1) // 2 leads now, and 1 is out of the ISR
	s.run()
	catchUpAllReplicas(s)
	s.checker.Fault("a fence fails")
	s.setFault(&callFault{purpose: "update_state", act: func(call *model.Call) *model.Result {
		return &model.Result{Ops: []model.OpResult{{Check: model.CodeBadVersion, Code: model.CodeRuntimeInconsistency}}}
	}})
	s.forgetSteps()

	s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
	s.run()

	wantEqual(t, "failed events", len(s.eventErrors), 1)
	s.wantSteps("set timer")
	wantEqual(t, "the timer is running", s.world.Alarms["auto-leader-rebalance"] != 0, true)
}

// The controller elects preferred leaders only if the imbalance, here 50%, exceeds the threshold.
func TestAutoRebalanceThresholdIsStrict(t *testing.T) {
	wantLeaderByThreshold := map[int]int32{50: 2, 49: 1}
	for percentage, wantLeader := range wantLeaderByThreshold {
		s := newSimulation(t, func(cfg *engine.Config) { cfg.ImbalancePercentage = percentage }, 1, 2)
		s.putTopic("orders", []int32{1, 2}, []int32{1, 2})
		s.run()
		s.killBroker(1)
		s.run()
		s.startBroker(1)
		s.run()
		catchUpAllReplicas(s)
		s.send(&model.ElectLeaders{Partitions: []model.TopicPartition{orders0}})
		s.run() // one of the two is led by broker 1 again
		s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
		s.run()

		s.wantLeader(model.TP("orders", 1), wantLeader)
	}
}

// All partitions that prefer a broker count, even those without a leader. Here 1 of
// 2 has another leader.
func TestAutoRebalanceCountsPartitionsWithoutLeader(t *testing.T) {
	wantLeaderByThreshold := map[int]int32{60: 2, 40: 1}
	for percentage, wantLeader := range wantLeaderByThreshold {
		s := newSimulation(t, func(cfg *engine.Config) { cfg.ImbalancePercentage = percentage }, 1, 2)
		s.putTopic("orders", []int32{1, 2})
		s.run()
		s.bounceBroker(1) // 2 leads now, and 1 is out of the ISR
		s.run()
		catchUpAllReplicas(s)

		s.setFault(&callFault{purpose: "create_state", act: failWith(model.CodeNoAuth)})
		s.checker.Fault("a state cannot be created")
		s.putTopic("never", []int32{1})
		s.run()

		wantEqual(t, "leadership of never-0", s.engine.View().Leadership(partition0("never")), nil)

		s.world.Push(&model.AlarmRang{Name: "auto-leader-rebalance"})
		s.run()

		s.wantLeader(orders0, wantLeader)
	}
}
