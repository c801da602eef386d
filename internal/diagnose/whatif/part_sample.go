package whatif

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// This file chooses the topics that a partial copy of a large cluster holds (see PartFor).

// sampleTopics returns the topics to copy for q, and the number of partitions at risk that didn't fit.
func sampleTopics(q Question, whole *state.Cluster, maxPartitions int) (topics map[string]bool, unchecked int) {
	// Some topics are copied regardless of their size.
	s := &sample{whole: whole, topics: RequestedTopics(whole)}
	for _, topic := range slices.Concat(q.Required, brokerHealthTopics(whole, q.Brokers), internalTopicsAtRisk(whole)) {
		s.topics[topic] = true
	}

	// The first sample holds the topics that q is about and, if there is room, other troubled ones.
	s.partitionsLeft = maxPartitions
	for _, topic := range q.About {
		s.add(topic)
	}
	if s.partitionsLeft > 0 {
		s.addRepresentatives(func(_ model.TopicPartition, p *model.Partition) bool {
			return !p.IsOnline() || p.Reassigning
		})
	}

	// The second holds partitions that have no state in ZooKeeper but may have logs on the brokers.
	// A controller treats them as new, which can destroy those logs.
	s.partitionsLeft = maxPartitions
	unchecked = s.addRepresentatives(func(tp model.TopicPartition, p *model.Partition) bool {
		return p.Leadership == nil && (whole.Leftover(tp) != state.NoLeftover || whole.MayReplaceEarlierTopic(tp))
	})
	return s.topics, unchecked
}

// A sample is a set of topics with a budget for the number of partitions that can still be added.
type sample struct {
	whole          *state.Cluster
	topics         map[string]bool
	partitionsLeft int
}

// add adds topic to the sample unless the budget is used up. A topic without partitions always fits.
func (s *sample) add(topic string) {
	t := s.whole.View().Topic(topic)
	switch {
	case t == nil || t.PartitionCount() == 0:
		s.topics[topic] = true
	case !s.topics[topic] && s.partitionsLeft > 0:
		s.topics[topic] = true
		s.partitionsLeft -= t.PartitionCount()
	}
}

// addRepresentatives adds topics to the sample until it represents every partition that matches the
// filter. One partition can stand for all equivalent ones (see classOf). It returns the number of
// partitions that didn't fit.
func (s *sample) addRepresentatives(filter PartitionFilter) (unrepresented int) {
	v := s.whole.View()
	represented := map[string]bool{} // by class

	// Visit the topics that are already in the sample first, because they represent others for free.
	for _, inSample := range []bool{true, false} {
		for t := range v.Topics() {
			if s.topics[t.Name] != inSample || v.IsQueued(t.Name) {
				continue
			}
			for n, p := range t.Partitions() {
				tp := model.TP(t.Name, n)
				if !filter(tp, p) {
					continue
				}
				class := classOf(s.whole, tp, p)
				if represented[class] {
					continue
				}

				s.add(t.Name)
				if s.topics[t.Name] {
					represented[class] = true
				} else {
					unrepresented++
				}
			}
		}
	}
	return unrepresented
}

// classOf returns a key that is equal for partitions that the controller and brokers would treat identically.
func classOf(cluster *state.Cluster, tp model.TopicPartition, p *model.Partition) string {
	config := string(cluster.SettingsData(tp.Topic))
	return fmt.Sprint(*p.Assignment, p.Leader(), p.ISR(), cluster.Leftover(tp), config)
}

// internalTopicsAtRisk returns Kafka's internal topics that have an offline partition or are queued
// for deletion.
func internalTopicsAtRisk(cluster *state.Cluster) (topics []string) {
	v := cluster.View()
	for t := range v.Topics() {
		if !model.IsInternalTopic(t.Name) {
			continue
		}
		if t.PartitionCounts[model.OfflinePartition] > 0 || v.IsQueued(t.Name) {
			topics = append(topics, t.Name)
		}
	}
	return topics
}

// brokerHealthTopics returns the topics that a partial copy needs in order to reflect the brokers'
// health. Without them, the given brokers would appear to be in no ISR, and brokers with stale
// metadata would appear healthy.
func brokerHealthTopics(cluster *state.Cluster, brokers []int32) (topics []string) {
	for _, id := range model.Distinct(brokers) {
		topics = append(topics, inSyncTopic(cluster, id))
	}
	for _, id := range cluster.BrokerAnswers().IDs() {
		if stale := cluster.StaleOn(id); len(stale) > 0 {
			topics = append(topics, stale[0].Topic)
		}
	}
	return topics
}

// inSyncTopic returns a topic in which the given broker shares an ISR with another broker. Failing
// that, it returns any topic that has a replica on the broker, or "" if there is none.
func inSyncTopic(cluster *state.Cluster, broker int32) string {
	fallback := ""
	for t := range cluster.View().Topics() {
		for _, p := range t.Partitions() {
			if p.Leadership != nil && len(p.Leadership.ISR) > 1 && slices.Contains(p.Leadership.ISR, broker) {
				return t.Name
			}
			if fallback == "" && slices.Contains(p.Assignment.Replicas, broker) {
				fallback = t.Name
			}
		}
	}
	return fallback
}
