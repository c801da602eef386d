package admin

import (
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// ZooKeeper doesn't show everything, for example that a broker hangs or has lost a log directory. Unless
// the operator forbids it, kstate therefore queries the brokers before each plan (see queries.go). This file
// holds the checks and warnings that use their responses. Without responses, a check passes.

// brokerResponses returns the brokers' responses for the current plan, which may be empty.
func (p *Planner) brokerResponses() state.BrokerAnswers {
	if p.queried == nil {
		return state.BrokerAnswers{}
	}
	return p.queried.BrokerAnswers()
}

// leaderObjection returns why a replica must not become the leader, or "" if no reason is known.
// See state.Cluster.ReplicaMayLead.
func (d *draft) leaderObjection(tp model.TopicPartition, broker int32) string {
	if d.planner.queried == nil {
		return ""
	}
	return d.planner.queried.ReplicaMayLead(tp, broker).Objection()
}

const fitLeadersCheck = "the new leaders are able to lead"

// checkPreferred refuses a new replica list whose first replica must not lead. That replica would be
// elected when the old leader leaves, or by the automatic balancer. The advice says how to choose another.
func (d *draft) checkPreferred(tp model.TopicPartition, replicas []int32, advice string) {
	preferred := replicas[0]
	if why := d.leaderObjection(tp, preferred); why != "" && !d.refused() {
		d.refuse(fitLeadersCheck, "broker %d must not become the leader of %s: %s. %s", preferred, tp, why, advice)
	}
}

// warnOfBrokers warns of the brokers that couldn't be queried, and of those that would fail to do
// their part in any change.
func (d *draft) warnOfBrokers() {
	switch failure := d.planner.queryFailure; {
	case failure.Total:
		d.warn("this plan rests on the znodes alone, because %s", failure)
	case failure.Why != "":
		d.warn("%s", failure)
	}
	for _, id := range d.planner.brokerResponses().IDs() {
		fitness := d.planner.queried.MayLead(id)
		switch {
		case d.planner.queried.Condition(id) == state.BrokerSilent && id == d.planner.queried.Controller().ID:
			d.warn("%s, and it is the controller. See: kstate why controller", fitness.Why)
		case fitness.Objection() != "":
			d.warn("%s. See: kstate why broker %d", fitness.Why, id)
		}
	}
}

// ErrBrokersUnchecked is wrapped by Run's error for a change that it won't make unattended without the brokers.
var ErrBrokersUnchecked = errors.New("the brokers could not be queried, so a hung one could become a leader")

// checkBrokersWereQueried returns an error if the plan chooses leaders or replicas, and kstate has failed to
// see whether their brokers work. Other changes may be the remedy when every broker hangs.
func (c *Operation) checkBrokersWereQueried() error {
	startsMoves := len(c.plan.reassignment.partitions) > 0 && !c.plan.reassignment.onlyCancels
	choosesBrokers := c.plan.batches != nil || startsMoves
	if choosesBrokers && c.admin.Planner.queryFailure.Total {
		return source.Unknown(fmt.Errorf("nothing was written: %w", ErrBrokersUnchecked))
	}
	return nil
}

// addNoteOnBypassedGuards says what a write to ZooKeeper bypasses, unless the brokers are known to have
// neither an authorizer nor a policy.
func (d *draft) addNoteOnBypassedGuards() {
	if d.brokersMayHaveGuards() {
		d.addNote("kstate writes directly to ZooKeeper, which bypasses the brokers' policies and Kafka's ACLs")
	}
}

func (d *draft) brokersMayHaveGuards() bool {
	settings := d.planner.Settings.Broker
	if config.HasGuards(settings.Texts()) {
		return true
	}

	responses := d.planner.brokerResponses()
	if len(responses.Brokers) == 0 {
		return !settings.Complete()
	}
	return slices.ContainsFunc(responses.IDs(), func(id int32) bool { return !responses.Brokers[id].Unguarded })
}

// addNoteOnNewLeaders says so if kstate was told not to check the new leaders. warnOfBrokers covers a failure to.
func (d *draft) addNoteOnNewLeaders() {
	if d.planner.queried == nil && !d.planner.queryFailure.Total {
		d.addNote("ZooKeeper does not show whether the new leaders can lead; %s", state.NotAsked)
	}
}

// warnOfUncheckableLeaders warns of the live new leaders that kstate can't check between two batches.
func (d *draft) warnOfUncheckableLeaders(v *model.View, changes []command.LeaderChange) {
	if d.planner.queryFailure.Total {
		return // warnOfBrokers says so
	}

	var unchecked []int32
	for _, id := range leaders.Targets(changes) {
		if v.IsLive(id) && !d.planner.brokerResponses().HasAnswered(id) {
			unchecked = append(unchecked, id)
		}
	}
	if len(unchecked) > 0 {
		d.warn(warnUncheckableLeaders, model.NameBrokers(unchecked))
	}
}

// knownLoss describes what an unclean election will lose. It returns "" if the election is clean, or
// if the brokers' responses don't show the loss.
func (d *draft) knownLoss(r *model.PreviewResult) string {
	if d.planner.queried == nil || !r.Verdict.Unclean {
		return ""
	}
	if logs, known := d.planner.queried.LongestLog(r.TopicPartition, r.Verdict.Leader); known {
		return logs.String()
	}
	return ""
}

// warnOfBetterLogs warns of unclean elections that pass over a replica which would lose fewer records.
func (d *draft) warnOfBetterLogs(changes []command.LeaderChange) {
	queried := d.planner.queried
	if queried == nil {
		return
	}

	var affected []model.TopicPartition
	var firstLogs state.LongestLog // the logs of affected[0]
	for _, change := range changes {
		if !change.Unclean {
			continue
		}
		logs, hasBetter := queried.BetterLeader(change.TopicPartition, change.Leader)
		if !hasBetter {
			continue
		}
		if len(affected) == 0 {
			firstLogs = logs
		}
		affected = append(affected, change.TopicPartition)
	}
	if len(affected) == 0 {
		return
	}

	first := affected[0]
	warning := fmt.Sprintf(warnBetterReplica,
		text.FirstOf(affected, maxListed, ", "), first, firstLogs, firstLogs.Best(),
		finding.QuoteTopic(first.Topic), first.Partition)
	d.plan.warnOfKind(lossOfRecords, command.BetterReplicaWarning, warning)
}

// warnOfOldLogs warns of brokers that still have logs of an earlier topic with a new topic's name.
func (d *draft) warnOfOldLogs(topic string) {
	responses := d.planner.brokerResponses()
	for _, id := range responses.IDs() {
		if len(responses.Brokers[id].Strays[topic]) > 0 {
			d.warnOf(lossOfService, warnOldLogs, id, topic)
		}
	}
}

// describeErasedData says how much data a deletion will erase, if the brokers were queried.
// whatChanged ignores the figure, so a topic that keeps growing can still be deleted.
func (d *draft) describeErasedData(topic string, czxid int64) {
	queried := d.planner.queried
	if queried == nil {
		return
	}

	size, known := queried.TopicSize(topic)
	if known && queried.TopicCzxid(topic) == czxid {
		d.plan.Outcome += " It will erase " + size.String() + " across all replicas."
	} else {
		d.plan.Outcome += " The topic's size is unknown."
	}
}

// The longer messages that are based on the brokers' responses.
const (
	warnUncheckableLeaders = "kstate can't query %s between batches (--ask-brokers). " +
		"A broker that dies or hangs in the meantime can still be elected until ZooKeeper shows it as down or " +
		"out of sync"
	warnBetterReplica = "another replica would lose less of %s. " +
		"For %s, %s. To elect broker %d: kstate elect run --strategy unclean --leader %[4]d --topic %s --partition %d"
	warnOldLogs = "broker %d still has logs from an earlier topic %s, " +
		"so it would reject the new partitions or serve the old records. See: kstate why broker %[1]d"
)
