package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// The engine reproduces Kafka's bugs unless engine.Fixes turns on a fix. These tests show each bug with and
// without its fix, on a simulation (see simulation_test.go). An action such as killBroker takes effect when
// run lets the controller react. wantSteps looks for phrases in the controller's steps and log. orders0 is
// the partition orders-0.

func TestParseFixes(t *testing.T) {
	tests := []struct {
		list string
		want engine.Fixes
	}{
		{"", engine.Fixes{}},
		{"clear-batches,none", engine.Fixes{}},
		{"clear-batches,none,ghost-states", engine.Fixes{GhostStates: true}},
		{"non-leader-isr", engine.Fixes{NonLeaderISR: true}},
		{"clear-batches", engine.Fixes{ClearBatches: true}},
		{"ghost-states, half-deleted-topics", engine.Fixes{GhostStates: true, HalfDeletedTopics: true}},
		{"clear-batches,ghost-states,", engine.Fixes{ClearBatches: true, GhostStates: true}},
		{"half-deleted-topics,ghost-states,  ", engine.Fixes{GhostStates: true, HalfDeletedTopics: true}},
	}
	for _, tt := range tests {
		// String must give a list that means the same.
		for _, list := range []string{tt.list, tt.want.String()} {
			got, err := engine.ParseFixes(list)
			if err != nil || got != tt.want {
				t.Errorf("ParseFixes(%q) = %+v, %v; want %+v", list, got, err, tt.want)
			}
		}
	}

	if _, err := engine.ParseFixes("clear-batches,ghosts"); err == nil {
		t.Error("ParseFixes accepted the unknown fix \"ghosts\", want an error")
	}
}

func withFix(fix engine.Fixes) func(*engine.Config) {
	return func(cfg *engine.Config) { cfg.Fix = fix }
}

var (
	withGhostStatesFix       = withFix(engine.Fixes{GhostStates: true})
	withHalfDeletedTopicsFix = withFix(engine.Fixes{HalfDeletedTopics: true})
)

// If somebody deletes a topic's znodes by hand, its states stay in the controller's memory as "ghost
// states". A new topic of that name then gets no leader.
func TestGhostStatesKeepRecreatedTopicLeaderless(t *testing.T) {
	const fixMessage = "are forgotten (--fix ghost-states)"
	recreateOrders := func(s *simulation) {
		createOrders(s)
		s.killBroker(3) // so that the old states differ from those of a new topic
		s.run()
		s.deleteZnode(znode.TopicPath("orders"))
		s.run()
		s.wantSteps("the states of 2 partitions stay in memory")
		createOrders(s)
	}

	t.Run("as in Kafka", func(t *testing.T) {
		s := newSimulation(t, defaultConfig, 1, 2, 3)

		recreateOrders(s)

		s.wantNoZnode(znode.TopicPartitionStatePath(orders0))
		wantEqual(t, "leadership", s.engine.View().Leadership(orders0), nil)
		s.wantNoStep(fixMessage)
	})

	t.Run("fixed", func(t *testing.T) {
		s := newSimulation(t, withGhostStatesFix, 1, 2, 3)

		recreateOrders(s)

		s.wantZnode(znode.TopicPartitionStatePath(orders0))
		s.wantLeader(orders0, 1)
		s.wantPartitionState(orders0, model.OnlinePartition)
		wantEqual(t, "state of the replica on broker 1", s.replicaState(orders0, 1), model.OnlineReplica)
		wantEqual(t, "offline partitions", s.engine.View().OfflinePartitionCount, 0)
		s.wantSteps(fixMessage)
	})
}

// A topic whose deletion has failed is marked as ineligible for deletion. If somebody then deletes its
// znodes by hand, a new topic of that name inherits the mark.
func TestGhostStatesKeepRecreatedTopicIneligible(t *testing.T) {
	tests := []struct {
		name           string
		configure      func(*engine.Config)
		wantIneligible bool
	}{
		{name: "as in Kafka", configure: defaultConfig, wantIneligible: true},
		{name: "fixed", configure: withGhostStatesFix, wantIneligible: false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newSimulation(t, tt.configure, 1, 2, 3)
			isIneligible := func() bool { return s.engine.View().TopicsIneligibleForDeletion.Has("orders") }
			s.putTopic("orders", []int32{1, 2})
			s.run()

			// Broker 2 fails to delete its replica.
			s.deletionErrors[2] = model.ErrKafkaStorageError
			s.markForDeletion("orders")
			s.run()
			wantEqual(t, "the old topic is ineligible", isIneligible(), true)

			s.deleteZnode(znode.TopicPath("orders"))
			s.run()
			s.putTopic("orders", []int32{1})
			s.run()
			wantEqual(t, "the new topic is ineligible", isIneligible(), tt.wantIneligible)
		})
	}
}

// An event for the znode of a deleted topic can still be queued when a topic of the same name is created.
// That event finds the new topic first, and gives it states. The fix must not take those for ghost states.
func TestGhostStatesFixKeepsStatesOfNewTopic(t *testing.T) {
	t.Run("the race breaks no invariant without the fix", func(t *testing.T) {
		s := newSimulation(t, defaultConfig, 1, 2, 3)

		recreateOrdersBehindStaleEvent(s)

		s.checkInvariants("in the end")
	})

	t.Run("the new topic comes online with the fix", func(t *testing.T) {
		s := newSimulation(t, withGhostStatesFix, 1, 2, 3)

		recreateOrdersBehindStaleEvent(s)

		s.wantPartitionState(orders0, model.OnlinePartition)
		s.checkInvariants("in the end")
	})
}

