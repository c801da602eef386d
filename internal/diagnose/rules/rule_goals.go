package rules

import (
	"kstate/model"
	"kstate/model/finding"
)

// This file has the Rule.IsFixed functions that several rules share. Each is given a finding and the
// cluster after a simulated remedy, and reports whether the remedy has resolved the finding.

// A fixedPartitionTest reports whether an online partition is in the state that a remedy should reach.
type fixedPartitionTest func(after *knownCluster, tp model.TopicPartition, p *model.Partition) bool

// whenOnline returns a Rule.IsFixed that requires the finding's partition to be online and to pass
// extraTest, which may be nil.
func whenOnline(extraTest fixedPartitionTest) func(*knownCluster, *finding.Finding) bool {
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

// znodeGone is a Rule.IsFixed that requires the finding's znode to have been deleted.
func znodeGone(after *knownCluster, f *finding.Finding) bool { return !after.lookup(f.Path).Exists }

// deletionSettled is a Rule.IsFixed that reports whether f's topic is gone. For an internal topic, it
// instead reports whether the topic still exists and is no longer marked for deletion.
func deletionSettled(after *knownCluster, f *finding.Finding) bool {
	if model.IsInternalTopic(f.Topic) {
		return after.view.KnowsTopic(f.Topic) && !after.view.IsQueued(f.Topic)
	}
	return !after.view.KnowsTopic(f.Topic)
}
