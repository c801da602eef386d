package rules

import (
	"fmt"
	"iter"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// notElectable says why the preferred replica cannot be elected, or should not be; empty if nothing speaks against it.
func (adv *adviser) notElectable(tp model.TopicPartition) string {
	id := adv.view.Assignment(tp).Replicas[0]
	if adv.view.KRaft && !adv.view.IsLive(id) {
		return adv.electionObstacle(tp)
	}
	if why := adv.objection(tp, id); why != "" {
		return why
	}
	if adv.flapRoot(tp, id) != "" {
		return fmt.Sprintf("broker %d is flapping", id)
	}
	return adv.electionObstacle(tp)
}

// electionObstacle says why Kafka's preferred election would not elect the preferred replica; empty if it would.
// Kafka knows nothing of kstate's objections.
func (adv *adviser) electionObstacle(tp model.TopicPartition) string {
	if id := adv.view.Assignment(tp).Replicas[0]; adv.view.KRaft && !adv.view.IsLive(id) {
		return fmt.Sprintf("broker %d is not in sync", id)
	}
	return adv.preview(tp, model.PreferredStrategy).Why
}

func (adv *adviser) evenOut(*model.Finding) []Plan {
	if adv.anyFlaps() {
		return nil
	}
	if drained := leaders.LookDrained(adv.view); drained != nil {
		return []Plan{restoreOrder(drained), adv.balanceUnlessDrained()}
	}
	return []Plan{adv.balanceLeaders()}
}

func (adv *adviser) balanceUnlessDrained() Plan {
	if drained := leaders.LookDrained(adv.view); drained != nil {
		return adv.balanceLeaders().when("if you have not drained " + brokers(drained))
	}
	return adv.balanceLeaders()
}

// restoreOrder can't be tried: only its file has the order.
func restoreOrder(drained []int32) Plan {
	return byHand("restore the saved order when you are done (kstate elect restore FILE)").when("if you have drained " + brokers(drained))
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

// keepUncleanOff prevents an unclean election that the next event would bring.
func (adv *adviser) keepUncleanOff(topic string) Plan {
	return adv.disableUnclean([]string{topic}).adding(" before any other broker starts or stops, and before the controller changes")
}