func recreateOrdersBehindStaleEvent(s *simulation) {
	s.putTopic("orders", []int32{1, 2})
	s.run()

	// Start a deletion. Queue the brokers' responses, and behind them an event for the topic's znode.
	s.holdResponses = true
	s.markForDeletion("orders")
	s.run()
	s.releaseAllResponses()
	s.world.Push(&model.WatchFired{Path: znode.TopicPath("orders"), Kind: model.NodeDataChanged})

	// Take single steps until the deletion is complete, and create the new topic before that event begins.
	for s.exists(znode.DeleteTopicPath("orders")) {
		s.runAtMost(1)
	}
	s.putTopic("orders", []int32{2, 1})
	s.run()
}

// startOverDamagedTopic starts a controller in a cluster with broker 1, the healthy topic "whole", and the
// topic "damaged" with the given znode. It also reports whether the controller becomes idle.
func startOverDamagedTopic(t *testing.T, configure func(*engine.Config), data []byte) (s *simulation, idle bool) {
	s = newEmptySimulation(t, configure)
	s.createRootZnodes()
	s.putZnode(znode.TopicPath("damaged"), data)
	s.putTopic("whole", []int32{1})
	s.startBroker(1)

	const stepsForManyFailovers = 2000
	s.world.Push(&model.Started{Session: s.world.Session})
	return s, s.runAtMost(stepsForManyFailovers)
}

// If a partition without a state znode is being reassigned, every new controller fails. With the fix, it
// skips that partition and continues with the others.
func TestHalfDeletedTopicStopsFailover(t *testing.T) {
	// Brokers 8 and 9 are down, so the failover doesn't create the state znode either.
	reassigning := topicAssignment("damaged", []int32{9, 8})
	reassigning.Partitions[0].Adding = []int32{8}

	t.Run("as in Kafka", func(t *testing.T) {
		s, idle := startOverDamagedTopic(t, defaultConfig, znode.EncodeTopic(reassigning))

		wantEqual(t, "the controller becomes idle", idle, false)
		s.wantSteps("no controller can start")
		s.wantNoStep("HALF-DELETED TOPIC")
	})

	t.Run("fixed", func(t *testing.T) {
		s, idle := startOverDamagedTopic(t, withHalfDeletedTopicsFix, znode.EncodeTopic(reassigning))

		wantEqual(t, "the controller becomes idle", idle, true)
		s.wantSteps("HALF-DELETED TOPIC")
		s.wantNoStep("no controller can start")
		s.wantPartitionState(partition0("whole"), model.OnlinePartition)
	})
}

// If a topic's znode has no data, every new controller fails. With the fix, it leaves that topic alone until
// somebody repairs the znode.
func TestEmptyTopicZnodeStopsFailover(t *testing.T) {
	var noData []byte

	t.Run("as in Kafka", func(t *testing.T) {
		_, idle := startOverDamagedTopic(t, defaultConfig, noData)

		wantEqual(t, "the controller becomes idle", idle, false)
	})

	t.Run("fixed", func(t *testing.T) {
		s, idle := startOverDamagedTopic(t, withHalfDeletedTopicsFix, noData)

		wantEqual(t, "the controller becomes idle", idle, true)
		data, stat, _ := s.readZnode(znode.TopicPath("damaged"))
		wantEqual(t, "data of the empty znode", data, noData)
		wantEqual(t, "version of the empty znode", stat.Version, 0)

		s.putTopic("damaged", []int32{1})
		s.run()

		s.wantPartitionState(partition0("damaged"), model.OnlinePartition)
	})
}

// In Kafka 3.9.2, a follower that asks to change the ISR becomes the leader.
func TestAlterPartitionFromFollower(t *testing.T) {
	const leader, follower = 1, 2
	tests := []struct {
		name        string
		fixed       bool
		sender      int32
		epochOffset int32 // added to the current leader epoch

		wantError  model.KafkaError
		wantLeader int32
	}{
		{name: "as in Kafka 3.9.2", sender: follower, wantError: model.ErrNone, wantLeader: follower},
		{name: "fixed", fixed: true, sender: follower, wantError: model.ErrInvalidRequest, wantLeader: leader},
		{name: "from the leader", fixed: true, sender: leader, wantError: model.ErrNone, wantLeader: leader},

		// The leader epoch is checked first, so that a former leader learns why it was rejected.
		{
			name: "old epoch", fixed: true, sender: follower, epochOffset: -1,
			wantError: model.ErrFencedLeaderEpoch, wantLeader: leader,
		},
		{
			name: "future epoch", fixed: true, sender: follower, epochOffset: 1,
			wantError: model.ErrNotController, wantLeader: leader,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := newClusterWithoutController(t, 1, 2, 3)
			c.startController(withFix(engine.Fixes{NonLeaderISR: tt.fixed}))
			c.putTopic("orders", []int32{leader, follower, 3})
			c.run()
			current := c.engine.View().Leadership(orders0)

			response := c.call(&model.AlterPartition{
				BrokerID:    tt.sender,
				BrokerEpoch: c.engine.View().Broker(tt.sender).Epoch,
				Partitions: []model.AlterPartitionEntry{{
					TopicPartition: orders0,
					ISR:            []int32{leader, follower},
					LeaderEpoch:    current.LeaderEpoch + tt.epochOffset,
					PartitionEpoch: current.PartitionEpoch,
				}},
			})

			wantEqual(t, "error", response.(*model.AlterPartitionResponse).Partitions[0].Error, tt.wantError)
			wantEqual(t, "leader in ZooKeeper", c.storedState(orders0).Leader, tt.wantLeader)
			isReported := c.findStep("broker 2, which does not lead orders-0") >= 0
			wantEqual(t, "the fix is reported", isReported, tt.wantError == model.ErrInvalidRequest)
		})
	}
}
