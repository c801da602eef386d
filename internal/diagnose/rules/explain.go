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
	name := text.Printable(e.Subject.Name())
	if len(e.Near) == 0 {
		return fmt.Sprintf("there is no %s %s", e.Subject.Kind, name)
	}
	return fmt.Sprintf("there is no %s %s; try %s", e.Subject.Kind, name, text.Printable(strings.Join(e.Near, ", ")))
}

// An explanationBuilder collects the causes and evidence for one subject, such as a partition or a broker.
// Its methods are in explain_*.go.
//
// It works in three stages:
//  1. explainState examines the subject's state. The result is an opening: the answer's first sentence and
//     a provisional verdict on the subject's health (healthy, unhealthy or undecided).
//  2. The findings and the brokers' responses add more causes.
//  3. conclude combines all of these into the final verdict and the answer's text.
//
// A cause is blocking if by itself it makes the explanation's subject unavailable or stuck.
type explanationBuilder struct {
	*remedyPlanner
	*finding.Explanation
}

// Explain diagnoses the subject s. It returns an *UnknownError if the subject doesn't exist.
func (c *Checker) Explain(s model.Subject) (*finding.Explanation, error) {
	return c.ExplainWith(s, c, nil, Target{})
}

// ExplainWith is like Explain, but takes only the subject's state from c. The findings, broker responses
// and precautions come from znodeChecker, because c can't supply them if it is checking a controller's
// in-memory state. The two Checkers may be the same.
//
// dashboardOnly holds additional findings from DashboardFindings. Suggested commands are aimed at target.
func (c *Checker) ExplainWith(
	s model.Subject, znodeChecker *Checker, dashboardOnly []finding.Finding, target Target,
) (*finding.Explanation, error) {
	if s.Kind == model.NoSubject {
		return nil, errors.New("no subject to explain")
	}
	c.GuardedBy(znodeChecker, target)
	znodeChecker.GuardedBy(znodeChecker, target)

	e := c.newExplanationBuilder(s)
	intro := e.explainState()

	// The remaining stages take their information from znodeChecker.
	if znodeChecker != c {
		e.remedyPlanner = znodeChecker.remedyPlanner
		e.Problems = znodeChecker.FindingsAbout(s)
	}
	e.Problems = Join(e.Problems, About(dashboardOnly, s))
	sortBySeverity(e.Problems)

	if intro == noOpening {
		if len(e.Problems) == 0 {
			return nil, &UnknownError{Subject: s, Near: c.similarNames(s)}
		}
		// The subject doesn't exist, but findings show that it has left traces or is referred to.
		// The sentence will continue with "but" and the first cause.
		e.State = notKnown
		intro = unhealthyOpening("There is no %s %s", s.Kind, text.Printable(s.Name())).linkedBy(but)
	}

	e.addRemainingCauses()
	effects := e.addBrokerAnswers()
	if e.waitsForStuckController() {
		intro.healthy = state.No
	}
	e.warnIfNoControllerCanStart()

	missing := checkFacts(e.known.Unread(), s, factsNeededFor(s.Kind))
	e.conclude(intro, effects, missing)
	return e.Explanation, nil
}

func (c *Checker) newExplanationBuilder(s model.Subject) *explanationBuilder {
	return &explanationBuilder{
		remedyPlanner: c.remedyPlanner,
		Explanation: &finding.Explanation{
			Subject:  s,
			Kind:     s.Kind.String(),
			Name:     s.Name(),
			Memory:   c.knows(state.ControllerMemory),
			Problems: c.FindingsAbout(s),
		},
	}
}

// explainState examines the subject's current state and adds the resulting facts and causes to the
// explanation. It returns the explanation's opening, or noOpening.
func (e *explanationBuilder) explainState() opening {
	s := e.Subject
	if e.isPastedOutput() {
		// The output of a tool such as kafka-topics.sh shows so little that it has explanations of its own.
		return e.explainFromPaste()
	}
	if s.Kind == model.ControllerSubject {
		return e.explainController()
	}
	if o, ok := e.explainUnusualState(); ok {
		return o
	}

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
	default:
		return e.explainLeadership()
	}
}

// explainUnusualState handles the situations in which the usual explanation of the subject would
// mislead. It returns false if there is no such situation.
func (e *explanationBuilder) explainUnusualState() (opening, bool) {
	missing := e.known.Unread().CheckTopicFacts(e.Subject.Topic, state.LiveBrokers|state.Assignments)
	if missing != nil {
		return e.unreadOpening(missing), true
	}

	// The in-memory state is that of kstate's own controller, but that controller is inactive.
	if e.Memory && !e.controllerStatus().Self {
		e.State = notKnown
		e.Causes = e.inactiveControllerCauses()
		return undecidedOpening("%s", capitalizeFirst(e.Causes[0].Text)), true
	}

	// A KRaft controller has taken over. Here and below, noOpening means that the case doesn't apply.
	if o := e.explainUnderKRaft(); o != noOpening {
		e.Facts = append(e.Facts, e.controllerEvidence())
		return o, true
	}

	// The subject is still being created, or kept changing while kstate read it.
	o := e.explainTransientState()
	return o, o != noOpening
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
	return undecidedOpening("The state of %s is unknown: %s", subject, missing.Why())
}

// addRemainingCauses adds the causes and remedies that the subject's state alone didn't reveal.
func (e *explanationBuilder) addRemainingCauses() {
	// Turn the findings into causes, except for leadership, whose table already shows them.
	if e.Subject.Kind != model.LeadershipSubject {
		e.addFindingCauses()
	}

	// Mention a topic's uneven leaders only if there is nothing more urgent to say.
	// The first finding is the most severe.
	onlyInformational := len(e.Problems) > 0 && e.Problems[0].Severity == finding.SeverityInfo
	nothingUrgent := len(e.Causes) == 0 || onlyInformational
	if e.Subject.Kind == model.TopicSubject && nothingUrgent {
		if cause := e.topicSkewCause(e.Subject.Topic); cause != nil {
			e.Causes = append(e.Causes, *cause)
		}
	}

	// A broker that seems to be down may be slow to start, or may have restarted under a new ID.
	e.addSlowStartRemedy()
	e.addChangedIDCauses()

	e.addStuckControllerCause()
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

// addBackground adds facts that describe the subject but aren't evidence of a problem.
func (e *explanationBuilder) addBackground(facts ...finding.Evidence) {
	for _, fact := range facts {
		fact.Background = true
		e.Facts = append(e.Facts, fact)
	}
}
