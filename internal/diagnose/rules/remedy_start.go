package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file plans how to start dead brokers without losing records. There are two dangers, and the
// ISRs of the offline partitions show both:
//
//   - An out-of-sync replica may be elected before an in-sync one has started. startOrder avoids this.
//     For example, if a partition allows unclean election and has replicas 1 and 2 but only 2 in its
//     ISR, then broker 2 must be up before broker 1 starts.
//   - An in-sync replica may return with an empty disk and become the leader, so that the others
//     truncate their logs. kstate can't see a dead broker's disk, so bringBack covers each case.

// A leaderless describes an offline partition and the dead brokers whose start order affects its
// next election.
type leaderless struct {
	model.TopicPartition
	replicas []int32

	// deadInSync are the dead brokers in the ISR, which hold all the records unless they lost their disks.
	deadInSync []int32
	// riskyToStart are the dead brokers whose start may cause an unclean election, as long as no holder is up.
	riskyToStart []int32

	awaitsElection bool // an in-sync replica is up, but the controller hasn't elected it
	anyReplicaUp   bool // some replica is up, whether or not it is in sync
}

// needsUncleanElection reports whether the partition has several replicas but can't get a leader
// from its ISR, no matter which brokers start.
func (p leaderless) needsUncleanElection() bool {
	return len(p.deadInSync) == 0 && !p.awaitsElection && len(p.replicas) > 1
}

// findLeaderless returns the offline partitions that have a state znode and aren't being deleted.
// Use adv.leaderlessPartitions, which caches the result.
func (adv *adviser) findLeaderless() []leaderless {
	list := make([]leaderless, 0, adv.view.OfflinePartitionCount)
	down := adv.downBrokers()
	for t := range adv.view.Topics() {
		if t.PartitionCounts[model.OfflinePartition] == 0 || adv.view.IsQueued(t.Name) {
			continue
		}
		mayBeUnclean := adv.mayBeUnclean(t.Name)

		for n, p := range t.Partitions() {
			if p.Leadership == nil || p.State != model.OfflinePartition {
				continue
			}
			tp := model.TP(t.Name, n)
			offline := leaderless{
				TopicPartition: tp,
				replicas:       p.Assignment.Replicas,
				deadInSync:     adv.downOf(adv.cleanCandidates(p)),
				awaitsElection: adv.inSyncIsUp(tp),
				anyReplicaUp:   len(adv.onlineReplicas(tp)) > 0,
			}
			if mayBeUnclean && !offline.awaitsElection && len(offline.replicas) > 1 {
				offline.riskyToStart = adv.findRiskyToStart(&offline, down)
			}
			list = append(list, offline)
		}
	}
	return list
}

// findRiskyToStart returns the dead brokers whose start may cause an unclean election for a partition that
// allows one. The argument down lists all dead brokers.
func (adv *adviser) findRiskyToStart(p *leaderless, down []int32) []int32 {
	// The controller looks for leaders whenever any broker starts. So if an out-of-sync replica is up,
	// or may be, even a broker that doesn't host the partition can set off its election.
	outOfSyncMayBeUp := !adv.view.ShowsWhoIsDown() && len(p.deadInSync) < len(p.replicas)
	if p.anyReplicaUp || outOfSyncMayBeUp {
		return model.Without(down, p.deadInSync)
	}
	return adv.downOf(model.Without(p.replicas, p.deadInSync))
}

// overlap reports whether a and b have a broker in common.
func overlap(a, b []int32) bool {
	return slices.ContainsFunc(a, func(id int32) bool { return slices.Contains(b, id) })
}

