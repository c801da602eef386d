package admin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/audit"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// CancelDeletion returns a plan to cancel the pending deletion of topics. The plan removes each topic's marker,
// which is its znode in /admin/delete_topics. It also forces a controller failover, because the controller
// remembers a deletion even after the marker is removed.
//
// If a deletion has already started, the brokers that were up have lost the topic's records but may
// still be in the ISR. If one of them became leader, the other replicas would discard their records
// too. The plan therefore limits the ISR to brokers that may never have received the request to delete
// (see cancel_partitions.go).
func (p *Planner) CancelDeletion(topics ...string) (*Plan, error) {
	confirmWord := "" // for several topics, the operator confirms with the cluster's ID
	if len(topics) == 1 {
		confirmWord = topics[0]
	}
	d := p.newDraft("cancel the deletion of "+strings.Join(topics, ", "), confirmWord)
	d.plan.Risk = command.MayLoseData

	var remains []topicRemains
	for _, topic := range topics {
		left, ok := d.cancelDeletionOf(topic)
		if !ok {
			return d.finish()
		}
		remains = append(remains, left)
	}
	if rescue, needed := d.rescueOfLastCopies(topics); needed {
		d.refuseInFavorOfRescue(rescue)
		return d.finish()
	}

	// A transaction that ends during the deletion may get no commit or abort record in the topic.
	// Kafka: TransactionMarkerChannelManager.addTxnMarkersToBrokerQueue skips a partition that
	// the broker has forgotten.
	d.warnOf(lossOfService, "a transaction that ended during the deletion will either hang, "+
		"or commit or abort with its producer's next one, "+
		"so read_committed consumers may miss committed records or see aborted ones")
	d.plan.Outcome = summarizeRemains(remains)

	d.planControllerElection()
	d.checkNotAlreadyCancelled()
	d.checkTransactionSize(adviceSplitChange)
	d.plan.followCancellation(topics)
	return d.finish()
}

// cancelDeletionOf plans the writes for one topic, and returns what will be left of it. It refuses the
// plan and reports false if the topic can't be read or isn't being deleted.
func (d *draft) cancelDeletionOf(topic string) (topicRemains, bool) {
	_, assignment, ok := d.readExistingTopic(topic)
	if !ok {
		return topicRemains{}, false
	}
	marker := d.get(znode.DeleteTopicPath(topic))
	if !d.checkDeletionRequested(topic, marker) {
		return topicRemains{}, false
	}
	if marker.Stat.NumChildren > 0 {
		d.refuse("the request can be removed", "%s has znodes below it: delete them first", marker.Path)
	}

	d.warnOf(lossOfService, "once the controller has read the request, "+
		"the brokers delete the consumers' committed offsets for %s; cancelling does not restore them", topic)
	remains := d.planRemainingISRs(topic, &assignment)
	d.describeRemains(topic, remains)
	if !marker.Missing {
		d.delete(marker)
	}
	return remains, true
}

// checkDeletionRequested checks that a topic is being deleted, and reports whether it is. If its marker is
// missing, the brokers must show that its logs are gone, or the znodes must suggest that the marker was
// removed by hand. Otherwise the new ISR could replace replicas that have all the records.
func (d *draft) checkDeletionRequested(topic string, marker model.Znode) bool {
	const checkName = "the topic is marked for deletion"
	if !marker.Missing {
		d.pass(checkName, "%s exists", marker.Path)
		return true
	}

	brokersResponded := d.planner.queried != nil
	if brokersResponded && d.planner.queried.HalfDeleted()[topic] == state.Yes {
		d.pass(checkName, "%s does not exist, but the live brokers have deleted their logs", marker.Path)
		return true
	}
	if d.mayBeHalfDeleted(topic) {
		d.pass(checkName, "%s does not exist, but there are signs that it was removed by hand", marker.Path)
		return true
	}

	if brokersResponded {
		d.refuse(checkName, "there is no request to delete %s: %s does not exist, "+
			"and the brokers show no sign of deleted logs", topic, marker.Path)
	} else {
		d.refuse(checkName, "there is no request to delete %s: %s does not exist. If it was removed by hand, "+
			"add --ask-brokers", topic, marker.Path)
	}
	return false
}

