package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// The tallies in this file summarize a plan's replicas for the sentence in Plan.Outcome.

// brokersNamed is how many brokers the Outcome of a plan names.
const brokersNamed = 8

// A replicaTally counts replicas in total and per broker.
type replicaTally struct {
	total    int
	byBroker map[int32]int
}

func (t *replicaTally) add(ids []int32) {
	if t.byBroker == nil {
		t.byBroker = map[int32]int{}
	}
	t.total += len(ids)
	for _, id := range ids {
		t.byBroker[id]++
	}
}

// text returns a phrase such as "3 replicas on brokers 1 and 2", where the preposition is "on".
func (t *replicaTally) text(preposition string) string {
	if t.total == 0 {
		return "no replicas"
	}
	brokers := model.NameFirstBrokers(slices.Sorted(maps.Keys(t.byBroker)), brokersNamed)
	return fmt.Sprintf("%s %s %s", text.Plural(t.total, "replica"), preposition, brokers)
}

// largestShare names the broker with the most replicas, as in " (278 of them to broker 2)". It
// returns "" unless that broker has more than twice the mean of the others.
func (t *replicaTally) largestShare() string {
	if len(t.byBroker) < 2 {
		return ""
	}
	ids := slices.Sorted(maps.Keys(t.byBroker))
	busiest := slices.MaxFunc(ids, func(a, b int32) int { return t.byBroker[a] - t.byBroker[b] })
	most := t.byBroker[busiest]

	// The mean is otherReplicas/otherBrokers. Multiplying instead avoids rounding.
	otherBrokers := len(t.byBroker) - 1
	otherReplicas := t.total - most
	if most*otherBrokers <= 2*otherReplicas {
		return ""
	}
	return fmt.Sprintf(" (%d of them to broker %d)", most, busiest)
}

// describePartitions returns a phrase such as "2 partitions with 4 replicas on brokers 1, 2 and 3".
func describePartitions(partitions []znode.PartitionAssignment) string {
	var replicas replicaTally
	for i := range partitions {
		replicas.add(partitions[i].Replicas)
	}
	return text.Plural(len(partitions), "partition") + " with " + replicas.text("on")
}

// A moveTally counts the partitions that a plan reassigns and the replicas that it adds and removes.
type moveTally struct {
	partitions      int
	copied, removed replicaTally
}

// add counts the reassignment of one partition. If it replaces a running reassignment, the replicas
// that the running one is adding still count as copies.
func (t *moveTally) add(current model.ReplicaAssignment, target []int32) {
	if !slices.Equal(current.Replicas, target) || current.IsBeingReassigned() {
		t.partitions++
	}
	t.copied.add(model.Without(target, current.Origin()))
	t.removed.add(model.Without(current.Replicas, target))
}

func (t *moveTally) String() string {
	copied := t.copied.text("to") + t.copied.largestShare()
	removed := t.removed.text("from")
	return fmt.Sprintf("Reassigning %s will copy %s and remove %s.",
		text.Plural(t.partitions, "partition"), copied, removed)
}
