package drill

import "slices"

// Shrink leaves out actions, topics and partitions for as long as the round still fails. firstFailing plays some
// plans, and returns the index of one that fails, or -1.
func Shrink(p Plan, firstFailing func([]Plan) int) Plan {
	for {
		candidates := p.smallerPlans()
		i := firstFailing(candidates)
		if i < 0 {
			return p
		}
		p = candidates[i]
	}
}

// smallerPlans lists the plans that lack one thing.
func (p Plan) smallerPlans() (all []Plan) {
	for i := range p.topics {
		if len(p.topics) > 1 {
			all = append(all, p.withoutTopic(i))
		}
	}
	for i := range p.actions {
		all = append(all, Plan{p.topics, without(p.actions, i)})
	}
	for i, t := range p.topics {
		for n := range t.partitions {
			if len(t.partitions) > 1 {
				topics := slices.Clone(p.topics)
				topics[i].partitions = without(t.partitions, n)
				all = append(all, Plan{topics, p.actions})
			}
		}
	}
	return all
}

func (p Plan) withoutTopic(number int) Plan {
	rest := Plan{topics: without(p.topics, number)}
	for _, a := range p.actions {
		if a.verb.operands.hasTopic() && a.topic == number {
			continue
		}
		if a.topic > number {
			a.topic--
		}
		rest.actions = append(rest.actions, a)
	}
	return rest
}

func without[T any](list []T, i int) []T { return slices.Concat(list[:i], list[i+1:]) }
