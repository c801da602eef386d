package admin

import (
	"maps"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
	"kstate/model/finding"
)

// lastCopies maps partitions to the brokers that may have their only records. A topic deletion that stops halfway
// can empty the in-sync replicas, so that only a replica outside the ISR still has them.
type lastCopies map[model.TopicPartition][]int32

// filter returns the copies for which keep is true. It omits the partitions that have none.
func (c lastCopies) filter(keep func(tp model.TopicPartition, broker int32) bool) lastCopies {
	kept := lastCopies{}
	for tp, brokers := range c {
		for _, broker := range brokers {
			if keep(tp, broker) {
				kept[tp] = append(kept[tp], broker)
			}
		}
	}
	return kept
}

// partitions returns the partitions, sorted.
func (c lastCopies) partitions() []model.TopicPartition {
	return slices.SortedFunc(maps.Keys(c), model.TopicPartition.Compare)
}

// brokers returns the brokers, sorted and without duplicates.
func (c lastCopies) brokers() []int32 {
	brokers := slices.Concat(slices.Collect(maps.Values(c))...)
	slices.Sort(brokers)
	return slices.Compact(brokers)
}

// lastCopiesIn returns the last copies that an audit warns of after an unfinished deletion.
func lastCopiesIn(s decodedSnapshot) lastCopies {
	copies := lastCopies{}

	// First, the partitions that a deletion may have emptied under an earlier controller. Only those that
	// the audit reports count, because it knows which replicas have since truncated their logs.
	if suspected := state.ForgottenDeletions(s.snap, s.cluster); suspected != nil {
		findings := rules.OfCluster(s.cluster).WithFacts(rules.Facts{Snapshot: s.snap}).Findings()
		reported := partitionsWithUnfinishedDeletion(findings)
		for _, loss := range suspected {
			if reported[loss.TopicPartition.String()] {
				copies[loss.TopicPartition] = loss.Holders
			}
		}
	}

	// Second, the offline partitions of topics that may be half deleted. The replica that a deletion
	// leaves in the ISR has usually deleted its log. Any other may have kept it.
	for _, topic := range state.DoubtfulOutages(s.snap, s.cluster) {
		for n, p := range s.cluster.View().Topic(topic).Partitions() {
			if p.Assignment != nil && !p.IsOnline() {
				tp := model.TP(topic, n)
				copies[tp] = s.cluster.MayHaveKeptRecords(tp)
			}
		}
	}
	return copies
}

// partitionsWithUnfinishedDeletion returns a set of partition names, such as "orders-0".
func partitionsWithUnfinishedDeletion(findings []finding.Finding) map[string]bool {
	partitions := map[string]bool{}
	for i := range findings {
		if findings[i].Kind == rules.UnfinishedDeletion {
			partitions[findings[i].Partition] = true
		}
	}
	return partitions
}
