package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/finding"
)

// This file explains problems with Kafka's internal topics, whose leaders coordinate consumer groups and
// transactions.

// coordinatorCauses returns a cause naming the clients that have no coordinator while tp is offline.
// It returns nil unless tp belongs to one of Kafka's internal topics.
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

// absentInternalTopic explains why one of Kafka's internal topics doesn't exist.
// Kafka: DefaultAutoTopicCreationManager.creatableTopic.
func (e *explanationBuilder) absentInternalTopic(name string) opening {
	e.State = NotDeleting
	e.addTopicFact(name)

	internal := internalTopics[name]
	text := fmt.Sprintf("There is no topic %s. Kafka creates it for the first %s", name, internal.clientKind)

	// Kafka won't create the topic while there are fewer live brokers than its replication factor.
	liveBrokers := len(e.view.Live())
	factor, factorKnown := e.internalReplicationFactor(name)
	if !factorKnown && liveBrokers < factor {
		setting := internal.factorSetting
		e.NotKnown = append(e.NotKnown, setting+": pass --properties or --override "+setting+"=N")
		return undecided("%s, unless %s is greater than the number of live brokers (%d). "+
			"With the default of %d, no %s can start", text, setting, liveBrokers, factor, internal.clientKind)
	}
	return well("%s", text)
}
