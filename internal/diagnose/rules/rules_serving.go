package rules

import (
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
					detailed(f, ": %s", r.whyRefused(id, &refusal).Subject).Because = r.firstOutOfAction(id)
				}
			}
		}),
		Explain: func(c *Checker, f *model.Finding, x *model.Cause) {
			refusals := c.answer(*f.Broker).Refusals
			why := c.whyRefused(*f.Broker, &refusals[slices.IndexFunc(refusals, func(r state.Refusal) bool { return r.TopicPartition() == partitionOf(f) })])
			x.Holds, x.Evidence, x.Resumes = true, append(why.Evidence, x.Evidence...), why.Resumes
		},
	},
	{
		Kind: StateDiffers, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "asked: the znodes of a partition disagree with all brokers, the controller among them. Usually somebody has edited them",
		Many:  "partitions are not served as their znodes say",
		Cluster: func(r *finder) {
			if r.znodes == nil {
				return
			}
			for _, told := range r.znodes.Disputes() {
				tp := told.TopicPartition()
				f := ofPartition(tp)
				f.Reported = &model.Reported{ZooKeeperLeader: new(r.view.Partition(tp).Leader()), BrokersLeader: &told.Leader}
				x := detailed(r.add(f, "the brokers don't follow the znodes of %s", tp), ": %s", difference(r.view.Partition(tp), &told))
				if x.Because = r.firstOutOfAction(r.status().ID); told.Leader == model.NoLeader {
					x.Severity = model.SeverityError
				}
			}
		},
		Explain: ofItsPartition((*Checker).explainDispute),
	},
	{
		Kind: HighWatermarkStuck, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "asked: a follower counts as in sync and does not fetch, so producers with acks=all hang", Many: "in-sync replicas hold up producers with acks=all",
		Cluster: eachAnswer(func(r *finder, _ int32, b *state.BrokerAnswer) {
			for _, stall := range b.Stalls {
				if !r.znodes.Holds(stall.Observed) {
					continue
				}
				for _, follower := range stall.Followers {
					f := r.add(ofReplica(stall.TopicPartition(), follower), "writes to %s with acks=all hang", stall.TopicPartition())
					detailed(f, ": broker %d counts as in sync, and does not fetch the last %s", follower, model.Plural(int(stall.End-stall.HighWatermark), "record"))
					f.Because = r.firstOutOfAction(follower, r.status().ID)
				}
			}
		}),
		Explain: (*Checker).explainStall,
	},
}

// whyRefused has the reason, the evidence and the advice for a leader that does not lead.
func (c *Checker) whyRefused(id int32, refusal *state.Refusal) model.Cause {
	tp := refusal.TopicPartition()
	x := model.Cause{Evidence: []model.Evidence{says(id, "a consumer of %s gets %s", tp, refusal.Code)}}
	log, found := c.answers().Log(id, tp)
	switch {
	case c.znodes.IsStale(id):
		x.Subject, x.Resumes = "it has not heard of its election", seeBroker(id)
	case found && log.Unserved:
		old := c.oldLogCause(id, tp, log)
		x.Subject, x.Evidence, x.Resumes = old.Subject, append(x.Evidence, old.Evidence...), old.Resumes
	case refusal.Code == model.ErrKafkaStorageError:
		x.Subject, x.Resumes = "its log directory has failed", c.repairLogDir(id)
	case refusal.Code == model.ErrFencedLeaderEpoch:
		x.Subject = "it is at a higher leader epoch than the state znode, and ignores the controller"
		x.Resumes = advise("restart the brokers of the partition, one after the other: " + model.JoinIDs(c.view.Assignment(tp).Replicas))
	default:
		x.Subject = "it has not applied the controller's request"
		x.Resumes = advise(fmt.Sprintf("look for %s in the state-change.log of broker %d, then restart the broker", tp, id))
	}
	return x
}

// oldLogCause is for a broker that has a log of one of its partitions, and does not serve it.
func (c *Checker) oldLogCause(id int32, tp model.TopicPartition, log state.Log) model.Cause {
	return model.Cause{What: string(StrayReplica), Subject: "it has the log of an earlier topic with this name",
		Evidence: []model.Evidence{says(id, "it does not serve its log: %s", c.describeLog(id, log))},
		Resumes: advise(fmt.Sprintf("stop broker %d, move %s out of its log directory, and start it again", id, c.logPath(id, tp, log)),
			"if the new topic has no records yet, delete it, which removes the old log too, and create it again")}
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

// explainDispute: a new controller tells the brokers what the znodes have. That is only good if they accept it,
// and if the leader in the znode has all records.
func (c *Checker) explainDispute(tp model.TopicPartition, p *model.Partition, x *model.Cause) {
	disputes := c.znodes.Disputes()
	told := &disputes[slices.IndexFunc(disputes, func(b state.Belief) bool { return b.TopicPartition() == tp })]
	x.Holds = told.Leader == model.NoLeader
	x.Evidence = append(x.Evidence, says(c.status().ID, "%s", describeBelief(told)))
	if c.outOfAction(c.status().ID) != "" {
		x.Evidence[len(x.Evidence)-1] = says(c.anyAnswering(), "%s", describeBelief(told))
	}
	l := *p.Leadership
	sameLeader := told.Missing || l.Leader == told.Leader && l.LeaderEpoch >= told.Epoch
	accepted := told.Epoch != state.Unknown && l.LeaderEpoch > told.Epoch
	hasAllRecords := len(model.Without(l.ISR, told.ISR)) == 0 && slices.Contains(told.ISR, l.Leader)
	if told.Missing || hasAllRecords && (sameLeader || accepted) {
		x.Resumes = []advice{oldMoveController()}
		return
	}
	l.Leader, l.ISR, l.LeaderEpoch = told.Leader, told.ISR, max(l.LeaderEpoch, told.Epoch)+1
	path := model.TopicPartitionStatePath(tp)
	data := model.EncodePartitionState(l)
	x.Resumes = []advice{oldThen(c.oldWrite(fmt.Sprintf("write %s into %s, which is what the brokers have", data, path), path, data), oldMoveController())}
}

// anyAnswering is the first broker that has answered.
func (c *Checker) anyAnswering() int32 {
	ids := c.answers().IDs()
	return ids[max(0, slices.IndexFunc(ids, func(id int32) bool { return c.answers().Brokers[id].Contact == state.Answered }))]
}

func (c *Checker) explainStall(f *model.Finding, x *model.Cause) {
	tp, follower := partitionOf(f), *f.Broker
	for _, leader := range c.answers().IDs() {
		for _, stall := range c.answers().Brokers[leader].Stalls {
			if stall.TopicPartition() == tp {
				x.Evidence = append(x.Evidence, says(leader, "its log ends at offset %d, and the high watermark stays at %d", stall.End, stall.HighWatermark))
			}
		}
	}
	if end, known := c.znodes.LogEnd(follower, tp); known {
		x.Evidence = append(x.Evidence, says(follower, "its log ends at offset %d", end))
	}
	x.Holds = true
	x.Resumes = advise(fmt.Sprintf("if this lasts longer than replica.lag.time.max.ms, the leader can't take broker %d out of the ISR: repair its connection to the leader, or stop it", follower))
}
