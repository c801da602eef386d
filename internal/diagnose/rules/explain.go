package rules

import (
	"errors"
	"fmt"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// An UnknownError is returned when the subject to explain doesn't exist. Near lists existing names
// that the user may have meant.
type UnknownError struct {
	Subject model.Subject
	Near    []string
}

func (e *UnknownError) Error() string {
	text := fmt.Sprintf("there is no %s %s", e.Subject.Kind, model.Printable(e.Subject.Name()))
	if len(e.Near) > 0 {
		text += "; try " + model.Printable(strings.Join(e.Near, ", "))
	}
	return text
}

// An explainer collects the causes and evidence for one subject. Its methods are in explain_*.go.
type explainer struct {
	*adviser
	*model.Explanation
}

// addBackground adds facts that describe the subject but aren't evidence of a problem.
func (e *explainer) addBackground(facts ...model.Evidence) {
	for _, fact := range facts {
		fact.Background = true
		e.Facts = append(e.Facts, fact)
	}
}

// Explain diagnoses the subject s. It returns an *UnknownError if the subject doesn't exist.
func (c *Checker) Explain(s model.Subject) (*model.Explanation, error) {
	return c.ExplainWith(s, c, nil, Target{})
}

// ExplainWith is like Explain but combines two Checkers. The subject's state comes from c. The
// findings, broker responses and precautions come from the second Checker (witness), because c
// can't supply them if it is checking a controller's in-memory state. The ofFrame argument holds
// additional findings from OfFrame.
func (c *Checker) ExplainWith(s model.Subject, witness *Checker, ofFrame []model.Finding, to Target) (*model.Explanation, error) {
	if s.Kind == model.NoSubject {
		return nil, errors.New("no subject to explain")
	}
	c.GuardedBy(witness, to)
	witness.GuardedBy(witness, to)
	e := &explainer{c.adviser, &model.Explanation{Subject: s, Kind: s.Kind.String(), Name: s.Name(), Memory: c.knows(state.ControllerMemory), Problems: c.FindingsAbout(s)}}
	o := e.explainState()
	if witness != c {
		e.adviser, e.Problems = witness.adviser, witness.FindingsAbout(s)
	}
	e.Problems = Join(e.Problems, About(ofFrame, s))
	sortBySeverity(e.Problems)
	if o == noSuchSubject {
		if len(e.Problems) == 0 {
			return nil, &UnknownError{s, c.near(s)}
		}
		e.State = notKnown // something is left of it, or names it
		o = unwell("There is no %s %s", s.Kind, model.Printable(s.Name())).then(but)
	}
	if s.Kind != model.LeadershipSubject { // its table names them
		e.addCauses()
	}
	nothingUrgent := len(e.Causes) == 0 || (len(e.Problems) > 0 && e.Problems[0].Severity == model.SeverityInfo)
	if s.Kind == model.TopicSubject && nothingUrgent {
		if x := e.topicSkewCause(s.Topic); x != nil {
			e.Causes = append(e.Causes, *x)
		}
	}
	e.addStartCheck()
	e.addChangedIDCauses()
	e.addStuckController()
	told := e.addBrokerResponses()
	if e.waitsForStuckController() {
		o.well = state.No
	}
	e.warnOfLastController()
	e.conclude(o, told, checkFacts(e.known.Unread(), s, factsNeededFor(s.Kind)))
	return e.Explanation, nil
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
// explanation. It returns the explanation's opening statement.
func (e *explainer) explainState() opening {
	s := e.Subject
	tp := model.TP(s.Topic, s.Partition)
	switch missing := e.known.Unread().CheckTopicFacts(s.Topic, state.LiveBrokers|state.Assignments); {
	case e.pasted():
		return e.ofPaste()
	case s.Kind == model.ControllerSubject:
		return e.controller()
	case missing != nil:
		return e.unread(missing)
	case e.Memory && !e.status().Self:
		e.State, e.Causes = notKnown, e.inactiveControllerCauses()
		return undecided("%s", sentence(e.Causes[0].Subject))
	}
	if o := e.underKRaft(); o != noSuchSubject {
		e.Facts = append(e.Facts, e.controllerEvidence())
		return o
	}
	if o := e.explainInFlux(); o != noSuchSubject {
		return o
	}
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

// unread returns an opening statement that says the subject's state is unknown because required
// data couldn't be read. Relying on the incomplete data would make brokers appear down or
// partitions appear absent.
func (e *explainer) unread(missing *state.MissingFacts) opening {
	e.State = notKnown
	if e.Subject.Kind == model.PartitionSubject {
		e.Availability, e.Leadership = notKnown, notKnown
	}
	return undecided("The state of %s is unknown: %s", strings.TrimSpace(e.Kind+" "+model.Printable(e.Name)), missing.Why())
}
