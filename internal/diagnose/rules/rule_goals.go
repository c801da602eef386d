package rules

import (
	"kstate/model"
	"kstate/model/finding"
)

// This file has the Rule.IsFixed functions that several rules share. Each is given a finding and the
// cluster after a simulated remedy, and reports whether the remedy has resolved the finding.

// A fixedPartitionTest reports whether an online partition is in the state that a remedy should reach.
type fixedPartitionTest func(after *knownCluster, tp model.TopicPartition, p *model.Partition) bool

// fixedWhenOnline returns a Rule.IsFixed that requires the finding's partition to be online and to pass
// extraTest, which may be nil.
func fixedWhenOnline(extraTest fixedPartitionTest) func(*knownCluster, *finding.Finding) bool {
	return func(after *knownCluster, f *finding.Finding) bool {
		tp := partitionOf(f)
		p := after.view.Partition(tp)
		if p == nil || p.Assignment == nil {
			return false // the partition is gone, which is no fix
		}
		if p.Leadership == nil || p.State != model.OnlinePartition {
			return false
		}
		return extraTest == nil || extraTest(after, tp, p)
	}
}

// fixedWhenZnodeGone is a Rule.IsFixed that requires the finding's znode to have been deleted.
func fixedWhenZnodeGone(after *knownCluster, f *finding.Finding) bool {
	return !after.lookupZnode(f.Path).Exists
}

// isDeletionResolved is a Rule.IsFixed that reports whether f's topic is gone. For an internal topic, it
// instead reports whether the topic still exists and is no longer marked for deletion.
func isDeletionResolved(after *knownCluster, f *finding.Finding) bool {
	if model.IsInternalTopic(f.Topic) {
		return after.view.KnowsTopic(f.Topic) && !after.view.IsQueued(f.Topic)
	}
	return !after.view.KnowsTopic(f.Topic)
}