// startGroup returns the dead brokers in ids, plus any other dead brokers that must be started in
// the same plan for it to be safe. Two brokers belong together if they share an offline partition
// or if one must start before the other.
func (adv *adviser) startGroup(ids []int32) []int32 {
	group := adv.downOf(ids)
	isLeftOut := func(id int32) bool { return !slices.Contains(group, id) && !adv.view.IsLiveOrShuttingDown(id) }

	// A new member may link the group to further partitions, so repeat until it stops growing.
	previousSize := 0
	for len(group) > previousSize {
		previousSize = len(group)
		for _, p := range adv.leaderlessPartitions() {
			linked := overlap(p.replicas, group) || overlap(p.riskyToStart, group)
			if !linked || len(p.deadInSync) == 0 {
				continue
			}
			if slices.ContainsFunc(p.replicas, isLeftOut) || slices.ContainsFunc(p.riskyToStart, isLeftOut) {
				group = adv.downOf(slices.Concat(group, p.replicas, p.riskyToStart))
			}
		}
	}

	// A broker with an unparsable registration looks dead, but may be running.
	return slices.DeleteFunc(group, adv.hasUnparsableRegistration)
}

// startOrder divides the given brokers into stages that can be started without causing an unclean
// election. For each of the given partitions, an in-sync replica starts before any broker that
// could trigger such an election. It always finds a safe order if one exists, because starting one
// broker never makes another unsafe. If none exists, the second result lists the partitions for
// which unclean election must be disabled.
func startOrder(ids []int32, offline []leaderless) (stages [][]int32, exposed []model.TopicPartition) {
	// The order matters to a partition if one of its rivals is to start. It can protect the partition
	// only if one of its holders is to start too.
	var awaitingHolder []*leaderless
	for i := range offline {
		p := &offline[i]
		if !overlap(p.riskyToStart, ids) {
			continue
		}
		if overlap(p.deadInSync, ids) {
			awaitingHolder = append(awaitingHolder, p)
		} else {
			exposed = append(exposed, p.TopicPartition)
		}
	}

	for remaining := ids; len(remaining) > 0; {
		// The next stage has every broker that isn't a rival in a partition that still awaits a holder.
		stage := slices.Clone(remaining)
		for _, p := range awaitingHolder {
			stage = slices.DeleteFunc(stage, func(id int32) bool { return slices.Contains(p.riskyToStart, id) })
		}

		// If no broker is safe to start, give up on those partitions and start all the rest together.
		if len(stage) == 0 {
			for _, p := range awaitingHolder {
				exposed = append(exposed, p.TopicPartition)
			}
			stage = remaining
		}

		stages = append(stages, stage)
		remaining = model.Without(remaining, stage)
		awaitingHolder = slices.DeleteFunc(awaitingHolder, func(p *leaderless) bool {
			return overlap(p.deadInSync, stage)
		})
	}
	return stages, exposed
}

// startInOrder returns a plan that starts the given brokers in an order that avoids unclean
// elections in the given offline partitions. It assumes that the brokers still have their data.
func (adv *adviser) startInOrder(ids []int32, offline []leaderless) Plan {
	stages, exposed := startOrder(ids, offline)
	plan := adv.disableUnclean(topicsOf(exposed))

	// A stage reads, at its longest, "start broker 2 if it is down, and wait until it is up".
	for i, stage := range stages {
		plan = then(plan, start(stage...))
		theyAre := singularOrPlural(stage, "it is", "they are")
		conjunction := " and"
		if !adv.view.ShowsWhoIsDown() {
			plan = plan.withTextAppended(" if %s down", theyAre)
			conjunction = ", and"
		}
		if i < len(stages)-1 {
			plan = plan.withTextAppended("%s wait until %s up", conjunction, theyAre)
		}
	}

	if len(stages) > FewLines {
		return plan.withCaveat("the order matters only if unclean election is enabled for the brokers or a topic")
	}
	return plan
}

