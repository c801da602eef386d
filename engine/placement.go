package engine

import "kstate/model"

// PlaceReplicas returns the replica lists of count consecutive partitions, numbered from
// firstPartition. It assigns brokers like [model.Place], but returns the same errors as Kafka if
// the arguments are invalid.
//
// startIndex is the leaders' offset in the broker list, and replicaShift is the followers' offset
// from their leader.
func PlaceReplicas(
	brokers []model.Broker, count, replicationFactor, firstPartition, startIndex, replicaShift int,
) ([][]int32, error) {
	switch {
	case count <= 0:
		return nil, &kafkaFailure{model.ErrInvalidPartitions, "number of partitions must be larger than 0"}
	case replicationFactor <= 0:
		return nil, &kafkaFailure{model.ErrInvalidReplicationFactor, "replication factor must be larger than 0"}
	case replicationFactor > len(brokers):
		const why = "replication factor is larger than the number of available brokers"
		return nil, &kafkaFailure{model.ErrInvalidReplicationFactor, why}
	}

	replicaLists := model.Place(brokers, count, replicationFactor, firstPartition, startIndex, replicaShift)
	if replicaLists == nil {
		// The replication factor is valid, so the only remaining cause is a missing rack.
		const why = "not all brokers have rack information for replica rack aware assignment"
		return nil, &kafkaFailure{model.ErrUnknownServerError, why}
	}
	return replicaLists, nil
}
