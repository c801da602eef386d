package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// finishMove returns plans that let tp's reassignment complete, usually followed by one that
// cancels it. Plans that start brokers are proposed separately.
func (adv *adviser) finishMove(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	switch m := adv.moveOf(tp, p); m.stage {
	case toNobody:
		return []Plan{adv.withoutMove(tp)}
	case targetsOffline:
		plans = adv.replaceMove(tp, p)
	case copying:
		plans = adv.letMoveReplicate(tp, p, m.lagging)
	}
	switch {
	case adv.view.IsQueued(tp.Topic):
		return plans
	case adv.predates24():
		return append(plans, adv.abandonMoves())
	}
	return append(plans, adv.cancelMove(tp))
}

// letMoveReplicate returns the plans for a reassignment that is still replicating to the given brokers. It
// proposes waiting, along with remedies for any throttle or other known cause of their lag.
func (adv *adviser) letMoveReplicate(tp model.TopicPartition, p *model.Partition, lagging []int32) (plans []Plan) {
	waiting := awaitSync(AwaitMove, slices.Sorted(slices.Values(lagging))...)
	if adv.view.IsQueued(tp.Topic) { // no replica of such a topic catches up on a copy
		waiting = waiting.withoutTrial()
	}
	if limits := adv.rateLimits(tp, p.Leader(), lagging...); len(limits) > 0 {
		if adv.throttledTooHard(tp, p, lagging...) {
			return []Plan{adv.removeRateLimits(limits, lagging...).noting("on a busy cluster, raise the limit instead, because copying at " +
				"full speed slows clients down"), waiting}
		}
		if adv.mayEndThrottled(tp, lagging) {
			return []Plan{waiting, adv.removeRateLimits(limits, lagging...)}
		}
		return []Plan{adv.removeRateLimits(limits, lagging...), waiting.withoutTrial()}
	}
	for _, id := range lagging {
		_, remedy := adv.lagCause(tp, p, id)
		plans = append(plans, remedy...)
	}
	switch {
	case plans != nil:
		return plans
	case adv.Progress(tp, lagging) != nil && !adv.isCatchingUp(tp, lagging...):
		return []Plan{waiting.withoutTrial()}
	}
	return []Plan{waiting}
}

// replaceMove returns a plan that gives a reassignment a new target because its target replicas are
// offline. The new target uses the partition's current replicas, in-sync ones first. Other brokers
// are added only as needed for min.insync.replicas. It returns nil if the cluster predates Kafka
// 2.4, the topic is being deleted, or the change would amount to cancelling the reassignment.
func (adv *adviser) replaceMove(tp model.TopicPartition, p *model.Partition) []Plan {
	target := adv.usableTarget(tp, p)
	if adv.predates24() || adv.view.IsQueued(tp.Topic) || len(model.Without(target, p.Assignment.Origin())) == 0 {
		return nil
	}
	minISR, _ := adv.minISR.Setting(tp.Topic, p.Leader())
	if needed := min(minISR, len(p.Assignment.Target())); len(target) < needed {
		target = adv.withSpareBrokers(target, needed)
	}
	return []Plan{adv.retarget(fmt.Sprintf("change the reassignment of %s to target %s", tp, brokers(target)), tp, target)}
}

func (adv *adviser) retarget(words string, tp model.TopicPartition, target []int32) Plan {
	plan := adv.reassign(ReplaceMove, words, tp, target).asRetreat()
	if wanted := len(adv.view.Assignment(tp).Target()); len(target) < wanted {
		plan = plan.costing(model.HarmsWrites, fmt.Sprintf("%s will then have only %d of its intended %d replicas", tp, len(target), wanted))
	}
	if minISR, _ := adv.minISR.Setting(tp.Topic, adv.view.Partition(tp).Leader()); len(target) < minISR {
		plan = plan.costing(model.HarmsWrites, "before Kafka 3.7, acks=all writes will be rejected until you add replicas")
	}
	return plan
}

func (adv *adviser) usableTarget(tp model.TopicPartition, p *model.Partition) []int32 {
	target := slices.DeleteFunc(model.Distinct(slices.Concat(p.Assignment.Target(), p.ISR(), p.Assignment.Replicas)), func(id int32) bool {
		return !adv.view.IsReplicaOnline(id, tp, false) || adv.unfit(id)
	})
	return target[:min(len(target), len(p.Assignment.Target()))]
}

