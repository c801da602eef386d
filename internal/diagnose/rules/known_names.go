package rules

import (
	"slices"

	"kstate/internal/util/spell"
	"kstate/model"
)

const nearShown = 5

// near returns existing names to suggest when the subject s doesn't exist.
func (c *knownCluster) near(s model.Subject) []string {
	switch s.Kind {
	case model.TopicSubject:
		return spell.Near(s.Topic, c.topicNames())
	case model.PartitionSubject, model.ReplicaSubject:
		if t := c.view.Topic(s.Topic); t != nil && t.PartitionCount() > 0 {
			return partitionsOf(t)
		}
		return spell.Near(s.Topic, c.topicNames())
	case model.BrokerSubject:
		var names []string
		for _, b := range c.view.Brokers() {
			names = append(names, model.Subject{Kind: model.BrokerSubject, Broker: b.ID}.Name())
		}
		return names[:min(len(names), nearShown)]
	}
	return nil
}

// partitionsOf returns a one-element slice that describes a topic's range of partitions, such as
// "orders-0 to orders-5".
func partitionsOf(t *model.Topic) []string {
	var first, last int32
	n := 0
	for i := range t.Partitions() {
		if n == 0 {
			first = i
		}
		last, n = i, n+1
	}
	if n == 1 {
		return []string{model.TP(t.Name, first).String()}
	}
	return []string{model.TP(t.Name, first).String() + " to " + model.TP(t.Name, last).String()}
}

// topicNames returns the sorted names of all topics, including any that exist only as a deletion request.
func (c *knownCluster) topicNames() []string {
	names := c.view.TopicsToBeDeleted.Slice()
	for t := range c.view.Topics() {
		names = append(names, t.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}
