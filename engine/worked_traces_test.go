package engine_test

import (
	"testing"

	"kstate/engine"
	"kstate/model"
	"kstate/model/znode"
)

// These tests spell out, in order, everything that the controller does in common situations. They run on a
// simulation (see simulation_test.go) with a single partition, T-0, on brokers 1, 2 and 3.
//
// wantTrace (see worked_traces_format_test.go) checks the state transitions, writes and requests since
// forgetSteps. As in Kafka, leader -1 means none, and -2 as a leader or an epoch means that the topic is
// being deleted.

// newTracedSimulation returns a cluster in which broker 1 leads T-0, and all three replicas are in sync.
func newTracedSimulation(t *testing.T) *simulation {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.putTopic("T", []int32{1, 2, 3})
	s.run()
	s.forgetSteps()
	return s
}

// The topic is created, and then its leader dies.
func TestWorkedTraces(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3)
	s.forgetSteps()

	s.putTopic("T", []int32{1, 2, 3})
	s.run()
	s.wantTrace(`
		partition: New
		replica 1,2,3: New
		state znode: leader 1, ISR [1,2,3], leader epoch 0
		partition: Online
		LeaderAndIsr to 1,2,3: leader 1, leader epoch 0, new
		UpdateMetadata to 1,2,3: leader 1
		replica 1,2,3: Online
	`)

	s.forgetSteps()
	s.killBroker(1)
	s.run()
	s.wantTrace(`
		partition: Offline
		state znode: leader 2, ISR [2,3], leader epoch 1
		partition: Online
		LeaderAndIsr to 2,3: leader 2, leader epoch 1
		UpdateMetadata to 2,3: leader 2
		replica 1: Offline
		LeaderAndIsr to 2,3: leader 2, leader epoch 1
		UpdateMetadata to 2,3: leader 2
	`)
}

func TestWorkedTracesOfCreationWithBrokerDown(t *testing.T) {
	s := newSimulation(t, defaultConfig, 2, 3)
	s.forgetSteps()

	s.putTopic("T", []int32{1, 2, 3})
	s.run()
	s.wantTrace(`
		partition: New
		replica 1,2,3: New
		state znode: leader 2, ISR [2,3], leader epoch 0
		partition: Online
		LeaderAndIsr to 2,3: leader 2, leader epoch 0, new
		UpdateMetadata to 2,3: leader 2
		replica 1,2,3: Online
	`)

	s.forgetSteps()
	s.startBroker(1)
	s.run()
	s.wantTrace(`
		UpdateMetadata to 2,3: no partitions
		UpdateMetadata to 1: leader 2
		replica 1: Online
		LeaderAndIsr to 1: leader 2, leader epoch 0
		UpdateMetadata to 1,2,3: leader 2
	`)
}

func TestWorkedTracesWithoutCleanLeader(t *testing.T) {
	s := newTracedSimulation(t)
	s.proposeISR(partition0("T"), []int32{1})
	s.run()

	// The only member of the ISR dies.
	s.forgetSteps()
	s.killBroker(1)
	s.run()
	s.wantTrace(`
		partition: Offline
		state znode: leader -1, ISR [1], leader epoch 1
		replica 1: Offline
		LeaderAndIsr to 2,3: leader -1, leader epoch 1
		UpdateMetadata to 2,3: leader -1
	`)

	// It returns, and leads again.
	s.forgetSteps()
	s.startBroker(1)
	s.run()
	s.wantTrace(`
		UpdateMetadata to 2,3: no partitions
		UpdateMetadata to 1: leader -1
		replica 1: Online
		LeaderAndIsr to 1: leader -1, leader epoch 1
		UpdateMetadata to 1,2,3: leader -1
		state znode: leader 1, ISR [1], leader epoch 2
		partition: Online
		LeaderAndIsr to 1,2,3: leader 1, leader epoch 2
		UpdateMetadata to 1,2,3: leader 1
	`)

	// It dies again, and an operator allows an unclean election.
	s.killBroker(1)
	s.run()
	wantEqual(t, "unclean elections since the broker returned", engine.CountUncleanElections(s.steps), 0)
	s.forgetSteps()
	s.setTopicConfig("T", "unclean.leader.election.enable", "true")
	s.world.Push(&model.UncleanEnabled{Topic: "T"})
	s.run()
	s.wantTrace(`
		state znode: leader 2, ISR [2], leader epoch 4, recovering
		partition: Online
		LeaderAndIsr to 2,3: leader 2, leader epoch 4
		UpdateMetadata to 2,3: leader 2
	`)
	wantEqual(t, "unclean elections", engine.CountUncleanElections(s.steps), 1)
}