// abandonMoves returns a plan that abandons all running reassignments. Before Kafka 2.4, this is
// the only way to stop one.
func (adv *adviser) abandonMoves() Plan {
	return then(adv.remove(model.ReassignPartitionsPath), moveController()).asRetreat().
		noting("Kafka before 2.4 cannot cancel a reassignment, so this abandons all of them. Their partitions will keep both the old and new replicas")
}

// withoutMove returns a plan that edits the topic's znode so that the next controller won't know
// that tp was being reassigned.
func (adv *adviser) withoutMove(tp model.TopicPartition) Plan {
	if adv.view.Topic(tp.Topic).Reassigning == 1 {
		return adv.withoutAnyMove(tp.Topic)
	}
	return adv.withoutMoves(tp.Topic, fmt.Sprintf(" for partition %d", tp.Partition), func(n int32) bool { return n == tp.Partition })
}

func (adv *adviser) withoutAnyMove(topic string) Plan {
	return adv.withoutMoves(topic, "", func(int32) bool { return true })
}

func (adv *adviser) withoutMoves(topic, which string, chosen func(partition int32) bool) Plan {
	return adv.rewrite("remove adding_replicas and removing_replicas"+which+" from "+model.TopicPath(topic), topic, func(n int32, a *model.ReplicaAssignment) {
		if chosen(n) {
			a.Adding, a.Removing = nil, nil
		}
	})
}

// ifNeverRan returns an alternative plan in case some of the given brokers don't exist and were
// named in reassignments by mistake. The plan reassigns the affected partitions to brokers that do
// exist. It returns nil if all the brokers are known to have run before.
func (adv *adviser) ifNeverRan(ids []int32) *Plan {
	var doubtful []int32
	var moves []model.TopicPartition
	for _, id := range ids {
		if own := adv.onlyTargetOf(id); own != nil {
			doubtful, moves = append(doubtful, id), append(moves, own...)
		}
	}
	if moves == nil {
		return nil
	}
	slices.SortFunc(moves, model.TopicPartition.Compare)
	moves = slices.Compact(moves)
	var plan Plan
	if adv.predates24() {
		plan = adv.abandonMoves()
	}
	if len(moves) > FewLines {
		plan, moves = then(plan, byHand("reassign %s to brokers that exist (kstate reassign)", NamePartitions(moves))), nil
	}
	for _, tp := range moves {
		p := adv.view.Partition(tp)
		target := adv.withSpareBrokers(adv.usableTarget(tp, p), len(p.Assignment.Target()))
		plan = then(plan, adv.retarget(fmt.Sprintf("reassign %s to brokers that exist, such as %s", tp, model.JoinIDs(target)), tp, target))
	}
	return new(plan.when("if " + brokers(doubtful) + byNumber(doubtful, " does not exist", " do not exist")))
}

// unblockDeletion returns the plans that finish a blocked deletion by some means other than simply
// starting the dead brokers.
func (adv *adviser) unblockDeletion(f *model.Finding) (plans []Plan) {
	name := f.Topic
	t := adv.view.Topic(name)
	switch {
	case !adv.deleteEnabled():
		return []Plan{adv.enableDeletion(f)}
	case model.IsInternalTopic(name) || t == nil: // the deletion of Kafka's own is nobody's goal
		return nil
	}
	if down := slices.DeleteFunc(adv.downOf(adv.hosts(name)), adv.hasUnparsableRegistration); len(down) > 0 {
		if !slices.ContainsFunc(adv.startGroup(down), adv.holdsLastCopy) { // otherwise bringBack has this case
			plans = append(plans, ifDisks(adv.replaceDisks(down, down), nil, down))
		}
		plans = append(plans, adv.editOut(down, name).when(fmt.Sprintf("if %s %s gone for good", brokers(down), is(len(down)))))
	}
	if !slices.ContainsFunc(adv.deletionBlockers(name), func(b blocker) bool { return b.kind == movingPartition }) {
		return plans
	}
	var copiers []int32
	for n, p := range t.Partitions() {
		if m := adv.moveOf(model.TP(name, n), p); p.Reassigning && m.stage == copying {
			copiers = append(copiers, model.Without(m.lagging, copiers)...)
		}
	}
	if copiers != nil {
		plans = append(plans, waitFor(copiers...))
	}
	if adv.predates24() {
		return append(plans, adv.abandonMoves())
	}
	return append(plans, then(adv.withoutAnyMove(name), moveController()))
}

