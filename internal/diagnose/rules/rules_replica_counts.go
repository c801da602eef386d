package rules

import (
	"math"
	"slices"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// replicaCounts groups a topic's partitions by their number of replicas.
type replicaCounts map[int][]model.TopicPartition

// replicaCountsOf groups t's partitions by their number of replicas. It returns nil if they all
// have the same number.
func replicaCountsOf(t *model.Topic) replicaCounts {
	// Most topics are uniform, so check for that before allocating anything.
	fewest := math.MaxInt
	most := 0
	for _, p := range t.Partitions() {
		count := len(p.Assignment.Target())
		fewest = min(fewest, count)
		most = max(most, count)
	}
	if fewest >= most {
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
// A plan to drop a replica must use this rather than usualReplicas, which is only a lower bound.
func (c replicaCounts) mostCommon() (usual int) {
	for _, count := range sortedKeys(c) {
		if len(c[count]) >= len(c[usual]) {
			usual = count
		}
	}
	return usual
}

// findReplicaCountsDiffer reports a topic whose partitions have different numbers of replicas. The
// intended number is unknown, so the finding lists the partitions that differ from the most common one.
func findReplicaCountsDiffer(pass *checkPass, t *model.Topic) {
	counts := replicaCountsOf(t)
	if counts == nil || pass.view.IsQueued(t.Name) {
		return
	}

	// Describe each unusual group in a clause such as "t-1, t-4 have 2 replicas".
	usual := counts.mostCommon()
	var unusual []model.TopicPartition
	var clauses []string
	for _, count := range sortedKeys(counts) {
		if count == usual {
			continue
		}
		partitions := counts[count]
		unusual = append(unusual, partitions...)

		names := text.FirstOf(partitions, maxItemsShown, ", ")
		verb := singularOrPlural(partitions, " has ", " have ")
		clauses = append(clauses, names+verb+text.Plural(count, "replica"))
	}
	slices.SortFunc(unusual, model.TopicPartition.Compare)

	// Pasted kafka-topics output without topic IDs may come from a release before Kafka 2.4, which
	// doesn't show that a reassignment is running.
	reassignment := "an abandoned reassignment"
	if pass.isPastedOutput() && t.ID.IsZero() {
		reassignment = "a running or abandoned reassignment"
	}

	subject := finding.Finding{Topic: t.Name, Reported: reportedPartitions(unusual)}
	f := pass.reportf(subject, "%s while the other partitions in %s have %d", strings.Join(clauses, ", "), t.Name, usual)
	appendDetails(f, ": the cause may be %s or an unfinished replication factor change", reassignment)
}
