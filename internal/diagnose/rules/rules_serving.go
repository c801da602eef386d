package rules

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// Kinds of findings about partitions that look well in ZooKeeper, and are not served as it says.
const (
	LeaderNotServing   Kind = "leader-not-serving"
	StateDiffers       Kind = "state-differs-from-brokers"
	HighWatermarkStuck Kind = "high-watermark-stuck"
)

var servingRules = []Rule{
	{
		Kind: LeaderNotServing, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "asked: the broker that the controller names as the leader refuses to lead", Many: "partitions are refused by their leader",
		Cluster: eachAnswer(func(r *finder, id int32, b *state.BrokerAnswer) {
			for _, refusal := range b.Refusals {
				if tp := refusal.TopicPartition(); r.znodes.Holds(refusal.Observed) {
					f := r.add(ofReplica(tp, id), "%s is refused by its leader, broker %d", tp, id)
					_, why := r.whyRefused(id, &refusal)
					detailed(f, ": %s", why.Subject).Because = r.firstOutOfAction(id)
				}
			}
		}),
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			_, why := e.whyRefused(*f.Broker, e.refusalOf(f))
			x.Holds, x.Evidence = true, append(why.Evidence, x.Evidence...)
		},
		Remedies: []Proposer{each((*adviser).endRefusal)},
	},
	{
		Kind: StateDiffers, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "asked: the znodes of a partition disagree with all brokers, the controller among them. Usually somebody has edited them",
		Many:  "partitions are not served as their znodes say",
		Cluster: func(r *finder) {
			for _, told := range r.znodes.Disputes() {
				tp := told.TopicPartition()
				f := ofPartition(tp)
				f.Reported = &model.Reported{ZooKeeperLeader: new(r.view.Partition(tp).Leader()), BrokersLeader: &told.Leader}
				x := detailed(r.add(f, "the brokers don't follow the znodes of %s", tp), ": %s", difference(r.view.Partition(tp), &told))
				if x.Because = cmp.Or(r.ifRolledBack(), r.firstOutOfAction(r.status().ID)); told.Leader == model.NoLeader {
					x.Severity = model.SeverityError
				}
			}
		},
		Explain:  ofItsPartition((*explainer).explainDispute),
		Remedies: []Proposer{eachPartition((*adviser).settleDispute)},
	},
	{
		Kind: HighWatermarkStuck, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "asked: a follower counts as in sync and does not fetch, or too slowly, so producers with acks=all hang", Many: "in-sync replicas hold up producers with acks=all",
		Cluster: eachAnswer(func(r *finder, leader int32, b *state.BrokerAnswer) {
			for _, stall := range b.Stalls {
				if !r.znodes.Holds(stall.Observed) {
					continue
				}
				for _, follower := range stall.Followers {
					f := r.add(ofReplica(stall.TopicPartition(), follower), "writes to %s with acks=all hang", stall.TopicPartition())
					detailed(f, ": broker %d counts as in sync, and does not fetch the last %s, or too slowly", follower, model.Plural(int(stall.End-stall.HighWatermark), "record"))
					if r.limitsInSync(stall.TopicPartition(), follower) != nil {
						f.Text += "; it is throttled"
					}
					f.Brokers = []int32{follower, leader}
					f.Because = r.firstOutOfAction(follower, r.status().ID)
				}
			}
		}),
		Explain:  (*explainer).explainStall,
		Remedies: []Proposer{each((*adviser).endStall)},
	},
}

func (adv *adviser) endStall(f *model.Finding) []Plan {
	follower, leader := *f.Broker, adv.view.Partition(partitionOf(f)).Leader()
	if adv.outOfAction(follower) != "" { // that is the cause, and has its own remedies
		return nil
	}
	repair := repairFetching(follower, leader)
	if limits := adv.limitsInSync(partitionOf(f), follower); limits != nil {
		return []Plan{
			wait(fmt.Sprintf("wait until the throttle lets broker %d fetch again", follower)),
			adv.removeLimits(limits, follower).withoutTrial(),
			repair.when("if that does not help"),
		}
	}
	return []Plan{
		repair.noting("if this lasts longer than replica.lag.time.max.ms, the leader can't take it out of the ISR"),
		stop(follower).asRetreat(),
	}
}

func (adv *adviser) refusalOf(f *model.Finding) *state.Refusal {
	refusals := adv.answer(*f.Broker).Refusals
	return &refusals[slices.IndexFunc(refusals, func(r state.Refusal) bool { return r.TopicPartition() == partitionOf(f) })]
}

// refusalReason is why a leader does not lead.
type refusalReason uint8

const (
	requestNotApplied refusalReason = iota
	electionNotHeard
	outdatedISR
	oldLog
	failedLogDir
	higherLeaderEpoch
)

// whyRefused has the reason, with its words and its evidence.
func (c *knownCluster) whyRefused(id int32, refusal *state.Refusal) (reason refusalReason, x model.Cause) {
	tp := refusal.TopicPartition()
	x.Evidence = []model.Evidence{says(id, "a consumer of %s gets %s", tp, refusal.Code)}
	log, found := c.answers().Log(id, tp)
	switch {
	case c.znodes.IsStale(id):
		reason, x.Subject = electionNotHeard, "it has not heard of its election"
	case c.znodes.IsDisputed(tp) && !c.isCredible(c.disputeOf(tp)):
		reason, x.Subject = outdatedISR, "the controller has an outdated ISR"
	case found && log.Unserved:
		old := c.oldLogCause(id, tp, log)
		reason, x.Subject = oldLog, old.Subject
		x.Evidence = append(x.Evidence, old.Evidence...)
	case refusal.Code == model.ErrKafkaStorageError:
		reason, x.Subject = failedLogDir, "its log directory has failed"
	case refusal.Code == model.ErrFencedLeaderEpoch:
		reason = higherLeaderEpoch
		x.Subject = "it is at a higher leader epoch than the state znode, and ignores the controller (the znode was recreated, or restored from a backup)"
	default:
		reason, x.Subject = requestNotApplied, "it has not applied the controller's request"
	}
	return reason, x
}

