package admin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// CancelDeletion returns a plan to cancel the pending deletion of topics. The plan also forces a controller
// failover, because the controller remembers a deletion even after its request znode is removed.
//
// If a deletion has already started, the brokers that were up have lost the topic's records but may
// still be in the ISR. If one of them became leader, the other replicas would discard their records
// too. The plan therefore limits the ISR to brokers that may never have received the
// request to delete. See state.CancellationOf.
func (p *Planner) CancelDeletion(topics ...string) (*Plan, error) {
	confirmWord := ""
	if len(topics) == 1 {
		confirmWord = topics[0]
	}
	d := p.newDraft("cancel the deletion of "+strings.Join(topics, ", "), confirmWord)
	d.plan.Risk = command.MayLoseData

	var total keptPartitions
	for _, topic := range topics {
		_, assignment, ok := d.readExistingTopic(topic)
		if !ok {
			return d.finish()
		}
		marker := d.get(znode.DeleteTopicPath(topic))
		if !d.checkDeleting(topic, marker) {
			return d.finish()
		}
		if marker.Stat.NumChildren > 0 {
			d.refuse("the request can be removed", "%s has znodes below it: delete them first", marker.Path)
		}

		d.warnOf(lossOfService, warnOffsetsDeleted, topic)
		kept := d.keepPartitions(topic, &assignment)
		d.describeKept(topic, kept)
		total.add(kept)
		if !marker.Missing {
			d.delete(marker)
		}
	}

	if !d.checkNoHolderIsAwaited(topics) {
		return d.finish()
	}

	// Kafka: TransactionMarkerChannelManager.addTxnMarkersToBrokerQueue skips a partition that the broker has forgotten.
	d.warnOf(lossOfService, warnTransactionsBroken)
	d.plan.Outcome = total.String()

	d.planControllerElection()

	// Right after a cancellation, the brokers still show the deletion, but every znode is repaired.
	changesZnode := func(w command.PlannedWrite) bool { return w.Op.Kind != model.OpCheck }
	if !d.refused() && !slices.ContainsFunc(d.plan.Writes, changesZnode) {
		d.refuse("something is left to cancel", refuseAlreadyCancelled)
	}
	d.checkSize(splitTheChange)
	d.plan.followCancellation(topics)
	return d.finish()
}

// checkDeleting checks that a topic is being deleted, and reports whether it is. The marker is its
// znode in /admin/delete_topics. If that is missing, the brokers must show that the topic's logs are
// gone, or there must be other signs of a deletion. Otherwise the new ISR could replace replicas that
// have all the records.
func (d *draft) checkDeleting(topic string, marker model.Znode) bool {
	const what = "the topic is marked for deletion"
	switch {
	case !marker.Missing:
		d.pass(what, "%s exists", marker.Path)
		return true
	case d.planner.queried != nil && d.planner.queried.HalfDeleted()[topic] == state.Yes:
		d.pass(what, "%s does not exist, but the live brokers have deleted their logs", marker.Path)
		return true
	case slices.Contains(d.planner.doubtfulOutages, topic):
		d.pass(what, "%s does not exist, but there are signs that it was removed by hand", marker.Path)
		return true
	case d.planner.queried == nil:
		d.refuse(what, refuseNoMarker, topic, marker.Path)
		return false
	}
	d.refuse(what, refuseNoSignOfDeletion, topic, marker.Path)
	return false
}

// checkNoHolderIsAwaited checks that no broker that may have the last copy would delete it on recovering, and
// reports whether that holds. See state.Cluster.AwaitedHolders.
func (d *draft) checkNoHolderIsAwaited(topics []string) bool {
	if d.planner.queriedSnapshot == nil {
		return true
	}

	known := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		return !d.planner.queried.View().KnowsTopic(topic)
	})
	rescue, needed := audit.Rescue(d.planner.queriedSnapshot, d.planner.queried, known)
	if !needed {
		return true
	}

	// The steps replace the description of a cancellation that won't happen.
	d.plan.Warnings = nil
	d.plan.Expect = nil
	for i, step := range rescue.Order {
		how := ""
		if strings.Contains(step.Command.String(), "--cancel") {
			how = ": repeat this cancellation (--yes needs --accept-data-loss), and go on only if it succeeds"
		}
		d.addNote("%d. %s%s", i+1, step.Do, how)
	}
	for _, effect := range rescue.SideEffects {
		d.addNote("side effect: %s", effect)
	}
	d.refuse("every live broker has deleted its logs, or can keep them", refuseAwaitedHolder)
	return false
}

