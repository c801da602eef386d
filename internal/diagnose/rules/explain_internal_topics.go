package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/finding"
)

// This file explains problems with Kafka's internal topics, whose leaders coordinate consumer groups and
// transactions.

// coordinatorCauses returns a cause naming the clients that have no coordinator while tp is offline,
// or nil if tp doesn't belong to an internal topic. For __consumer_offsets, it reads:
//
//	the consumer groups that map to this partition have no coordinator and cannot make progress on any topic
func (e *explanationBuilder) coordinatorCauses(tp model.TopicPartition) []finding.Cause {
	internal, ok := internalTopics[tp.Topic]
	if !ok {
		return nil
	}
	return []finding.Cause{{
		Kind: string(CoordinatorUnavailable),
		Text: fmt.Sprintf("the %ss that map to this partition have no coordinator and %s",
			internal.clientKind, internal.effectOfNoCoordinator),
		Evidence: []finding.Evidence{e.stateEvidence(tp)},
	}}
}

// explainAbsentInternalTopic explains why one of Kafka's internal topics doesn't exist, and returns the opening
// sentence of the answer. Kafka creates such a topic on first use, but not while there are fewer live
// brokers than its replication factor.
// Kafka: DefaultAutoTopicCreationManager.creatableTopic.
func (e *explanationBuilder) explainAbsentInternalTopic(topic string) opening {
	e.State = deletionNotRequested // a topic's state is that of its deletion
	e.addTopicFact(topic)

	internal := internalTopics[topic]
	client := internal.clientKind     // such as "consumer group"
	setting := internal.factorSetting // such as "offsets.topic.replication.factor"

	liveBrokers := len(e.view.Live())
	factor, factorKnown := e.internalReplicationFactor(topic) // Kafka's default if it is unknown
	if !factorKnown && liveBrokers < factor {
		e.NotKnown = append(e.NotKnown, fmt.Sprintf("%s: pass --properties or --override %s=N", setting, setting))
		return undecidedOpening("There is no topic %s. Kafka creates it for the first %s, "+
			"unless %s is greater than the number of live brokers (%d). With the default of %d, no %s can start",
			topic, client, setting, liveBrokers, factor, client)
	}
	return healthyOpening("There is no topic %s. Kafka creates it for the first %s", topic, client)
}
