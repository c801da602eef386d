package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// This file brings back brokers that are down. Two things can lose records then, and the ISRs show both: a replica
// that is not in sync is elected before one that is has started; or one in sync returns with an empty disk and leads.

// A leaderless describes an offline partition and the dead brokers whose start order affects its
// next election.
type leaderless struct {
	model.TopicPartition
	replicas []int32
	holders  []int32 // in sync, and down
	overdue  bool    // another one in sync is up, and the controller has not elected it
	anyUp    bool    // a replica is up, in sync or not
	// rivals are the brokers whose start may cause an unclean election, as long as no holder is up.
	rivals []int32
}

// needsUncleanElection reports whether the partition has several replicas but can't get a leader
// from its ISR, no matter which brokers start.
func (x leaderless) needsUncleanElection() bool {
	return len(x.holders) == 0 && !x.overdue && len(x.replicas) > 1
}

func (adv *adviser) findLeaderless() []leaderless {
	list := make([]leaderless, 0, adv.view.OfflinePartitionCount)
	down := adv.downBrokers()
	for t := range adv.view.Topics() {
		if t.PartitionCounts[model.OfflinePartition] == 0 || adv.view.IsQueued(t.Name) {
			continue
		}
		unclean := adv.mayBeUnclean(t.Name)
		for n, p := range t.Partitions() {
			if p.Leadership == nil || p.State != model.OfflinePartition {
				continue
			}
			tp := model.TP(t.Name, n)
			x := leaderless{TopicPartition: tp, replicas: p.Assignment.Replicas, holders: adv.downOf(adv.returning(p)), overdue: adv.inSyncIsUp(tp)}
			x.anyUp = len(adv.onlineReplicas(tp)) > 0
			switch {
			case !unclean || x.overdue || len(x.replicas) < 2:
			case x.anyUp: // the controller looks for leaders whenever any broker starts
				x.rivals = model.Without(down, x.holders)
			case !adv.view.ShowsWhoIsDown() && len(x.holders) < len(x.replicas): // one of the others may be up
				x.rivals = model.Without(down, x.holders)
			default:
				x.rivals = adv.downOf(model.Without(x.replicas, x.holders))
			}
			list = append(list, x)
		}
	}
	return list
}

func overlap(a, b []int32) bool {
	return slices.ContainsFunc(a, func(id int32) bool { return slices.Contains(b, id) })
}

// startGroup returns the dead brokers in ids, plus any other dead brokers that must be started in
// the same plan for it to be safe. Two brokers belong together if they share an offline partition
// or if one must start before the other.
func (adv *adviser) startGroup(ids []int32) []int32 {
	group := adv.downOf(ids)
	for size := 0; size < len(group); {
		size = len(group)
		lacks := func(id int32) bool { return !slices.Contains(group, id) && !adv.view.IsLiveOrShuttingDown(id) }
		for _, x := range adv.leaderlessPartitions() {
			linked := overlap(x.replicas, group) || overlap(x.rivals, group)
			if linked && len(x.holders) > 0 && (slices.ContainsFunc(x.replicas, lacks) || slices.ContainsFunc(x.rivals, lacks)) {
				group = adv.downOf(slices.Concat(group, x.replicas, x.rivals))
			}
		}
	}
	return slices.DeleteFunc(group, adv.hasUnparsableRegistration)
}

// startOrder divides the given brokers into stages that can be started without causing an unclean
// election. For each of the given partitions, an in-sync replica starts before any broker that
// could trigger such an election. It always finds a safe order if one exists, because starting one
// broker never makes another unsafe. If none exists, the second result lists the partitions for
// which unclean election must be disabled.
func startOrder(ids []int32, waiting []leaderless) (stages [][]int32, exposed []model.TopicPartition) {
	var guarded []*leaderless
	for i := range waiting {
		switch x := &waiting[i]; {
		case !overlap(x.rivals, ids):
		case overlap(x.holders, ids):
			guarded = append(guarded, x)
		default:
			exposed = append(exposed, x.TopicPartition)
		}
	}
	for len(ids) > 0 {
		stage := slices.Clone(ids)
		for _, x := range guarded {
			stage = slices.DeleteFunc(stage, func(id int32) bool { return slices.Contains(x.rivals, id) })
		}
		if len(stage) == 0 {
			for _, x := range guarded {
				exposed = append(exposed, x.TopicPartition)
			}
			stage = ids
		}
		stages = append(stages, stage)
		ids = model.Without(ids, stage)
		guarded = slices.DeleteFunc(guarded, func(x *leaderless) bool { return overlap(x.holders, stage) })
	}
	return stages, exposed
}