// keptPartitions sorts partitions by the state they will be in after their deletion is cancelled.
type keptPartitions struct {
	untouched int                    // the deletion had not reached them
	offline   int                    // their records can only be on brokers that are down
	empty     []model.TopicPartition // no replica is known to have their records

	// doubtful lists the brokers that are not the only possible holder of an offline
	// partition's records. Any of them may have deleted its log.
	doubtful []int32
}

// addOffline counts an offline partition.
func (k *keptPartitions) addOffline(c state.Cancellation) {
	k.offline++
	if c.NeedsElection() {
		k.doubtful = append(k.doubtful, model.Without(c.Holders, k.doubtful)...)
	}
}

// add adds the partitions of another topic. It ignores the doubtful brokers, which are reported by topic.
func (k *keptPartitions) add(other keptPartitions) {
	k.untouched += other.untouched
	k.offline += other.offline
	k.empty = append(k.empty, other.empty...)
}

func (k *keptPartitions) String() string {
	return fmt.Sprintf("This will keep %s: %d unchanged, %d offline until a broker returns, %d empty. The controller will be moved.",
		text.Plural(k.untouched+k.offline+len(k.empty), "partition"), k.untouched, k.offline, len(k.empty))
}

// keepPartitions works out what is left of each partition of a topic, and plans the new ISRs. A valid
// state that needs no new ISR gets a version check, so that the write fails if that state changes.
func (d *draft) keepPartitions(topic string, assignment *znode.TopicAssignment) (kept keptPartitions) {
	live := model.BrokerIDs(d.brokers())
	var paths []string
	for _, partition := range assignment.Partitions {
		paths = append(paths, znode.TopicPartitionStatePath(model.TP(topic, partition.Partition)))
	}

	for i, z := range d.getAll(paths...) {
		partition := &assignment.Partitions[i]
		tp := model.TP(topic, partition.Partition)
		leadership, present, err := znode.DecodePartitionState(z.Path, z.Data)
		if z.Missing || !present || err != nil {
			kept.empty = append(kept.empty, tp)
			continue
		}

		cancellation := state.CancellationOf(&leadership.LeaderAndIsr, partition.Replicas, d.emptiedOf(tp, live))
		switch {
		case !cancellation.Begun:
			kept.untouched++
			d.requireUnchanged(z)
		case cancellation.ComesBackEmpty():
			kept.empty = append(kept.empty, tp)
			d.requireUnchanged(z)
		default:
			kept.addOffline(cancellation)
			d.expectOffline(tp, cancellation, live)
			if slices.Equal(leadership.ISR, cancellation.ISR) {
				d.requireUnchanged(z)
			} else {
				leadership.ISR = cancellation.ISR
				d.setKeepingForeignFields(z, znode.EncodePartitionState(leadership))
			}
		}
	}
	slices.Sort(kept.doubtful)
	return kept
}

// emptiedOf returns the live brokers that count as having deleted their logs for tp.
func (d *draft) emptiedOf(tp model.TopicPartition, live []int32) []int32 {
	switch {
	case d.planner.queried != nil:
		return model.Without(live, d.planner.queried.LiveHolders(tp))
	case slices.Contains(d.planner.doubtfulOutages, tp.Topic):
		return nil // any of them may have returned with its log
	}
	return live
}

