package engine_test

import (
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// These tests pin down how Kafka's controller hands out producer IDs, in blocks of 1000 that it records in
// /latest_producer_id_block. They run on a simulation (see simulation_test.go) with broker 1.
// beforeNextCall runs a function just before the controller's next ZooKeeper call with the given purpose.

// allocateProducerIDs makes broker 1 ask for a block, runs the controller, and returns its response.
func (s *simulation) allocateProducerIDs() *model.AllocateProducerIDsResponse {
	id := s.send(&model.AllocateProducerIDs{BrokerID: 1, BrokerEpoch: s.brokerEpoch(1)})
	s.run()
	return s.responses[id].(*model.AllocateProducerIDsResponse)
}

// Two brokers never get the same producer IDs, even if they ask different controllers. The write is
// conditional on the znode's version, and not fenced by the controller epoch.
func TestProducerIDBlocksNeverOverlap(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)

	// Broker 9 takes the block from 0 between the controller's read and its write.
	s.beforeNextCall("set_producer_id_block", func() {
		block := znode.ProducerIDBlock{Broker: 9, First: 0, Size: znode.ProducerIDBlockSize}
		s.putZnode(znode.ProducerIDBlockPath, znode.EncodeProducerIDBlock(block))
	})
	response := s.allocateProducerIDs()
	wantEqual(t, "after a conflict: error", response.Error, model.ErrNone)
	wantEqual(t, "after a conflict: first ID", response.Start, 1000)
	wantEqual(t, "after a conflict: block size", response.Len, 1000)

	// A controller whose epoch is out of date still gets the next block.
	s.raiseControllerEpochByHand()
	response = s.allocateProducerIDs()
	wantEqual(t, "with a stale epoch: error", response.Error, model.ErrNone)
	wantEqual(t, "with a stale epoch: first ID", response.Start, 2000)
}

func TestProducerIDAllocationFailsOnEmptyZnode(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)
	s.apply(server.Set(znode.ProducerIDBlockPath, []byte{}, server.AnyVersion))

	response := s.allocateProducerIDs()

	wantEqual(t, "error", response.Error, model.ErrUnknownServerError)
}

// Here the engine differs from Kafka, whose event thread would retry forever.
func TestProducerIDAllocationFailsWithoutZnode(t *testing.T) {
	s := newSimulation(t, defaultConfig, 1)
	s.deleteZnode(znode.ProducerIDBlockPath)

	response := s.allocateProducerIDs()

	wantEqual(t, "error", response.Error, model.ErrUnknownServerError)
}
