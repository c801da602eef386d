package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/znode"
)

// This file has the remedies for a controller whose work doesn't reach the brokers. One cause is its
// epoch: a broker ignores a controller whose epoch is below the highest that it has seen. That epoch
// may not appear in any znode, and no request reveals it, so kstate has to go by indirect evidence.
// Kafka: ReplicaManager.maybeUpdateMetadataCache.

// epochIsTooLow reports whether /controller_epoch is missing or is lower than the controller epoch
// in some partition's state znode.
func (rp *remedyPlanner) epochIsTooLow() bool {
	return rp.EpochMissing() || (!rp.epochUnknown() && HighestEpoch(rp.view) > rp.view.Epoch)
}

// epochWasReset reports whether /controller_epoch was created after some topic's partitions znode,
// which means that it was deleted and recreated.
func (rp *remedyPlanner) epochWasReset() bool {
	if rp.facts.Snapshot == nil {
		return false
	}

	czxidOf := func(path string) int64 { return rp.facts.Snapshot.Znodes.Znode(path).Stat.Czxid }
	epochCzxid := czxidOf(znode.ControllerEpochPath)
	for t := range rp.view.Topics() {
		partitionsCzxid := czxidOf(znode.TopicPartitionsPath(t.Name))
		if partitionsCzxid > 0 && partitionsCzxid < epochCzxid {
			return true
		}
	}
	return false
}

// makeControllerHeard returns plans for a controller whose requests have no effect on any broker. They
// include raising the controller epoch by hand, because moving the controller raises it by only one.
func (rp *remedyPlanner) makeControllerHeard() []Plan {
	if rp.epochIsTooLow() {
		return []Plan{rp.raiseEpoch()}
	}

	repair := rp.reachAllBrokers()

	const unsent = "if the controller's log shows no attempt to send its requests"
	move := moveController().withCondition(unsent).withCaveat(newConnectionsCaveat).withoutSimulation()

	// Raising the epoch comes first only if there is evidence that it is the cause.
	if rp.epochWasReset() {
		raise := rp.raiseEpoch().
			withCaveat(znode.ControllerEpochPath +
				" was deleted and recreated, so the brokers may remember a higher epoch")
		return []Plan{raise, repair, move}
	}

	const ignored = "if the brokers return STALE_CONTROLLER_EPOCH, or the controller connects to them and a move didn't help"
	return []Plan{repair, move, rp.raiseEpoch().withCondition(ignored)}
}

// reachAllBrokers returns a plan that finds out why the controller's requests fail, and repairs that.
func (rp *remedyPlanner) reachAllBrokers() Plan {
	const causes = "unsent requests, brokers that remember a higher controller epoch, or else " + connectionFaults
	find := rp.findCauseAtController(rp.firstResponder(), causes)
	words := fmt.Sprintf("if its requests fail, fix the cause so that the controller (broker %d) can reach the brokers",
		rp.controllerStatus().ID)
	ends := model.SortedUnion(rp.view.Live(), []int32{rp.controllerStatus().ID})
	return sequence(find, repairNetwork(words, ends...))
}

// forgetEarlierDeletion proposes moving the controller when no broker knows about a topic. Before
// Kafka 2.7, the controller keeps a topic name queued for deletion even after the topic and its
// deletion request are removed by hand. Kafka: KafkaController.processTopicChange.
func (rp *remedyPlanner) forgetEarlierDeletion(topic string) []Plan {
	if !rp.releases().Lacks(model.IBP_2_7_IV0) || rp.epochIsTooLow() {
		return nil
	}

	move := moveController().
		withCondition("if an earlier " + topic + " was removed by hand during its deletion").
		withCaveat("before Kafka 2.7, the controller keeps the name queued, hides the new topic, and can delete it unasked")
	return []Plan{move.withoutSimulation()}
}
