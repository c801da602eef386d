package rules

import (
	"slices"

	"kstate/internal/util/spell"
	"kstate/model"
)

// maxSuggestedNames limits the brokers that similarNames suggests, and the names suggested from pasted tool output.
const maxSuggestedNames = 5

// similarNames returns existing names to suggest when the user asks about a subject that doesn't exist,
// such as a misspelled topic.
func (c *knownCluster) similarNames(s model.Subject) []string {
	switch s.Kind {
	case model.TopicSubject:
		return spell.Near(s.Topic, c.topicNames())

	case model.PartitionSubject, model.ReplicaSubject:
		if t := c.view.Topic(s.Topic); t != nil && t.PartitionCount() > 0 {
			return []string{describePartitionRange(t)}
		}
		return spell.Near(s.Topic, c.topicNames())

	case model.BrokerSubject:
		var names []string
		for _, b := range c.view.Brokers() {
			names = append(names, model.Subject{Kind: model.BrokerSubject, Broker: b.ID}.Name())
		}
		return names[:min(len(names), maxSuggestedNames)]
	}
	return nil
}

// describePartitionRange describes a topic's partitions, as in "orders-0 to orders-5".
func describePartitionRange(t *model.Topic) string {
	var first, last int32
	count := 0
	for n := range t.Partitions() {
		if count == 0 {
			first = n
		}
		last = n
		count++
	}

	if count == 1 {
		return model.TP(t.Name, first).String()
	}
	return model.TP(t.Name, first).String() + " to " + model.TP(t.Name, last).String()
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