// The leader dies while there is no controller.
func TestWorkedTraceOfAFailover(t *testing.T) {
	s := newTracedSimulation(t)
	s.expireControllerSession()
	s.run()
	s.killBroker(1)

	s.forgetSteps()
	s.renewControllerSession()
	s.run()
	s.wantTrace(`
		UpdateMetadata to 2,3: no partitions
		replica 2,3: Online
		LeaderAndIsr to 2,3: leader 1, leader epoch 0
		UpdateMetadata to 2,3: leader 1
		state znode: leader -1, ISR [2,3], leader epoch 1
		replica 1: Offline
		LeaderAndIsr to 2,3: leader -1, leader epoch 1
		UpdateMetadata to 2,3: leader -1
		state znode: leader 2, ISR [2,3], leader epoch 2
		partition: Online
		LeaderAndIsr to 2,3: leader 2, leader epoch 2
		UpdateMetadata to 2,3: leader 2
	`)
}

func TestWorkedTracesOfShutdown(t *testing.T) {
	t.Run("leader", func(t *testing.T) {
		s := newTracedSimulation(t)

		s.requestShutdown(1)
		s.run()
		s.wantTrace(`
			state znode: leader 2, ISR [2,3], leader epoch 1
			partition: Online
			LeaderAndIsr to 1,2,3: leader 2, leader epoch 1
			UpdateMetadata to 1,2,3: leader 2
		`)
	})

	t.Run("follower", func(t *testing.T) {
		s := newTracedSimulation(t)

		s.requestShutdown(3)
		s.run()
		s.wantTrace(`
			StopReplica to 3: leader epoch 0
			state znode: leader 1, ISR [1,2], leader epoch 1
			replica 3: Offline
			LeaderAndIsr to 1,2: leader 1, leader epoch 1
			UpdateMetadata to 1,2,3: leader 1
			StopReplica to 3: leader epoch 0
		`)
	})
}

func TestWorkedTracesOfDeletion(t *testing.T) {
	s := newTracedSimulation(t)

	s.markForDeletion("T")
	s.run()
	s.wantTrace(`
		partition: Offline
		partition: NonExistent
		UpdateMetadata to 1,2,3: leader -2
		state znode: leader -1, ISR [2,3], leader epoch 1
		replica 1: Offline
		state znode: leader -1, ISR [3], leader epoch 2
		replica 2: Offline
		state znode: leader -1, ISR [3], leader epoch 3
		replica 3: Offline
		StopReplica to 1,2,3: leader epoch -2
		replica 1,2,3: DeletionStarted
		StopReplica to 1,2,3: leader epoch -2, delete
		replica 1,2,3: DeletionSuccessful
		replica 1,2,3: NonExistent
	`)
	s.wantNoZnode(znode.TopicPath("T"))
	s.wantNoZnode(znode.DeleteTopicPath("T"))
}

func TestWorkedTracesOfDeletionWithBrokerDown(t *testing.T) {
	s := newTracedSimulation(t)
	s.killBroker(3)
	s.run()

	// The deletion gets as far as it can.
	s.forgetSteps()
	s.markForDeletion("T")
	s.run()
	s.wantTrace(`
		partition: Offline
		partition: NonExistent
		UpdateMetadata to 1,2: leader -2
		replica 3: DeletionIneligible
		state znode: leader -1, ISR [2], leader epoch 2
		replica 1: Offline
		state znode: leader -1, ISR [2], leader epoch 3
		replica 2: Offline
		StopReplica to 1,2: leader epoch -2
		replica 1,2: DeletionStarted
		StopReplica to 1,2: leader epoch -2, delete
		replica 1,2: DeletionSuccessful
		replica 3: Offline
	`)

	// It ends when broker 3 returns.
	s.forgetSteps()
	s.startBroker(3)
	s.run()
	s.wantTrace(`
		UpdateMetadata to 1,2,3: no partitions
		replica 3: Online
		LeaderAndIsr to 3: leader -1, leader epoch 3
		UpdateMetadata to 1,2,3: leader -2
		UpdateMetadata to 1,2,3: leader -2
		replica 3: Offline
		StopReplica to 3: leader epoch -2
		replica 3: DeletionStarted
		StopReplica to 3: leader epoch -2, delete
		replica 3: DeletionSuccessful
		replica 1,2,3: NonExistent
	`)
}

