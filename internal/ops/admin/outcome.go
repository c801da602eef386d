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

// replicaTally counts replicas, and knows their brokers.
type replicaTally struct {
	count   int
	brokers map[int32]bool
}

func (t *replicaTally) add(ids []int32) {
	if t.brokers == nil {
		t.brokers = map[int32]bool{}
	}
	t.count += len(ids)
	for _, id := range ids {
		t.brokers[id] = true
	}
}

// text is as in: 3 replicas on brokers 1 and 2.
func (t *replicaTally) text(preposition string) string {
	if t.count == 0 {
		return "no replica"
	}
	return fmt.Sprintf("%s %s %s", model.Plural(t.count, "replica"), preposition, state.NameFirstBrokers(slices.Sorted(maps.Keys(t.brokers)), brokersNamed))
}

// withReplicas is as in: 2 partitions with 4 replicas on brokers 1, 2 and 3.
func withReplicas(partitions []model.PartitionAssignment) string {
	var replicas replicaTally
	for i := range partitions {
		replicas.add(partitions[i].Replicas)
	}
	return model.Plural(len(partitions), "partition") + " with " + replicas.text("on")
}

// moveTally sums up the moves of a plan.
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
	return fmt.Sprintf("In %s, this copies %s, and removes %s.", model.Plural(t.partitions, "partition"), t.copied.text("to"), t.removed.text("from"))
}
