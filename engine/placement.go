package engine

import (
	"encoding/binary"

	"kstate/model"
)

// PlaceReplicas is model.Place, with Kafka's errors.
func PlaceReplicas(brokers []model.Broker, n, factor, first, start, shift int) ([][]int32, error) {
	switch {
	case n <= 0:
		return nil, &kafkaFailure{model.ErrInvalidPartitions, "number of partitions must be larger than 0"}
	case factor <= 0:
		return nil, &kafkaFailure{model.ErrInvalidReplicationFactor, "replication factor must be larger than 0"}
	case factor > len(brokers):
		return nil, &kafkaFailure{model.ErrInvalidReplicationFactor, "replication factor is larger than the number of available brokers"}
	}
	if lists := model.Place(brokers, n, factor, first, start, shift); lists != nil {
		return lists, nil
	}
	return nil, &kafkaFailure{model.ErrUnknownServerError, "not all brokers have rack information for replica rack aware assignment"}
}

// drawPlaces draws two random numbers below n.
func (e *Engine) drawPlaces(topic string, n int) (start, shift int) {
	if n == 0 {
		return 0, 0
	}
	id := e.step(&model.Draw{For: "the replica placement of " + topic}).ID
	// Use the first and last bytes: in the middle of a version 4 id, some are not random.
	return int(binary.BigEndian.Uint32(id[0:4]) % uint32(n)), int(binary.BigEndian.Uint32(id[12:16]) % uint32(n))
}
