package worldtest

import "kstate/model"

// Obey is a world.Options.Respond function that makes every broker request succeed.
func Obey(_ int32, r model.ControlRequest) (out model.ControlResponse, ok bool) {
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		for _, e := range r.Entries {
			out.Partitions = append(out.Partitions, model.PartitionError{TopicPartition: e.TopicPartition})
		}
	case *model.StopReplicaRequest:
		for _, e := range r.Entries {
			out.Partitions = append(out.Partitions, model.PartitionError{TopicPartition: e.TopicPartition})
		}
	}
	return out, true
}
