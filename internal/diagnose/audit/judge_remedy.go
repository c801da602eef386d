package audit

import (
	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model/finding"
)

// This file turns a plan, which is a list of actions, into the remedy that the operator reads.

// simulatedRemedy returns the remedy for a plan that succeeded in simulation, as Remedy.Simulated
// records. Remedy.Tested is a stronger claim. It also depends on the kind of remedy, and is withdrawn
// if the simulated part left out partitions that may be at risk.
func (j *judge) simulatedRemedy(p rules.Plan, h *harm, part *whatif.Part) finding.Remedy {
	p = j.checker.WithPrerequisites(j.checker.WithDowntimeWarnings(p))
	if whatif.QueryCouldSettle(lossesExcept(h.losses, p.Loses()), j.Cluster) {
		p = rules.QueryFirst(p)
	}

	remedy := j.describe(p, h)
	remedy.Simulated = true
	remedy.Tested = rules.IsTested(remedy.Kind) && !p.ReadsLogs()
	if part.Unchecked > 0 {
		markNotTestedOn(&remedy, text.Plural(part.Unchecked, "partition")+" at risk: the copy would be too large")
	}
	if part.Missing != nil {
		markNotTestedOn(&remedy, "all topics: "+part.Missing.Why())
	}
	return remedy
}

// markNotTestedOn clears remedy.Tested, and adds a caveat that says what the simulation omitted.
func markNotTestedOn(remedy *finding.Remedy, omitted string) {
	remedy.Tested = false
	remedy.Caveat = remedy.Caveat.With("not tested on " + omitted)
}

// unsimulatedRemedy returns the remedy for a plan that hasn't been simulated, with precautions added.
func (j *judge) unsimulatedRemedy(p rules.Plan) finding.Remedy {
	key := p.Key()
	if _, cached := j.unsimulated[key]; !cached {
		j.unsimulated[key] = j.describe(j.checker.WithPrecautions(p), &harm{})
	}
	return j.unsimulated[key]
}

// describe turns a plan and its harm into a remedy.
func (j *judge) describe(p rules.Plan, h *harm) finding.Remedy {
	withFirstAid := j.checker.WithRealClusterSteps(p)
	remedy := withFirstAid.Remedy(j.Target)
	if p.CanSimulate() {
		remedy.Steps = p.Changes()
	}

	h.describeIn(&remedy, withFirstAid.Loses())
	if p.Else != nil {
		// A fallback is checked for harm, but not for whether it solves the problem.
		fallback := j.fallbackRemedy(*p.Else)
		fallback.Simulated = false
		fallback.Steps = nil
		remedy.Else = &fallback
	}
	return remedy
}

// fallbackRemedy returns the remedy for the fallback plan p, which applies when the main plan's
// condition doesn't hold. If p fails in simulation, it advises fixing the other findings first, so
// that the operator still has guidance for that case.
func (j *judge) fallbackRemedy(p rules.Plan) finding.Remedy {
	if !p.CanSimulate() {
		return j.unsimulatedRemedy(p)
	}
	if e := j.evaluate(p); e.err == nil {
		return e.remedy()
	}
	return j.unsimulatedRemedy(rules.Postponed(p))
}
