package admin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// leadTimeout is how long a new leader may take to hear of its election. The controller sends it requests for each
// reordered partition before that, which adds reorderDelay for each.
const (
	leadTimeout  = 5 * time.Second
	reorderDelay = 200 * time.Millisecond
)

// The errors of a partition whose new leader refuses to lead, or has stopped answering.
const (
	notServing   = "LEADER_NOT_SERVING"
	notAnswering = "LEADER_NOT_ANSWERING"
)

// queryBrokers lets the next plan know what the brokers say now, or what a saved cluster has of that. If they can't
// be asked, the plan warns of it.
func (a *Administrator) queryBrokers() error {
	p, snap := a.Planner, a.Saved
	p.queried, p.queryFailure, p.findReaders = nil, "", nil
	if snap == nil && a.canQueryBrokers() {
		if err := catchUp(a.Ctx, a.Conn); err != nil {
			return err
		}
		read, err := source.ReadSnapshot(a.Ctx, a.Conn, source.ControllerZnodes)
		if err != nil {
			return err
		}
		read = read.With(p.Settings.Broker)
		answers, err := a.Probe.Ask(a.Ctx, read, state.Decode(a.Ctx, read), a.Conn.Do)
		if err != nil {
			p.queryFailure = "the brokers could not be queried: " + err.Error()
			return a.Ctx.Err()
		}
		snap = read.WithAnswers(answers)
	}
	if snap != nil && snap.Brokers.Asked() {
		p.queried, p.queryFailure, p.Settings.Broker = state.Decode(a.Ctx, snap), snap.Brokers.Unasked(), snap.Config.Settings
	}
	if p.queried != nil && a.Saved == nil {
		p.findReaders = func(topic string) probe.Readers { return a.Probe.Readers(a.Ctx, p.queried, topic) }
	}
	return nil
}

func (a *Administrator) canQueryBrokers() bool {
	return a.Probe != nil && (a.ProbeOff == nil || !a.ProbeOff())
}

// A leaderChecker verifies new leaders before and after their election. It is the subset of
// probe.Prober's methods that tests can replace.
type leaderChecker interface {
	Lost(context.Context, state.BrokerAnswers, []int32) string
	NotFetching(context.Context, state.BrokerAnswers, []model.LeaderChange) string
	NotLeading(context.Context, state.BrokerAnswers, map[model.TopicPartition]int32, time.Duration) map[model.TopicPartition]probe.Doubt
}

// CheckLeadersWith replaces the leader checker with c. It lets tests supply results that a real
// Prober would return only after a timeout.
func (a *Administrator) CheckLeadersWith(c leaderChecker) { a.checker = c }

func (a *Administrator) leaderChecker() leaderChecker {
	if a.checker != nil {
		return a.checker
	}
	return a.Probe
}

// brokerResponses is what the brokers have said for this plan.
func (p *Planner) brokerResponses() state.BrokerAnswers {
	if p.queried == nil {
		return state.BrokerAnswers{}
	}
	return p.queried.BrokerAnswers()
}

// leaderObjection says why a replica must not be made the leader; see state.Cluster.ReplicaMayLead.
func (d *draft) leaderObjection(tp model.TopicPartition, broker int32) string {
	if d.planner.queried == nil {
		return ""
	}
	return d.planner.queried.ReplicaMayLead(tp, broker).Objection()
}

const leadersAreFit = "the new leaders are able to lead"

// checkPreferred refuses a new list of replicas whose first one must not lead. That one is elected when the old leader
// leaves, or by the automatic balancer. advice says how to choose another.
func (d *draft) checkPreferred(tp model.TopicPartition, replicas []int32, advice string) {
	if why := d.leaderObjection(tp, replicas[0]); why != "" && !d.refused() {
		d.check(leadersAreFit, false, "broker %d must not become the leader of %s: %s. %s", replicas[0], tp, why, advice)
	}
}

// warnOfBrokers names those that would not do their part of any change.
func (d *draft) warnOfBrokers() {
	if d.planner.queryFailure != "" {
		d.warn("%s", d.planner.queryFailure)
	}
	for _, id := range d.planner.brokerResponses().IDs() {
		if why := d.planner.queried.MayLead(id).Objection(); why != "" {
			d.warn("%s. See: kstate why broker %d --ask-brokers", why, id)
		}
	}
}

// noteWhoLeads says how much is known of new leaders.
func (d *draft) noteWhoLeads() {
	if d.planner.queried != nil {
		d.addNote("a broker that is cut off from the controller can only be detected after a change, so kstate will check the new leaders afterwards")
	} else if d.planner.queryFailure == "" {
		d.addNote("ZooKeeper does not show whether the new leaders can lead; %s", state.NotAsked)
	}
}

// warnOfUnaskedTargets says what kstate can't see between two batches.
func (d *draft) warnOfUnaskedTargets(v *model.View, changes []model.LeaderChange) {
	ids := slices.DeleteFunc(leaders.Targets(changes), func(id int32) bool { return !v.IsLive(id) || d.planner.brokerResponses().HasAnswered(id) })
	if len(ids) > 0 {
		d.warn("kstate can't query %s between batches (--ask-brokers). A broker that dies or hangs in the meantime can still be elected "+
			"until ZooKeeper shows it as down or out of sync", state.NameBrokers(ids))
	}
}

