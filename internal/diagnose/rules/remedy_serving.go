package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies for problems that only the brokers' responses reveal. In each case,
// ZooKeeper may show a healthy partition while clients can't use it as they should.

// settleOverrun returns the plans for a consumer group whose committed offset is beyond the log end. They are
// manual, because the operator must decide whether the group should reread records or skip some.
func (adv *adviser) settleOverrun(f *finding.Finding) []Plan {
	tp := partitionOf(f)
	overruns := adv.answers().Symptoms.Overruns
	overrun := overruns[slices.IndexFunc(overruns, func(o state.Overrun) bool { return o.TopicPartition() == tp })]
	group := text.Printable(overrun.Group)

	// Both plans begin by saving any log that may hold the last copy of the missing records.
	save := adv.saveLogs(adv.lastCopies()[tp])

	consume := then(save, byHand("let group %s consume; it will fall back to its auto.offset.reset", group)).
		withCaveat("if that is latest, or if the log reaches the committed offset first, " +
			"the group will skip the records up to that point")

	args := append(adv.bootstrapOption(),
		"--group="+overrun.Group,
		"--topic", fmt.Sprintf("%s:%d", tp.Topic, tp.Partition),
		"--reset-offsets", "--to-earliest", "--execute")
	reset := planOf(action{
		verb:    finding.ActionOther,
		words:   fmt.Sprintf("stop group %s and reset its offset for %s", group, tp),
		command: commandLine{program: consumerGroups, args: args},
	})
	reread := then(save, reset).
		withCaveat("the group will then reread the whole partition unless you pass --to-datetime instead")

	return []Plan{consume, reread}
}

// abortTransaction returns a plan that aborts the hanging transaction in f's partition.
func (adv *adviser) abortTransaction(f *finding.Finding) Plan {
	tp := partitionOf(f)
	hanging := adv.answers().Symptoms.Hanging
	txn := hanging[slices.IndexFunc(hanging, func(t state.Transaction) bool { return t.TopicPartition() == tp })]

	transactionsTool := func(subcommand string, options ...string) commandLine {
		args := slices.Concat(adv.bootstrapOption(), []string{subcommand}, partitionOptions(tp), options)
		return commandLine{program: transactions, args: args}
	}

	// The operator must confirm the finding first. If an ACL denies kstate access to individual
	// transactional IDs, their transactions are hidden from it without any error.
	confirm := planOf(action{
		verb:        finding.ActionLook,
		words:       "confirm this as a user with permission to describe all transactional ids",
		command:     transactionsTool("find-hanging"),
		preparatory: true,
	})
	abort := planOf(action{
		verb:    finding.ActionRun,
		words:   fmt.Sprintf("abort the transaction at offset %d of %s with kafka-transactions.sh", txn.Start, tp),
		command: transactionsTool("abort", "--start-offset", fmt.Sprint(txn.Start)),
	})
	return then(confirm, abort).withCaveat("read_committed consumers will never see that transaction's records")
}

// endStall returns the plans for a follower that has stopped fetching but is still in the ISR.
func (adv *adviser) endStall(f *finding.Finding) []Plan {
	tp := partitionOf(f)
	follower := *f.Broker
	leader := adv.view.Partition(tp).Leader()

	// A known fault of the broker explains the stall, and has its own finding and remedies.
	if adv.brokerFault(follower) != "" {
		return nil
	}
	repair := repairFetching(follower, leader)

	// A follower that kstate hasn't heard from may be healthy, so it must not be stopped.
	if !adv.answers().HasAnswered(follower) {
		return []Plan{repair}
	}

	if throttles := adv.rateLimitsInSync(tp, follower); throttles != nil {
		return []Plan{
			wait(fmt.Sprintf("wait until the throttle lets broker %d fetch again", follower)),
			adv.relieveThrottle(tp, throttles, follower).withoutTrial(),
			repair.when("if that does not help"),
		}
	}

	plans := []Plan{
		repair.withCaveat("if this lasts longer than replica.lag.time.max.ms, the leader is failing to take it out of the ISR"),
	}
	if adv.othersCanTakeOver(follower) {
		leaveISR := stop(follower).withTextAppended(" if that will take a while, so that it leaves the ISR")
		plans = append(plans, leaveISR.asRetreat())
	}
	return plans
}

// refusalOf returns the error that f's broker gave for f's partition. There must be one.
func (adv *adviser) refusalOf(f *finding.Finding) *state.Refusal {
	tp := partitionOf(f)
	refusals := adv.answer(*f.Broker).Refusals
	i := slices.IndexFunc(refusals, func(r state.Refusal) bool { return r.TopicPartition() == tp })
	return &refusals[i]
}