// expectOffline describes a partition that stays offline after the cancellation.
func (d *draft) expectOffline(tp model.TopicPartition, c state.Cancellation, live []int32) {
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

// describeKept adds the effects and warnings that follow from what is left of a topic.
func (d *draft) describeKept(topic string, kept keptPartitions) {
	for _, tp := range kept.empty {
		d.plan.effects.partitions[tp] = effect{deleted: true}
	}

	if d.planner.queried == nil && len(kept.empty)+kept.offline > 0 {
		d.warnOf(lossOfRecords, warnHolderMayHang, topic)
	}
	if kept.untouched > 0 {
		d.expect("%s: %s unchanged, because the deletion had not reached them",
			topic, text.Plural(kept.untouched, "partition"))
	}
	if len(kept.doubtful) > 0 {
		d.warnOf(lossOfRecords, warnDoubtfulLogs, model.NameBrokers(kept.doubtful), topic)
	}
	if kept.offline > 0 {
		d.warnOf(lossOfRecords, "records that were written to %s after the surviving broker went down may be gone", topic)
	}
	if len(kept.empty) > 0 {
		d.warnOf(lossOfRecords, warnComesBackEmpty, text.FirstOf(kept.empty, maxListed, ", "))
	}
}

// followCancellation wraps the follower of the plan's controller move, if it has one, in a
// cancelDeletionFollower.
func (p *Plan) followCancellation(topics []string) {
	newMoveFollower := p.newFollower
	if newMoveFollower == nil {
		return
	}

	for _, topic := range topics {
		p.Watch = append(p.Watch, znode.TopicPath(topic))
	}
	p.newFollower = func() Follower {
		return &cancelDeletionFollower{move: newMoveFollower(), topics: topics, czxids: p.effects.topics}
	}
}

// cancelDeletionFollower is the Follower for a cancelled deletion. It waits for the controller failover and then
// checks that the old controller didn't finish deleting the topics.
type cancelDeletionFollower struct {
	move   Follower // follows the failover
	topics []string
	czxids map[string]int64 // by topic, as the plan found them
}

func (f *cancelDeletionFollower) Poll(s *state.Cluster, now time.Time) Progress {
	failover := f.move.Poll(s, now)
	if failover.Result != Done {
		return failover
	}

	var deleted []string
	for _, topic := range f.topics {
		if s.TopicCzxid(topic) != f.czxids[topic] {
			deleted = append(deleted, topic)
		}
	}
	if len(deleted) == 0 {
		return failover
	}
	status := failover.Text + ", but the old controller has finished the deletion of " + strings.Join(deleted, ", ")
	return Progress{State: "partly", Result: Partly, Text: status}
}

// The longer messages about cancelling a deletion.
const (
	warnOffsetsDeleted = "once the controller has read the request, " +
		"the brokers delete the consumers' committed offsets for %s; cancelling does not restore them"
	warnTransactionsBroken = "a transaction that ended during the deletion will either hang, " +
		"or commit or abort with its producer's next one, " +
		"so read_committed consumers may miss committed records or see aborted ones"
	warnDoubtfulLogs = "any of %s may have deleted its logs for %s. " +
		"If such a broker led, the others would delete their records too, so none of them stays in the ISR. " +
		"Once they are all up, run kstate audit to elect the replica with the most records"
	warnComesBackEmpty = "these partitions will come back empty, " +
		"because every broker that had their records may have been told to delete them: %s"
	warnHolderMayHang = "a registered broker that is hung may still have the records of %s, and this plan would lose them. " +
		"Query the brokers first (--ask-brokers)"
	refuseAwaitedHolder = "a broker that is hung or cut off from the controller may have the last copy, " +
		"which cancelling now would lose. To keep it, follow the steps in the plan's notes"
	refuseNoMarker = "there is no request to delete %s: %s does not exist. If it was removed by hand, " +
		"add --ask-brokers"
	refuseAlreadyCancelled = "the request is gone and the ISRs need no repair, so the next controller will keep the topic. " +
		"See: kstate why controller"
	refuseNoSignOfDeletion = "there is no request to delete %s: %s does not exist, " +
		"and the brokers show no sign of deleted logs"
)
