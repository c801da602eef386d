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

// answerEffects records how the brokers' answers affect an explanation's conclusion.
type answerEffects struct {
	newOpening opening  // replaces the first sentence if the brokers contradict ZooKeeper; otherwise zero
	remark     string   // text to append to the first sentence
	faults     []string // descriptions of the problems that only the answers reveal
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
		effects = e.addReplicaAnswers(model.Replica{TopicPartition: tp, Broker: s.Broker})
	case model.TopicSubject:
		goneOrBeingDeleted := !e.view.KnowsTopic(s.Topic) || e.view.IsQueued(s.Topic)
		if goneOrBeingDeleted {
			e.addUndeletedLogs(s.Topic)
		} else {
			effects = e.addLeaderFaults(s.Topic)
		}
	case model.BrokerSubject:
		e.addBrokerFacts(s.Broker)
	case model.ControllerSubject:
		effects = e.addBrokerFault(e.controllerStatus().ID)
	}

	e.NotKnown = append(e.NotKnown, e.answers().NotKnown()...)
	return effects
}

// addReplicaAnswers adds the brokers' information about a replica: its log and the leader's, and
// either its broker's fault or its progress in catching up.
func (e *explanationBuilder) addReplicaAnswers(r model.Replica) answerEffects {
	tp := r.TopicPartition
	p := e.view.Partition(tp)
	if p == nil || p.Assignment == nil {
		return answerEffects{}
	}
	e.addLogFacts(tp, r.Broker, p.Leader())

	isLagging := slices.Contains(e.laggingReplicas(tp, p), r.Broker)
	if !isLagging {
		return e.addBrokerFault(r.Broker)
	}

	// The replica's lag has been explained already. What remains is whether it will catch up, which
	// it won't on a broker that is shutting down.
	if cause, faulty := e.brokerFaultCause(r.Broker); faulty && Kind(cause.Kind) == BrokerStopping {
		e.Causes = append(e.Causes, cause)
		return answerEffects{}
	}
	if progress := e.ReplicationProgress(tp, []int32{r.Broker}); progress != nil {
		return answerEffects{remark: fmt.Sprintf(" (%s)", progress)}
	}
	return answerEffects{}
}

// addLeaderFaults adds a fault for each of the topic's leaders that is registered but not
// working, for example because it doesn't respond. Stale metadata alone doesn't count.
func (e *explanationBuilder) addLeaderFaults(topic string) answerEffects {
	var leaders []int32
	for _, p := range e.view.Topic(topic).Partitions() {
		if p.IsOnline() && !slices.Contains(leaders, p.Leader()) {
			leaders = append(leaders, p.Leader())
		}
	}

	var faults []string
	for _, id := range leaders {
		cause, faulty := e.brokerFaultCause(id)
		if faulty && e.brokerFault(id) != BrokerMetadataStale {
			e.Causes = append(e.Causes, cause)
			faults = append(faults, cause.Text)
		}
	}

	// Put the faulty leaders ahead of any lagging followers, which are merely their effect.
	if faults != nil {
		sortBlockingFirst(e.Causes)
	}
	return answerEffects{faults: faults}
}

// addUndeletedLogs lists the logs that the brokers still have of a topic that is gone or being deleted.
func (e *explanationBuilder) addUndeletedLogs(topic string) {
	// Answers from before the deletion may list logs that are gone by now.
	if e.queriedBeforeDeletion(topic) {
		return
	}
	for _, id := range e.answers().IDs() {
		isCurrent := e.answer(id) != nil // the broker hasn't stopped or restarted since it answered
		if isCurrent && e.answers().Knows(id, state.AboutLogs) {
			e.addRemainingLogFacts(id, topic)
		}
	}
}

// addBrokerFault adds the broker's fault, if it has one, to the explanation's causes.
func (e *explanationBuilder) addBrokerFault(id int32) answerEffects {
	cause, faulty := e.brokerFaultCause(id)
	if !faulty {
		return answerEffects{}
	}
	e.Causes = append(e.Causes, cause)
	return answerEffects{faults: []string{cause.Text}}
}

// brokerFaultCause returns the cause that explains why a registered broker isn't working. It
// returns false if the broker has no such problem.
func (e *explanationBuilder) brokerFaultCause(id int32) (cause finding.Cause, faulty bool) {
	kind := e.brokerFault(id)
	if kind == "" {
		return finding.Cause{}, false
	}

	// brokerFault names a kind only if the broker has such a finding, so the search succeeds.
	findings := e.FindingsOf(kind)
	i := slices.IndexFunc(findings, func(f finding.Finding) bool { return *f.Broker == id })
	return e.causeFromFinding(&findings[i]), true
}

// addUnknownUnlessAsked records a question that only the brokers could answer as unknown, if they weren't
// queried, or if queries failed and none yielded anything. The question is a clause such as "whether the
// broker is responding".
func (e *explanationBuilder) addUnknownUnlessAsked(question string) {
	answers := e.answers()
	if !answers.Asked() {
		e.NotKnown = append(e.NotKnown, question+": "+state.WhyNotAsked(e.view))
		return
	}

	someQueriesFailed := answers.Unasked() != ""
	if someQueriesFailed && !answers.Informative() {
		e.NotKnown = append(e.NotKnown, question+": the brokers could not be queried")
	}
}
