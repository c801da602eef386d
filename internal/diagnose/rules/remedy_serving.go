package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// settleOverrun returns the plans for a consumer group whose committed offset is beyond the log end. They are
// manual, because the operator must decide whether the group should reread records or skip some.
func (adv *adviser) settleOverrun(f *model.Finding) []Plan {
	tp, list := partitionOf(f), adv.answers().Symptoms.Overruns
	o := list[slices.IndexFunc(list, func(o state.Overrun) bool { return o.TopicPartition() == tp })]
	group, save := model.Printable(o.Group), adv.saveLogs(adv.lastCopies()[tp])
	reset := action{verb: model.ActionOther, words: fmt.Sprintf("stop group %s and reset its offset for %s", group, tp),
		command: command{consumerGroups, append(adv.bootstrapOption(), "--group="+o.Group, "--topic", fmt.Sprintf("%s:%d", tp.Topic, tp.Partition),
			"--reset-offsets", "--to-earliest", "--execute")}}
	return []Plan{
		then(save, byHand("let group %s consume; it will fall back to its auto.offset.reset", group)).
			noting("if that is latest, or if the log reaches the committed offset first, the group will skip the records up to that point"),
		then(save, planOf(reset)).noting("the group will then reread the whole partition unless you pass --to-datetime instead"),
	}
}

func (adv *adviser) abortTransaction(f *model.Finding) Plan {
	tp, list := partitionOf(f), adv.answers().Symptoms.Hanging
	t := list[slices.IndexFunc(list, func(t state.Transaction) bool { return t.TopicPartition() == tp })]
	tool := func(verb string, more ...string) command {
		return command{transactions, slices.Concat(adv.bootstrapOption(), []string{verb}, partitionOptions(tp), more)}
	}
	// An ACL that denies kstate single transactional ids hides their transactions without a trace.
	confirm := action{verb: model.ActionLook, words: "confirm this as a user with permission to " +
		"describe all transactional ids", command: tool("find-hanging"), preparatory: true}
	abort := action{verb: model.ActionRun, words: fmt.Sprintf("abort the transaction at offset %d of %s with kafka-transactions.sh", t.Start, tp),
		command: tool("abort", "--start-offset", fmt.Sprint(t.Start))}
	return then(planOf(confirm), planOf(abort)).noting("read_committed consumers will never see that transaction's records")
}

func (adv *adviser) endStall(f *model.Finding) []Plan {
	follower, leader := *f.Broker, adv.view.Partition(partitionOf(f)).Leader()
	if adv.brokerFault(follower) != "" { // that is the cause, and has its own remedies
		return nil
	}
	repair := repairFetching(follower, leader)
	if !adv.answers().HasAnswered(follower) { // it may be healthy, so it must not be stopped
		return []Plan{repair}
	}
	if limits := adv.rateLimitsInSync(partitionOf(f), follower); limits != nil {
		return []Plan{
			wait(fmt.Sprintf("wait until the throttle lets broker %d fetch again", follower)),
			adv.removeRateLimits(limits, follower).withoutTrial(),
			repair.when("if that does not help"),
		}
	}

	plans := []Plan{repair.noting("if this lasts longer than replica.lag.time.max.ms, the leader is failing to take it out of the ISR")}
	if adv.othersCanTakeOver(follower) {
		plans = append(plans, stop(follower).adding(" if that will take a while, so that it leaves the ISR").asRetreat())
	}
	return plans
}

func (adv *adviser) refusalOf(f *model.Finding) *state.Refusal {
	refusals := adv.answer(*f.Broker).Refusals
	return &refusals[slices.IndexFunc(refusals, func(r state.Refusal) bool { return r.TopicPartition() == partitionOf(f) })]
}

func (adv *adviser) endRefusal(f *model.Finding) []Plan {
	id, tp := *f.Broker, partitionOf(f)
	switch reason, _ := adv.whyRefused(id, adv.refusalOf(f)); reason {
	case electionNotHeard:
		return adv.updateStale(&model.Finding{Broker: &id})
	case outdatedISR:
		return []Plan{moveController().withoutTrial()}
	case stillStarting:
		return []Plan{waitForStart(id)}
	case onlyBusy:
		return []Plan{waitForBusyBrokers()}
	case oldLog:
		log, _ := adv.answers().Log(id, tp)
		return adv.removeOldLog(id, tp, log)
	case failedLogDir:
		return []Plan{seeBroker(id)}
	case higherLeaderEpoch:
		return []Plan{adv.restart(adv.hostsOfFenced(tp.Topic)...).withoutTrial()}
	}
	return []Plan{adv.applyRequest(id, tp)}
}

// hostsOfFenced returns the live brokers that host a fenced partition of topic. A partition is
// fenced if its leader has a higher leader epoch than its state znode.
func (adv *adviser) hostsOfFenced(topic string) []int32 {
	hosts := map[int32]bool{}
	for _, b := range adv.answers().Brokers {
		for _, refusal := range b.Refusals {
			if refusal.Topic != topic || refusal.Code != model.ErrFencedLeaderEpoch || !adv.znodes.Holds(refusal.Observed) {
				continue
			}
			for _, id := range adv.liveReplicas(refusal.TopicPartition()) {
				hosts[id] = true
			}
		}
	}
	return sorted(hosts)
}

func waitForBusyBrokers() Plan {
	return wait("wait 30 seconds and check again, because the brokers may only be busy")
}

// settleDispute returns the plans for a partition on which ZooKeeper and the brokers disagree. A
// new controller can resend ZooKeeper's state, but that is safe only if the brokers will accept it
// and its leader has all the records. Otherwise the brokers' view is written to ZooKeeper first,
// where possible.
func (adv *adviser) settleDispute(tp model.TopicPartition, p *model.Partition) []Plan {
	told, l := adv.disputeOf(tp), *p.Leadership
	if adv.mayAwaitState(told) {
		return []Plan{waitForBusyBrokers()}
	}
	if told.Missing {
		return append(adv.forgetEarlierDeletion(tp.Topic), adv.makeControllerHeard()...)
	}
	retell := moveController()
	if adv.epochIsTooLow() {
		retell = adv.raiseEpoch()
	}
	if told.HidesISR() { // so their state cannot be written back
		return []Plan{retell.when("if the state znode's ISR members have all the records in " + tp.String()).withoutTrial()}
	}
	sameLeader := l.Leader == told.Leader && l.LeaderEpoch >= told.Epoch
	accepted := told.Epoch != state.Unknown && l.LeaderEpoch > told.Epoch
	hasAllRecords := len(model.Without(l.ISR, told.ISR)) == 0 && slices.Contains(told.ISR, l.Leader)
	if !adv.isCredible(told) || hasAllRecords && (sameLeader || accepted) {
		return []Plan{retell}
	}
	return []Plan{then(adv.writeReported(told), retell)}
}

// writeReported returns a plan that writes the leader and ISR reported by the brokers to the state znode. It
// also raises the leader epoch so that the brokers will accept the state from the next controller.
func (adv *adviser) writeReported(told *state.ReportedPartition) Plan {
	tp := told.TopicPartition()
	l := *adv.view.Leadership(tp)
	l.Leader, l.ISR, l.LeaderEpoch = told.Leader, told.ISR, max(l.LeaderEpoch, told.Epoch)+1
	path := model.TopicPartitionStatePath(tp)
	data := model.EncodePartitionState(l)
	return adv.write("write the brokers' view of the leader and ISR to "+path, path, data)
}
