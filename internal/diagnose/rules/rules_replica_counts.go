package rules

import (
	"math"
	"slices"
	"strings"

	"kstate/model"
)

// replicaCounts has the partitions of a topic by their number of replicas.
type replicaCounts map[int][]model.TopicPartition

// replicaCountsOf returns nil if all partitions have the same number.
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

// mostCommon takes the higher number at a tie. Advice to drop a replica cannot rest on usualReplicas, which is only a
// lower bound.
func (c replicaCounts) mostCommon() (usual int) {
	for _, count := range sorted(c) {
		if len(c[count]) >= len(c[usual]) {
			usual = count
		}
	}
	return usual
}

// checkReplicaCounts names the minority. Which number was meant is not known.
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
