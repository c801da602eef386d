package audit

import (
	"slices"

	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// questionOf describes the part of the cluster needed to simulate remedies for the given findings,
// which must be sorted most severe first. The boolean argument says whether to omit the znodes that
// prevent a controller from starting, as if they had been repaired.
func (a *Audit) questionOf(list []model.Finding, repaired bool) whatif.Question {
	q := whatif.Question{Required: slices.Concat(a.checker.PrerequisiteTopics(), a.checker.SkewSample(), a.checker.StuckSample())}
	for i := range list {
		switch subject := list[i].About(); {
		case subject.Kind == model.BrokerSubject:
			q.Brokers = append(q.Brokers, subject.Broker)
		case len(q.About) == 0 || q.About[len(q.About)-1] != subject.Topic:
			q.About = append(q.About, subject.Topic)
		}
	}
	for _, blocker := range a.startupBlockers {
		if repaired {
			q.Repaired = append(q.Repaired, blocker.Path)
		} else {
			q.Required = append(q.Required, model.ParsePath(blocker.Path).Topic)
		}
	}
	return q
}
