package rules

import (
	"slices"

	"kstate/model"
)

func lookForMoves() Plan {
	return planOf(action{verb: model.ActionLook, words: "check whether a reassignment is running; if so, " +
		"wait for it", command: kstate("reassign --list")})
}

// adviseByState returns plans for f based only on partition states. It replaces Rule.Remedies for pasted
// output and KRaft clusters, because those remedies need the znodes and a ZooKeeper-mode controller.
func (adv *adviser) adviseByState(f *model.Finding) []Plan {
	if f.Is(TopicWithoutISRs, OfflinePartition) && adv.topicsWithoutISRs()[f.About().Topic] {
		return []Plan{look("pass --zookeeper to see whether the brokers are registered and the states exist, and read controller.log")}
	}
	if f.Is(BrokerSuspect) && adv.pasteNeedsElection() {
		return adv.lookAt([]int32{*f.Broker})
	}
	if f.Is(DeletionMarked) {
		return append(adv.lookAt(adv.downOf(adv.hosts(f.Topic))), look("pass --zookeeper to see what is blocking the deletion, or read "+
			"controller.log"))
	}
	if f.Is(ReassignmentInProgress) && adv.pasted() {
		return adv.lookAt(adv.downOf(adv.view.Assignment(partitionOf(f)).Target()))
	}
	if !f.Is(OfflinePartition, UnderReplicated, UnderMinISR, UncleanElectionImminent, LeaderNotPreferred) {
		return nil
	}
	tp := partitionOf(f)
	p := adv.view.Partition(tp)
	switch {
	case f.Is(LeaderNotPreferred) && adv.pasted() && slices.Contains(p.ISR(), p.Assignment.Replicas[0]):
		if adv.electionSkews() {
			return []Plan{adv.balanceLeaders().withoutTrial()}
		}
		return []Plan{adv.electAllPreferred().withoutTrial()}
	case f.Is(LeaderNotPreferred):
		return nil
	case f.Is(UncleanElectionImminent):
		return append(adv.regain(tp, p, missing(p)...), adv.keepUncleanOff(tp.Topic).withoutTrial())
	}
	return adv.regain(tp, p, missing(p)...)
}

// regain returns plans that bring back tp's missing replicas on the given brokers. In addition to
// the plans from adviser.lookAt, it gives advice specific to the partition, such as waiting for
// live followers to catch up.
func (adv *adviser) regain(tp model.TopicPartition, p *model.Partition, ids ...int32) []Plan {
	if !p.IsOnline() && len(p.ISR()) == 0 && len(adv.downOf(ids)) == 0 && adv.pasteNeedsElection() {
		return []Plan{adv.compareLogs()}
	}
	list := append(adv.suspectLeader(tp, p), adv.lookAt(ids)...)
	if adv.mayBeMoving(tp, p) {
		list = slices.Insert(list, 0, lookForMoves())
	}
	if up := model.Without(ids, adv.downOf(ids)); len(up) > 0 && p.IsOnline() {
		list = append(list, waitFor(up...))
	}
	return list
}

// lookAt returns the plans for brokers whose replicas are missing from an ISR. It proposes starting
// the dead brokers and checking the live ones.
func (adv *adviser) lookAt(ids []int32) (list []Plan) {
	if group := adv.startGroup(ids); len(group) > 0 {
		plan := adv.startInOrder(group, adv.leaderlessPartitions())
		if adv.pasteNeedsElection() {
			plan = then(adv.startInOrder(adv.downBrokers(), adv.leaderlessPartitions()), adv.compareLogs())
		}
		list = append(list, plan.withoutTrial())
	}
	for _, id := range ids {
		if adv.view.IsLive(id) {
			list = append(list, byHand("check the log and disks on broker %d, which seems to be up", id))
		}
	}
	return list
}

// pasteNeedsElection reports whether pasted output shows a partition that needs an unclean
// election. In that case, a single plan starts all dead brokers, as in gatherReplicas.
func (adv *adviser) pasteNeedsElection() bool {
	return adv.pasted() && slices.ContainsFunc(adv.leaderlessPartitions(), func(x leaderless) bool {
		return x.needsUncleanElection() && !adv.topicsWithoutISRs()[x.Topic]
	})
}

func (adv *adviser) openMarkers() Plan {
	return then(showACL("read the ACL on "+model.TopicsPath, model.TopicsPath),
		adv.setACL("give "+model.DeleteTopicsPath+" the same ACL as "+model.TopicsPath, model.DeleteTopicsPath, model.DeleteTopicsPath),
		moveController().adding(" if a deletion is waiting"))
}

func (adv *adviser) letCreate(f *model.Finding) []Plan {
	if f.Because != "" { // the cluster has enough brokers
		return nil
	}
	return []Plan{
		startByHand(nil, "start more brokers"),
		startByHand(adv.view.Live(), "set %s=%d in server.properties and restart the brokers", internalTopics[f.Topic].factor, len(adv.view.Live())).asRetreat(),
	}
}

func cancelDeletions(adv *adviser, same []*model.Finding) (out []Proposal) {
	if !adv.hasSuccessor() {
		return nil
	}
	for _, f := range same {
		out = append(out, Proposal{Plan: adv.cancelDeletion(f.Topic)})
	}
	return out
}

func (adv *adviser) unreadableTopic(name string) string {
	if t := adv.view.Topic(name); t != nil {
		return t.Unreadable
	}
	return ""
}

func (adv *adviser) hasMalformedID(topic string) bool {
	bad, _ := adv.znodes.ZnodeError(model.TopicPath(topic))
	return bad.Field == "topic_id"
}

const idOnDisk = "each replica's partition.metadata file"

// restoreTopicID returns a plan that writes the topic's original ID back to its znode, because
// brokers won't serve the topic under any other ID.
func (adv *adviser) restoreTopicID(topic string) Plan {
	path := model.TopicPath(topic)
	return adv.write("write "+path+" again with its topic_id, which brokers keep in "+idOnDisk, path, nil)
}

func (adv *adviser) repairTopic(topic string) Plan {
	if adv.hasMalformedID(topic) {
		return adv.restoreTopicID(topic)
	}
	path := model.TopicPath(topic)
	return adv.write("write "+path+" again with each partition's replicas and the topic_id from "+idOnDisk+", if there is one", path, nil)
}
