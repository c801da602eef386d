package rules

import (
	"math"
	"slices"
	"strings"

	"kstate/model"
)

// replicaCounts groups a topic's partitions by their number of replicas.
type replicaCounts map[int][]model.TopicPartition

// replicaCountsOf groups t's partitions by their number of replicas. It returns nil if they all
// have the same number.
func replicaCountsOf(t *model.Topic) replicaCounts {
	low := math.MaxInt
	high := 0
	for _, p := range t.Partitions() {
		count := len(p.Assignment.Target())
		low = min(low, count)
		high = max(high, count)
	}
	if low >= high {
		return nil
	}
	counts := replicaCounts{}
	for n, p := range t.Partitions() {
		count := len(p.Assignment.Target())
		counts[count] = append(counts[count], model.TP(t.Name, n))
	}
	return counts
}

// mostCommon returns the most common number of replicas, choosing the higher number in a tie.
// Advice to drop a replica must use this rather than usualReplicas, which is only a lower bound.
func (c replicaCounts) mostCommon() (usual int) {
	for _, count := range sorted(c) {
		if len(c[count]) >= len(c[usual]) {
			usual = count
		}
	}
	return usual
}

// checkReplicaCounts reports a topic whose partitions have different numbers of replicas. The intended number
// is unknown, so the finding lists the partitions that differ from the most common one.
func checkReplicaCounts(r *finder, t *model.Topic) {
	counts := replicaCountsOf(t)
	if counts == nil || r.view.IsQueued(t.Name) {
		return
	}
	usual := counts.mostCommon()
	var unusual []model.TopicPartition
	var texts []string
	for _, count := range sorted(counts) {
		if list := counts[count]; count != usual {
			unusual = append(unusual, list...)
			texts = append(texts, model.FirstOf(list, numbersShown, ", ")+byNumber(list, " has ", " have ")+model.Plural(count, "replica"))
		}
	}
	slices.SortFunc(unusual, model.TopicPartition.Compare)
	f := r.add(model.Finding{Topic: t.Name, Reported: naming(unusual)}, "%s while the other "+
		"partitions in %s have %d", strings.Join(texts, ", "), t.Name, usual)
	move := "an abandoned reassignment"
	if r.pasted() && t.ID.IsZero() { // before Kafka 2.4, a description does not show that one runs
		move = "a running or abandoned reassignment"
	}
	detailed(f, ": the cause may be %s or an unfinished replication factor change", move)
}
