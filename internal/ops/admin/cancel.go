package admin

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// CancelDeletion returns a plan to cancel the pending deletion of topics. The plan removes each topic's
// request, which is its znode in /admin/delete_topics. It also forces a controller failover, because the
// controller remembers a deletion even after the request is removed.
//
// If a deletion has already started, the brokers that were up have lost the topic's records but may
// still be in the ISR. If one of them became leader, the other replicas would discard their records
// too. The plan therefore limits the ISR to brokers that may never have been told to delete them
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
		left, foundDeletion := d.cancelDeletionOf(topic)
		if !foundDeletion {
			return d.finish()
		}
		remains = append(remains, left)
	}
	if d.refuseIfHostsAreUnqueried(topics, remains) {
		return d.finish()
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

	if failover, planned := d.planControllerElection(); planned {
		d.plan.followCancellation(topics, failover)
	}
	d.checkNotAlreadyCancelled()
	d.checkTransactionSize(adviceSplitChange)
	return d.finish()
}

// cancelDeletionOf plans the writes for one topic, and returns what will be left of it. If the topic
// can't be read or isn't being deleted, there is no deletion to cancel, and the plan is refused.
func (d *draft) cancelDeletionOf(topic string) (remains topicRemains, foundDeletion bool) {
	_, assignment, ok := d.readExistingTopic(topic)
	if !ok {
		return topicRemains{}, false
	}
	request := d.get(znode.DeleteTopicPath(topic))
	if !d.checkDeletionRequested(topic, request) {
		return topicRemains{}, false
	}
	d.checkDeletionRequestRemovable(request)

	d.warnOf(lossOfService, "once the controller has read the request, "+
		"the brokers delete the consumers' committed offsets for %s; cancelling does not restore them", topic)
	remains = d.planRemainingISRs(topic, &assignment)
	d.describeRemains(topic, remains)
	if !request.Missing {
		remains.hasRequest = true
		d.delete(request)
	}
	return remains, true
}

// checkDeletionRequested checks that a topic is being deleted, and reports whether it is. If its request is
// missing, the brokers must show that its logs are gone, or the znodes must suggest that the request was
// removed by hand. Otherwise the new ISR could replace replicas that have all the records.
func (d *draft) checkDeletionRequested(topic string, request model.Znode) bool {
	const precondition = "the topic is marked for deletion"
	if !request.Missing {
		d.pass(precondition, "%s exists", request.Path)
		return true
	}

	brokersResponded := d.planner.hasBrokerResponses()
	if brokersResponded && d.planner.queriedCluster.HalfDeleted()[topic] == state.Yes {
		d.pass(precondition, "%s does not exist, but the live brokers have deleted their logs", request.Path)
		return true
	}
	if d.mayBeHalfDeleted(topic) {
		d.pass(precondition, "%s does not exist, but there are signs that it was removed by hand", request.Path)
		return true
	}

	if brokersResponded {
		d.refuse(precondition, "there is no request to delete %s: %s does not exist, "+
			"and the brokers show no sign of deleted logs", topic, request.Path)
	} else {
		d.refuse(precondition, "there is no request to delete %s: %s does not exist. If it was removed by hand, "+
			"add --ask-brokers", topic, request.Path)
	}
	return false
}

// checkDeletionRequestRemovable refuses the plan if ZooKeeper would not remove the request, because it has children.
func (d *draft) checkDeletionRequestRemovable(request model.Znode) {
	const precondition = "the request can be removed"
	if request.Stat.NumChildren > 0 {
		d.refuse(precondition, "%s has znodes below it: delete them first", request.Path)
	}
}

// mayBeHalfDeleted reports whether the znodes suggest that a topic's partitions are offline because its
// deletion began, and its request was then removed by hand.
func (d *draft) mayBeHalfDeleted(topic string) bool {
	return slices.Contains(d.planner.maybeHalfDeleted, topic)
}

// checkNotAlreadyCancelled refuses a plan that would change no znode. That happens right after a
// cancellation, when every znode is repaired but the brokers still show the deletion.
func (d *draft) checkNotAlreadyCancelled() {
	changesZnode := func(w command.PlannedWrite) bool { return w.Op.Kind != model.OpCheck }
	if d.refused() || slices.ContainsFunc(d.plan.Writes, changesZnode) {
		return
	}
	const precondition = "something is left to cancel"
	d.refuse(precondition,
		"the request is gone and the ISRs need no repair, so the next controller will keep the topic. "+
			"See: kstate why controller")
}

// followCancellation makes the plan wait for the failover, and then check that the topics have survived.
func (p *Plan) followCancellation(topics []string, failover Follower) {
	for _, topic := range topics {
		p.WatchedSubtrees = append(p.WatchedSubtrees, znode.TopicPath(topic))
	}
	p.followerFactory = func() Follower {
		return &cancelDeletionFollower{failover: failover, topics: topics, czxids: p.effects.topics}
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
	return Progress{State: "partly", Result: PartlyDone, Text: status}
}
