package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// This file plans the retirement of brokers, meaning their permanent removal after they have died.
// A retirement repairs each partition of those brokers in one of two ways:
//
//   - If the partition has a replica on another broker, it is reassigned. It may need an unclean
//     election first.
//   - If it has no other replica, or its topic is being deleted, no reassignment can move it. Its
//     assignment is edited in ZooKeeper instead.
//
// Most dead brokers do come back. A retirement is therefore listed after all other remedies, and is
// shortened to one line unless the operator asks about the broker.

// lastStaticID is the default of reserved.broker.max.id. Kafka generates the IDs above it, and
// kstate's own controller takes this one if it is free.
const lastStaticID = 1000

// brokersToRetire returns the dead brokers, or nil if kstate can't plan their permanent removal. One plan must
// remove them all, because a reassignment can't finish while any of its target replicas is down.
func (adv *adviser) brokersToRetire() []int32 {
	down := adv.downBrokers()

	// The plan edits znodes. Pasted output doesn't show them, and a KRaft controller ignores them.
	if adv.pasted() || adv.view.KRaft {
		return nil
	}
	if adv.known.Unread().CheckFacts(state.LiveBrokers|state.States|state.Deletions) != nil {
		return nil
	}

	isRunning := func(id int32) bool { return adv.runsUnregistered(id) || id == adv.controllerStatus().ID }
	if adv.countFitBrokers() == 0 || slices.ContainsFunc(down, isRunning) {
		return nil
	}

	// Brokers that may never have run have their own remedy, ifBrokersDoNotExist.
	hasEverRun := func(id int32) bool { return adv.onlyTargetOf(id) == nil }
	if !slices.ContainsFunc(down, hasEverRun) {
		return nil
	}
	return down
}

// countFitBrokers returns the number of live brokers that have no known reason not to lead.
func (adv *adviser) countFitBrokers() int {
	return len(slices.DeleteFunc(slices.Clone(adv.view.Live()), adv.unfitToLead))
}

// awaitOwnController returns a plan to wait if f's dead broker is really kstate's own controller.
func (adv *adviser) awaitOwnController(f *model.Finding) []Plan {
	if !adv.isOwnController(*f.Broker) {
		return nil
	}
	words := fmt.Sprintf("%d is kstate's own controller; let it continue and it will move these replicas", *f.Broker)
	return []Plan{wait(words).withCaveat("if it has crashed, try again once a broker has become the controller")}
}

// ifGoneForGood returns the condition under which the given brokers should be retired.
func ifGoneForGood(ids []int32) string {
	condition := fmt.Sprintf("if %s %s gone for good", nameBrokers(ids), isOrAre(len(ids)))
	if slices.Equal(ids, []int32{lastStaticID}) {
		condition += ", or was kstate's own controller"
	}
	return condition
}

// A retirement groups the partitions of permanently lost brokers by the repair they need.
type retirement struct {
	gone []int32 // the lost brokers

	// No partition is in both of these lists.
	toEdit     []model.TopicPartition // are being deleted, or have no replica left
	toReassign []model.TopicPartition

	// These lists mark some of the same partitions again.
	emptied       []model.TopicPartition // will lose all their records
	unclean       []model.TopicPartition // need an unclean election
	fewerReplicas []model.TopicPartition // have more replicas than there are brokers left

	alreadyReassigning bool // a partition in toReassign has a reassignment in progress
}

// retirementOf groups the partitions that have a replica on any of the given brokers.
func (adv *adviser) retirementOf(gone []int32) *retirement {
	r := &retirement{gone: gone}
	brokersLeft := adv.countFitBrokers()
	for t := range adv.view.Topics() {
		for n, p := range t.Partitions() {
			if !overlap(p.Assignment.Replicas, gone) {
				continue
			}

			tp := model.TP(t.Name, n)
			if !adv.view.IsQueued(t.Name) {
				r.add(tp, p, adv.needsUnclean(tp), brokersLeft)
			} else if !model.IsInternalTopic(t.Name) {
				// The edit lets the topic's deletion finish, which nobody wants for an internal topic.
				r.toEdit = append(r.toEdit, tp)
			}
		}
	}
	return r
}

// add records the repair for a partition whose topic isn't being deleted.
func (r *retirement) add(tp model.TopicPartition, p *model.Partition, needsUnclean bool, brokersLeft int) {
	if len(p.Assignment.Target()) > brokersLeft {
		r.fewerReplicas = append(r.fewerReplicas, tp)
	}

	if isOnlyOn(p, r.gone) {
		r.toEdit = append(r.toEdit, tp)

		// A partition that has never had a leader has no records to lose.
		if p.Leadership != nil {
			r.emptied = append(r.emptied, tp)
			r.unclean = append(r.unclean, tp)
		}
		return
	}

	r.toReassign = append(r.toReassign, tp)
	if needsUnclean {
		r.unclean = append(r.unclean, tp)
	}
	if p.Reassigning {
		r.alreadyReassigning = true
	}
}

