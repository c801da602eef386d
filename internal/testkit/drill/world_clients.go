package drill

import (
	"maps"
	"slices"
	"sync"

	"kstate/model"
)

// outcome is how producers fare that have each asked another broker for the leader.
type outcome uint8

const (
	taken outcome = 1 << iota
	refused
	mixed = taken | refused
)

func (o outcome) String() string {
	return map[outcome]string{taken: "taken", refused: "refused", mixed: "taken from some"}[o]
}

type writes map[model.TopicPartition]outcome

func (w writes) that(are outcome) []model.TopicPartition {
	return slices.DeleteFunc(inOrder(w), func(tp model.TopicPartition) bool { return w[tp] != are })
}

func (w writes) allTaken() bool { return len(w.that(taken)) == len(w) }

func (w *harness) write(leader int32, tp model.TopicPartition, bytes int) (written record, acked bool) {
	if !w.isResponsive(leader) {
		return record{}, false
	}
	written, err := w.cluster.write(leader, tp, bytes)
	return written, err == nil
}

// writeAll writes to each partition, at every leader that some broker names.
func (w *harness) writeAll(t tree) writes {
	const bytes = 100
	result, views := writes{}, w.queryBrokers(t)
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
					result[tp] |= taken
				} else {
					result[tp] |= refused
				}
			})
		}
	}
	producers.Wait()
	return result
}

func leadersOf(tp model.TopicPartition, views []view) set[int32] {
	leaders := set[int32]{}
	for _, v := range views {
		if p, known := v.partitions[tp]; known {
			leaders.add(p.leader)
		} else {
			leaders.add(nobody)
		}
	}
	if len(views) == 0 {
		leaders.add(nobody)
	}
	return leaders
}

// ackedOnDisks are the acknowledged records of a partition that any of these brokers has.
func (w *harness) ackedOnDisks(tp model.TopicPartition, ids ...int32) set[record] {
	records := set[record]{}
	for _, id := range ids {
		maps.Copy(records, w.cluster.stored(id, tp))
	}
	maps.DeleteFunc(records, func(r record, _ bool) bool { return !w.acked[r] })
	return records
}
