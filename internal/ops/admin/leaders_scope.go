package admin

import (
	"maps"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// An electionScope selects the partitions for an election in one of three ways, and holds the election's options.
type electionScope struct {
	// By topic.
	topic      string  // empty means all topics
	partitions []int32 // empty means all of the topic's

	// By list.
	listed []model.TopicPartition // sorted

	// By broker. Always set it, because its zero value means broker 0.
	broker int32 // selects the partitions with a replica on it; must be model.NoBroker for the other two ways

	// Options.
	onlyOffline         bool // an election in kstate's own controller leaves out the partitions that are online
	acceptsKafkasLeader bool // an unclean election takes the replica that Kafka would, even if another has more records
}

func (s electionScope) isByList() bool   { return len(s.listed) > 0 }
func (s electionScope) isByBroker() bool { return s.broker != model.NoBroker }

// namesPartitions reports whether the operator has named each partition.
func (s electionScope) namesPartitions() bool { return s.isByList() || len(s.partitions) > 0 }

// lists reports whether tp is in the scope's list.
func (s electionScope) lists(tp model.TopicPartition) bool {
	_, found := slices.BinarySearchFunc(s.listed, tp, model.TopicPartition.Compare)
	return found
}

// partitionsIn returns the selected partitions, except for those of topics that are being deleted. The view
// must come from surveyElection, which reads only the selected topics.
func (s electionScope) partitionsIn(v *model.View) (selected []model.TopicPartition) {
	for t := range v.Topics() {
		if v.IsQueued(t.Name) { // for deletion
			continue
		}
		for n, p := range t.Partitions() {
			if tp := model.TP(t.Name, n); s.selects(tp, p) {
				selected = append(selected, tp)
			}
		}
	}
	return selected
}

// selects reports whether the scope includes a partition of one of the selected topics.
func (s electionScope) selects(tp model.TopicPartition, p *model.Partition) bool {
	switch {
	case s.isByList():
		return s.lists(tp)
	case s.isByBroker():
		return slices.Contains(p.Assignment.Replicas, s.broker)
	default:
		return len(s.partitions) == 0 || slices.Contains(s.partitions, tp.Partition)
	}
}

// surveyElection checks that the topics and partitions in scope exist, and surveys them: it reads their
// znodes, along with those of the brokers and the pending requests.
func (d *draft) surveyElection(scope electionScope) leaders.Cluster {
	if !scope.isByList() {
		return d.surveyTopicOrAll(scope.topic, scope.partitions)
	}

	partitionsByTopic := map[string][]int32{}
	for _, tp := range scope.listed {
		partitionsByTopic[tp.Topic] = append(partitionsByTopic[tp.Topic], tp.Partition)
	}
	topics := slices.Sorted(maps.Keys(partitionsByTopic))
	for _, topic := range topics {
		d.checkPartitions(topic, partitionsByTopic[topic])
	}
	return d.survey(topics, scope.lists)
}

// surveyTopicOrAll is like surveyElection for partitions of one topic, or for the whole cluster if
// topic is empty.
func (d *draft) surveyTopicOrAll(topic string, partitions []int32) leaders.Cluster {
	if topic == "" {
		return d.surveyAll()
	}
	d.checkPartitions(topic, partitions)
	return d.survey([]string{topic}, func(tp model.TopicPartition) bool {
		return len(partitions) == 0 || slices.Contains(partitions, tp.Partition)
	})
}

// checkPartitions refuses the plan unless a topic exists, isn't being deleted and has the given partitions.
func (d *draft) checkPartitions(topic string, partitions []int32) {
	_, assignment, ok := d.readExistingTopic(topic)
	if !ok || !d.checkNotBeingDeleted(topic) {
		return
	}
	for _, n := range partitions {
		if _, exists := assignment.Assignment(n); !exists {
			d.refuse("the partitions exist", "there is no partition %s", model.TP(topic, n))
		}
	}
}