// isOnlyOn reports whether all of p's replicas are on the given brokers.
func isOnlyOn(p *model.Partition, ids []int32) bool {
	isElsewhere := func(replica int32) bool { return !slices.Contains(ids, replica) }
	return !slices.ContainsFunc(p.Assignment.Replicas, isElsewhere)
}

// retireBrokers is a Proposer that moves all replicas off dead brokers that won't come back. Its
// plan isn't simulated, because a simulation covers only some topics. The "kstate reassign" command
// runs its own test of the reassignments.
func retireBrokers(adv *adviser, _ []*model.Finding) []Proposal {
	gone := adv.brokersToRetire()
	if gone == nil {
		return nil
	}
	r := adv.retirementOf(gone)
	if r.toEdit == nil && r.toReassign == nil {
		return nil
	}

	editedTopics := topicsOf(r.toEdit)
	edits := then(checkNotStarting(gone), r.dataLossWarning(), adv.removeFromAssignments(gone, editedTopics...))

	coversAllOffline := len(r.unclean) == adv.view.OfflinePartitionCount
	afterEdits := then(adv.electBest(r.unclean, coversAllOffline), adv.reassignRetiredReplicas(r))

	// Both parts start from the znodes as they are now, so a second write to the same znode would undo
	// the first. In that case, leave the second part to the next audit.
	editedTwice := func(topic string) bool { return afterEdits.edits(model.TopicPath(topic)) }
	if slices.ContainsFunc(editedTopics, editedTwice) {
		afterEdits = auditAgain()
	}

	plan := then(edits, afterEdits, adv.warnOfFewerReplicas(r.fewerReplicas))
	if len(gone) > 1 {
		plan = plan.withCaveat("if any of them is coming back, start it first and check again")
	}
	plan = plan.when(ifGoneForGood(gone)).asRetreat().withoutTrial()
	return []Proposal{{Plan: plan, Named: RetireBroker}}
}

// checkNotStarting returns a step that checks that the brokers aren't starting up. It comes first in a
// retirement, because a broker that is recovering its logs after a crash looks the same as a dead one.
func checkNotStarting(gone []int32) Plan {
	words := fmt.Sprintf("make sure that %s %s not starting up (a broker registers only after recovering its logs)",
		nameBrokers(gone), isOrAre(len(gone)))
	return planOf(action{verb: model.ActionLook, words: words, preparatory: true})
}

// dataLossWarning returns a plan with no actions, only a warning about partitions that would lose
// all their records. The plan is empty if there are no such partitions. Because this warning
// replaces the automatically generated ones, it also covers partitions that would lose only their
// newest records.
func (r *retirement) dataLossWarning() Plan {
	if r.emptied == nil {
		return Plan{}
	}
	plan := Plan{loses: r.emptied}.withSideEffect(model.LosesAll, "all records in "+NamePartitions(r.emptied)+" will be lost")

	isEmptied := func(tp model.TopicPartition) bool {
		_, found := slices.BinarySearchFunc(r.emptied, tp, model.TopicPartition.Compare)
		return found
	}
	truncated := slices.DeleteFunc(slices.Clone(r.unclean), isEmptied)
	if len(truncated) == 0 {
		return plan
	}
	return plan.withSideEffect(model.LosesRecords, "the newest records in "+NamePartitions(truncated)+" will be lost")
}

// warnOfFewerReplicas returns a plan with no actions, only a warning that the replication factor of
// the given partitions will drop. The plan is empty if there are no partitions.
func (adv *adviser) warnOfFewerReplicas(partitions []model.TopicPartition) Plan {
	if partitions == nil {
		return Plan{}
	}
	brokersLeft := adv.countFitBrokers()
	warning := fmt.Sprintf(
		"too few brokers remain, so the replication factor of %s will drop to %d unless you add a broker first",
		NamePartitions(partitions), brokersLeft)
	plan := Plan{}.withSideEffect(model.HarmsWrites, warning)

	// Name the first topic that would fall below its min.insync.replicas.
	for _, tp := range partitions {
		minISR, _ := adv.minISR.Setting(tp.Topic, adv.view.Partition(tp).Leader())
		if minISR > brokersLeft {
			return plan.withSideEffect(model.HarmsWrites, "that is below min.insync.replicas for "+tp.Topic)
		}
	}
	return plan
}

