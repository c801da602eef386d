package drill

import "slices"

// Shrink reduces a failing plan by removing topics, actions and partitions for as long as the plan
// still fails. firstFailing must play the candidates and return the index of one that fails, or -1.
func Shrink(plan Plan, firstFailing func(candidates []Plan) int) Plan {
	for {
		candidates := plan.smallerPlans()
		i := firstFailing(candidates)
		if i < 0 {
			return plan
		}
		plan = candidates[i]
	}
}

// smallerPlans returns the plans that result from removing one topic, action or partition from p.
// It doesn't remove the only topic, or a topic's only partition.
func (p Plan) smallerPlans() []Plan {
	var plans []Plan
	if len(p.topics) > 1 {
		for number := range p.topics {
			plans = append(plans, p.withoutTopic(number))
		}
	}

	for i := range p.actions {
		plans = append(plans, Plan{topics: p.topics, actions: withoutIndex(p.actions, i)})
	}

	for number, topic := range p.topics {
		if len(topic.partitions) > 1 {
			for partition := range topic.partitions {
				plans = append(plans, p.withoutPartition(number, partition))
			}
		}
	}
	return plans
}

// withoutTopic returns a copy of p without a topic and the actions on it. Later topics are renumbered.
func (p Plan) withoutTopic(number int) Plan {
	smaller := Plan{topics: withoutIndex(p.topics, number)}
	for _, a := range p.actions {
		if a.verb.operands.hasTopic() && a.topic == number {
			continue
		}
		if a.topic > number {
			a.topic--
		}
		smaller.actions = append(smaller.actions, a)
	}
	return smaller
}

func (p Plan) withoutPartition(topic, partition int) Plan {
	topics := slices.Clone(p.topics)
	topics[topic].partitions = withoutIndex(topics[topic].partitions, partition)
	return Plan{topics: topics, actions: p.actions}
}

// withoutIndex returns a copy of list that omits element i.
func withoutIndex[T any](list []T, i int) []T { return slices.Concat(list[:i], list[i+1:]) }
