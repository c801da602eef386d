package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file adds the brokers' answers to an explanation. An answer is what a broker told kstate when it was
// queried. Answers can reveal a fault that ZooKeeper doesn't show: a broker that is
// registered but not working, for example because it is hung.

// answerEffects records how the brokers' answers affect an explanation.
type answerEffects struct {
	causes     []finding.Cause // the causes that the answers reveal
	newOpening opening         // replaces the first sentence if the brokers contradict ZooKeeper; otherwise zero
	remark     string          // text to append to the first sentence
	faults     []string        // descriptions of the problems that only the answers reveal
}

// addBrokerAnswers adds the facts and causes from the brokers' answers to the explanation and returns
// their effect on its conclusion.
func (e *explanationBuilder) addBrokerAnswers() answerEffects {
	if !e.answers().Asked() {
		return answerEffects{}
	}

	var effects answerEffects
	s := e.Subject
	tp := model.TP(s.Topic, s.Partition)
	switch s.Kind {
	case model.PartitionSubject:
		e.addLogFacts(tp, e.view.Assignment(tp).Replicas...)
		effects.newOpening = e.reconcileAvailability(tp)
	case model.ReplicaSubject:
		if p := e.view.Partition(tp); p != nil && p.Assignment != nil {
			e.addLogFacts(tp, s.Broker, p.Leader())
			effects = e.effectsOnReplica(tp, p, s.Broker)
		}
	case model.TopicSubject:
		goneOrBeingDeleted := !e.view.KnowsTopic(s.Topic) || e.view.IsQueued(s.Topic)
		if goneOrBeingDeleted {
			e.addUndeletedLogs(s.Topic)
		} else {
			effects = e.effectsOfFaultsOn(e.leadersToCheck(s.Topic)...)
		}
	case model.BrokerSubject:
		e.addBrokerFacts(s.Broker)
	case model.ControllerSubject:
		effects = e.effectsOfFaultsOn(e.controllerStatus().ID)
	}

	e.Causes = append(e.Causes, effects.causes...)
	if s.Kind == model.TopicSubject && effects.faults != nil {
		// Put the faulty leaders ahead of any lagging followers, which are merely their effect.
		sortBlockingFirst(e.Causes)
	}
	e.NotKnown = append(e.NotKnown, e.answers().NotKnown()...)
	return effects
}

// effectsOnReplica returns what the answers reveal about broker id's replica of tp: either the broker's
// fault, or the replica's progress in catching up.
func (e *explanationBuilder) effectsOnReplica(tp model.TopicPartition, p *model.Partition, id int32) answerEffects {
	if !slices.Contains(e.laggingReplicas(tp, p), id) {
		return e.effectsOfFaultsOn(id)
	}

	// The replica's lag has been explained already. What remains is whether it will catch up, which
	// it won't on a broker that is shutting down.
	if cause, faulty := e.brokerFaultCause(id); faulty && Kind(cause.Kind) == BrokerStopping {
		return answerEffects{causes: []finding.Cause{cause}}
	}
	if progress := e.ReplicationProgress(tp, []int32{id}); progress != nil {
		return answerEffects{remark: fmt.Sprintf(" (%s)", progress)}
	}
	return answerEffects{}
}

// effectsOfFaultsOn returns a cause and a description for each of the brokers that has a fault.
func (e *explanationBuilder) effectsOfFaultsOn(ids ...int32) (effects answerEffects) {
	for _, id := range ids {
		if cause, faulty := e.brokerFaultCause(id); faulty {
			effects.causes = append(effects.causes, cause)
			effects.faults = append(effects.faults, cause.Text)
		}
	}
	return effects
}

// brokerFaultCause returns the cause that explains why a registered broker isn't working. It
// returns false if the broker has no such fault.
func (e *explanationBuilder) brokerFaultCause(id int32) (cause finding.Cause, faulty bool) {
	faultKind := e.brokerFault(id)
	if faultKind == "" {
		return finding.Cause{}, false
	}

	for _, f := range e.FindingsOfKinds(faultKind) {
		if *f.Broker == id {
			return e.causeFromFinding(&f), true
		}
	}
	return finding.Cause{}, false
}

// leadersToCheck returns the leaders of a topic's online partitions. It omits those whose fault is only stale
// metadata, which doesn't count against the topic.
func (e *explanationBuilder) leadersToCheck(topic string) []int32 {
	var leaders []int32
	for _, p := range e.view.Topic(topic).Partitions() {
		if p.IsOnline() && !slices.Contains(leaders, p.Leader()) {
			leaders = append(leaders, p.Leader())
		}
	}
	return slices.DeleteFunc(leaders, func(id int32) bool { return e.brokerFault(id) == BrokerMetadataStale })
}

// addUndeletedLogs lists the logs that the brokers still have of a topic that is gone or being deleted.
func (e *explanationBuilder) addUndeletedLogs(topic string) {
	// Answers from before the deletion may list logs that are gone by now.
	if e.queriedBeforeDeletion(topic) {
		return
	}
	for _, id := range e.answers().IDs() {
		isCurrent := e.answerOf(id) != nil // the broker hasn't stopped or restarted since it answered
		if isCurrent && e.answers().Knows(id, state.AboutLogs) {
			e.addRemainingLogFacts(id, topic)
		}
	}
}

// addQuestionForBrokers lists a question for the brokers as unknown, unless kstate was able to query them.
// The question is a clause such as "whether the broker is responding".
func (e *explanationBuilder) addQuestionForBrokers(question string) {
	answers := e.answers()
	if !answers.Asked() {
		e.NotKnown = append(e.NotKnown, question+": "+e.znodes.WhyNotAsked())
		return
	}

	someQueriesFailed := answers.Unasked() != ""
	if someQueriesFailed && !answers.Informative() {
		e.NotKnown = append(e.NotKnown, question+": the brokers could not be queried")
	}
}
