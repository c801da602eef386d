package rules

import (
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/placement"
	"kstate/model"
)

// This file is the way out for brokers that will not come back. Most do come back, so it follows all other remedies,
// and has one line until the operator asks about the broker.

// lastStaticID is the default of reserved.broker.max.id. Kafka generates the ids above it, and kstate's own
// controller takes this one if it is free.
const lastStaticID = 1000

// retirable returns the dead brokers, or nil if kstate can't plan their permanent removal. One plan must
// remove them all, because a reassignment can't finish while any of its target replicas is down.
func (adv *adviser) retirable() []int32 {
	down := adv.downBrokers()
	runs := func(id int32) bool { return adv.runsUnregistered(id) || id == adv.status().ID }
	hasRun := func(id int32) bool { return adv.onlyTargetOf(id) == nil } // ifNeverRan is for the others
	switch {
	case adv.pasted(), adv.view.KRaft, adv.known.Unread().CheckFacts(state.LiveBrokers|state.States|state.Deletions) != nil:
		return nil
	case adv.fitBrokers() == 0, slices.ContainsFunc(down, runs), !slices.ContainsFunc(down, hasRun):
		return nil
	}
	return down
}

func (adv *adviser) fitBrokers() int {
	return len(slices.DeleteFunc(slices.Clone(adv.view.Live()), adv.unfit))
}

func (adv *adviser) awaitOwnController(f *model.Finding) []Plan {
	if !adv.isOwnController(*f.Broker) {
		return nil
	}
	return []Plan{wait(fmt.Sprintf("%d is kstate's own controller; let it continue and it will move these replicas", *f.Broker)).
		noting("if it has crashed, try again once a broker has become the controller")}
}

func ifGoneForGood(ids []int32) string {
	condition := fmt.Sprintf("if %s %s gone for good", brokers(ids), is(len(ids)))
	if slices.Equal(ids, []int32{lastStaticID}) {
		condition += ", or was kstate's own controller"
	}
	return condition
}

// A retirement groups the partitions of permanently lost brokers by the repair they need.
type retirement struct {
	gone    []int32
	edited  []model.TopicPartition // no reassignment can move them: they are being deleted, or have no replica left
	emptied []model.TopicPartition // those of them that lose records
	unclean []model.TopicPartition // need such an election
	moved   []model.TopicPartition
	short   []model.TopicPartition // get fewer replicas
	moving  bool                   // one is being reassigned already
}

func (adv *adviser) retirementOf(gone []int32) *retirement {
	r := &retirement{gone: gone}
	remaining := adv.fitBrokers()
	for t := range adv.view.Topics() {
		for n, p := range t.Partitions() {
			switch tp := model.TP(t.Name, n); {
			case !overlap(p.Assignment.Replicas, gone):
			case !adv.view.IsQueued(t.Name):
				r.add(tp, p, adv.needsUnclean(tp), remaining)
			case !model.IsInternalTopic(t.Name): // the deletion of Kafka's own is nobody's goal
				r.edited = append(r.edited, tp)
			}
		}
	}
	return r
}

func (r *retirement) add(tp model.TopicPartition, p *model.Partition, needsUnclean bool, remaining int) {
	if len(p.Assignment.Target()) > remaining {
		r.short = append(r.short, tp)
	}
	if isOnlyOn(p, r.gone) {
		r.edited = append(r.edited, tp)
		if p.Leadership != nil { // otherwise it has never had a record
			r.emptied = append(r.emptied, tp)
			r.unclean = append(r.unclean, tp)
		}
		return
	}
	if needsUnclean {
		r.unclean = append(r.unclean, tp)
	}
	r.moved = append(r.moved, tp)
	r.moving = r.moving || p.Reassigning
}

func isOnlyOn(p *model.Partition, ids []int32) bool {
	return !slices.ContainsFunc(p.Assignment.Replicas, func(id int32) bool { return !slices.Contains(ids, id) })
}

// retireBrokers is a Proposer that moves all replicas off dead brokers that won't come back. Its
// plan isn't simulated, because a simulation covers only some topics. The "kstate reassign" command
// runs its own test of the reassignments.
func retireBrokers(adv *adviser, _ []*model.Finding) []Proposal {
	gone := adv.retirable()
	if gone == nil {
		return nil
	}
	r := adv.retirementOf(gone)
	if r.edited == nil && r.moved == nil {
		return nil
	}
	plan := then(ruleOutStart(gone), r.priceOfEmptied(), adv.editOut(gone, topicsOf(r.edited)...))
	rest := then(adv.electBest(r.unclean, len(r.unclean) == adv.view.OfflinePartitionCount), adv.replaceBrokers(r))
	if slices.ContainsFunc(topicsOf(r.edited), func(topic string) bool { return rest.edits(model.TopicPath(topic)) }) {
		rest = auditAgain() // a second value for the same znode would undo the first
	}
	plan = then(plan, rest, adv.priceOfShort(r.short))
	if len(gone) > 1 {
		plan = plan.noting("if any of them is coming back, start it first and check again")
	}
	return []Proposal{{Plan: plan.when(ifGoneForGood(gone)).asRetreat().withoutTrial(), Named: RetireBroker}}
}

// ruleOutStart returns a step that checks that the brokers aren't starting up. It comes first in a
// retirement, because a broker that is recovering its logs after a crash looks the same as a dead one.
func ruleOutStart(gone []int32) Plan {
	words := fmt.Sprintf("make sure that %s %s not starting up (a broker registers only after recovering its logs)", brokers(gone), is(len(gone)))
	return planOf(action{verb: model.ActionLook, words: words, preparatory: true})
}