// mayBeHalfDeleted reports whether the znodes suggest that a topic's partitions are offline because its
// deletion began, and its marker was then removed by hand.
func (d *draft) mayBeHalfDeleted(topic string) bool {
	return slices.Contains(d.planner.maybeHalfDeleted, topic)
}

// rescueOfLastCopies reports whether a deletion is waiting for a broker that is hung or cut off from the
// controller. Such a broker may have the last copy of a partition, and would delete it on recovering. The
// rescue lists the steps that keep the copy. Only the brokers' responses can show the need for one.
func (d *draft) rescueOfLastCopies(topics []string) (rescue finding.Remedy, needed bool) {
	snapshot := d.planner.queriedSnapshot
	cluster := d.planner.queried
	if snapshot == nil {
		return finding.Remedy{}, false
	}

	knownTopics := slices.DeleteFunc(slices.Clone(topics), func(topic string) bool {
		return !cluster.View().KnowsTopic(topic)
	})
	return audit.Rescue(snapshot, cluster, knownTopics)
}

// refuseInFavorOfRescue refuses the plan, and lists the steps of the rescue in its notes.
func (d *draft) refuseInFavorOfRescue(rescue finding.Remedy) {
	// These describe a cancellation that won't happen.
	d.plan.Warnings = nil
	d.plan.Expect = nil

	for i, step := range rescue.Order {
		if isCancellation := strings.Contains(step.Command.String(), "--cancel"); isCancellation {
			d.addNote("%d. %s: repeat this cancellation (--yes needs --accept-data-loss), "+
				"and go on only if it succeeds", i+1, step.Do)
		} else {
			d.addNote("%d. %s", i+1, step.Do)
		}
	}
	for _, effect := range rescue.SideEffects {
		d.addNote("side effect: %s", effect)
	}

	d.refuse("every live broker has deleted its logs, or can keep them",
		"a broker that is hung or cut off from the controller may have the last copy, "+
			"which cancelling now would lose. To keep it, follow the steps in the plan's notes")
}

// checkNotAlreadyCancelled refuses a plan that would change no znode. That happens right after a
// cancellation, when every znode is repaired but the brokers still show the deletion.
func (d *draft) checkNotAlreadyCancelled() {
	changesZnode := func(w command.PlannedWrite) bool { return w.Op.Kind != model.OpCheck }
	if d.refused() || slices.ContainsFunc(d.plan.Writes, changesZnode) {
		return
	}
	d.refuse("something is left to cancel",
		"the request is gone and the ISRs need no repair, so the next controller will keep the topic. "+
			"See: kstate why controller")
}

// followCancellation makes the plan check after the failover that the topics have survived.
func (p *Plan) followCancellation(topics []string) {
	newFailoverFollower := p.newFollower // set by planControllerElection
	if newFailoverFollower == nil {
		return // the plan has no failover
	}

	for _, topic := range topics {
		p.Watch = append(p.Watch, znode.TopicPath(topic))
	}
	p.newFollower = func() Follower {
		return &cancelDeletionFollower{failover: newFailoverFollower(), topics: topics, czxids: p.effects.topics}
	}
}

// A cancelDeletionFollower tracks the progress of a cancellation. It waits for the controller failover,
// and then checks that the old controller didn't finish deleting the topics.
type cancelDeletionFollower struct {
	failover Follower
	topics   []string
	czxids   map[string]int64 // of the topics' znodes when the plan was made, by topic
}

func (f *cancelDeletionFollower) Poll(cluster *state.Cluster, now time.Time) Progress {
	failover := f.failover.Poll(cluster, now)
	if failover.Result != Done {
		return failover
	}

	var deleted []string
	for _, topic := range f.topics {
		if cluster.TopicCzxid(topic) != f.czxids[topic] { // it is gone, or was created again
			deleted = append(deleted, topic)
		}
	}
	if len(deleted) == 0 {
		return failover
	}

	status := fmt.Sprintf("%s, but the old controller has finished the deletion of %s",
		failover.Text, strings.Join(deleted, ", "))
	return Progress{State: "partly", Result: Partly, Text: status}
}