func TestWorkedTraceOfDeletionThatBrokerRejects(t *testing.T) {
	s := newTracedSimulation(t)
	s.deletionErrors[2] = model.ErrKafkaStorageError

	s.markForDeletion("T")
	s.run()
	s.wantTrace(`
		partition: Offline
		partition: NonExistent
		UpdateMetadata to 1,2,3: leader -2
		state znode: leader -1, ISR [2,3], leader epoch 1
		replica 1: Offline
		state znode: leader -1, ISR [3], leader epoch 2
		replica 2: Offline
		state znode: leader -1, ISR [3], leader epoch 3
		replica 3: Offline
		StopReplica to 1,2,3: leader epoch -2
		replica 1,2,3: DeletionStarted
		StopReplica to 1,2,3: leader epoch -2, delete
		replica 1: DeletionSuccessful
		replica 2: DeletionIneligible
		replica 3: DeletionSuccessful
		replica 2: Offline
		StopReplica to 2: leader epoch -2
	`)
	wantEqual(t, "why T is ineligible", s.engine.View().IneligibleReason("T"), model.ReplicaDeletionFailed)
}

func TestWorkedTraceOfADeletionAcrossControllers(t *testing.T) {
	// The first controller loses its session before any broker has responded.
	s := newTracedSimulation(t)
	s.holdResponses = true
	s.markForDeletion("T")
	s.run()
	s.expireControllerSession()
	s.run()
	s.holdResponses = false

	// The next one brings the replicas online, and starts over.
	s.forgetSteps()
	s.renewControllerSession()
	s.run()
	s.wantTrace(`
		UpdateMetadata to 1,2,3: no partitions
		replica 1,2,3: Online
		LeaderAndIsr to 1,2,3: leader -1, leader epoch 3
		UpdateMetadata to 1,2,3: leader -2
		partition: Offline
		partition: NonExistent
		UpdateMetadata to 1,2,3: leader -2
		replica 1,2: Offline
		state znode: leader -1, ISR [3], leader epoch 4
		replica 3: Offline
		StopReplica to 1,2,3: leader epoch -2
		replica 1,2,3: DeletionStarted
		StopReplica to 1,2,3: leader epoch -2, delete
		replica 1,2,3: DeletionSuccessful
		replica 1,2,3: NonExistent
	`)
}

func TestWorkedTraceOfDeletionDuringReassignment(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1, 2, 3, 4)
	s.putTopic("T", []int32{1, 2, 3})
	s.run()
	s.send(reassignRequest(partition0("T"), []int32{4, 1, 2}))
	s.run()

	s.forgetSteps()
	s.markForDeletion("T")
	s.run()
	s.wantTrace(`
		partition: Offline
		partition: NonExistent
		UpdateMetadata to 1,2,3,4: leader -2
		state znode: leader -1, ISR [2,3], leader epoch 2
		replica 1: Offline
		state znode: leader -1, ISR [3], leader epoch 3
		replica 2: Offline
		state znode: leader -1, ISR [3], leader epoch 4
		replica 3,4: Offline
		StopReplica to 1,2,3,4: leader epoch -2
		replica 1,2,3,4: DeletionStarted
		StopReplica to 1,2,3,4: leader epoch -2, delete
		replica 1,2,3,4: DeletionSuccessful
		replica 1,2,3,4: NonExistent
	`)
	s.wantNoZnode(znode.TopicPath("T"))
	s.wantReassigning(partition0("T"), true) // as in Kafka, the mark outlives the topic
}
