package rules

import (
	"fmt"
	"iter"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/finding"
)

// whyNotElectable returns the reason why tp's preferred replica can't or shouldn't be elected, or ""
// if there is none.
func (adv *adviser) whyNotElectable(tp model.TopicPartition) string {
	preferred := adv.view.Assignment(tp).Replicas[0]
	if adv.view.KRaft && !adv.view.IsLive(preferred) {
		return adv.electionObstacle(tp)
	}

	// kstate's own safety checks come before Kafka's conditions.
	if why := adv.objection(tp, preferred); why != "" {
		return why
	}
	if adv.flapRoot(tp, preferred) != "" {
		return fmt.Sprintf("broker %d is flapping", preferred)
	}
	return adv.electionObstacle(tp)
}

// electionObstacle returns the reason why Kafka's preferred election wouldn't elect tp's preferred
// replica, or "" if it would. Unlike whyNotElectable, it ignores kstate's own safety checks, which
// Kafka doesn't apply.
func (adv *adviser) electionObstacle(tp model.TopicPartition) string {
	preferred := adv.view.Assignment(tp).Replicas[0]
	if adv.view.KRaft && !adv.view.IsLive(preferred) {
		return fmt.Sprintf("broker %d is not in sync", preferred)
	}
	if !adv.view.IsLiveOrShuttingDown(preferred) && adv.runsUnregistered(preferred) {
		return adv.describeDown(preferred) // a view of the controller's memory doesn't show that it runs
	}
	return adv.preview(tp, model.PreferredStrategy).Why
}

// evenOutLeaders returns the plans for leadership that is unevenly spread over the brokers. It proposes
// nothing while a broker or replica is flapping, because it might become a leader.
func (adv *adviser) evenOutLeaders(*finding.Finding) []Plan {
	if adv.anyFlapping() {
		return nil
	}
	if draining := leaders.LookPartlyDrained(adv.view); draining != nil {
		// A trial would discard the election, because a drain leaves the leadership uneven.
		return []Plan{adv.finishIfDraining(draining).withoutTrial(), adv.balanceUnlessDrained()}
	}
	if drained := leaders.LookDrained(adv.view); drained != nil {
		return []Plan{restoreOrder(drained), adv.balanceUnlessDrained()}
	}
	return []Plan{adv.balanceLeaders()}
}

// balanceUnlessDrained returns a plan that balances the leaders. If some brokers appear to have been
// drained of their leaders on purpose, the plan applies only if they weren't.
func (adv *adviser) balanceUnlessDrained() Plan {
	if drained := leaders.LookDrained(adv.view); drained != nil {
		return adv.balanceLeaders().when("if you have not drained " + nameBrokers(drained))
	}
	return adv.balanceLeaders()
}

// restoreOrder returns a manual plan that restores the replica order saved when the brokers were
// drained. It can't be simulated, because the order is stored only in the operator's file.
func restoreOrder(drained []int32) Plan {
	return byHand("restore the saved order when you are done (kstate elect restore FILE)").
		when("if you have drained " + nameBrokers(drained))
}

// SkewSample returns a few topics to include in a simulation so that it reproduces the uneven
// distribution of preferred replicas. It returns nil if the distribution is even. It skips large
// topics, because a simulated reorder takes as long as a real one.
func (adv *adviser) SkewSample() (topics []string) {
	const (
		enoughPartitions     = 200
		largeTopicPartitions = 1000
	)
	if !adv.skew().Reordering {
		return nil
	}

	sampled := 0
	for t := range adv.topicsOfOverloadedBroker() {
		if sampled < enoughPartitions && t.PartitionCount() < largeTopicPartitions {
			topics = append(topics, t.Name)
			sampled += t.PartitionCount()
		}
	}
	return topics
}

// topicsOfOverloadedBroker yields the topics in which the most overloaded broker is the preferred replica
// of some partition. It skips topics that are being deleted.
func (adv *adviser) topicsOfOverloadedBroker() iter.Seq[*model.Topic] {
	overloaded, _ := adv.skewExtremes()
	return func(yield func(*model.Topic) bool) {
		for t := range adv.view.Topics() {
			if adv.preferredCountIn(t, overloaded.Broker) == 0 || adv.view.IsQueued(t.Name) {
				continue
			}
			if !yield(t) {
				return
			}
		}
	}
}

// preferredCountIn returns the number of partitions in t whose preferred replica is broker.
func (adv *adviser) preferredCountIn(t *model.Topic, broker int32) (n int) {
	for _, p := range t.Partitions() {
		if replicas := p.Assignment.Replicas; len(replicas) > 0 && replicas[0] == broker {
			n++
		}
	}
	return n
}

// keepUncleanOff returns a plan that disables unclean election for topic. The plan must run before
// a broker starts or stops or the controller changes, since any of these could trigger an election.
func (adv *adviser) keepUncleanOff(topic string) Plan {
	return adv.disableUnclean([]string{topic}).
		withTextAppended(" before any other broker starts or stops, and before the controller changes")
}
