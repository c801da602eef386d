package whatif

import (
	"kstate/internal/cluster/state"
	"kstate/model"
)

// An election may lose records although its preview shows no loss: kstate may have guessed an unknown
// config wrong, or the ISR in ZooKeeper may be misleading. This file finds those risks.

// A RiskyAssumption holds an assumption made by an election preview and the partitions that will
// lose records if the assumption is wrong.
type RiskyAssumption struct {
	Assumption state.Assumption
	Lost       []model.TopicPartition
}

// RiskyAssumptions returns the assumptions about unknown configs that, if wrong, would allow an
// unclean election. It finds them by previewing the controller's automatic elections with each
// config's other possible values. It skips online partitions, because no config affects their
// elections. The elections must already have been passed to AddPendingElections.
func RiskyAssumptions(elections []Election, snap *state.Snapshot, cluster *state.Cluster) []RiskyAssumption {
	// Check only the offline partitions whose preview doesn't already show an unclean or pending election.
	var offline []model.TopicPartition
	for i := range elections {
		e := &elections[i]
		p := cluster.View().Partition(e.Partition)
		if p != nil && !p.IsOnline() && !e.Unclean && e.Pending == nil {
			offline = append(offline, e.Partition)
		}
	}
	if offline == nil {
		return nil
	}

	var risky []RiskyAssumption
	for _, alt := range state.Alternatives(snap, cluster) {
		var lost []model.TopicPartition
		for _, preview := range previewAutomatic(alt.Cluster, offline) {
			if preview.Error == model.ErrNone && preview.Verdict.Unclean {
				lost = append(lost, preview.TopicPartition)
			}
		}
		if lost != nil {
			risky = append(risky, RiskyAssumption{Assumption: alt.Assumption, Lost: lost})
		}
	}
	return risky
}

// PossibleLoss returns a function that checks whether a seemingly clean election may lose records.
// The function returns the reason, or "" if there is no risk. It lets previews, which don't
// simulate brokers, report the same risks as Difference.Losses and Difference.Guessed.
func PossibleLoss(cluster *state.Cluster) func(tp model.TopicPartition, leader int32) string {
	risks := cluster.ElectionRisks()
	return func(tp model.TopicPartition, leader int32) string {
		if condition := risks.LossIfElected(tp, leader); condition != state.NoLossCondition {
			return "records will be lost " + condition.Text(tp.Topic)
		}
		if hasLostISR(cluster, tp) {
			return "ZooKeeper no longer shows which replicas were in sync"
		}
		return ""
	}
}

// hasLostISR reports whether tp has lost its state znode and has several replicas, so that it is
// unknown which of them were in sync.
func hasLostISR(cluster *state.Cluster, tp model.TopicPartition) bool {
	return cluster.Leftover(tp) == state.LostState && len(cluster.View().Assignment(tp).Replicas) > 1
}
