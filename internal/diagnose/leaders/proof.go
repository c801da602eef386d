package leaders

import (
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
)

// Nothing shows that the controller can't reach a broker until that broker is given something. The old leader steps
// down all the same, so the partition stops. A new leader therefore proves itself on one partition before it gets more.

// SplitOffProofs returns one change for each broker that is to take several partitions from working leaders, and then
// the other changes. It chooses an internal topic only if the broker gets no other. Both lists keep their order.
func (c Cluster) SplitOffProofs(changes []command.LeaderChange) (proofs, rest []command.LeaderChange) {
	handovers := map[int32]int{} // by new leader
	chosen := map[int32]model.TopicPartition{}
	for i := range changes {
		change := &changes[i]
		if !c.replacesWorkingLeader(change) {
			continue
		}

		id := change.Leader
		handovers[id]++
		sparesInternalTopic := model.IsInternalTopic(chosen[id].Topic) && !model.IsInternalTopic(change.Topic)
		if handovers[id] == 1 || sparesInternalTopic {
			chosen[id] = change.TopicPartition
		}
	}

	rest = slices.Grow(rest, len(changes))
	for _, change := range changes {
		if handovers[change.Leader] > 1 && chosen[change.Leader] == change.TopicPartition {
			proofs = append(proofs, change)
		} else {
			rest = append(rest, change)
		}
	}
	return proofs, rest
}

// replacesWorkingLeader reports whether change takes a partition from a leader that may be serving it. That includes a
// silent broker, which may only be out of kstate's reach, and one that runs without ZooKeeper.
func (c Cluster) replacesWorkingLeader(change *command.LeaderChange) bool {
	if change.Election == noElection || !change.Moves() || change.OldLeader == model.NoLeader {
		return false
	}
	if c.View.IsLiveOrShuttingDown(change.OldLeader) {
		return true
	}
	return c.Asked != nil && c.Asked.Condition(change.OldLeader) == state.BrokerCutOffFromZooKeeper
}
