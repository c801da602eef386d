package whatif

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A Loss describes the records that a partition loses when its new leader doesn't have them.
//
// A loss is definite if the simulated logs show it, as after an unclean election. It is conditional
// if the election looks clean but is safe only under an assumption that ZooKeeper can't confirm,
// such as that an interrupted topic deletion hasn't already emptied the new leader's log.
type Loss struct {
	model.TopicPartition
	All bool    // the new leader has no records at all
	On  []int32 // the brokers that had the lost records, or may have

	// AtLeast is how many more records the longest known log had than the leader's. It is 0 if the
	// offsets are unknown.
	AtLeast int64

	If state.LossCondition // state.NoLossCondition if the loss is definite
}

// IsCertain reports whether the loss is definite rather than conditional.
func (l Loss) IsCertain() bool { return l.If == state.NoLossCondition }

// Condition returns an "if" clause, with a leading space, that says when the losses will occur. It
// returns "" if losses is empty or any loss is definite.
func Condition(losses []Loss) string {
	if len(losses) == 0 || slices.ContainsFunc(losses, Loss.IsCertain) {
		return ""
	}

	var possible state.PossibleLosses
	for _, l := range losses {
		possible.Add(l.If, l.Topic)
	}
	return " " + possible.Text()
}

// QueryCouldSettle reports whether querying the brokers could confirm or rule out any of the
// conditional losses. It returns false if the brokers have already been queried.
func QueryCouldSettle(losses []Loss, cluster *state.Cluster) bool {
	dependsOnLiveBrokers := func(l Loss) bool { return l.If == state.IfRequestRemoved || l.If == state.IfRecreated }
	return !cluster.BrokerAnswers().Informative() && slices.ContainsFunc(losses, dependsOnLiveBrokers)
}

// partitionsOf returns the distinct partitions of losses, in order of first appearance.
func partitionsOf(losses []Loss) (partitions []model.TopicPartition) {
	seen := map[model.TopicPartition]bool{}
	for i := range losses {
		tp := losses[i].TopicPartition
		if !seen[tp] {
			seen[tp] = true
			partitions = append(partitions, tp)
		}
	}
	return partitions
}
