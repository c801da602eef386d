package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file has the remedies for admin requests that aren't finishing: reassignments (called "moves"
// in names), topic deletions and preferred elections.

// finishMove returns plans that let tp's reassignment complete, usually followed by one that
// cancels it. Plans that start brokers are proposed separately.
func (adv *adviser) finishMove(tp model.TopicPartition, p *model.Partition) (plans []Plan) {
	m := adv.moveOf(tp, p)
	switch m.stage {
	case emptyTarget:
		return []Plan{adv.eraseMove(tp)}
	case targetsOffline:
		plans = adv.replaceMove(tp, p)
	case targetsLagging:
		plans = adv.letMoveReplicate(tp, p, m.lagging)
	}

	switch {
	case adv.view.IsQueued(tp.Topic): // the topic is being deleted
		return plans
	case adv.predates24():
		return append(plans, adv.abandonMoves())
	}
	return append(plans, adv.cancelReassignment(tp))
}

// letMoveReplicate returns the plans for a reassignment that is still replicating to the given brokers. It
// proposes waiting, along with remedies for any throttle or other known cause of their lag.
func (adv *adviser) letMoveReplicate(tp model.TopicPartition, p *model.Partition, lagging []int32) []Plan {
	// In a simulation, the replicas of a topic that is being deleted don't catch up.
	await := awaitSync(AwaitMove, slices.Sorted(slices.Values(lagging))...)
	if adv.view.IsQueued(tp.Topic) {
		await = await.withoutTrial()
	}

	// With a throttle, the better option depends on whether the reassignment will finish in good time.
	if limits := adv.rateLimits(tp, p.Leader(), lagging...); len(limits) > 0 {
		unthrottle := adv.removeRateLimits(limits, lagging...)
		switch {
		case adv.throttledTooHard(tp, p, lagging...):
			const caveat = "on a busy cluster, raise the limit instead, because copying at full speed slows clients down"
			return []Plan{unthrottle.withCaveat(caveat), await}
		case adv.mayEndThrottled(tp, lagging):
			return []Plan{await, unthrottle}
		}
		return []Plan{unthrottle, await.withoutTrial()}
	}

	var lagRemedies []Plan
	for _, id := range lagging {
		_, remedies := adv.lagCause(tp, p, id)
		lagRemedies = append(lagRemedies, remedies...)
	}
	if lagRemedies != nil {
		return lagRemedies
	}

	// Simulated followers catch up even if the brokers' responses don't show the real ones doing so.
	if adv.Progress(tp, lagging) != nil && !adv.isCatchingUp(tp, lagging...) {
		return []Plan{await.withoutTrial()}
	}
	return []Plan{await}
}

// replaceMove returns a plan that gives a reassignment a new target because its target replicas are
// offline. The new target uses the partition's current replicas, in-sync ones first. Other brokers
// are added only as needed for min.insync.replicas. It returns nil if the cluster predates Kafka
// 2.4, the topic is being deleted, or the change would amount to cancelling the reassignment.
func (adv *adviser) replaceMove(tp model.TopicPartition, p *model.Partition) []Plan {
	target := adv.usableTarget(tp, p)
	amountsToCancelling := len(model.Without(target, p.Assignment.Origin())) == 0
	if adv.predates24() || adv.view.IsQueued(tp.Topic) || amountsToCancelling {
		return nil
	}

	minISR, _ := adv.minISR.Setting(tp.Topic, p.Leader())
	if needed := min(minISR, len(p.Assignment.Target())); len(target) < needed {
		target = adv.withSpareBrokers(target, needed)
	}

	words := fmt.Sprintf("change the reassignment of %s to target %s", tp, nameBrokers(target))
	return []Plan{adv.retarget(words, tp, target)}
}

// retarget returns a plan that replaces the target of tp's running reassignment. It adds warnings
// if the new target has too few replicas.
func (adv *adviser) retarget(words string, tp model.TopicPartition, target []int32) Plan {
	plan := adv.reassign(ReplaceMove, words, tp, target).asRetreat()

	if intended := len(adv.view.Assignment(tp).Target()); len(target) < intended {
		warning := fmt.Sprintf("%s will then have only %d of its intended %d replicas", tp, len(target), intended)
		plan = plan.withSideEffect(model.HarmsWrites, warning)
	}

	minISR, _ := adv.minISR.Setting(tp.Topic, adv.view.Partition(tp).Leader())
	if len(target) < minISR {
		const warning = "before Kafka 3.7, acks=all writes will be rejected until you add replicas"
		plan = plan.withSideEffect(model.HarmsWrites, warning)
	}
	return plan
}

// usableTarget returns tp's healthy replicas, up to the size of its reassignment's target. It prefers
// the target's own members, and then in-sync replicas.
func (adv *adviser) usableTarget(tp model.TopicPartition, p *model.Partition) []int32 {
	candidates := model.Distinct(slices.Concat(p.Assignment.Target(), p.ISR(), p.Assignment.Replicas))
	usable := slices.DeleteFunc(candidates, func(id int32) bool {
		return !adv.view.IsReplicaOnline(id, tp, false) || adv.unfitToLead(id)
	})
	return usable[:min(len(usable), len(p.Assignment.Target()))]
}

