package rules

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

var replicaCountsDifferRule = Rule{
	Kind:        ReplicaCountsDiffer,
	Severity:    finding.SeverityInfo,
	Needs:       state.ZooKeeperMode,
	Description: "a topic's partitions have different numbers of replicas",
	Summary:     "%d topics have partitions with different numbers of replicas",
	CheckTopic:  findReplicaCountsDiffer,
	Remedies:    []Proposer{perFinding((*remedyPlanner).equalizeReplicaCounts)},
}

// findReplicaCountsDiffer reports a topic whose partitions have different numbers of replicas. The
// intended number is unknown, so the finding lists the partitions that differ from the most common one:
//
//	t-1, t-4 have 2 replicas while the other partitions in t have 3: the cause may be ...
func findReplicaCountsDiffer(pass *checkPass, t *model.Topic) {
	counts := replicaCountsOf(t)
	if counts == nil {
		return
	}
	if pass.view.IsQueued(t.Name) {
		return // the topic is about to be deleted
	}

	usual := counts.mostCommon()
	f := finding.Finding{Topic: t.Name, Reported: reportedPartitions(counts.partitionsExcept(usual))}
	f.Headline = fmt.Sprintf("%s while the other partitions in %s have %d", counts.describeExcept(usual), t.Name, usual)

	// Pasted kafka-topics output without topic IDs may come from a release before Kafka 2.4, which
	// doesn't show that a reassignment is running.
	if pass.isPastedOutput() && t.ID.IsZero() {
		f.Text = f.Headline + ": the cause may be a running or abandoned reassignment or an unfinished replication factor change"
	} else {
		f.Text = f.Headline + ": the cause may be an abandoned reassignment or an unfinished replication factor change"
	}
	pass.report(f)
}

// replicaCounts groups a topic's partitions by their number of replicas.
type replicaCounts map[int][]model.TopicPartition

// replicaCountsOf returns the groups of t's partitions, or nil if all have the same number of replicas.
// A partition that is being reassigned counts with its target replicas.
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
// A plan to drop a replica must use this rather than knownCluster.usualReplicaCounts, which is only a
// lower bound.
func (c replicaCounts) mostCommon() int {
	var usual, largestGroup int
	for _, count := range sortedKeys(c) {
		if len(c[count]) >= largestGroup {
			usual = count
			largestGroup = len(c[count])
		}
	}
	return usual
}

// partitionsExcept returns the partitions that don't have the usual number of replicas, in order.
func (c replicaCounts) partitionsExcept(usual int) []model.TopicPartition {
	var unusual []model.TopicPartition
	for count, partitions := range c {
		if count != usual {
			unusual = append(unusual, partitions...)
		}
	}
	slices.SortFunc(unusual, model.TopicPartition.Compare)
	return unusual
}

// describeExcept describes the partitions that don't have the usual number of replicas, as in
// "t-0 has 1 replica, t-1, t-4 have 2 replicas".
func (c replicaCounts) describeExcept(usual int) string {
	var clauses []string
	for _, count := range sortedKeys(c) {
		if count == usual {
			continue
		}
		names := text.FirstOf(c[count], maxItemsShown, ", ")
		replicas := text.Plural(count, "replica")
		clauses = append(clauses, text.Pluralf(len(c[count]), "%s has %s", "%s have %s", names, replicas))
	}
	return strings.Join(clauses, ", ")
}
