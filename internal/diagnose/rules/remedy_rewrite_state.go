package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// rewriteStateZnodes returns a plan in which the operator rewrites the state znodes of the given partitions,
// which must belong to one topic. It can't be simulated, because the operator has to supply the last
// leader and ISR.
func (rp *remedyPlanner) rewriteStateZnodes(partitions ...model.TopicPartition) Plan {
	topic := partitions[0].Topic
	isMissing := func(path string) bool { return len(rp.subtreePaths(path)) == 0 }

	// A state znode is /brokers/topics/T/partitions/N/state. Its parent and grandparent may be missing too.
	var createGrandparent Plan
	if path := znode.TopicPartitionsPath(topic); isMissing(path) {
		createGrandparent = createParentZnode(path)
	}
	var createParents, writeStates []Plan
	for _, tp := range partitions {
		if path := znode.TopicPartitionPath(tp); isMissing(path) {
			createParents = append(createParents, createParentZnode(path))
		}
		writeStates = append(writeStates, rp.writeLastState(tp))
	}

	// If there are many steps of a kind, series shows them as one step with the given summary.
	plan := sequence(
		createGrandparent,
		series(createParents, "create znodes for %d partitions in %s", len(createParents), topic),
		series(writeStates, "write the last leader and ISR to %d state znodes for %s, "+
			"each with a higher leader epoch than the brokers have", len(writeStates), topic),
	)
	return rp.thenMoveController(plan).
		withCaveat("its brokers may still be serving it. Get the leader and ISR from kafka-topics.sh --describe, " +
			"and the leader epoch from their state-change.log")
}

// writeLastState returns the manual step that writes tp's state znode. The step names the leader
// epoch to exceed if a live replica has reported one.
func (rp *remedyPlanner) writeLastState(tp model.TopicPartition) Plan {
	highestEpoch := int32(state.Unknown)
	for _, id := range rp.liveReplicas(tp) {
		if log, found := rp.answers().Log(id, tp); found {
			highestEpoch = max(highestEpoch, log.Epoch)
		}
	}

	path := znode.TopicPartitionStatePath(tp)
	var description string
	if highestEpoch == state.Unknown {
		description = fmt.Sprintf(
			"write its last leader and ISR to %s, with a leader epoch above the one its brokers have", path)
	} else {
		description = fmt.Sprintf(
			"write its last leader and ISR to %s, with a leader epoch above %d", path, highestEpoch)
	}
	return rp.writeZnode(description, path, nil) // with nil data, the operator supplies the value
}
