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
		Means: "with `--ask-brokers`: the broker that the controller elected as leader is rejecting requests for the " +
			"partition", Many: "partitions are not being served by their leader",
		Cluster: eachAnswer(func(r *finder, id int32, b *state.BrokerAnswer) {
			for _, refusal := range b.Refusals {
				if tp := refusal.TopicPartition(); r.znodes.Holds(refusal.Observed) {
					f := r.add(ofReplica(tp, id), "%s is not being served by its leader, broker %d", tp, id)
					_, why := r.whyRefused(id, &refusal)
					detailed(f, ": %s", why.Subject).Because = r.firstOutOfAction(id)
				}
			}
		}),
		Explain: func(e *explainer, f *model.Finding, x *model.Cause) {
			_, why := e.whyRefused(*f.Broker, e.refusalOf(f))
			x.Holds, x.Evidence = true, append(why.Evidence, x.Evidence...)
		},
		Remedies: []Proposer{eachTopicAndBroker((*adviser).endRefusal)},
	},
	{
		Kind: StateDiffers, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "with `--ask-brokers`: a partition's znodes disagree with every broker, including the controller. This usually means that " +
			"someone edited them. For 30 seconds after the controller's write, the brokers may only be busy",
		Many: "partitions differ between ZooKeeper and the brokers",
		Cluster: func(r *finder) {
			for _, told := range r.znodes.Disputes() {
				tp := told.TopicPartition()
				if _, listed := r.halfDeleted()[tp.Topic]; listed && told.Missing { // a deletion makes them forget it
					continue
				}
				f := ofPartition(tp)
				f.Reported = &model.Reported{ZooKeeperLeader: new(r.view.Partition(tp).Leader()), BrokersLeader: &told.Leader}
				x := detailed(r.add(f, "the brokers disagree with the znodes for %s", tp), ": %s", difference(r.view.Partition(tp), &told))
				x.Because = cmp.Or(r.ifRolledBack(), r.firstOutOfAction(r.status().ID))
				if r.mayAwaitState(&told) {
					x.Text += "; they are only seconds behind and may just be busy"
				} else if told.Leader == model.NoLeader {
					x.Severity = model.SeverityError
				}
			}
		},
		Explain:  ofItsPartition((*explainer).explainDispute),
		Remedies: []Proposer{eachPartition((*adviser).settleDispute)},
	},
	{
		Kind: HighWatermarkStuck, Severity: model.SeverityError, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "with `--ask-brokers`: a follower is in the ISR but is fetching too slowly or not at all, " +
			"so acks=all writes stall", Many: "in-sync replicas are stalling acks=all writes",
		Cluster: eachAnswer(func(r *finder, leader int32, b *state.BrokerAnswer) {
			for _, stall := range b.Stalls {
				if !r.znodes.Holds(stall.Observed) {
					continue
				}
				howLong := ""
				if stall.Seconds > 0 {
					howLong = fmt.Sprintf(" for at least %d s", stall.Seconds)
				}
				for _, follower := range stall.Followers {
					f := r.add(ofReplica(stall.TopicPartition(), follower), "acks=all writes to %s have "+
						"been waiting%s", stall.TopicPartition(), howLong)
					f.Brokers = []int32{follower, leader}
					f.Because = r.firstOutOfAction(follower, r.status().ID)
					detailed(f, ": broker %d is in the ISR but is %s behind", follower, model.Plural(int(stall.End-stall.HighWatermark), "record"))
					if f.Because == "" { // otherwise the cause is known
						f.Text += ", and is fetching too slowly or not at all"
					}
					if r.rateLimitsInSync(stall.TopicPartition(), follower) != nil {
						f.Text += "; it is throttled"
					}
				}
			}
		}),
		Explain:  (*explainer).explainStall,
		Remedies: []Proposer{each((*adviser).endStall)},
	},
}

// difference describes the first difference between a partition's state in ZooKeeper and the state
// that the brokers reported.
func difference(p *model.Partition, told *state.ReportedPartition) string {
	both := func(what string, written, served any) string {
		return fmt.Sprintf("ZooKeeper has %s %v, but they have %v", what, written, served)
	}
	switch {
	case told.Missing:
		return "they don't know about the partition"
	case told.Leader != p.Leader():
		return both("leader", model.LeaderName(p.Leader()), model.LeaderName(told.Leader))
	case !slices.Equal(told.Replicas, p.Assignment.Replicas):
		return both("replicas", model.IDsOrNone(p.Assignment.Replicas), model.IDsOrNone(told.Replicas))
	case told.Epoch != state.Unknown && told.Epoch != p.Leadership.LeaderEpoch:
		return both("leader epoch", p.Leadership.LeaderEpoch, told.Epoch)
	}
	return both("ISR", model.IDsOrNone(p.ISR()), model.IDsOrNone(told.ISR))
}
