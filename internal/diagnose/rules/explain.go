package rules

import (
	"errors"
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// An UnknownError is returned when the subject to explain doesn't exist. Near lists existing names
// that the user may have meant.
type UnknownError struct {
	Subject model.Subject
	Near    []string
}

func (e *UnknownError) Error() string {
	message := fmt.Sprintf("there is no %s %s", e.Subject.Kind, text.Printable(e.Subject.Name()))
	if len(e.Near) > 0 {
		message += "; try " + text.Printable(strings.Join(e.Near, ", "))
	}
	return message
}

// An explanationBuilder collects the causes and evidence for one subject, such as a partition or a broker.
// Its methods are in explain_*.go.
//
// It works in three stages. First it examines the subject's state, which yields an opening: a first
// sentence and a provisional verdict. Then it adds causes from the findings and from the brokers'
// responses. Finally, conclude combines all of these into the verdict and the answer's text.
//
// A cause is blocking if by itself it makes the explanation's subject unavailable or stuck.
type explanationBuilder struct {
	*remedyPlanner
	*finding.Explanation
}

// addBackground adds facts that describe the subject but aren't evidence of a problem.
func (e *explanationBuilder) addBackground(facts ...finding.Evidence) {
	for _, fact := range facts {
		fact.Background = true
		e.Facts = append(e.Facts, fact)
	}
}

// Explain diagnoses the subject s. It returns an *UnknownError if the subject doesn't exist.
func (c *Checker) Explain(s model.Subject) (*finding.Explanation, error) {
	return c.ExplainWith(s, c, nil, Target{})
}

// ExplainWith is like Explain but combines two Checkers. The subject's state comes from c. The
// findings, broker responses and precautions come from the second Checker (witness), because c
// can't supply them if it is checking a controller's in-memory state. The dashboardOnly argument holds
// additional findings from DashboardFindings.
func (c *Checker) ExplainWith(
	s model.Subject, witness *Checker, dashboardOnly []finding.Finding, to Target,
) (*finding.Explanation, error) {
	if s.Kind == model.NoSubject {
		return nil, errors.New("no subject to explain")
	}
	c.GuardedBy(witness, to)
	witness.GuardedBy(witness, to)

	e := &explanationBuilder{
		remedyPlanner: c.remedyPlanner,
		Explanation: &finding.Explanation{
			Subject:  s,
			Kind:     s.Kind.String(),
			Name:     s.Name(),
			Memory:   c.knows(state.ControllerMemory),
			Problems: c.FindingsAbout(s),
		},
	}
	opening := e.explainState()

	// From here on, the explanationBuilder takes its information from the witness.
	if witness != c {
		e.remedyPlanner = witness.remedyPlanner
		e.Problems = witness.FindingsAbout(s)
	}
	e.Problems = Join(e.Problems, About(dashboardOnly, s))
	sortBySeverity(e.Problems)

	if opening == noSuchSubject {
		if len(e.Problems) == 0 {
			return nil, &UnknownError{Subject: s, Near: c.similarNames(s)}
		}
		// The subject doesn't exist, but findings show that it has left traces or is referred to.
		e.State = notKnown
		opening = unwell("There is no %s %s", s.Kind, text.Printable(s.Name())).linkedBy(but)
	}

	e.addRemainingCauses()
	effects := e.addBrokerAnswers()
	if e.waitsForStuckController() {
		opening.healthy = state.No
	}
	e.warnOfLastController()

	missing := checkFacts(e.known.Unread(), s, factsNeededFor(s.Kind))
	e.conclude(opening, effects, missing)
	return e.Explanation, nil
}

// addRemainingCauses adds the causes and remedies that the subject's state alone didn't reveal.
func (e *explanationBuilder) addRemainingCauses() {
	// The explanation of leadership has a table that already shows its findings.
	if e.Subject.Kind != model.LeadershipSubject {
		e.addCauses()
	}

	// Mention a topic's uneven leaders only if there is nothing more urgent to say.
	onlyNotes := len(e.Problems) > 0 && e.Problems[0].Severity == finding.SeverityInfo
	if e.Subject.Kind == model.TopicSubject && (len(e.Causes) == 0 || onlyNotes) {
		if cause := e.topicSkewCause(e.Subject.Topic); cause != nil {
			e.Causes = append(e.Causes, *cause)
		}
	}

	e.addStartCheck()
	e.addChangedIDCauses()
	e.addStuckController()
}

// factsNeededFor returns the facts that must be known before a subject of the given kind can be declared healthy.
func factsNeededFor(kind model.SubjectKind) state.Facts {
	switch kind {
	case model.TopicSubject:
		return state.AllFacts
	case model.PartitionSubject:
		return state.AllFacts &^ state.OtherZnodes
	case model.ControllerSubject:
		return state.AllFacts &^ state.TopicSettings
	}
	return state.AllFacts &^ (state.OtherZnodes | state.TopicSettings)
}

// explainState examines the subject's current state and adds the resulting facts and causes to the
// explanation. It returns the explanation's opening statement, or noSuchSubject.
func (e *explanationBuilder) explainState() opening {
	s := e.Subject
	missing := e.known.Unread().CheckTopicFacts(s.Topic, state.LiveBrokers|state.Assignments)
	switch {
	case e.isPastedOutput():
		// Pasted tool output shows so little that it has explanations of its own.
		return e.ofPaste()
	case s.Kind == model.ControllerSubject:
		return e.controller()
	case missing != nil:
		return e.unreadOpening(missing)
	case e.Memory && !e.controllerStatus().Self:
		// The in-memory state is that of kstate's own controller, which is inactive.
		e.State = notKnown
		e.Causes = e.inactiveControllerCauses()
		return undecided("%s", capitalizeFirst(e.Causes[0].Text))
	}

	// These two special cases return noSuchSubject if they don't apply.
	if o := e.underKRaft(); o != noSuchSubject {
		e.Facts = append(e.Facts, e.controllerEvidence())
		return o
	}
	if o := e.explainInFlux(); o != noSuchSubject {
		return o
	}

	tp := model.TP(s.Topic, s.Partition)
	switch s.Kind {
	case model.TopicSubject:
		return e.topic(s.Topic)
	case model.PartitionSubject:
		return e.partition(tp)
	case model.ReplicaSubject:
		return e.replica(model.Replica{TopicPartition: tp, Broker: s.Broker})
	case model.BrokerSubject:
		return e.broker(s.Broker)
	}
	return e.leadership()
}

// unreadOpening returns an opening statement that says the subject's state is unknown because required
// data couldn't be read. Relying on the incomplete data would make brokers appear down or
// partitions appear absent.
func (e *explanationBuilder) unreadOpening(missing *state.MissingFacts) opening {
	e.State = notKnown
	if e.Subject.Kind == model.PartitionSubject {
		e.Availability = notKnown
		e.Leadership = notKnown
	}

	subject := strings.TrimSpace(e.Kind + " " + text.Printable(e.Name))
	return undecided("The state of %s is unknown: %s", subject, missing.Why())
}
