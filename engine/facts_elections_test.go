package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// These tests pin down how Kafka's controller elects leaders, bugs included, in situations
// that no case in testdata covers. They run on a simulation (see simulation_test.go), an in-memory cluster
// with the listed brokers. An action such as killBroker takes effect when run lets the controller react.
// wantSteps looks for phrases in the controller's steps and log. orders0 is the partition orders-0.
// A test that causes a fault calls relaxInvariants, because the simulation checks invariants at each step.

func TestElectionOfNeverLedPartitionStopsEveryController(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2)
	s.putTopic("orders", []int32{absentBroker}) // a broker that never starts
	s.run()

	// A client that asks for the election gets no response.
	id := s.send(&model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{orders0}})
	s.run()
	wantEqual(t, "responses", s.responseCounts[id], 0)
	wantEqual(t, "failed events", len(s.eventErrors), 1)

	// A request in /admin/preferred_replica_election stays there.
	s.putElectionZnode(orders0)
	s.run()
	s.wantZnode(znode.PreferredReplicaElectionPath)

	// Every new controller fails on that znode.
	s.expireControllerSession()
	s.run()
	s.renewControllerSession()
	s.runAndWantFailoverLoop()

	// Deleting the znode ends the loop.
	s.deleteZnode(znode.PreferredReplicaElectionPath)
	s.run()
	s.wantActive()
}

// retryUncleanElections tells the controller that unclean elections have been enabled, which makes it
// try again for every offline partition.
func (s *simulation) retryUncleanElections() { s.world.Push(&model.UncleanEnabled{}) }

// If one topic has an invalid setting, the elections of all partitions in the same batch fail.
func TestInvalidTopicConfigBlocksOtherElections(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	createTopicsWithDeadISR(s) // orders and payments are offline
	s.setTopicConfig("payments", "unclean.leader.election.enable", "true")

	s.setTopicConfig("orders", "retention.ms", "soon")
	s.retryUncleanElections()
	s.run()

	s.wantPartitionState(orders0, model.OfflinePartition)
	s.wantPartitionState(partition0("payments"), model.OfflinePartition)

	s.setTopicConfig("orders", "retention.ms", "1000")
	s.retryUncleanElections()
	s.run()

	s.wantPartitionState(partition0("payments"), model.OnlinePartition)
	s.checkInvariants("in the end")
}

// If a topic's config can't be read, the controller reports that error. It then runs the election all the
// same, but without the partition's leader and ISR, and so reports a second error.
func TestUnreadableTopicConfigFailsElectionTwice(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	createTopicsWithDeadISR(s) // orders and payments are offline
	s.relaxInvariants("a read fails")
	s.failNextCall("get_config", model.CodeNoAuth)
	s.forgetSteps()

	s.retryUncleanElections()
	s.run()

	var reasons []string
	for _, refusal := range engine.OfType[*model.RefusePartition](s.steps) {
		if refusal.TopicPartition == orders0 {
			reasons = append(reasons, refusal.Reason)
		}
	}
	if len(reasons) != 2 {
		t.Fatalf("got the errors %q, want two", reasons)
	}
	wantContains(t, "first error", reasons[0], "NOAUTH")
	wantContains(t, "second error", reasons[1], "the leadership record is not available")
}

// moveLeadersOffBroker1 restarts broker 1 and lets it catch up. Its partitions then have other leaders,
// and a preferred election would give them back.
func moveLeadersOffBroker1(s *simulation) {
	s.bounceBroker(1)
	s.run()
	catchUpAllReplicas(s)
}

// A new controller carries out the pending preferred elections, except for topics that are queued for deletion.
func TestFailoverResumesElectionsExceptForDeletedTopics(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.putTopic("orders", []int32{1, 2})
	s.putTopic("payments", []int32{1, 2})
	s.run()
	moveLeadersOffBroker1(s)

	// The elections and the deletion are requested while there is no controller.
	s.expireControllerSession()
	s.run()
	s.killBroker(3) // it has no replicas
	s.putElectionZnode(orders0, partition0("payments"))
	s.markForDeletion("payments")
	s.forgetSteps()

	s.renewControllerSession()
	s.run()

	// The topic payments is gone by now, so only the log shows that it was left out.
	s.wantSteps("resuming preferred replica election for 1 partitions")
	s.wantLeader(orders0, 1)
}

