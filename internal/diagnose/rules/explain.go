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
//  2. The rules' findings (Explanation.Problems) and the brokers' responses add more causes.
//  3. conclude combines all of these into the final verdict and the answer's text.
//
// A cause is blocking if by itself it makes the explanation's subject unavailable or stuck.
type explanationBuilder struct {
	*remedyPlanner       // the input: what is known about the cluster, and how to fix it
	*finding.Explanation // the output, with fields such as Subject, State, Causes and Problems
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
	znodeChecker.commandTarget = target

	explanation := &finding.Explanation{
		Subject:  s,
		Kind:     s.Kind.String(),
		Name:     s.Name(),
		Memory:   c.knows(state.ControllerMemory),
		Problems: c.FindingsAbout(s),
	}
	stateOpening := c.builderOf(explanation).explainState()

	// From here on, all information comes from znodeChecker.
	if znodeChecker != c {
		explanation.Problems = znodeChecker.FindingsAbout(s)
	}
	explanation.Problems = Join(explanation.Problems, About(dashboardOnly, s))
	sortBySeverity(explanation.Problems)

	if stateOpening == noOpening { // the subject doesn't exist
		if len(explanation.Problems) == 0 {
			return nil, &UnknownError{Subject: s, Near: c.similarNames(s)}
		}
		// It has left traces or is referred to, as in "There is no topic orders, but <first cause>".
		explanation.State = notKnown
		stateOpening = unhealthyOpening("There is no %s %s", s.Kind, text.Printable(s.Name())).joinedToCauseBy(but)
	}

	znodeChecker.builderOf(explanation).finishExplanation(stateOpening)
	return explanation, nil
}

// builderOf returns a builder that adds what c knows to the explanation.
func (c *Checker) builderOf(explanation *finding.Explanation) *explanationBuilder {
	return &explanationBuilder{remedyPlanner: c.remedyPlanner, Explanation: explanation}
}

// finishExplanation runs the second and third stages, given the opening from the first.
func (e *explanationBuilder) finishExplanation(o opening) {
	// An explanation of leadership has a table that already shows the findings.
	if e.Subject.Kind != model.LeadershipSubject {
		e.addFindingCauses()
	}
	if e.Subject.Kind == model.TopicSubject && e.hasNothingUrgent() {
		if unevenLeaders := e.topicSkewCause(e.Subject.Topic); unevenLeaders != nil {
			e.Causes = append(e.Causes, *unevenLeaders)
		}
	}

	// The causes so far may blame a broker that is down. It may be slow to start, or have restarted under a new ID.
	e.addSlowStartRemedy()
	e.addChangedIDCauses()

	e.addStuckControllerCause()
	effectsOfAnswers := e.addBrokerAnswers()
	if e.waitsForStuckController() {
		o.healthy = state.No
	}
	e.warnIfNoControllerCanStart()

	missing := missingFactsAbout(e.coverage.Unread(), e.Subject, factsNeededFor(e.Subject.Kind))
	e.conclude(o, effectsOfAnswers, missing)
}

// hasNothingUrgent reports whether there are no causes yet, or the most severe finding is only informational.
func (e *explanationBuilder) hasNothingUrgent() bool {
	onlyInformational := len(e.Problems) > 0 && e.Problems[0].Severity == finding.SeverityInfo // sorted by severity
	return len(e.Causes) == 0 || onlyInformational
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
