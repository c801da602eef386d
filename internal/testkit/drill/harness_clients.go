package drill

import (
	"maps"
	"slices"
	"sync"

	"kstate/model"
)

// This file acts as the cluster's producers. Whether their writes succeed is the ground truth for
// kstate's diagnosis.

// A writeOutcome is the result of writing to a partition. It is a bit set, because brokers can
// disagree about the leader, so that one producer succeeds while another fails.
type writeOutcome uint8

const (
	accepted writeOutcome = 1 << iota
	rejected
)

func (o writeOutcome) String() string {
	switch o {
	case accepted:
		return "accepted"
	case rejected:
		return "rejected"
	default:
		return "partly accepted"
	}
}

type writeOutcomes map[model.TopicPartition]writeOutcome

// partitionsWith returns the partitions that had exactly the given outcome, in sorted order.
func (w writeOutcomes) partitionsWith(outcome writeOutcome) []model.TopicPartition {
	return slices.DeleteFunc(sortedPartitions(w), func(tp model.TopicPartition) bool { return w[tp] != outcome })
}

func (w writeOutcomes) allAccepted() bool { return len(w.partitionsWith(accepted)) == len(w) }

// write sends one record to a leader and reports whether it was acknowledged. It is safe for
// concurrent use, and leaves it to the caller to add the record to h.acked.
func (h *harness) write(leader int32, tp model.TopicPartition, bytes int) (written record, acked bool) {
	if !h.isResponsive(leader) {
		return record{}, false
	}
	written, err := h.cluster.write(leader, tp, bytes)
	return written, err == nil
}

// writeAll writes a record to each partition. If the brokers disagree about a partition's leader, it
// writes to each of those leaders, as producers that use different brokers for metadata would.
func (h *harness) writeAll(state zkState) writeOutcomes {
	const recordBytes = 100
	responses := h.queryBrokers(state)

	outcomes := writeOutcomes{}
	var mu sync.Mutex // guards outcomes and h.acked
	var producers sync.WaitGroup
	for tp := range state.partitions {
		for leader := range advertisedLeaders(tp, responses) {
			producers.Go(func() {
				written, acked := h.write(leader, tp, recordBytes)

				mu.Lock()
				defer mu.Unlock()
				if acked {
					h.acked.add(written)
					outcomes[tp] |= accepted
				} else {
					outcomes[tp] |= rejected
				}
			})
		}
	}
	producers.Wait()
	return outcomes
}

// advertisedLeaders returns the leaders that the brokers report for a partition. It includes noBroker
// if a broker doesn't know the partition, or if no broker responded.
func advertisedLeaders(tp model.TopicPartition, responses []brokerMetadata) set[int32] {
	leaders := set[int32]{}
	for _, metadata := range responses {
		if p, known := metadata.partitions[tp]; known {
			leaders.add(p.leader)
		} else {
			leaders.add(noBroker)
		}
	}
	if len(responses) == 0 {
		leaders.add(noBroker)
	}
	return leaders
}

// ackedOnDisks returns the acknowledged records of a partition that any of the given brokers stores.
func (h *harness) ackedOnDisks(tp model.TopicPartition, brokers ...int32) set[record] {
	records := set[record]{}
	for _, id := range brokers {
		maps.Copy(records, h.cluster.storedRecords(id, tp))
	}
	maps.DeleteFunc(records, func(rec record, _ bool) bool { return !h.acked[rec] })
	return records
}

// ackedOnAnyDisk returns the acknowledged records of the existing partitions that some broker stores.
func (h *harness) ackedOnAnyDisk() set[record] {
	records := set[record]{}
	for tp := range h.readState().partitions {
		maps.Copy(records, h.ackedOnDisks(tp, h.brokers...))
	}
	return records
}