// bringBack returns a plan that starts a group of dead brokers, as returned by startGroup. If any
// of them is a partition's last in-sync replica, the plan includes alternatives in case that broker
// has lost its disk.
func (adv *adviser) bringBack(group []int32) Plan {
	plan := adv.startInOrder(group, adv.leaderlessPartitions())
	holders := slices.DeleteFunc(slices.Clone(group), func(id int32) bool { return !adv.holdsLastCopy(id) })

	// If no broker holds the last copy of a partition, the state of the disks doesn't matter.
	if len(holders) == 0 {
		plan.Else = adv.ifBrokersDoNotExist(group)
		if slices.Contains(group, lastStaticID) {
			plan = plan.withCaveat(fmt.Sprintf(
				"only if you really have a broker %d, since kstate control also uses that id", lastStaticID))
		}
		return plan
	}

	// In the first case, all holders still have their data.
	plan = ifDisks(plan, holders, nil)
	if len(holders) == len(group) {
		plan.trailingCondition = singularOrPlural(group, "if it still has its data", "if they still have their data")
	}
	cases := []Plan{plan}

	// In the next cases, only some of them do.
	needed := slices.DeleteFunc(slices.Clone(group), adv.canStayDown)
	if len(holders) == 2 {
		first, second := holders[:1], holders[1:]
		firstLost := ifDisks(adv.startWithLostDisks(needed, first), second, first)
		secondLost := ifDisks(adv.startWithLostDisks(needed, second), first, second)
		cases = append(cases, firstLost, secondLost)
	} else if len(holders) > 2 {
		cases = append(cases, adv.startSurvivors(holders)...)
	}

	// In the last case, none does.
	cases = append(cases, ifDisks(adv.startWithLostDisks(needed, holders), nil, holders))
	return firstCase(cases...)
}

// canStayDown reports whether a recovery can go ahead without the broker. That is the case if the
// broker may never have run and hosts no offline partition.
func (adv *adviser) canStayDown(id int32) bool {
	isOnBroker := func(p leaderless) bool { return slices.Contains(p.replicas, id) }
	return adv.onlyTargetOf(id) != nil && !slices.ContainsFunc(adv.leaderlessPartitions(), isOnBroker)
}

// holdsLastCopy reports whether a dead broker is in the ISR of a replicated offline partition, so
// that it could become the leader with whatever is on its disk. If the disk is empty, the other
// replicas would truncate all their records.
func (adv *adviser) holdsLastCopy(id int32) bool {
	return slices.ContainsFunc(adv.leaderlessPartitions(), func(p leaderless) bool {
		return len(p.replicas) > 1 && slices.Contains(p.deadInSync, id)
	})
}

// ifDisks returns a copy of p that applies only if the brokers in kept still have their data and
// the brokers in lost don't.
func ifDisks(p Plan, kept, lost []int32) Plan {
	var words []string
	if len(lost) > 0 {
		words = append(words, nameBrokers(lost)+singularOrPlural(lost, " has lost its disk", " have lost their disks"))
	}
	if len(kept) > 0 {
		words = append(words, nameBrokers(kept)+singularOrPlural(kept, " still has its data", " still have their data"))
	}

	facts := append(factsAbout(model.FactDiskLost, lost...), factsAbout(model.FactDiskKept, kept...)...)
	return p.when("if "+strings.Join(words, " and "), facts...)
}

// startSurvivors returns plans to use if some, but not all, of the given brokers have lost their
// disks. There are too many combinations to list, so the plans start only the brokers that still
// have their data. The next audit will cover the rest. The first plan is for human readers, and the
// others are its machine-readable equivalent.
func (adv *adviser) startSurvivors(holders []int32) []Plan {
	// Any of the brokers may start without the others, so no order can prevent an unclean election.
	var exposed []model.TopicPartition
	for _, p := range adv.leaderlessPartitions() {
		if overlap(p.riskyToStart, holders) {
			exposed = append(exposed, p.TopicPartition)
		}
	}
	disableUnclean := adv.disableUnclean(topicsOf(exposed))

	forHumans := then(
		adv.saveLastCopies(start(holders...)),
		disableUnclean,
		startByHand(nil, "start only those that still have their data"),
		auditAgain(),
	)
	cases := []Plan{forHumans.when("if some of them have lost their disks")}

	// A series of many commands is too long to repeat for each broker. Give it once and leave the
	// starts to the next audit, which will no longer need it.
	if disableUnclean.hasSeries() {
		return append(cases, then(disableUnclean, auditAgain(), Plan{implied: true}).withoutTrial())
	}

	for _, id := range holders {
		startOne := ifDisks(then(disableUnclean, start(id)), []int32{id}, nil).withoutTrial()
		startOne.implied = true
		cases = append(cases, startOne)
	}
	return cases
}

