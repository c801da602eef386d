package drill

import (
	"maps"
	"slices"
	"sync"

	"kstate/model"
)

// writeOutcome is how producers fare that have each asked another broker for the leader.
type writeOutcome uint8

const (
	accepted writeOutcome = 1 << iota
	rejected
	mixed = accepted | rejected
)

func (o writeOutcome) String() string {
	return map[writeOutcome]string{accepted: "taken", rejected: "refused", mixed: "taken from some"}[o]
}

type writeOutcomes map[model.TopicPartition]writeOutcome

func (w writeOutcomes) partitionsWith(are writeOutcome) []model.TopicPartition {
	return slices.DeleteFunc(sortedPartitions(w), func(tp model.TopicPartition) bool { return w[tp] != are })
}

func (w writeOutcomes) allAccepted() bool { return len(w.partitionsWith(accepted)) == len(w) }

func (w *harness) write(leader int32, tp model.TopicPartition, bytes int) (written record, acked bool) {
	if !w.isResponsive(leader) {
		return record{}, false
	}
	written, err := w.cluster.write(leader, tp, bytes)
	return written, err == nil
}

// writeAll writes to each partition, at every leader that some broker names.
func (w *harness) writeAll(t zkState) writeOutcomes {
	const bytes = 100
	result, views := writeOutcomes{}, w.queryBrokers(t)
	var mu sync.Mutex
	var producers sync.WaitGroup
	for tp := range t.partitions {
		for leader := range leadersOf(tp, views) {
			producers.Go(func() {
				written, acked := w.write(leader, tp, bytes)
				mu.Lock()
				defer mu.Unlock()
				if acked {
					w.acked.add(written)
					result[tp] |= accepted
				} else {
					result[tp] |= rejected
				}
			})
		}
	}
	producers.Wait()
	return result
}

func leadersOf(tp model.TopicPartition, views []brokerMetadata) set[int32] {
	leaders := set[int32]{}
	for _, v := range views {
		if p, known := v.partitions[tp]; known {
			leaders.add(p.leader)
		} else {
			leaders.add(noBroker)
		}
	}
	if len(views) == 0 {
		leaders.add(noBroker)
	}
	return leaders
}

// ackedOnDisks are the acknowledged records of a partition that any of these brokers has.
func (w *harness) ackedOnDisks(tp model.TopicPartition, ids ...int32) set[record] {
	records := set[record]{}
	for _, id := range ids {
		maps.Copy(records, w.cluster.storedRecords(id, tp))
	}
	maps.DeleteFunc(records, func(r record, _ bool) bool { return !w.acked[r] })
	return records
}
