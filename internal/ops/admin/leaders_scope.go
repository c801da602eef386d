package admin

import (
	"maps"
	"slices"

	"kstate/internal/diagnose/leaders"
	"kstate/model"
)

// An electionScope selects the partitions for an election: by topic and partitions, by list, or by broker.
// Always set broker, because its zero value means broker 0.
type electionScope struct {
	topic      string                 // empty means all topics
	partitions []int32                // partitions of topic; empty means all
	listed     []model.TopicPartition // a sorted list to use instead of topic and partitions
	broker     int32                  // only partitions with a replica on this broker, unless model.NoBroker

	onlyOffline  bool // only offline partitions; applied by electInEngine alone
	kafkasChoice bool // an unclean election takes the replica that Kafka would, even if another has more records
}

// namesPartitions reports whether the operator has named each partition.
func (s electionScope) namesPartitions() bool { return len(s.partitions) > 0 || len(s.listed) > 0 }

// has reports whether the scope includes tp. It assumes that tp's topic is in scope, and ignores s.broker.
func (s electionScope) has(tp model.TopicPartition) bool {
	if s.listed != nil {
		_, found := slices.BinarySearchFunc(s.listed, tp, model.TopicPartition.Compare)
		return found
	}
	return len(s.partitions) == 0 || slices.Contains(s.partitions, tp.Partition)
}

// surveyElection checks that the topics and partitions in scope exist, and surveys them: it reads their
// znodes, along with those of the brokers and the pending requests.
func (d *draft) surveyElection(scope electionScope) leaders.Cluster {
	if scope.listed == nil {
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
	return d.survey(topics, scope.has)
}

// surveyTopicOrAll is like surveyElection for partitions of one topic, or for the whole cluster if
// topic is empty.
func (d *draft) surveyTopicOrAll(topic string, partitions []int32) leaders.Cluster {
	if topic == "" {
		return d.surveyAll()
	}
	d.checkPartitions(topic, partitions)
	scope := electionScope{topic: topic, partitions: partitions, broker: model.NoBroker}
	return d.survey([]string{topic}, scope.has)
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

// partitionsInScope returns the partitions of v that scope selects. It skips the topics that are
// being deleted, and adds a note for each.
func (d *draft) partitionsInScope(v *model.View, scope electionScope) (inScope []model.TopicPartition) {
	for t := range v.Topics() {
		if v.IsQueued(t.Name) {
			d.addNote("skipping %s because it is being deleted", t.Name)
			continue
		}
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if !scope.has(tp) {
				continue
			}
			if scope.broker == model.NoBroker || slices.Contains(p.Assignment.Replicas, scope.broker) {
				inScope = append(inScope, tp)
			}
		}
	}
	return inScope
}
