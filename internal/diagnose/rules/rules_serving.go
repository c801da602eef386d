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
		Remedies: []Proposer{eachTopicAndBroker((*adviser).endRefusal)},
	},
	{
		Kind: StateDiffers, Severity: model.SeverityWarning, Needs: state.Znodes | state.LiveBrokers | state.States,
		Means: "asked: the znodes of a partition disagree with all brokers, the controller among them. Usually somebody has edited them",
		Many:  "partitions are not served as their znodes say",
		Cluster: func(r *finder) {
			for _, told := range r.znodes.Disputes() {
				tp := told.TopicPartition()
				if _, listed := r.halfDeleted()[tp.Topic]; listed && told.Missing { // a deletion makes them forget it
					continue
				}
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
		Means: "asked: a follower counts as in sync and does not fetch, or too slowly, so producers with acks=all wait", Many: "in-sync replicas hold up producers with acks=all",
		Cluster: eachAnswer(func(r *finder, leader int32, b *state.BrokerAnswer) {
			for _, stall := range b.Stalls {
				if !r.znodes.Holds(stall.Observed) {
					continue
				}
				howLong := ""
				if stall.Seconds > 0 {
					howLong = fmt.Sprintf(" %d s or longer", stall.Seconds)
				}
				for _, follower := range stall.Followers {
					f := r.add(ofReplica(stall.TopicPartition(), follower), "writes to %s with acks=all wait%s", stall.TopicPartition(), howLong)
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
