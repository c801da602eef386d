package admin

import (
	"fmt"
	"maps"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file counts the replicas that a plan affects, for the one-sentence summary in Plan.Outcome.

// maxBrokersNamed is how many brokers a summary lists before it counts the rest.
const maxBrokersNamed = 8

// A replicaTally counts replicas in total and per broker.
type replicaTally struct {
	total    int
	byBroker map[int32]int
}

// add counts one replica on each of the given brokers.
func (t *replicaTally) add(ids []int32) {
	if t.byBroker == nil {
		t.byBroker = map[int32]int{}
	}
	t.total += len(ids)
	for _, id := range ids {
		t.byBroker[id]++
	}
}

// replicas returns the total, as in "3 replicas".
func (t *replicaTally) replicas() string { return text.Plural(t.total, "replica") }

// brokers names the brokers that have the replicas, as in "brokers 1 and 2".
func (t *replicaTally) brokers() string {
	return model.NameFirstBrokers(slices.Sorted(maps.Keys(t.byBroker)), maxBrokersNamed)
}

// largestShare returns a remark such as " (278 of them to broker 2)" if one broker has more than twice
// the mean of the others. Otherwise it returns "".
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
	var tally replicaTally
	for i := range partitions {
		tally.add(partitions[i].Replicas)
	}

	count := text.Plural(len(partitions), "partition")
	if tally.total == 0 {
		return count + " with no replicas"
	}
	return fmt.Sprintf("%s with %s on %s", count, tally.replicas(), tally.brokers())
}

// A moveTally counts the partitions that a plan reassigns and the replicas that it adds and removes.
type moveTally struct {
	partitions      int
	copied, removed replicaTally
}

// add counts the reassignment of one partition to the target replicas.
func (t *moveTally) add(current model.ReplicaAssignment, target []int32) {
	if !slices.Equal(current.Replicas, target) || current.IsBeingReassigned() {
		t.partitions++
	}

	// Origin omits the replicas that a running reassignment is adding, so these still count as copies.
	t.copied.add(model.Without(target, current.Origin()))
	t.removed.add(model.Without(current.Replicas, target))
}

// String returns a sentence such as:
//
//	Reassigning 2 partitions will copy 2 replicas to broker 4 and remove 2 replicas from brokers 1 and 2.
func (t *moveTally) String() string {
	copied := "no replicas"
	if t.copied.total > 0 {
		copied = fmt.Sprintf("%s to %s", t.copied.replicas(), t.copied.brokers()) + t.copied.largestShare()
	}
	removed := "no replicas"
	if t.removed.total > 0 {
		removed = fmt.Sprintf("%s from %s", t.removed.replicas(), t.removed.brokers())
	}
	return fmt.Sprintf("Reassigning %s will copy %s and remove %s.",
		text.Plural(t.partitions, "partition"), copied, removed)
}
