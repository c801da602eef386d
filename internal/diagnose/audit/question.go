package audit

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// questionOf asks for a copy on which to try the remedies of findings, which are sorted worst first.
func (a *Audit) questionOf(list []model.Finding) whatif.Question {
	q := whatif.Question{Required: slices.Concat(a.checker.PrerequisiteTopics(), a.checker.SkewSample())}
	for i := range list {
		switch f := &list[i]; {
		case f.Is(rules.ControllerCannotStart):
			q.Repaired = append(q.Repaired, f.Path)
		case f.About().Kind == model.BrokerSubject:
			q.Brokers = append(q.Brokers, f.About().Broker)
		default:
			q.About = append(q.About, f.About().Topic)
		}
	}
	return q
}

// questionOfCauses asks for a copy on which to try the advice of an explanation.
func (a *Audit) questionOfCauses(e *model.Explanation) whatif.Question {
	q := whatif.Question{Required: append(a.checker.PrerequisiteTopics(), e.Subject.Topic)}
	require := func(path string) { q.Required = append(q.Required, model.ParsePath(path).Topic) }
	for i := range e.Causes {
		for _, evidence := range e.Causes[i].Evidence {
			require(evidence.Path)
		}
		for _, advice := range e.Causes[i].Resumes {
			for _, step := range advice.Steps {
				require(step.Path)
			}
		}
	}
	for _, blocker := range a.blockers {
		require(blocker.Path)
	}
	switch e.Subject.Kind {
	case model.LeadershipSubject:
		q.Required = append(q.Required, a.checker.SkewSample()...)
	case model.BrokerSubject:
		q.Brokers = []int32{e.Subject.Broker}
	}
	return q
}