// restartDeletion returns a plan that moves the controller so that the next one resumes a stalled
// deletion. The new controller will know only what is in ZooKeeper, so a missing deletion request
// must be recreated first.
func (adv *adviser) restartDeletion(topic string) Plan {
	znodes := cmp.Or(adv.guard, adv)
	plan := moveController()
	if !adv.lookup(model.DeleteTopicPath(topic)).Exists { // it would bring the topic back without its logs
		plan = then(byHand("request the deletion of %s again", topic), plan)
	}
	if next := znodes.blockersInZnodes(topic); next != nil {
		plan = plan.noting("the new controller will then wait for " + znodes.blockersText(next))
	}
	return plan
}

func (adv *adviser) enableDeletion(*model.Finding) Plan {
	if adv.flaggedOff() {
		return then(adv.raiseFlag(), byHand("delete the topic again"))
	}
	controller := slices.DeleteFunc([]int32{adv.status().ID}, func(id int32) bool { return !adv.view.IsLive(id) })
	return startByHand(controller, "set delete.topic.enable=true in the controller's server.properties, restart it, and delete the topic again")
}

// maxMoveTrials bounds the moves in progress, times the partitions of their topics, for which remedies are tried.
// Each trial is a takeover of all these partitions, and only shows that a move ends once it has been copied.
const maxMoveTrials = 500

// finishMoves is the Proposer for running reassignments. If there are too many to simulate, it
// skips the simulation for reassignments that are making progress.
func finishMoves(adv *adviser, same []*model.Finding) []Proposal {
	partitions := 0
	for t := range adv.view.Topics() {
		if t.Reassigning > 0 {
			partitions += t.PartitionCount()
		}
	}
	out := eachPartition((*adviser).finishMove)(adv, same)
	if adv.view.ReassigningCount()*partitions <= maxMoveTrials {
		return out
	}
	served := map[*model.Finding]bool{}
	for i := range out {
		if p := &out[i]; p.For.InProgress {
			served[p.For] = true
			p.Plan = p.withoutTrial()
		}
	}
	for _, f := range same {
		if tp := partitionOf(f); f.InProgress && !served[f] {
			lagging := slices.Sorted(slices.Values(adv.moveOf(tp, adv.view.Partition(tp)).lagging))
			out = append(out, Proposal{For: f, Plan: awaitSync(AwaitMove, lagging...).withoutTrial()})
		}
	}
	return out
}

// dropStaleEntries is a Proposer for ineffective entries in the reassignment request znode. It
// normally proposes moving the controller, because a new controller rereads the request and removes
// the entries it rejects.
func dropStaleEntries(adv *adviser, same []*model.Finding) []Proposal {
	list, _, _ := adv.requestedMoves()
	switch {
	case !slices.ContainsFunc(list, func(e model.PartitionReassignment) bool { return adv.znodes.OutlivedByMoveRequest(e.TopicPartition) }):
		return anotherController(adv, same)
	case adv.predates24() && adv.view.ReassigningCount() > 0:
		return []Proposal{{Plan: adv.abandonMoves()}}
	}
	return []Proposal{{Plan: adv.withdrawRequest(&model.Finding{Path: model.ReassignPartitionsPath})[0]}}
}

// neverLedInElection returns a partition in the pending preferred election that has never had a
// leader, and reports whether there is one. Such a partition makes the election fail and prevents a
// new controller from starting.
func (adv *adviser) neverLedInElection() (model.TopicPartition, bool) {
	list, _, _ := adv.requestedElection()
	for _, tp := range list {
		if p := adv.view.Partition(tp); p != nil && p.Assignment != nil && len(p.Assignment.Replicas) > 0 && p.Leadership == nil && !p.IsUnseen() && !(adv.view.IsQueued(tp.Topic) && adv.knows(state.ControllerMemory)) {
			return tp, true
		}
	}
	return model.TopicPartition{}, false
}

// endElection returns the plan for a pending preferred election. It withdraws the request if the
// next controller would fail on it, and otherwise waits.
func (adv *adviser) endElection(f *model.Finding) []Plan {
	if _, found := adv.neverLedInElection(); found {
		return adv.withdrawRequest(f)
	}
	return []Plan{wait("wait until the controller has finished and deleted the znode")}
}