// endRefusal returns the plans for a broker that rejects requests for a partition that it should be leading.
func (adv *adviser) endRefusal(f *finding.Finding) []Plan {
	id := *f.Broker
	tp := partitionOf(f)

	reason, _ := adv.whyRefused(id, adv.refusalOf(f))
	switch reason {
	case electionNotHeard:
		return adv.refreshStaleMetadata(&finding.Finding{Broker: &id})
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
	default:
		return []Plan{adv.fixIgnoredRequest(id, tp)}
	}
}

// hostsOfFenced returns the live brokers that host a fenced partition of topic. A partition is
// fenced if its leader has a higher leader epoch than its state znode.
func (adv *adviser) hostsOfFenced(topic string) []int32 {
	hosts := map[int32]bool{}
	for _, response := range adv.answers().Brokers {
		for _, refusal := range response.Refusals {
			fenced := refusal.Topic == topic && refusal.Code == model.ErrFencedLeaderEpoch
			if !fenced || !adv.znodes.IsCurrent(refusal.Observed) {
				continue
			}
			for _, id := range adv.liveReplicas(refusal.TopicPartition()) {
				hosts[id] = true
			}
		}
	}
	return sortedKeys(hosts)
}

func waitForBusyBrokers() Plan {
	return wait("wait 30 seconds and check again, because the brokers may only be busy")
}

// settleDispute returns the plans for a partition on which ZooKeeper and the brokers disagree. A
// new controller can resend ZooKeeper's state, but that is safe only if the brokers will accept it
// and its leader has all the records. Otherwise the brokers' view is written to ZooKeeper first,
// where possible.
func (adv *adviser) settleDispute(tp model.TopicPartition, p *model.Partition) []Plan {
	reported := adv.disputeOf(tp)
	stored := *p.Leadership

	if adv.mayBePausedInDeletion(reported) {
		const check = "see whether the dashboard of kstate control (broker %d) is paused in a deletion of %s; Q there abandons it"
		move := moveController().when("if nobody is using that dashboard").withoutTrial()
		return []Plan{look(check, adv.controllerStatus().ID, tp.Topic), move}
	}

	// The brokers may simply not have applied the latest state yet.
	if adv.mayAwaitState(reported) {
		return []Plan{waitForBusyBrokers()}
	}
	if reported.Missing {
		return append(adv.forgetEarlierDeletion(tp.Topic), adv.makeControllerHeard()...)
	}

	// A controller sends every state when it takes over, so another one would fare no better.
	if adv.areBehind(reported) && adv.predatesController(tp) {
		return adv.makeControllerHeard()
	}

	resend := moveController()
	if adv.epochIsTooLow() {
		resend = adv.raiseEpoch()
	}

	// Without their ISR, the brokers' view can't be written to ZooKeeper.
	if reported.HidesISR() {
		condition := "if the state znode's ISR members have all the records in " + tp.String()
		return []Plan{resend.when(condition).withoutTrial()}
	}

	sameLeader := stored.Leader == reported.Leader && stored.LeaderEpoch >= reported.Epoch
	higherEpoch := reported.Epoch != state.Unknown && stored.LeaderEpoch > reported.Epoch
	hasAllRecords := len(model.Without(stored.ISR, reported.ISR)) == 0 && slices.Contains(reported.ISR, stored.Leader)
	safeToResend := hasAllRecords && (sameLeader || higherEpoch)
	if adv.isCredible(reported) && !safeToResend {
		resend = then(adv.writeReported(reported), resend)
	}
	if adv.areBehind(reported) {
		return []Plan{resend, adv.reachAllBrokers()}
	}
	return []Plan{resend}
}

// writeReported returns a plan that writes the leader and ISR reported by the brokers to the state znode. It
// also raises the leader epoch so that the brokers will accept the state from the next controller.
func (adv *adviser) writeReported(reported *state.ReportedPartition) Plan {
	tp := reported.TopicPartition()
	repaired := *adv.view.Leadership(tp)
	repaired.Leader = reported.Leader
	repaired.ISR = reported.ISR
	repaired.LeaderEpoch = max(repaired.LeaderEpoch, reported.Epoch) + 1

	path := znode.TopicPartitionStatePath(tp)
	data := znode.EncodePartitionState(repaired)
	return adv.write("write the brokers' view of the leader and ISR to "+path, path, data)
}
