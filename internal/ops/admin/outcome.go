package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// brokersNamed is how many brokers the Outcome of a plan names.
const brokersNamed = 8

// A replicaTally counts replicas in total and per broker.
type replicaTally struct {
	count   int
	brokers map[int32]int
}

func (t *replicaTally) add(ids []int32) {
	if t.brokers == nil {
		t.brokers = map[int32]int{}
	}
	t.count += len(ids)
	for _, id := range ids {
		t.brokers[id]++
	}
}

// text is as in: 3 replicas on brokers 1 and 2.
func (t *replicaTally) text(preposition string) string {
	if t.count == 0 {
		return "no replicas"
	}
	return fmt.Sprintf("%s %s %s", model.Plural(t.count, "replica"), preposition, state.NameFirstBrokers(slices.Sorted(maps.Keys(t.brokers)), brokersNamed))
}

// largestShare names the broker with the most replicas, as in: " (278 of them to broker 2)". It is empty unless that
// has more than twice the mean of the others.
func (t *replicaTally) largestShare() string {
	if len(t.brokers) < 2 {
		return ""
	}
	busiest := slices.MaxFunc(slices.Sorted(maps.Keys(t.brokers)), func(a, b int32) int { return t.brokers[a] - t.brokers[b] })
	most := t.brokers[busiest]
	if most*(len(t.brokers)-1) <= 2*(t.count-most) {
		return ""
	}
	return fmt.Sprintf(" (%d of them to broker %d)", most, busiest)
}

// withReplicas is as in: 2 partitions with 4 replicas on brokers 1, 2 and 3.
func withReplicas(partitions []model.PartitionAssignment) string {
	var replicas replicaTally
	for i := range partitions {
		replicas.add(partitions[i].Replicas)
	}
	return model.Plural(len(partitions), "partition") + " with " + replicas.text("on")
}

// A moveTally counts the partitions that a plan reassigns and the replicas that it adds and removes.
type moveTally struct {
	partitions      int
	copied, removed replicaTally
}

func (t *moveTally) add(now model.ReplicaAssignment, to []int32) {
	if !slices.Equal(now.Replicas, to) || now.IsBeingReassigned() {
		t.partitions++
	}
	t.copied.add(model.Without(to, now.Origin()))
	t.removed.add(model.Without(now.Replicas, to))
}

func (t *moveTally) String() string {
	copied := t.copied.text("to") + t.copied.largestShare()
	return fmt.Sprintf("Reassigning %s will copy %s and remove %s.", model.Plural(t.partitions, "partition"), copied, t.removed.text("from"))
}