func auditAgain() Plan { return look("run kstate audit again with --ask-brokers") }

// A diskLossImpact describes what the offline partitions need if some brokers of a group have lost
// their disks.
type diskLossImpact struct {
	intact      []leaderless           // have a holder in the group that still has its data
	needUnclean []model.TopicPartition // have lost a holder, and need another replica to be elected
	emptied     []model.TopicPartition // have lost a holder, and have no other replica to elect
	riskUnclean []model.TopicPartition // have no holder in the group, and risk an unclean election when it starts

	othersStayOffline bool // some partition has no holder in the group
	needsFailover     bool // the controller must elect a live in-sync replica before an empty one starts
	electionMayFail   bool // the controller may lack the permission to do so
	mustCompareLogs   bool // the replica to elect can't be chosen until the brokers with data are up
}

// assessDiskLoss works out the impact of starting group, which is divided into the brokers that
// have kept their data and those that have lost it. If it sets electionMayFail, it stops early.
func (adv *adviser) assessDiskLoss(group, kept, lost []int32) (impact diskLossImpact) {
	for _, p := range adv.leaderlessPartitions() {
		lostHolder := overlap(p.deadInSync, lost)
		switch {
		case p.awaitsElection:
			if !lostHolder {
				continue
			}
			impact.needsFailover = true

			// A simulation wouldn't reveal this, because its controller can write the state znode.
			if adv.doubtfulWriters(p.TopicPartition) != nil {
				impact.electionMayFail = true
				return impact
			}

		case overlap(p.deadInSync, kept):
			// A starting controller shrinks an ISR that is all down to one replica, which may be the
			// lost one. So if no broker is up, a holder has to start first. Kafka: ReplicaStateMachine.startup.
			if len(adv.view.Live()) == 0 && lostHolder {
				p.riskyToStart = model.Without(kept, p.deadInSync)
			}
			impact.intact = append(impact.intact, p)

		case !lostHolder:
			impact.othersStayOffline = true
			if overlap(p.riskyToStart, group) {
				impact.riskUnclean = append(impact.riskUnclean, p.TopicPartition)
			}

		case overlap(p.replicas, kept) || p.anyReplicaUp:
			impact.needUnclean = append(impact.needUnclean, p.TopicPartition)
			if overlap(p.replicas, kept) && len(model.Without(p.replicas, lost)) > 1 {
				impact.mustCompareLogs = true
			}

		default:
			impact.emptied = append(impact.emptied, p.TopicPartition)
		}
	}
	return impact
}

// startWithLostDisks returns a plan that starts a group of brokers, some of which (lost) have empty
// disks. The brokers with empty disks start last, after other replicas have become leaders.
func (adv *adviser) startWithLostDisks(group, lost []int32) Plan {
	kept := model.Without(group, lost)
	impact := adv.assessDiskLoss(group, kept, lost)
	if impact.electionMayFail {
		return Postponed(startEmpty(lost...))
	}

	// Leave the unclean elections to the next audit if they can't be planned yet. While all brokers
	// are down, there is no address to which to send the request.
	allDown := len(adv.view.Live()) == 0
	if impact.needUnclean != nil && (allDown || impact.mustCompareLogs) {
		startKept := adv.startInOrder(kept, adv.leaderlessPartitions())
		return then(startKept, auditAgain().withTextAppended(" before you start %s", nameBrokers(lost)))
	}

	// Get the clean elections done, either by starting brokers or by moving the controller.
	plan := then(Plan{loses: impact.emptied}, adv.disableUnclean(topicsOf(impact.riskUnclean)))
	switch {
	case len(kept) > 0:
		// startInOrder waits for every stage but the last.
		stages, _ := startOrder(kept, impact.intact)
		lastStage := stages[len(stages)-1]
		plan = then(plan, adv.startInOrder(kept, impact.intact)).
			withTextAppended(" and wait until %s up", singularOrPlural(lastStage, "it is", "they are"))
	case impact.needsFailover:
		plan = then(plan, moveController())
	}

	return then(plan, adv.electBest(impact.needUnclean, !impact.othersStayOffline), startEmpty(lost...))
}

