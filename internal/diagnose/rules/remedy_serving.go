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
func (rp *remedyPlanner) settleOverrun(f *finding.Finding) []Plan {
	tp := partitionOf(f)
	overruns := rp.answers().Symptoms.Overruns
	overrun := overruns[slices.IndexFunc(overruns, func(o state.Overrun) bool { return o.TopicPartition() == tp })]
	group := text.Printable(overrun.Group)

	// Both plans begin by saving any log that may hold the last copy of the missing records.
	save := rp.saveLogs(rp.lastCopies()[tp])

	consume := sequence(save, manualStep("let group %s consume; it will fall back to its auto.offset.reset", group)).
		withCaveat("if that is latest, or if the log reaches the committed offset first, " +
			"the group will skip the records up to that point")

	args := append(rp.bootstrapOption(),
		"--group="+overrun.Group,
		"--topic", fmt.Sprintf("%s:%d", tp.Topic, tp.Partition),
		"--reset-offsets", "--to-earliest", "--execute")
	reset := planOf(action{
		verb:    finding.ActionOther,
		words:   fmt.Sprintf("stop group %s and reset its offset for %s", group, tp),
		command: commandLine{program: consumerGroups, args: args},
	})
	reread := sequence(save, reset).
		withCaveat("the group will then reread the whole partition unless you pass --to-datetime instead")

	return []Plan{consume, reread}
}

