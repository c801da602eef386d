package admin

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// This file works out what is left of a topic's partitions when its deletion is cancelled, and plans their ISRs.
// Once a deletion has reached a partition, its live brokers have normally deleted their logs. What happens
// then depends on how many replicas may still have the records (state.Cancellation.Holders):
//
//   - None: the partition comes back empty.
//   - One: that replica becomes the ISR, and the partition is offline until it can lead.
//   - Several: any of them may have deleted its log before it went down, and would make the others truncate
//     theirs if it led. So the ISR is emptied, and the operator has to elect the replica with the most records.

// topicRemains describes a topic's partitions after its deletion is cancelled.
type topicRemains struct {
	unchangedCount int // partitions that the deletion had not reached
	offlineCount   int // partitions that wait for a replica that may still have their records

	emptyPartitions []model.TopicPartition // partitions whose records no replica is known to have
	candidates      []int32                // the brokers among which the operator has to elect leaders, in sorted order

	hosts      []int32 // the brokers that have a replica, in sorted order
	hasRequest bool    // the topic's znode in /admin/delete_topics still exists
}

// planRemainingISRs plans the new ISRs of a topic's partitions, and returns what is left of them.
func (d *draft) planRemainingISRs(topic string, assignment *znode.TopicAssignment) topicRemains {
	live := model.BrokerIDs(d.brokers())
	var statePaths []string
	for _, partition := range assignment.Partitions {
		statePaths = append(statePaths, znode.TopicPartitionStatePath(model.TP(topic, partition.Partition)))
	}

	var remains topicRemains
	for i, stateZnode := range d.getAll(statePaths...) {
		partition := &assignment.Partitions[i]
		tp := model.TP(topic, partition.Partition)
		remains.hosts = model.SortedUnion(remains.hosts, partition.Replicas)

		switch cancellation := d.planRemainingISR(tp, partition.Replicas, stateZnode, live); {
		case !cancellation.Begun: // the deletion has not reached the partition
			remains.unchangedCount++
		case cancellation.ComesBackEmpty():
			remains.emptyPartitions = append(remains.emptyPartitions, tp)
			d.plan.effects.partitions[tp] = effect{deleted: true} // coming back empty counts as being deleted
		default:
			remains.addOffline(cancellation)
			d.describeOfflineRemains(tp, cancellation, live)
		}
	}

	slices.Sort(remains.candidates)
	return remains
}

// planRemainingISR plans the new ISR of one partition, and returns what the cancellation does to it. A valid
// state znode that needs no new ISR gets a version check, so that the write fails if that state changes.
func (d *draft) planRemainingISR(
	tp model.TopicPartition, replicas []int32, stateZnode model.Znode, live []int32,
) state.Cancellation {
	leadership, present, err := znode.DecodePartitionState(stateZnode.Path, stateZnode.Data)
	if stateZnode.Missing || !present || err != nil {
		return state.Cancellation{Begun: true} // without holders or an ISR, so the partition comes back empty
	}

	cancellation := state.CancellationOf(&leadership.LeaderAndIsr, replicas, d.brokersWithoutLog(tp, live))
	staysOffline := cancellation.Begun && !cancellation.ComesBackEmpty()
	if staysOffline && !slices.Equal(leadership.ISR, cancellation.ISR) {
		leadership.ISR = cancellation.ISR
		d.setKeepingForeignFields(stateZnode, znode.EncodePartitionState(leadership))
	} else {
		d.requireUnchanged(stateZnode)
	}
	return cancellation
}

// addOffline counts an offline partition, and records its candidates if it needs an election.
func (r *topicRemains) addOffline(c state.Cancellation) {
	r.offlineCount++
	if c.NeedsElection() {
		newCandidates := model.Without(c.Holders, r.candidates)
		r.candidates = append(r.candidates, newCandidates...)
	}
}

// brokersWithoutLog returns the live brokers that count as having deleted their logs for tp.
func (d *draft) brokersWithoutLog(tp model.TopicPartition, live []int32) []int32 {
	if d.planner.hasBrokerResponses() { // they show which brokers may still have the log
		return model.Without(live, d.planner.queriedCluster.LiveHolders(tp))
	}
	if d.mayBeHalfDeleted(tp.Topic) {
		return nil // any of them may have come up after the deletion was interrupted, and kept its log
	}
	return live
}

// describeOfflineRemains tells the operator what an offline partition will be waiting for: an election among
// its holders if it has several, and otherwise the one broker in its new ISR.
func (d *draft) describeOfflineRemains(tp model.TopicPartition, c state.Cancellation, live []int32) {
	down := model.Without(c.Holders, live)
	switch {
	case c.NeedsElection() && len(down) > 0:
		d.plan.expectFor(tp, "offline until you start %s and elect the replica with the most records",
			model.NameBrokers(down))
	case c.NeedsElection():
		d.plan.expectFor(tp, "offline until you elect the replica with the most records")
	case len(down) > 0:
		d.plan.expectFor(tp, "offline until you start broker %s, which may still have its records; "+
			"the others may have been told to delete them", model.JoinIDs(c.ISR))
	default:
		d.plan.expectFor(tp, "offline until broker %s can lead, which alone may still have its records",
			model.JoinIDs(c.ISR))
	}
}

// describeRemains adds the expected results and warnings that follow from what is left of a topic.
func (d *draft) describeRemains(topic string, remains topicRemains) {
	if remains.unchangedCount > 0 {
		d.expect("%s: %s unchanged, because the deletion had not reached them",
			topic, text.Plural(remains.unchangedCount, "partition"))
	}

	mayHaveLostLogs := len(remains.emptyPartitions) > 0 || remains.offlineCount > 0
	if mayHaveLostLogs && !d.planner.hasBrokerResponses() {
		d.warnOf(lossOfRecords, "a registered broker that is hung may still have the records of %s, "+
			"and this plan would lose them. Query the brokers first (--ask-brokers)", topic)
	}
	if len(remains.candidates) > 0 {
		d.warnOf(lossOfRecords, "any of %s may have deleted its logs for %s. "+
			"If such a broker led, the others would delete their records too, so none of them stays in the ISR. "+
			"Once they are all up, run kstate audit to elect the replica with the most records",
			model.NameBrokers(remains.candidates), topic)
	}
	if remains.offlineCount > 0 {
		d.warnOf(lossOfRecords,
			"records that were written to %s after the surviving broker went down may be gone", topic)
	}
	if len(remains.emptyPartitions) > 0 {
		d.warnOf(lossOfRecords, "these partitions will come back empty, "+
			"because every broker that had their records may have been told to delete them: %s",
			text.FirstOf(remains.emptyPartitions, maxListed, ", "))
	}
}

// summarizeRemains returns the outcome of a cancellation, for all its topics together.
func summarizeRemains(topics []topicRemains) string {
	var unchanged, offline, empty int
	for _, remains := range topics {
		unchanged += remains.unchangedCount
		offline += remains.offlineCount
		empty += len(remains.emptyPartitions)
	}
	return fmt.Sprintf(
		"This will keep %s: %d unchanged, %d offline until a broker returns, %d empty. The controller will be moved.",
		text.Plural(unchanged+offline+empty, "partition"), unchanged, offline, empty)
}