// startBrokers is a Proposer that starts the dead brokers. If only a few are down, they may have
// failed for unrelated reasons, so it also proposes starting each independent group separately.
func startBrokers(adv *adviser, _ []*model.Finding) []Proposal { return adv.startProposals() }

// proposeStarts computes the proposals for startBrokers. Use adv.startProposals, which caches them.
func (adv *adviser) proposeStarts() (proposals []Proposal) {
	down := slices.DeleteFunc(adv.downBrokers(), adv.isOwnController)
	if len(down) == 0 {
		return nil
	}

	if len(down) <= FewLines {
		for remaining := down; len(remaining) > 0; {
			group := adv.startGroup(remaining[:1])
			proposals = append(proposals, Proposal{Plan: adv.bringBack(group)})
			remaining = model.Without(remaining, group)
		}
	}

	// Add a plan for all the brokers, unless they already form a single group.
	if len(proposals) != 1 {
		proposals = append(proposals, Proposal{Plan: adv.bringBack(down), LastResort: true})
	}
	return proposals
}

// gatherReplicas is a Proposer for partitions with no in-sync replica. It proposes starting all
// their replicas before electing one, because any of them may have the most records. The plan isn't
// simulated, because starting the replicas doesn't by itself produce a leader.
func gatherReplicas(adv *adviser, findings []*model.Finding) (proposals []Proposal) {
	var toStart []int32
	hasDeadReplica := map[model.TopicPartition]bool{}
	for _, p := range adv.leaderlessPartitions() {
		if !p.needsUncleanElection() {
			continue
		}
		dead := slices.DeleteFunc(adv.downOf(p.replicas), adv.hasUnparsableRegistration)
		hasDeadReplica[p.TopicPartition] = len(dead) > 0
		toStart = append(toStart, model.Without(dead, toStart)...)
	}
	if len(toStart) == 0 {
		return nil
	}

	// One plan serves all of those partitions.
	plan := then(adv.bringBack(adv.startGroup(toStart)), adv.auditToCompareLogs()).withoutTrial()
	for _, f := range findings {
		if hasDeadReplica[partitionOf(f)] {
			proposals = append(proposals, Proposal{Plan: plan, For: f})
		}
	}
	return proposals
}

// auditToCompareLogs returns a step that reruns the audit to find the replica with the most records. It
// comes before an unclean election, once all replicas are up.
func (adv *adviser) auditToCompareLogs() Plan {
	audit := auditAgain()
	if adv.pasted() {
		audit = audit.withTextAppended(" and --zookeeper")
	}
	return audit.withTextAppended(" to elect the replica with the most records")
}

// startReportedBrokers is like startBrokers but is for findings about the dead brokers themselves. Its plans
// are offered even if they can't be simulated, because the ISRs prove that the start order is safe.
func startReportedBrokers(adv *adviser, findings []*model.Finding) (proposals []Proposal) {
	for _, proposal := range adv.startProposals() {
		for _, f := range findings {
			if slices.Contains(proposal.Brokers(model.ActionStart), *f.Broker) {
				proposal.For = f
				proposal.Proven = true
				proposals = append(proposals, proposal)
			}
		}
	}
	return proposals
}