// abandonMoves returns a plan that abandons all running reassignments. Before Kafka 2.4, this is
// the only way to stop one.
func (adv *adviser) abandonMoves() Plan {
	return then(adv.remove(model.ReassignPartitionsPath), moveController()).
		asRetreat().
		withCaveat("Kafka before 2.4 cannot cancel a reassignment, so this abandons all of them. " +
			"Their partitions will keep both the old and new replicas")
}

// eraseMove returns a plan that edits the topic's znode so that the next controller won't know
// that tp was being reassigned.
func (adv *adviser) eraseMove(tp model.TopicPartition) Plan {
	if adv.view.Topic(tp.Topic).Reassigning == 1 {
		return adv.eraseAllMoves(tp.Topic)
	}
	scope := fmt.Sprintf(" for partition %d", tp.Partition)
	return adv.eraseChosenMoves(tp.Topic, scope, func(n int32) bool { return n == tp.Partition })
}

// eraseAllMoves is like eraseMove, but for all of topic's partitions.
func (adv *adviser) eraseAllMoves(topic string) Plan {
	return adv.eraseChosenMoves(topic, "", func(int32) bool { return true })
}

// eraseChosenMoves returns a plan that removes the reassignments of the chosen partitions from topic's
// znode. The scope describes those partitions, and is empty if all are chosen.
func (adv *adviser) eraseChosenMoves(topic, scope string, chosen func(partition int32) bool) Plan {
	words := "remove adding_replicas and removing_replicas" + scope + " from " + model.TopicPath(topic)
	return adv.rewrite(words, topic, func(partition int32, a *model.ReplicaAssignment) {
		if chosen(partition) {
			a.Adding = nil
			a.Removing = nil
		}
	})
}

// ifBrokersDoNotExist returns an alternative plan in case some of the given brokers don't exist and were
// named in reassignments by mistake. The plan reassigns the affected partitions to brokers that do
// exist. It returns nil if all the brokers are known to have run before.
func (adv *adviser) ifBrokersDoNotExist(ids []int32) *Plan {
	var mayNotExist []int32
	var affected []model.TopicPartition
	for _, id := range ids {
		if partitions := adv.onlyTargetOf(id); partitions != nil {
			mayNotExist = append(mayNotExist, id)
			affected = append(affected, partitions...)
		}
	}
	if affected == nil {
		return nil
	}
	slices.SortFunc(affected, model.TopicPartition.Compare)
	affected = slices.Compact(affected)

	// Before Kafka 2.4, a running reassignment can't be given a new target.
	var plan Plan
	if adv.predates24() {
		plan = adv.abandonMoves()
	}

	if len(affected) > FewLines {
		plan = then(plan, byHand("reassign %s to brokers that exist (kstate reassign)", NamePartitions(affected)))
	} else {
		for _, tp := range affected {
			p := adv.view.Partition(tp)
			target := adv.withSpareBrokers(adv.usableTarget(tp, p), len(p.Assignment.Target()))
			words := fmt.Sprintf("reassign %s to brokers that exist, such as %s", tp, model.JoinIDs(target))
			plan = then(plan, adv.retarget(words, tp, target))
		}
	}

	condition := "if " + nameBrokers(mayNotExist) + singularOrPlural(mayNotExist, " does not exist", " do not exist")
	return new(plan.when(condition))
}

// unblockDeletion returns the plans that finish a blocked deletion by some means other than simply
// starting the dead brokers.
func (adv *adviser) unblockDeletion(f *model.Finding) (plans []Plan) {
	if !adv.deleteEnabled() {
		return []Plan{adv.enableDeletion(f)}
	}

	// Nobody wants the deletion of one of Kafka's internal topics to finish.
	name := f.Topic
	t := adv.view.Topic(name)
	if model.IsInternalTopic(name) || t == nil {
		return nil
	}

	// A broker with an unparsable registration looks dead, but may be running.
	down := slices.DeleteFunc(adv.downOf(adv.topicHosts(name)), adv.hasUnparsableRegistration)
	if len(down) > 0 {
		// If one of them holds a partition's last copy, bringBack already covers a lost disk.
		if !slices.ContainsFunc(adv.startGroup(down), adv.holdsLastCopy) {
			plans = append(plans, ifDisks(adv.startWithLostDisks(down, down), nil, down))
		}
		goneForGood := fmt.Sprintf("if %s %s gone for good", nameBrokers(down), isOrAre(len(down)))
		plans = append(plans, adv.removeFromAssignments(down, name).when(goneForGood))
	}

	isReassignment := func(b blocker) bool { return b.kind == movingPartition }
	if slices.ContainsFunc(adv.deletionBlockers(name), isReassignment) {
		plans = append(plans, adv.endMovesBlockingDeletion(t)...)
	}
	return plans
}

