package rules

import (
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file begins an explanation by choosing how to examine the subject's state. The result is an opening: the
// answer's first sentence and a provisional verdict on the subject's health.

// explainState examines the subject's current state and adds the resulting facts and causes to the
// explanation. It returns the explanation's opening, or noOpening if the subject doesn't exist.
func (e *explanationBuilder) explainState() opening {
	if e.isPastedOutput() {
		// The output of a tool such as kafka-topics.sh shows so little that it has explanations of its own.
		return e.explainFromPaste()
	}
	if e.Subject.Kind == model.ControllerSubject {
		return e.explainController()
	}

	// In each of the following situations, the usual explanation would mislead.
	missing := e.coverage.Unread().CheckTopicFacts(e.Subject.Topic, state.LiveBrokers|state.Assignments)
	if missing != nil {
		return e.unknownStateOpening(missing)
	}
	if e.Memory && !e.controllerStatus().Self {
		return e.explainFromInactiveController()
	}
	if underKRaft := e.explainUnderKRaft(); underKRaft != noOpening {
		e.Facts = append(e.Facts, e.controllerEvidence())
		return underKRaft
	}
	if stillChanging := e.explainTransientState(); stillChanging != noOpening {
		return stillChanging
	}

	return e.explainUsualState()
}

// explainUsualState is explainState for a cluster that was readable and steady, and any subject but the controller.
func (e *explanationBuilder) explainUsualState() opening {
	s := e.Subject
	tp := model.TP(s.Topic, s.Partition)
	switch s.Kind {
	case model.TopicSubject:
		return e.explainTopic(s.Topic)
	case model.PartitionSubject:
		return e.explainPartition(tp)
	case model.ReplicaSubject:
		return e.explainReplica(model.Replica{TopicPartition: tp, Broker: s.Broker})
	case model.BrokerSubject:
		return e.explainBroker(s.Broker)
	default: // only model.LeadershipSubject is left
		return e.explainLeadership()
	}
}

// explainFromInactiveController handles the in-memory state of kstate's own controller while that controller is
// inactive. The state shows nothing about the subject, so the explanation says why the controller is inactive.
func (e *explanationBuilder) explainFromInactiveController() opening {
	e.State = notKnown
	e.Causes = e.inactiveControllerCauses()
	return undecidedOpening("%s", capitalizeFirst(e.Causes[0].Text))
}

// unknownStateOpening marks the subject's state as unknown because required data couldn't be read, and returns
// an opening that says so. Relying on the incomplete data would make brokers appear down or partitions absent.
func (e *explanationBuilder) unknownStateOpening(missing *state.MissingFacts) opening {
	e.State = notKnown
	if e.Subject.Kind == model.PartitionSubject {
		e.Availability = notKnown
		e.Leadership = notKnown
	}

	subject := strings.TrimSpace(e.Kind + " " + text.Printable(e.Name))
	return undecidedOpening("The state of %s is unknown: %s", subject, missing.Why())
}

// addBackground adds facts that describe the subject but aren't evidence of a problem.
func (e *explanationBuilder) addBackground(facts ...finding.Evidence) {
	for _, fact := range facts {
		fact.Background = true
		e.Facts = append(e.Facts, fact)
	}
}