// newImbalancedSimulation returns a cluster in which broker 2 leads orders-0, whose preferred leader is 1.
func newImbalancedSimulation(t *testing.T, configure func(*engine.Config)) *simulation {
	s := newSimulation(t, configure, 1, 2)
	s.putTopic("orders", []int32{1, 2})
	s.run()
	moveLeadersOffBroker1(s)
	return s
}

// The timer starts with the controller, and is set again after each check of the preferred leaders, even one
// whose election fails. Once the controller has resigned, it is never set again.
func TestAutoRebalanceTimer(t *testing.T) {
	s := newImbalancedSimulation(t, withAutoRebalance)

	// The first check of the preferred leaders fails to write its election.
	s.relaxInvariants("a write fails")
	s.failNextCallAsWhole("update_state", model.CodeNoAuth)
	s.fireRebalanceTimer()
	s.run()

	// The controller resigns. Its timer fires once more, just before the cancellation takes effect.
	s.expireControllerSession()
	s.run()
	s.fireRebalanceTimer()
	s.run()

	wantEqual(t, "timer steps", engine.OfType[*model.Alarm](s.steps), []*model.Alarm{
		{Name: rebalanceTimer, AfterMillis: 5000},    // on becoming the controller
		{Name: rebalanceTimer, AfterMillis: 300_000}, // after the check
		{Name: rebalanceTimer, Cancel: true},         // on resigning
	})
}

// A failed check of the controller epoch aborts the whole event. The timer is set again all the same.
func TestAutoRebalanceSetsTimerAfterFailedEvent(t *testing.T) {
	s := newImbalancedSimulation(t, withAutoRebalance)
	s.relaxInvariants("a fenced write fails")
	s.failNextEpochCheck("update_state")
	s.forgetSteps()

	s.fireRebalanceTimer()
	s.run()

	wantEqual(t, "failed events", len(s.eventErrors), 1)
	s.wantSteps("set timer")
	wantEqual(t, "the timer is running", s.world.Alarms[rebalanceTimer] != 0, true)
}

// withImbalanceThreshold sets leader.imbalance.per.broker.percentage.
func withImbalanceThreshold(percent int) func(*engine.Config) {
	return func(cfg *engine.Config) { cfg.ImbalancePercentage = percent }
}

// The controller elects preferred leaders only if the imbalance, here 50%, exceeds the threshold.
func TestAutoRebalanceThresholdIsStrict(t *testing.T) {
	tests := []struct {
		name       string
		threshold  int
		wantLeader int32
	}{
		{name: "at the threshold", threshold: 50, wantLeader: 2},
		{name: "above the threshold", threshold: 49, wantLeader: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newSimulation(t, withImbalanceThreshold(tt.threshold), 1, 2)
			s.putTopic("orders", []int32{1, 2}, []int32{1, 2})
			s.run()

			// Broker 1 is down long enough to lose both of its partitions. It then gets orders-0 back.
			s.killBroker(1)
			s.run()
			s.startBroker(1)
			s.run()
			catchUpAllReplicas(s)
			s.send(&model.ElectLeaders{Type: model.PreferredElection, Partitions: []model.TopicPartition{orders0}})
			s.run()

			s.fireRebalanceTimer()
			s.run()

			s.wantLeader(model.TP("orders", 1), tt.wantLeader)
		})
	}
}

// A partition that has never had a leader counts toward its preferred broker's total. With one such
// partition, and one that another broker leads, the imbalance is 50% rather than 100%.
func TestAutoRebalanceCountsPartitionsWithoutLeader(t *testing.T) {
	tests := []struct {
		name       string
		threshold  int
		wantLeader int32
	}{
		{name: "below the threshold", threshold: 60, wantLeader: 2},
		{name: "above the threshold", threshold: 40, wantLeader: 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newImbalancedSimulation(t, withImbalanceThreshold(tt.threshold))

			// never-0 gets no leader, because its state znode can't be created.
			s.relaxInvariants("a write fails")
			s.failNextCall("create_state", model.CodeNoAuth)
			s.putTopic("never", []int32{1})
			s.run()
			wantEqual(t, "leadership of never-0", s.engine.View().Leadership(partition0("never")), nil)

			s.fireRebalanceTimer()
			s.run()

			s.wantLeader(orders0, tt.wantLeader)
		})
	}
}
