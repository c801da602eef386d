package audit

import (
	"slices"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// A blockerMode says what a simulation does with the znodes that keep a new controller from starting.
type blockerMode uint8

const (
	keepBlockers blockerMode = iota
	omitBlockers             // leave them out, as if they had been repaired
)

// blockerModeFor decides whether p's simulation omits the znodes that block a controller's startup.
// It omits them if p relies on the running controller: the real one has already started, but a
// simulated one couldn't start with them. It keeps them if p may be repairing them.
func (j *judge) blockerModeFor(p rules.Plan) blockerMode {
	runsDespiteBlockers := len(j.startupBlockers) > 0 && j.Cluster.Controller().Status == model.ControllerActive
	mayRepairBlockers := p.Has(rules.EditZnode) && !p.StartsBrokers()
	if runsDespiteBlockers && !mayRepairBlockers && !j.checker.EndsController(p) {
		return omitBlockers
	}
	return keepBlockers
}

// questionOf describes the part of the cluster needed to simulate remedies for the given findings,
// which must be sorted most severe first.
func (a *Audit) questionOf(findings []finding.Finding, mode blockerMode) whatif.Question {
	q := whatif.Question{
		Required: slices.Concat(
			a.checker.PrerequisiteTopics(),
			a.checker.SkewSample(),
			a.checker.StuckControllerSample(),
		),
	}

	for i := range findings {
		subject := findings[i].About()
		repeatsTopic := len(q.About) > 0 && q.About[len(q.About)-1] == subject.Topic
		switch {
		case subject.Kind == model.BrokerSubject:
			q.Brokers = append(q.Brokers, subject.Broker)
		case !repeatsTopic:
			q.About = append(q.About, subject.Topic)
		}
	}

	for _, blocker := range a.startupBlockers {
		if mode == omitBlockers {
			q.Repaired = append(q.Repaired, blocker.Path)
		} else {
			q.Required = append(q.Required, znode.ParsePath(blocker.Path).Topic)
		}
	}
	return q
}
