package state

import "kstate/model"

// replicaProblems is an immutable index of the problems that broker responses reveal about individual
// partitions and replicas.
type replicaProblems struct {
	// partitions is the set of partitions with a dispute, a stall or an unserved log.
	partitions map[model.TopicPartition]bool

	stalled  map[model.Replica]Observed // followers that hold back the high watermark
	disputed map[model.TopicPartition]Observed
	diverged map[model.TopicPartition][]Divergence
}

func indexReplicaProblems(a BrokerAnswers) replicaProblems {
	if !a.Asked() {
		return replicaProblems{}
	}
	index := replicaProblems{
		partitions: map[model.TopicPartition]bool{},
		stalled:    map[model.Replica]Observed{},
		disputed:   map[model.TopicPartition]Observed{},
		diverged:   map[model.TopicPartition][]Divergence{},
	}

	for _, divergence := range a.Symptoms.Divergences {
		tp := divergence.TopicPartition()
		index.diverged[tp] = append(index.diverged[tp], divergence)
	}
	for _, dispute := range a.Disputes {
		tp := dispute.TopicPartition()
		index.partitions[tp] = true
		index.disputed[tp] = dispute.Observed
	}

	for _, b := range a.Brokers {
		for _, stall := range b.Stalls {
			tp := stall.TopicPartition()
			index.partitions[tp] = true
			for _, id := range stall.Followers {
				index.stalled[model.Replica{TopicPartition: tp, Broker: id}] = stall.Observed
			}
		}
		for topic, logs := range b.Logs {
			for _, log := range logs {
				if log.Unserved {
					index.partitions[model.TP(topic, log.Partition)] = true
				}
			}
		}
	}
	return index
}
