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
func (rp *remedyPlanner) whyNotElectable(tp model.TopicPartition) string {
	preferred := rp.view.Assignment(tp).Replicas[0]
	if rp.view.KRaft && !rp.view.IsLive(preferred) {
		return rp.electionObstacle(tp)
	}

	// kstate's own safety checks come before Kafka's conditions.
	if why := rp.objection(tp, preferred); why != "" {
		return why
	}
	if rp.flapRoot(tp, preferred) != "" {
		return fmt.Sprintf("broker %d is flapping", preferred)
	}
	return rp.electionObstacle(tp)
}

// electionObstacle returns the reason why Kafka's preferred election wouldn't elect tp's preferred
// replica, or "" if it would. Unlike whyNotElectable, it ignores kstate's own safety checks, which
// Kafka doesn't apply.
func (rp *remedyPlanner) electionObstacle(tp model.TopicPartition) string {
	preferred := rp.view.Assignment(tp).Replicas[0]
	if rp.view.KRaft && !rp.view.IsLive(preferred) {
		return fmt.Sprintf("broker %d is not in sync", preferred)
	}
	if !rp.view.IsLiveOrShuttingDown(preferred) && rp.runsUnregistered(preferred) {
		return rp.describeDown(preferred) // a view of the controller's memory doesn't show that it runs
	}
	return rp.preview(tp, model.PreferredStrategy).Why
}

// evenOutLeaders returns the plans for leadership that is unevenly spread over the brokers. It proposes
// nothing while a broker or replica is flapping, because it might become a leader.
func (rp *remedyPlanner) evenOutLeaders(*finding.Finding) []Plan {
	if rp.anyFlapping() {
		return nil
	}
	if draining := leaders.LookPartlyDrained(rp.view); draining != nil {
		// A trial would discard the election, because a drain leaves the leadership uneven.
		return []Plan{rp.finishIfDraining(draining).withoutSimulation(), rp.balanceUnlessDrained()}
	}
	if drained := leaders.LookDrained(rp.view); drained != nil {
		return []Plan{restoreOrder(drained), rp.balanceUnlessDrained()}
	}
	return []Plan{rp.balanceLeaders()}
}

// balanceUnlessDrained returns a plan that balances the leaders. If some brokers appear to have been
// drained of their leaders on purpose, the plan applies only if they weren't.
func (rp *remedyPlanner) balanceUnlessDrained() Plan {
	if drained := leaders.LookDrained(rp.view); drained != nil {
		return rp.balanceLeaders().withCondition("if you have not drained " + model.NameBrokers(drained))
	}
	return rp.balanceLeaders()
}

// restoreOrder returns a manual plan that restores the replica order saved when the brokers were
// drained. It can't be simulated, because the order is stored only in the operator's file.
func restoreOrder(drained []int32) Plan {
	return manualStep("restore the saved order when you are done (kstate elect restore FILE)").
		withCondition("if you have drained " + model.NameBrokers(drained))
}

// SkewSample returns a few topics to include in a simulation so that it reproduces the uneven
// distribution of preferred replicas. It returns nil if the distribution is even. It skips large
// topics, because a simulated reorder takes as long as a real one.
func (rp *remedyPlanner) SkewSample() (topics []string) {
	const (
		enoughPartitions     = 200
		largeTopicPartitions = 1000
	)
	if !rp.skew().Reordering {
		return nil
	}

	sampled := 0
	for t := range rp.topicsOfOverloadedBroker() {
		if sampled < enoughPartitions && t.PartitionCount() < largeTopicPartitions {
			topics = append(topics, t.Name)
			sampled += t.PartitionCount()
		}
	}
	return topics
}

// topicsOfOverloadedBroker yields the topics in which the most overloaded broker is the preferred replica
// of some partition. It skips topics that are being deleted.
func (rp *remedyPlanner) topicsOfOverloadedBroker() iter.Seq[*model.Topic] {
	overloaded, _ := rp.skewExtremes()
	return func(yield func(*model.Topic) bool) {
		for t := range rp.view.Topics() {
			if rp.preferredCountIn(t, overloaded.Broker) == 0 || rp.view.IsQueued(t.Name) {
				continue
			}
			if !yield(t) {
				return
			}
		}
	}
}

// preferredCountIn returns the number of partitions in t whose preferred replica is broker.
func (rp *remedyPlanner) preferredCountIn(t *model.Topic, broker int32) (n int) {
	for _, p := range t.Partitions() {
		if replicas := p.Assignment.Replicas; len(replicas) > 0 && replicas[0] == broker {
			n++
		}
	}
	return n
}

// keepUncleanOff returns a plan that disables unclean election for topic. The plan must run before
// a broker starts or stops or the controller changes, since any of these could trigger an election.
func (rp *remedyPlanner) keepUncleanOff(topic string) Plan {
	return rp.disableUnclean([]string{topic}).
		withTextAppended(" before any other broker starts or stops, and before the controller changes")
}