// priceOfEmptied returns a plan with no actions, only a warning about partitions that would lose
// all their records. The plan is empty if there are no such partitions. Because this warning
// replaces the automatically generated ones, it also covers partitions that would lose only their
// newest records.
func (r *retirement) priceOfEmptied() Plan {
	if r.emptied == nil {
		return Plan{}
	}
	plan := Plan{loses: r.emptied}.costing(model.LosesAll, "all records in "+NamePartitions(r.emptied)+" will be lost")
	cut := slices.DeleteFunc(slices.Clone(r.unclean), func(tp model.TopicPartition) bool {
		_, emptied := slices.BinarySearchFunc(r.emptied, tp, model.TopicPartition.Compare)
		return emptied
	})
	if len(cut) == 0 {
		return plan
	}
	return plan.costing(model.LosesRecords, "the newest records in "+NamePartitions(cut)+" will be lost")
}

func (adv *adviser) priceOfShort(short []model.TopicPartition) Plan {
	if short == nil {
		return Plan{}
	}
	remaining := adv.fitBrokers()
	plan := Plan{}.costing(model.HarmsWrites, fmt.Sprintf("too few brokers remain, so the replication factor of %s will drop to %d "+
		"unless you add a broker first",
		NamePartitions(short), remaining))
	for _, tp := range short {
		if minISR, _ := adv.minISR.Setting(tp.Topic, adv.view.Partition(tp).Leader()); minISR > remaining {
			return plan.costing(model.HarmsWrites, "that is below min.insync.replicas for "+tp.Topic)
		}
	}
	return plan
}

// editOut returns a plan that removes the given brokers from the topics' assignment znodes. In a
// topic that is being deleted, it removes them from every partition. In other topics, it changes
// only the partitions that have no other replica.
func (adv *adviser) editOut(gone []int32, topics ...string) Plan {
	if len(topics) == 0 {
		return Plan{}
	}
	var stranded []model.TopicPartition
	for _, topic := range topics {
		for n, p := range adv.view.Topic(topic).Partitions() {
			if isOnlyOn(p, gone) {
				stranded = append(stranded, model.TP(topic, n))
			}
		}
	}
	placed := placement.Anew(adv.view, stranded, adv.unfit)
	var edits []Plan
	for _, topic := range topics {
		words := fmt.Sprintf("edit %s to assign other brokers to the partitions with no replicas left", model.TopicPath(topic))
		if adv.view.IsQueued(topic) {
			words = fmt.Sprintf("remove %s from %s", brokers(gone), model.TopicPath(topic))
		}
		edits = append(edits, adv.rewrite(words, topic, func(n int32, a *model.ReplicaAssignment) {
			if replicas, anew := placed[model.TP(topic, n)]; anew {
				*a = model.ReplicaAssignment{Replicas: replicas}
			} else if adv.view.IsQueued(topic) {
				*a = model.ReplicaAssignment{Replicas: model.Without(a.Replicas, gone)}
			}
		}))
	}
	return then(series(edits, "remove %s from the znodes for %d topics", brokers(gone), len(topics)), moveController())
}

func (adv *adviser) replaceBrokers(r *retirement) (plan Plan) {
	if r.moved == nil {
		return plan
	}
	args := option("--replace-broker", model.JoinIDs(r.gone))
	if r.short != nil {
		args = append(args, "--allow-fewer-replicas")
	}
	if r.moving && adv.predates24() {
		plan = adv.abandonMoves()
	} else if adv.view.ReassigningCount() > 0 && !adv.predates24() { // only a request can replace a move, or join others
		args = append(args, adv.bootstrapOption()...)
	}
	words := "reassign " + byNumber(r.gone, "its", "their") + " replicas"
	if surplus := adv.withSurplusOn(r.gone, r.moved); surplus != nil {
		if !r.moving && slices.ContainsFunc(surplus, adv.mayRememberMove) {
			plan = moveController().adding(", because this one may still hold an abandoned reassignment")
		}
		plan = then(plan, adv.dropSurplus(r.gone, surplus))
		if len(surplus) == len(r.moved) {
			return plan
		}
	}
	if len(r.short) < len(r.moved) {
		words += ", which copies data"
	}
	return then(plan, planOf(action{kind: RetireBroker, verb: model.ActionRun, words: words, command: kstate("reassign", args)}))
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
	how := "edit the replica lists in ZooKeeper" // no reassignment moves a partition that is being deleted, or has no replica left
	if slices.ContainsFunc(r.Order, func(a model.Action) bool { return strings.HasPrefix(a.Command, "kstate reassign") }) {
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
	mentioned := First(e.Problems, DeletionBlocked) != nil // that has a shorter way of its own
	for i := range e.Causes {
		x := &e.Causes[i]
		at := slices.IndexFunc(x.Resumes, isRetirement)
		if at < 0 {
			continue
		}
		full := x.Resumes[at].Remedy
		x.Resumes = slices.DeleteFunc(x.Resumes, isRetirement)
		down := adv.downBrokers()
		awaited := slices.IndexFunc(down, func(id int32) bool { return slices.Contains(x.BlockedBy, because(id)) })
		if !mentioned && awaited >= 0 {
			brief := byHand("%s", briefRetirement(&full, down[awaited])).asRetreat()
			x.Resumes = append(x.Resumes, model.Advice{Remedy: brief.Remedy(Target{})})
			mentioned = true
		}
	}
}