func (adv *adviser) endRefusal(f *model.Finding) []Plan {
	id, tp := *f.Broker, partitionOf(f)
	switch reason, _ := adv.whyRefused(id, adv.refusalOf(f)); reason {
	case electionNotHeard:
		return adv.updateStale(&model.Finding{Broker: &id})
	case outdatedISR:
		return []Plan{moveController().withoutTrial()}
	case oldLog:
		log, _ := adv.answers().Log(id, tp)
		return adv.removeOldLog(id, tp, log)
	case failedLogDir:
		return []Plan{seeBroker(id)}
	case higherLeaderEpoch:
		return []Plan{adv.restart(adv.liveReplicas(tp)...).withoutTrial()}
	}
	return []Plan{adv.applyRequest(id, tp)}
}

// difference names the first thing in which the znodes and the brokers differ.
func difference(p *model.Partition, told *state.Belief) string {
	both := func(what string, written, served any) string {
		return fmt.Sprintf("ZooKeeper has %s %v, and they have %v", what, written, served)
	}
	switch {
	case told.Missing:
		return "they don't know the partition"
	case told.Leader != p.Leader():
		return both("leader", model.LeaderName(p.Leader()), model.LeaderName(told.Leader))
	case !slices.Equal(told.Replicas, p.Assignment.Replicas):
		return both("the replicas", model.IDsOrNone(p.Assignment.Replicas), model.IDsOrNone(told.Replicas))
	case told.Epoch != state.Unknown && told.Epoch != p.Leadership.LeaderEpoch:
		return both("leader epoch", p.Leadership.LeaderEpoch, told.Epoch)
	}
	return both("the ISR", model.IDsOrNone(p.ISR()), model.IDsOrNone(told.ISR))
}

func (c *knownCluster) disputeOf(tp model.TopicPartition) *state.Belief {
	disputes := c.znodes.Disputes()
	return &disputes[slices.IndexFunc(disputes, func(b state.Belief) bool { return b.TopicPartition() == tp })]
}

func (e *explainer) explainDispute(tp model.TopicPartition, _ *model.Partition, x *model.Cause) {
	told := e.disputeOf(tp)
	x.Holds = told.Leader == model.NoLeader
	x.Evidence = append(x.Evidence, says(e.status().ID, "%s", describeBelief(told)))
	if e.outOfAction(e.status().ID) != "" {
		x.Evidence[len(x.Evidence)-1] = says(e.anyAnswering(), "%s", describeBelief(told))
	}
}

// settleDispute lets a new controller tell the brokers what the znodes have. That is only good if they accept it,
// and if the leader in the znode has all records.
func (adv *adviser) settleDispute(tp model.TopicPartition, p *model.Partition) []Plan {
	told, l := adv.disputeOf(tp), *p.Leadership
	if told.Missing {
		return adv.makeControllerHeard()
	}
	retell := moveController()
	if adv.epochIsTooLow() {
		retell = adv.raiseEpoch()
	}
	sameLeader := l.Leader == told.Leader && l.LeaderEpoch >= told.Epoch
	accepted := told.Epoch != state.Unknown && l.LeaderEpoch > told.Epoch
	hasAllRecords := len(model.Without(l.ISR, told.ISR)) == 0 && slices.Contains(told.ISR, l.Leader)
	if !adv.isCredible(told) || hasAllRecords && (sameLeader || accepted) {
		return []Plan{retell}
	}
	return []Plan{then(adv.writeBelief(told), retell)}
}

// writeBelief raises the leader epoch, so that the brokers accept the state from the next controller.
func (adv *adviser) writeBelief(told *state.Belief) Plan {
	tp := told.TopicPartition()
	l := *adv.view.Leadership(tp)
	l.Leader, l.ISR, l.LeaderEpoch = told.Leader, told.ISR, max(l.LeaderEpoch, told.Epoch)+1
	path := model.TopicPartitionStatePath(tp)
	data := model.EncodePartitionState(l)
	return adv.write("write the leader and the ISR that the brokers have into "+path, path, data)
}

// anyAnswering is the first broker that has answered.
func (c *knownCluster) anyAnswering() int32 {
	ids := c.answers().IDs()
	return ids[max(0, slices.IndexFunc(ids, func(id int32) bool { return c.answers().Brokers[id].Contact == state.Answered }))]
}

func (e *explainer) explainStall(f *model.Finding, x *model.Cause) {
	tp, follower := partitionOf(f), *f.Broker
	for _, leader := range e.answers().IDs() {
		for _, stall := range e.answers().Brokers[leader].Stalls {
			if stall.TopicPartition() == tp {
				x.Evidence = append(x.Evidence, says(leader, "its log ends at offset %d, and the high watermark stays at %d", stall.End, stall.HighWatermark))
			}
		}
	}
	if end, known := e.znodes.LogEnd(follower, tp); known {
		x.Evidence = append(x.Evidence, says(follower, "its log ends at offset %d", end))
	}
	x.Holds = true
}
