package rules

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// PreferredReplicasUneven is the kind of finding about which brokers are first in the lists of replicas.
const PreferredReplicasUneven Kind = model.FindingPreferredReplicasUneven

// ReplicasUneven is the word for a cause: no order of the replicas gives each broker its share of the leaders.
const ReplicasUneven = "replicas-uneven"

var leadershipRules = []Rule{
	{
		Kind: PreferredReplicasUneven, Severity: model.SeverityInfo, Needs: state.LiveBrokers | state.TopicNames | state.States | state.Deletions,
		Means: "some brokers are first in far more lists of replicas than others, so that no election evens the leaders out; another order of the same replicas does",
		Cluster: func(r *finder) {
			if !r.skew().Reordering {
				return
			}
			helps := "only reordering helps (kstate elect balance)"
			if drained := leaders.LookDrained(r.view); drained != nil {
				helps = "that looks like a drain of " + brokers(drained)
			}
			detailed(r.add(model.Finding{}, "the preferred replicas are uneven"), ": %s; %s", r.skewText(), helps)
		},
		Goal:     func(after *knownCluster, _ *model.Finding) bool { return !after.skew().Reordering },
		Remedies: []Proposer{each((*adviser).evenOut)},
	},
}

// skewExtremes are the brokers that another order takes the most from, and gives the most to. If there is no
// better order, they are those with the most and the fewest.
func (c *knownCluster) skewExtremes() (most, fewest model.BrokerLeaders) {
	byExcess := func(a, b model.BrokerLeaders) int {
		if c.skew().Reordering {
			return cmp.Compare(a.Before-a.After, b.Before-b.After)
		}
		return cmp.Compare(a.Before, b.Before)
	}
	return slices.MaxFunc(c.skew().Brokers, byExcess), slices.MinFunc(c.skew().Brokers, byExcess)
}

func (c *knownCluster) skewText() string {
	most, fewest := c.skewExtremes()
	return fmt.Sprintf("broker %d is first for %s, and broker %d for %d", most.Broker, model.Plural(most.Before, "partition"), fewest.Broker, fewest.Before)
}

func (adv *adviser) evenOut(*model.Finding) []Plan {
	if adv.anyFlaps() {
		return nil
	}
	if drained := leaders.LookDrained(adv.view); drained != nil {
		return []Plan{restoreOrder(drained), adv.balanceLeaders().when("if you have not drained " + brokers(drained))}
	}
	return []Plan{adv.balanceLeaders()}
}

// restoreOrder can't be tried: only its file has the order.
func restoreOrder(drained []int32) Plan {
	return byHand("put the saved order back when you are done (kstate elect restore FILE)").when("if you have drained " + brokers(drained))
}

// SkewSample lists a few topics that make the preferred replicas uneven, for a copy; none if they are even. A copy
// takes as long for a reorder as a controller does, so large topics are not among them.
func (adv *adviser) SkewSample() (topics []string) {
	const enough, tooLarge = 200, 1000 // partitions
	if !adv.skew().Reordering {
		return nil
	}
	left := enough
	for t := range adv.topicsPreferring() {
		if left > 0 && t.PartitionCount() < tooLarge {
			topics, left = append(topics, t.Name), left-t.PartitionCount()
		}
	}
	return topics
}

// topicsPreferring yields the topics of which the broker with too many is first in some list.
func (adv *adviser) topicsPreferring() iter.Seq[*model.Topic] {
	most, _ := adv.skewExtremes()
	return func(yield func(*model.Topic) bool) {
		for t := range adv.view.Topics() {
			if adv.firstIn(t, most.Broker) > 0 && !adv.view.IsQueued(t.Name) && !yield(t) {
				return
			}
		}
	}
}

// firstIn counts the partitions of a topic that prefer a broker.
func (adv *adviser) firstIn(t *model.Topic, broker int32) (n int) {
	for _, p := range t.Partitions() {
		if replicas := p.Assignment.Replicas; len(replicas) > 0 && replicas[0] == broker {
			n++
		}
	}
	return n
}

// skewCause is why the leaders would be uneven although each were the preferred one; nil if they would not.
func (e *explainer) skewCause() *model.Cause {
	skew := e.skew()
	if e.view.KRaft || e.pasted() || !skew.Reordering && !skew.Placement {
		return nil
	}
	x := &model.Cause{What: string(PreferredReplicasUneven), Subject: "the preferred replicas are uneven, so elections alone won't even out the leaders: " + e.skewText()}
	most, fewest := e.skewExtremes()
	if !skew.Reordering {
		x.What, x.Subject = ReplicasUneven, "the replicas are spread unevenly, so neither elections nor another order will even out the leaders: "+e.skewText()
		x.Resumes = advise(fmt.Sprintf("reassign replicas to broker %d, which copies data (kstate reassign)", fewest.Broker))
	}
	for t := range e.topicsPreferring() {
		says := fmt.Sprintf("broker %d is first for %d of %s", most.Broker, e.firstIn(t, most.Broker), model.Plural(t.PartitionCount(), "partition"))
		if x.Evidence = append(x.Evidence, e.at(model.TopicPath(t.Name), says, "")); len(x.Evidence) == FewLines {
			break
		}
	}
	return x
}
