package engine_test

import (
	"testing"

	"kstate/model"
)

// This file tests facts that no case in testdata covers.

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

	s.putZnode(model.PreferredReplicaElectionPath, model.EncodePreferredReplicaElection([]model.TopicPartition{orders0}))
	s.run()

	s.wantZnode(model.PreferredReplicaElectionPath)

	s.world.Expire()
	s.run()
	s.world.Renew()
	s.wantFailoverLoop()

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