// abortTransaction returns a plan that aborts the hanging transaction in f's partition.
func (rp *remedyPlanner) abortTransaction(f *finding.Finding) Plan {
	tp := partitionOf(f)
	hanging := rp.answers().Symptoms.Hanging
	txn := hanging[slices.IndexFunc(hanging, func(t state.Transaction) bool { return t.TopicPartition() == tp })]

	transactionsTool := func(subcommand string, options ...string) commandLine {
		args := slices.Concat(rp.bootstrapOption(), []string{subcommand}, partitionOptions(tp), options)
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
	return sequence(confirm, abort).withCaveat("read_committed consumers will never see that transaction's records")
}

// endStall returns the plans for a follower that has stopped fetching but is still in the ISR.
func (rp *remedyPlanner) endStall(f *finding.Finding) []Plan {
	tp := partitionOf(f)
	follower := *f.Broker
	leader := rp.view.Partition(tp).Leader()

	// A known fault of the broker explains the stall, and has its own finding and remedies.
	if rp.brokerFault(follower) != "" {
		return nil
	}
	repair := repairFetching(follower, leader)

	// A follower that kstate hasn't heard from may be healthy, so it must not be stopped.
	if !rp.answers().HasAnswered(follower) {
		return []Plan{repair}
	}

	if throttles := rp.rateLimitsInSync(tp, follower); throttles != nil {
		return []Plan{
			waitStep(fmt.Sprintf("wait until the throttle lets broker %d fetch again", follower)),
			rp.relieveThrottle(tp, throttles, follower).withoutSimulation(),
			repair.withCondition("if that does not help"),
		}
	}

	plans := []Plan{
		repair.withCaveat("if this lasts longer than replica.lag.time.max.ms, the leader is failing to take it out of the ISR"),
	}
	if rp.othersCanTakeOver(follower) {
		leaveISR := stop(follower).withTextAppended(" if that will take a while, so that it leaves the ISR")
		plans = append(plans, leaveISR.withLowerRank())
	}
	return plans
}

// refusalOf returns the error that f's broker gave for f's partition. There must be one.
func (rp *remedyPlanner) refusalOf(f *finding.Finding) *state.Refusal {
	tp := partitionOf(f)
	refusals := rp.answer(*f.Broker).Refusals
	i := slices.IndexFunc(refusals, func(r state.Refusal) bool { return r.TopicPartition() == tp })
	return &refusals[i]
}

// endRefusal returns the plans for a broker that rejects requests for a partition that it should be leading.
func (rp *remedyPlanner) endRefusal(f *finding.Finding) []Plan {
	id := *f.Broker
	tp := partitionOf(f)

	reason, _ := rp.whyRefused(id, rp.refusalOf(f))
	switch reason {
	case electionNotHeard:
		return rp.refreshStaleMetadata(&finding.Finding{Broker: &id})
	case outdatedISR:
		return []Plan{moveController().withoutSimulation()}
	case stillStarting:
		return []Plan{waitForStart(id)}
	case onlyBusy:
		return []Plan{waitForBusyBrokers()}
	case oldLog:
		log, _ := rp.answers().Log(id, tp)
		return rp.removeOldLog(id, tp, log)
	case failedLogDir:
		return []Plan{seeBroker(id)}
	case higherLeaderEpoch:
		return []Plan{rp.restart(rp.hostsOfFenced(tp.Topic)...).withoutSimulation()}
	default:
		return []Plan{rp.fixIgnoredRequest(id, tp)}
	}
}

// hostsOfFenced returns the live brokers that host a fenced partition of topic. A partition is
// fenced if its leader has a higher leader epoch than its state znode.
func (rp *remedyPlanner) hostsOfFenced(topic string) []int32 {
	hosts := map[int32]bool{}
	for _, response := range rp.answers().Brokers {
		for _, refusal := range response.Refusals {
			fenced := refusal.Topic == topic && refusal.Code == model.ErrFencedLeaderEpoch
			if !fenced || !rp.znodes.IsCurrent(refusal.Observed) {
				continue
			}
			for _, id := range rp.liveReplicas(refusal.TopicPartition()) {
				hosts[id] = true
			}
		}
	}
	return sortedKeys(hosts)
}

func waitForBusyBrokers() Plan {
	return waitStep("wait 30 seconds and check again, because the brokers may only be busy")
}

// settleDispute returns the plans for a partition on which ZooKeeper and the brokers disagree. A
// new controller can resend ZooKeeper's state, but that is safe only if the brokers will accept it
// and its leader has all the records. Otherwise the brokers' view is written to ZooKeeper first,
// where possible.
func (rp *remedyPlanner) settleDispute(tp model.TopicPartition, p *model.Partition) []Plan {
	reported := rp.disputeOf(tp)
	stored := *p.Leadership

	if rp.mayBePausedInDeletion(reported) {
		const check = "see whether the dashboard of kstate control (broker %d) is paused in a deletion of %s; Q there abandons it"
		move := moveController().withCondition("if nobody is using that dashboard").withoutSimulation()
		return []Plan{inspectionStep(check, rp.controllerStatus().ID, tp.Topic), move}
	}

	// The brokers may simply not have applied the latest state yet.
	if rp.mayAwaitState(reported) {
		return []Plan{waitForBusyBrokers()}
	}
	if reported.Missing {
		return append(rp.forgetEarlierDeletion(tp.Topic), rp.makeControllerHeard()...)
	}

	// A controller sends every state when it takes over, so another one would fare no better.
	if rp.areBehind(reported) && rp.predatesController(tp) {
		return rp.makeControllerHeard()
	}

	resend := moveController()
	if rp.epochIsTooLow() {
		resend = rp.raiseEpoch()
	}

	// Without their ISR, the brokers' view can't be written to ZooKeeper.
	if reported.HidesISR() {
		condition := "if the state znode's ISR members have all the records in " + tp.String()
		return []Plan{resend.withCondition(condition).withoutSimulation()}
	}

	sameLeader := stored.Leader == reported.Leader && stored.LeaderEpoch >= reported.Epoch
	higherEpoch := reported.Epoch != state.Unknown && stored.LeaderEpoch > reported.Epoch
	hasAllRecords := len(model.Without(stored.ISR, reported.ISR)) == 0 && slices.Contains(reported.ISR, stored.Leader)
	safeToResend := hasAllRecords && (sameLeader || higherEpoch)
	if rp.isCredible(reported) && !safeToResend {
		resend = sequence(rp.writeReported(reported), resend)
	}
	if rp.areBehind(reported) {
		return []Plan{resend, rp.reachAllBrokers()}
	}
	return []Plan{resend}
}

// writeReported returns a plan that writes the leader and ISR reported by the brokers to the state znode. It
// also raises the leader epoch so that the brokers will accept the state from the next controller.
func (rp *remedyPlanner) writeReported(reported *state.ReportedPartition) Plan {
	tp := reported.TopicPartition()
	repaired := *rp.view.Leadership(tp)
	repaired.Leader = reported.Leader
	repaired.ISR = reported.ISR
	repaired.LeaderEpoch = max(repaired.LeaderEpoch, reported.Epoch) + 1

	path := znode.TopicPartitionStatePath(tp)
	data := znode.EncodePartitionState(repaired)
	return rp.write("write the brokers' view of the leader and ISR to "+path, path, data)
}