// removeFromAssignments returns a plan that removes the given brokers from the topics' assignment znodes. In a
// topic that is being deleted, it removes them from every partition. In other topics, it changes
// only the partitions that have no other replica.
func (adv *adviser) removeFromAssignments(gone []int32, topics ...string) Plan {
	if len(topics) == 0 {
		return Plan{}
	}

	// Choose new brokers for the partitions that would be left without a replica.
	var stranded []model.TopicPartition
	for _, topic := range topics {
		for n, p := range adv.view.Topic(topic).Partitions() {
			if isOnlyOn(p, gone) {
				stranded = append(stranded, model.TP(topic, n))
			}
		}
	}
	newReplicas := placement.PlaceFromScratch(adv.view, stranded, adv.unfitToLead)

	var edits []Plan
	for _, topic := range topics {
		path := model.TopicPath(topic)
		beingDeleted := adv.view.IsQueued(topic)
		words := fmt.Sprintf("edit %s to assign other brokers to the partitions with no replicas left", path)
		if beingDeleted {
			words = fmt.Sprintf("remove %s from %s", nameBrokers(gone), path)
		}

		edit := adv.rewrite(words, topic, func(n int32, a *model.ReplicaAssignment) {
			if replicas, ok := newReplicas[model.TP(topic, n)]; ok {
				*a = model.ReplicaAssignment{Replicas: replicas}
			} else if beingDeleted {
				*a = model.ReplicaAssignment{Replicas: model.Without(a.Replicas, gone)}
			}
		})
		edits = append(edits, edit)
	}

	// It takes a new controller to load the edited assignments.
	return then(series(edits, "remove %s from the znodes for %d topics", nameBrokers(gone), len(topics)), moveController())
}

// reassignRetiredReplicas returns a plan that moves the partitions in r.toReassign off the lost brokers.
func (adv *adviser) reassignRetiredReplicas(r *retirement) Plan {
	if r.toReassign == nil {
		return Plan{}
	}
	args := option("--replace-broker", model.JoinIDs(r.gone))
	if r.fewerReplicas != nil {
		args = append(args, "--allow-fewer-replicas")
	}

	// Only a request to a broker can replace a running reassignment or add to one. Kafka has no such
	// request before 2.4, so a reassignment that is in the way must be abandoned.
	var plan Plan
	if r.alreadyReassigning && adv.predates24() {
		plan = adv.abandonMoves()
	} else if adv.view.ReassigningCount() > 0 && !adv.predates24() {
		args = append(args, adv.bootstrapOption()...)
	}

	// An abandoned reassignment leaves surplus replicas behind, which need no replacement.
	if surplus := adv.withSurplusOn(r.gone, r.toReassign); surplus != nil {
		if !r.alreadyReassigning && slices.ContainsFunc(surplus, adv.mayRememberMove) {
			plan = moveController().withTextAppended(", because this one may still hold an abandoned reassignment")
		}
		plan = then(plan, adv.dropSurplus(r.gone, surplus))
		if len(surplus) == len(r.toReassign) {
			return plan
		}
	}

	words := "reassign " + singularOrPlural(r.gone, "its", "their") + " replicas"
	if len(r.fewerReplicas) < len(r.toReassign) {
		words += ", which copies data"
	}
	reassign := action{kind: RetireBroker, verb: model.ActionRun, words: words, command: kstate("reassign", args)}
	return then(plan, planOf(reassign))
}

func isRetirement(a model.Advice) bool { return a.Kind == RetireBroker }

// briefRetirement returns a one-line summary of r, a remedy that permanently removes dead brokers.
// The summary includes the worst data loss that r would cause.
func briefRetirement(r *model.Remedy, broker int32) string {
	loss := ""
	if r.Worst() >= model.LosesRecords {
		worst, _, _ := strings.Cut(r.Price, "; ")
		loss = ". DATA LOSS: " + worst
	}

	how := "edit the replica lists in ZooKeeper"
	runsReassign := func(a model.Action) bool { return strings.HasPrefix(a.Command, "kstate reassign") }
	if slices.ContainsFunc(r.Order, runsReassign) {
		how = "reassign the replicas"
	}
	return fmt.Sprintf("%s, %s%s (see kstate why broker %d)", r.If, how, loss, broker)
}

// MentionRetirement shortens e's advice about permanently removing dead brokers. It leaves at most
// a one-line summary, placed after the other advice. If e is about a broker, the full plan is kept.
func (adv *adviser) MentionRetirement(e *model.Explanation) {
	if e.Subject.Kind == model.BrokerSubject {
		return
	}

	// A blocked deletion needs no summary, because it has a shorter remedy of its own.
	needsSummary := First(e.Problems, DeletionBlocked) == nil
	for i := range e.Causes {
		cause := &e.Causes[i]
		index := slices.IndexFunc(cause.Resumes, isRetirement)
		if index < 0 {
			continue
		}
		fullPlan := cause.Resumes[index].Remedy
		cause.Resumes = slices.DeleteFunc(cause.Resumes, isRetirement)

		// The summary goes to the first of these causes that is waiting for a dead broker.
		down := adv.downBrokers()
		awaited := slices.IndexFunc(down, func(id int32) bool { return slices.Contains(cause.BlockedBy, downBrokerRoot(id)) })
		if needsSummary && awaited >= 0 {
			summary := byHand("%s", briefRetirement(&fullPlan, down[awaited])).asRetreat()
			cause.Resumes = append(cause.Resumes, model.Advice{Remedy: summary.Remedy(Target{})})
			needsSummary = false
		}
	}
}
