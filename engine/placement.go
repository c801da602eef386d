package engine

import "kstate/model"

// PlaceReplicas assigns replicas to brokers like [model.Place], but returns the same errors as
// Kafka if the arguments are invalid.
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