// startInOrder returns a plan that starts the given brokers in an order that avoids unclean
// elections in the given offline partitions. It assumes that the brokers still have their data.
func (adv *adviser) startInOrder(ids []int32, waiting []leaderless) Plan {
	stages, exposed := startOrder(ids, waiting)
	plan := adv.disableUnclean(topicsOf(exposed))
	for i, stage := range stages {
		plan = then(plan, start(stage...))
		pronoun, and := byNumber(stage, "it is", "they are"), " and"
		if !adv.view.ShowsWhoIsDown() {
			plan = plan.adding(" if %s down", pronoun)
			and = ", and"
		}
		if i < len(stages)-1 {
			plan = plan.adding("%s wait until %s up", and, pronoun)
		}
	}
	if len(stages) > FewLines {
		return plan.noting("the order matters only if unclean election is enabled for the brokers or a topic")
	}
	return plan
}

// bringBack returns a plan that starts a group of dead brokers, as returned by startGroup. If any
// of them is a partition's last in-sync replica, the plan includes alternatives in case that broker
// has lost its disk.
func (adv *adviser) bringBack(group []int32) Plan {
	plan := adv.startInOrder(group, adv.leaderlessPartitions())
	holders := slices.DeleteFunc(slices.Clone(group), func(id int32) bool { return !adv.holdsLastCopy(id) })
	if len(holders) == 0 {
		plan.Else = adv.ifNeverRan(group)
		if slices.Contains(group, lastStaticID) {
			plan = plan.noting(fmt.Sprintf("only if you really have a broker %d, since kstate control also uses that id", lastStaticID))
		}
		return plan
	}
	plan = ifDisks(plan, holders, nil)
	if len(holders) == len(group) {
		plan.trailing = byNumber(group, "if it still has its data", "if they still have their data")
	}
	group = slices.DeleteFunc(slices.Clone(group), adv.canStayDown)
	cases := []Plan{plan}
	switch len(holders) {
	case 1:
	case 2:
		first, second := holders[:1], holders[1:]
		cases = append(cases, ifDisks(adv.replaceDisks(group, first), second, first), ifDisks(adv.replaceDisks(group, second), first, second))
	default:
		cases = append(cases, adv.startSurvivors(holders)...)
	}
	return firstCase(append(cases, ifDisks(adv.replaceDisks(group, holders), nil, holders))...)
}

// canStayDown reports whether a recovery can go ahead without the broker. That is the case if the
// broker may never have run and hosts no offline partition.
func (adv *adviser) canStayDown(id int32) bool {
	needs := func(x leaderless) bool { return slices.Contains(x.replicas, id) }
	return adv.onlyTargetOf(id) != nil && !slices.ContainsFunc(adv.leaderlessPartitions(), needs)
}

// holdsLastCopy reports whether a dead broker is in the ISR of a replicated offline partition, so
// that it could become the leader with whatever is on its disk. If the disk is empty, the other
// replicas would truncate all their records.
func (adv *adviser) holdsLastCopy(id int32) bool {
	return slices.ContainsFunc(adv.leaderlessPartitions(), func(x leaderless) bool { return len(x.replicas) > 1 && slices.Contains(x.holders, id) })
}

func ifDisks(p Plan, kept, lost []int32) Plan {
	var words []string
	if len(lost) > 0 {
		words = append(words, brokers(lost)+byNumber(lost, " has lost its disk", " have lost their disks"))
	}
	if len(kept) > 0 {
		words = append(words, brokers(kept)+byNumber(kept, " still has its data", " still have their data"))
	}
	return p.when("if "+strings.Join(words, " and "), append(factsAbout(model.FactDiskLost, lost...), factsAbout(model.FactDiskKept, kept...)...)...)
}

// startSurvivors returns plans to use if some, but not all, of the given brokers have lost their
// disks. There are too many combinations to list, so the plans start only the brokers that still
// have their data. The next audit will cover the rest. The first plan is for human readers, and the
// others are its machine-readable equivalent.
func (adv *adviser) startSurvivors(holders []int32) []Plan {
	var exposed []model.TopicPartition
	for _, x := range adv.leaderlessPartitions() {
		if overlap(x.rivals, holders) {
			exposed = append(exposed, x.TopicPartition)
		}
	}
	guard := adv.disableUnclean(topicsOf(exposed))
	cases := []Plan{then(adv.saveLastCopies(start(holders...)), guard, startByHand(nil, "start only those that still have their data"), auditAgain()).when("if some of them have lost their disks")}
	if guard.hasSeries() { // it is too long to repeat in each case, and the next audit no longer needs it
		return append(cases, then(guard, auditAgain(), Plan{implied: true}).withoutTrial())
	}
	for _, id := range holders {
		one := ifDisks(then(guard, start(id)), []int32{id}, nil).withoutTrial()
		one.implied = true
		cases = append(cases, one)
	}
	return cases
}

func auditAgain() Plan { return look("run kstate audit again with --ask-brokers") }

