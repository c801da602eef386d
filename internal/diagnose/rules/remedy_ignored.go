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

// ignoredControllerRemedies returns plans for a controller whose requests have no effect on any broker. They
// cover three causes: its connections fail, it sends nothing, or its epoch is too low. The epoch has to
// be raised by hand, because moving the controller raises it by only one.
func (rp *remedyPlanner) ignoredControllerRemedies() []Plan {
	if rp.controllerEpochIsTooLow() {
		return []Plan{rp.raiseEpoch()}
	}

	repair := rp.repairControllerConnections()
	move := moveController().
		withCondition("if the controller's log shows no attempt to send its requests").
		withCaveat(newConnectionsCaveat).
		withoutSimulation()

	// Raising the epoch comes first only if there is evidence that it is the cause.
	if rp.controllerEpochWasReset() {
		raise := rp.raiseEpoch().withCaveat(
			znode.ControllerEpochPath + " was deleted and recreated, so the brokers may remember a higher epoch")
		return []Plan{raise, repair, move}
	}
	raise := rp.raiseEpoch().withCondition(
		"if the brokers return STALE_CONTROLLER_EPOCH, or the controller connects to them and a move didn't help")
	return []Plan{repair, move, raise}
}

// repairControllerConnections returns a plan that finds out why the controller's requests fail, and repairs that.
func (rp *remedyPlanner) repairControllerConnections() Plan {
	const causes = "unsent requests, brokers that remember a higher controller epoch, or else " + connectionFaults
	receiver := rp.firstResponder() // its log files are used if the controller has none to read
	diagnose := rp.findCauseAtController(receiver, causes)

	controller := rp.controllerStatus().ID
	description := fmt.Sprintf(
		"if its requests fail, fix the cause so that the controller (broker %d) can reach the brokers", controller)
	brokers := model.SortedUnion(rp.view.Live(), []int32{controller})
	return sequence(diagnose, repairNetwork(description, brokers...))
}

// forgetEarlierDeletion proposes moving the controller when no broker knows about a topic. Before
// Kafka 2.7, the controller keeps a topic name queued for deletion even after the topic and its
// deletion request are removed by hand. Kafka: KafkaController.processTopicChange.
func (rp *remedyPlanner) forgetEarlierDeletion(topic string) []Plan {
	isKnownToPredate27 := rp.releases().Lacks(model.IBP_2_7_IV0)
	if !isKnownToPredate27 || rp.controllerEpochIsTooLow() {
		return nil
	}

	move := moveController().
		withCondition(fmt.Sprintf("if an earlier %s was removed by hand during its deletion", topic)).
		withCaveat("before Kafka 2.7, the controller keeps the name queued, hides the new topic, and can delete it unasked")
	return []Plan{move.withoutSimulation()}
}

// controllerEpochIsTooLow reports whether /controller_epoch is missing or is lower than the
// controller epoch in some partition's state znode.
func (rp *remedyPlanner) controllerEpochIsTooLow() bool {
	if rp.EpochMissing() {
		return true
	}
	return !rp.epochUnknown() && rp.view.Epoch < HighestStateEpoch(rp.view)
}

// controllerEpochWasReset reports whether /controller_epoch was created after some topic's
// partitions znode, which means that it was deleted and recreated.
func (rp *remedyPlanner) controllerEpochWasReset() bool {
	if rp.facts.Snapshot == nil {
		return false
	}

	// A czxid identifies the transaction that created a znode. It is 0 if the znode or its stat is missing.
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