// endMovesBlockingDeletion returns the plans for a deletion that is waiting for t's reassignments:
// let them finish, or abandon them.
func (adv *adviser) endMovesBlockingDeletion(t *model.Topic) (plans []Plan) {
	var replicating []int32
	for n, p := range t.Partitions() {
		if m := adv.moveOf(model.TP(t.Name, n), p); p.Reassigning && m.stage == targetsLagging {
			replicating = append(replicating, model.Without(m.lagging, replicating)...)
		}
	}
	if replicating != nil {
		plans = append(plans, waitFor(replicating...))
	}

	if adv.predates24() {
		return append(plans, adv.abandonMoves())
	}
	return append(plans, then(adv.eraseAllMoves(t.Name), moveController()))
}

// restartDeletion returns a plan that moves the controller so that the next one resumes a stalled
// deletion. The new controller will know only what is in ZooKeeper, so a missing deletion request
// must be recreated first.
func (adv *adviser) restartDeletion(topic string) Plan {
	// Without the request, the next controller would bring the topic back without its logs.
	plan := moveController()
	if !adv.lookup(model.DeleteTopicPath(topic)).Exists {
		plan = then(byHand("request the deletion of %s again", topic), plan)
	}

	// adv may know only the controller's memory, in which case adv.guard has the znodes.
	withZnodes := cmp.Or(adv.guard, adv)
	if blockers := withZnodes.blockersInZnodes(topic); blockers != nil {
		plan = plan.withCaveat("the new controller will then wait for " + withZnodes.blockersText(blockers))
	}
	return plan
}

// enableDeletion returns a plan that turns topic deletion on and then deletes the topic again.
func (adv *adviser) enableDeletion(*model.Finding) Plan {
	if adv.deletionFlaggedOff() { // by /topic_deletion_flag, which only LinkedIn's Kafka reads
		return then(adv.raiseFlag(), byHand("delete the topic again"))
	}

	toRestart := []int32{}
	if controller := adv.controllerStatus().ID; adv.view.IsLive(controller) {
		toRestart = append(toRestart, controller)
	}
	return startByHand(toRestart,
		"set delete.topic.enable=true in the controller's server.properties, restart it, and delete the topic again")
}

// maxMoveTrials limits the cost of simulating remedies for reassignments. The cost is the number of
// reassignments times the number of partitions in their topics, because each simulation starts a
// controller on all those partitions. It only shows that a reassignment ends once it has caught up.
const maxMoveTrials = 500

// finishMoves is the Proposer for running reassignments. If there are too many to simulate, it
// skips the simulation for reassignments that are making progress.
func finishMoves(adv *adviser, findings []*model.Finding) []Proposal {
	proposals := eachPartition((*adviser).finishMove)(adv, findings)

	partitionCount := 0
	for t := range adv.view.Topics() {
		if t.Reassigning > 0 {
			partitionCount += t.PartitionCount()
		}
	}
	if adv.view.ReassigningCount()*partitionCount <= maxMoveTrials {
		return proposals
	}

	hasProposal := map[*model.Finding]bool{}
	for i := range proposals {
		if p := &proposals[i]; p.For.InProgress {
			hasProposal[p.For] = true
			p.Plan = p.withoutTrial()
		}
	}

	// eachPartition covers only the first findings. For the rest that are making progress, advise waiting.
	for _, f := range findings {
		if f.InProgress && !hasProposal[f] {
			tp := partitionOf(f)
			lagging := slices.Sorted(slices.Values(adv.moveOf(tp, adv.view.Partition(tp)).lagging))
			proposals = append(proposals, Proposal{For: f, Plan: awaitSync(AwaitMove, lagging...).withoutTrial()})
		}
	}
	return proposals
}

// dropStaleEntries is a Proposer for ineffective entries in the reassignment request znode. It
// normally proposes moving the controller, because a new controller rereads the request and removes
// the entries it rejects.
func dropStaleEntries(adv *adviser, findings []*model.Finding) []Proposal {
	entries, _, _ := adv.requestedMoves()
	isForEarlierTopic := func(e model.PartitionReassignment) bool {
		return adv.znodes.OutlivedByMoveRequest(e.TopicPartition)
	}
	if !slices.ContainsFunc(entries, isForEarlierTopic) {
		return anotherController(adv, findings)
	}

	// A new controller would apply such an entry to the topic that now has the name, so the request
	// must be removed first.
	if adv.predates24() && adv.view.ReassigningCount() > 0 {
		return []Proposal{{Plan: adv.abandonMoves()}}
	}
	withdraw := adv.withdrawRequest(&model.Finding{Path: model.ReassignPartitionsPath})
	return []Proposal{{Plan: withdraw[0]}}
}

// neverLedInElection returns a partition in the pending preferred election that has never had a
// leader, and reports whether there is one. Such a partition makes the election fail and prevents a
// new controller from starting.
func (adv *adviser) neverLedInElection() (model.TopicPartition, bool) {
	requested, _, _ := adv.requestedElection()
	for _, tp := range requested {
		p := adv.view.Partition(tp)
		if p == nil || p.Assignment == nil || len(p.Assignment.Replicas) == 0 {
			continue
		}

		neverLed := p.Leadership == nil && !p.IsUnseen()
		controllerIsDeletingIt := adv.view.IsQueued(tp.Topic) && adv.knows(state.ControllerMemory)
		if neverLed && !controllerIsDeletingIt {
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