// replaceDisks returns a plan that starts a group of brokers, some of which (lost) have empty
// disks. The brokers with empty disks start last, after other replicas have become leaders.
func (adv *adviser) replaceDisks(group, lost []int32) Plan {
	kept := model.Without(group, lost)
	var waiting []leaderless
	var unclean, emptied, exposed []model.TopicPartition
	overdue, last := false, true
	later := len(adv.view.Live()) == 0 // no broker has an address yet at which to ask for an election
	for _, x := range adv.leaderlessPartitions() {
		switch {
		case x.overdue:
			overdue = overdue || overlap(x.holders, lost)
			if overlap(x.holders, lost) && adv.doubtfulWriters(x.TopicPartition) != nil { // unlike its copy, no controller may elect
				return Postponed(startEmpty(lost...))
			}
		case overlap(x.holders, kept):
			// A starting controller shrinks an ISR that is all down to one replica, which may be the lost one.
			// Kafka: ReplicaStateMachine.startup.
			if len(adv.view.Live()) == 0 && overlap(x.holders, lost) {
				x.rivals = model.Without(kept, x.holders)
			}
			waiting = append(waiting, x)
		case !overlap(x.holders, lost):
			last = false
			if overlap(x.rivals, group) {
				exposed = append(exposed, x.TopicPartition)
			}
		case overlap(x.replicas, kept) || x.anyUp:
			unclean = append(unclean, x.TopicPartition)
			later = later || overlap(x.replicas, kept) && len(model.Without(x.replicas, lost)) > 1 // their logs can be compared only when they are up
		default:
			emptied = append(emptied, x.TopicPartition)
		}
	}
	if unclean != nil && later {
		return then(adv.startInOrder(kept, adv.leaderlessPartitions()), auditAgain().adding(" before you start %s", brokers(lost)))
	}
	plan := then(Plan{loses: emptied}, adv.disableUnclean(topicsOf(exposed)))
	switch {
	case len(kept) > 0:
		stages, _ := startOrder(kept, waiting)
		last := stages[len(stages)-1] // startInOrder has waited for the others
		plan = then(plan, adv.startInOrder(kept, waiting)).adding(" and wait until %s up", byNumber(last, "it is", "they are"))
	case overdue:
		plan = then(plan, moveController())
	}
	return then(plan, adv.electBest(unclean, last), startEmpty(lost...))
}

// startBrokers is a Proposer that starts the dead brokers. If only a few are down, they may have
// failed for unrelated reasons, so it also proposes starting each independent group separately.
func startBrokers(adv *adviser, _ []*model.Finding) []Proposal { return adv.starts() }

func (adv *adviser) proposeStarts() (out []Proposal) {
	down := slices.DeleteFunc(adv.downBrokers(), adv.isOwnController)
	for left := down; len(left) > 0 && len(down) <= FewLines; {
		group := adv.startGroup(left[:1])
		out = append(out, Proposal{Plan: adv.bringBack(group)})
		left = model.Without(left, group)
	}
	if len(down) > 0 && len(out) != 1 {
		out = append(out, Proposal{Plan: adv.bringBack(down), LastResort: true})
	}
	return out
}

// gatherReplicas is a Proposer for partitions with no in-sync replica. It proposes starting all
// their replicas before electing one, because any of them may have the most records. The plan isn't
// simulated, because starting the replicas doesn't by itself produce a leader.
func gatherReplicas(adv *adviser, same []*model.Finding) (out []Proposal) {
	var down []int32
	incomplete := map[model.TopicPartition]bool{}
	for _, x := range adv.leaderlessPartitions() {
		if !x.needsUncleanElection() {
			continue
		}
		absent := slices.DeleteFunc(adv.downOf(x.replicas), adv.hasUnparsableRegistration)
		incomplete[x.TopicPartition] = len(absent) > 0
		down = append(down, model.Without(absent, down)...)
	}
	if len(down) == 0 {
		return nil
	}
	plan := then(adv.bringBack(adv.startGroup(down)), adv.compareLogs()).withoutTrial()
	for _, f := range same {
		if incomplete[partitionOf(f)] {
			out = append(out, Proposal{Plan: plan, For: f})
		}
	}
	return out
}

// compareLogs returns a step that reruns the audit to find the replica with the most records. It
// comes before an unclean election, once all replicas are up.
func (adv *adviser) compareLogs() Plan {
	audit := auditAgain()
	if adv.pasted() {
		audit = audit.adding(" and --zookeeper")
	}
	return audit.adding(" to elect the replica with the most records")
}

// startItself is like startBrokers but is for findings about the dead brokers themselves. Its plans
// are offered even if they can't be simulated, because the ISRs prove that the start order is safe.
func startItself(adv *adviser, same []*model.Finding) (out []Proposal) {
	for _, p := range adv.starts() {
		for _, f := range same {
			if slices.Contains(p.Brokers(model.ActionStart), *f.Broker) {
				p.For, p.Proven = f, true
				out = append(out, p)
			}
		}
	}
	return out
}
