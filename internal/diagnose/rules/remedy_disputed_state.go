package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// This file has the remedies for a dispute: a partition whose state znode differs from the metadata
// of every broker. Either somebody has edited the znode, or the controller reaches no broker.
// Throughout, "stored" is the state in ZooKeeper and "reported" is the state on the brokers.

// disputedStateRemedies returns the plans for a partition on which the brokers disagree with ZooKeeper.
func (rp *remedyPlanner) disputedStateRemedies(tp model.TopicPartition, p *model.Partition) []Plan {
	reported := rp.disputeOf(tp)
	switch {
	case rp.mayBePausedInDeletion(reported):
		return rp.pausedDeletionRemedies(tp.Topic)

	case rp.mayBeAwaitingUpdate(reported):
		// The state znode is so recent that the brokers may not have applied it yet.
		return []Plan{waitForBusyBrokers()}

	case reported.Missing:
		// No broker knows the partition.
		return append(rp.forgetEarlierDeletion(tp.Topic), rp.ignoredControllerRemedies()...)

	case rp.brokersAreBehindZnode(reported) && rp.statePredatesController(tp):
		// This controller sent the state when it took over, so another one would fare no better.
		return rp.ignoredControllerRemedies()

	default:
		return rp.resendStateRemedies(p.Leadership, reported)
	}
}

// pausedDeletionRemedies returns the plans for a topic that the brokers may have forgotten because
// "kstate control", acting as the controller, is paused partway through deleting it.
func (rp *remedyPlanner) pausedDeletionRemedies(topic string) []Plan {
	check := inspectionStep(
		"see whether the dashboard of kstate control (broker %d) is paused in a deletion of %s; Q there abandons it",
		rp.controllerStatus().ID, topic)
	move := moveController().withCondition("if nobody is using that dashboard").withoutSimulation()
	return []Plan{check, move}
}

// resendStateRemedies returns the plans in which a new controller sends a partition's state to the
// brokers. If the stored state isn't safe to send, they first replace it with the reported one,
// where possible.
func (rp *remedyPlanner) resendStateRemedies(
	stored *model.LeaderIsrAndControllerEpoch, reported *state.ReportedPartition,
) []Plan {
	resend := moveController()
	if rp.controllerEpochIsTooLow() {
		resend = rp.raiseEpoch()
	}

	// If the brokers didn't report an ISR, kstate can neither judge the stored state nor replace it.
	if reported.HidesISR() {
		condition := fmt.Sprintf("if the state znode's ISR members have all the records in %s",
			reported.TopicPartition())
		return []Plan{resend.withCondition(condition).withoutSimulation()}
	}

	if rp.isReportCredible(reported) && !isStoredStateSafeToSend(stored, reported) {
		resend = sequence(rp.writeReportedState(reported), resend)
	}

	// Brokers with an older leader epoch than the znode may not be receiving the controller's requests.
	if rp.brokersAreBehindZnode(reported) {
		return []Plan{resend, rp.repairControllerConnections()}
	}
	return []Plan{resend}
}

// isStoredStateSafeToSend reports whether the brokers would accept the stored state, and its leader
// and ISR members have all the records.
func isStoredStateSafeToSend(stored *model.LeaderIsrAndControllerEpoch, reported *state.ReportedPartition) bool {
	sameLeader := stored.Leader == reported.Leader && stored.LeaderEpoch >= reported.Epoch
	higherEpoch := reported.Epoch != state.Unknown && stored.LeaderEpoch > reported.Epoch
	wouldBeAccepted := sameLeader || higherEpoch

	leaderIsInSync := slices.Contains(reported.ISR, stored.Leader)
	membersAreInSync := len(model.Without(stored.ISR, reported.ISR)) == 0
	return wouldBeAccepted && leaderIsInSync && membersAreInSync
}

// writeReportedState returns a plan that writes the leader and ISR reported by the brokers to the state znode. It
// also raises the leader epoch so that the brokers will accept the state from the next controller.
func (rp *remedyPlanner) writeReportedState(reported *state.ReportedPartition) Plan {
	tp := reported.TopicPartition()
	repaired := *rp.view.Leadership(tp)
	repaired.Leader = reported.Leader
	repaired.ISR = reported.ISR
	repaired.LeaderEpoch = max(repaired.LeaderEpoch, reported.Epoch) + 1

	path := znode.TopicPartitionStatePath(tp)
	data := znode.EncodePartitionState(repaired)
	return rp.writeZnode("write the brokers' view of the leader and ISR to "+path, path, data)
}
