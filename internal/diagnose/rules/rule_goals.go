package rules

import (
	"kstate/model"
	"kstate/model/finding"
)

// A Rule.IsFixed tells whether a simulated remedy has resolved a finding. These goals serve several rules.

// whenOnline returns a Rule.IsFixed that requires the finding's partition to be online after a
// simulated remedy. If also is non-nil, it must return true as well.
func whenOnline(
	also func(after *knownCluster, tp model.TopicPartition, p *model.Partition) bool,
) func(*knownCluster, *finding.Finding) bool {
	return func(after *knownCluster, f *finding.Finding) bool {
		tp := partitionOf(f)
		p := after.view.Partition(tp)
		if p == nil || p.Assignment == nil || p.Leadership == nil || p.State != model.OnlinePartition {
			return false
		}
		return also == nil || also(after, tp, p)
	}
}

// znodeGone is a Rule.IsFixed that requires the finding's znode to have been deleted.
func znodeGone(after *knownCluster, f *finding.Finding) bool { return !after.lookup(f.Path).Exists }