// withoutUnfitLeaders leaves out the elections of replicas that must not lead. If nothing is left, the plan is refused.
func (d *draft) withoutUnfitLeaders(needed []model.PreviewResult) (fit []model.PreviewResult, skips []model.LeaderSkip) {
	if len(needed) > 0 {
		d.noteWhoLeads()
	}
	byReason := map[string][]model.TopicPartition{}
	fit = slices.DeleteFunc(needed, func(r model.PreviewResult) bool {
		why := d.leaderObjection(r.TopicPartition, r.Verdict.Leader)
		if r.Error != model.ErrNone || why == "" {
			return false
		}
		byReason[why] = append(byReason[why], r.TopicPartition)
		return true
	})
	for _, why := range slices.Sorted(maps.Keys(byReason)) {
		skip := model.LeaderSkip{Why: why, Partitions: byReason[why], Unmet: true}
		skips = append(skips, skip)
		if len(fit) == 0 {
			d.check(leadersAreFit, false, "%s", &skip)
		} else {
			d.warn("%s", &skip)
		}
	}
	return fit, skips
}

// knownLoss is what an unclean election loses according to the brokers; empty if they do not show that.
func (d *draft) knownLoss(r *model.PreviewResult) string {
	if d.planner.queried == nil || !r.Verdict.Unclean {
		return ""
	}
	if f, known := d.planner.queried.LongestLog(r.TopicPartition, r.Verdict.Leader); known {
		return f.String()
	}
	return ""
}

// warnOfBetterLogs warns of unclean elections that pass over a replica which would lose fewer records.
func (d *draft) warnOfBetterLogs(changes []model.LeaderChange) {
	if d.planner.queried == nil {
		return
	}
	var passedOver []model.TopicPartition
	var first state.LongestLog
	for _, change := range changes {
		if !change.Unclean {
			continue
		}
		logs, known := d.planner.queried.LongestLog(change.TopicPartition, change.Leader)
		if !known || logs.Best() == change.Leader || d.planner.queried.MayLead(logs.Best()).Objection() != "" {
			continue
		}
		if passedOver == nil {
			first = logs
		}
		passedOver = append(passedOver, change.TopicPartition)
	}
	if passedOver != nil {
		d.warnOf(lossOfRecords, model.WarnBetterReplica+"%s. For %s, %s. To elect broker %d: kstate elect run --leader %[4]d --topic %s --partition %d",
			model.FirstOf(passedOver, maxListed, ", "), passedOver[0], first, first.Best(), model.QuoteTopic(passedOver[0].Topic), passedOver[0].Partition)
	}
}

// warnOfOldLogs is for a new topic: its replicas would meet the logs of an earlier one with its name.
func (d *draft) warnOfOldLogs(topic string) {
	answers := d.planner.brokerResponses()
	ids := slices.DeleteFunc(answers.IDs(), func(id int32) bool { return len(answers.Brokers[id].Strays[topic]) == 0 })
	for _, id := range ids {
		d.warnOf(lossOfService, "broker %d still has logs from an earlier topic %s, so it would reject the new partitions or serve the "+
			"old records. See: kstate why broker %[1]d --ask-brokers", id, topic)
	}
}

// describeErasedData says how much data a deletion will erase, if the brokers were queried. whatChanged ignores the
// figure, so a topic that keeps growing can still be deleted.
func (d *draft) describeErasedData(topic string, czxid int64) {
	if d.planner.queried == nil {
		return
	}
	size, known := d.planner.queried.TopicSize(topic)
	if known && d.planner.queried.TopicCzxid(topic) == czxid {
		d.plan.Outcome += " It will erase " + size.String() + " across all replicas."
	} else {
		d.plan.Outcome += " The topic's size is unknown."
	}
}

// verifyLeaders asks the leaders of an election whether they lead, and corrects its outcomes. earlier has their addresses.
func (a *Administrator) verifyLeaders(ctx context.Context, earlier state.BrokerAnswers, outcomes []ElectionOutcome, timeout time.Duration) {
	elected := map[model.TopicPartition]int32{}
	for _, o := range outcomes {
		if o.Error == "" && o.Leader != model.NoLeader {
			elected[o.TopicPartition] = o.Leader
		}
	}
	if !a.canQueryBrokers() || len(elected) == 0 {
		return
	}
	doubts := a.leaderChecker().NotLeading(ctx, earlier, elected, timeout)
	for i := range outcomes {
		o := &outcomes[i]
		_, asked := elected[o.TopicPartition]
		switch doubt, doubted := doubts[o.TopicPartition]; {
		case !asked:
		case !doubted:
			o.Verified = true
		case doubt.Refuses:
			o.Error, o.Why = notServing, doubt.Why
		case doubt.Silent:
			o.Error, o.Why = notAnswering, doubt.Why
		default:
			o.Why = "not verified: " + doubt.Why
		}
	}
}

// badLeadersText names the partitions whose new leader does not lead, or does not answer; empty if there are none.
func badLeadersText(outcomes []ElectionOutcome) string {
	byError := map[string][]model.TopicPartition{}
	for i := range outcomes {
		if o := &outcomes[i]; o.Error != "" {
			byError[o.Error] = append(byError[o.Error], o.TopicPartition)
		}
	}
	format, list := "clients can't write to %s because the new leader has not taken over", byError[notServing]
	if list == nil {
		format, list = "%s may be unavailable because the new leader is not responding", byError[notAnswering]
	}
	if list == nil {
		return ""
	}
	return fmt.Sprintf(format+" (see kstate why %s --ask-brokers)", model.FirstOf(list, maxListed, ", "), model.PartitionAsSubject(list[0]).Arguments())
}
