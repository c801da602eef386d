package audit

import (
	"encoding/json"
	"strings"
	"sync"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

// A judge decides whether to recommend a plan. Every remedy for a finding in the snapshot goes
// through it.
//
// The judge simulates the plan in a sandbox. If the plan does harm, it tries adding safeguards, such
// as disabling unclean election first, and keeps those that help. Finally it turns the plan into
// advice for the operator, which states the harm that remains.
type judge struct {
	*Audit
	findings []model.Finding // determine which part of the cluster the sandboxes hold

	// These are caches, filled on first use.
	sandboxes map[blockerMode]*sandbox
	rulings   map[string]*ruling               // for plans that were simulated
	untried   map[model.RemedyKey]model.Advice // for plans that were not
}

// A ruling is the result of judging one plan.
type ruling struct {
	err      error               // why the plan fails or must not be advised
	*outcome                     // the simulation of the plan with its safeguards
	advice   func() model.Advice // describes the plan; call it only if err is nil
}

// newJudge returns a judge for the given findings. It doesn't copy the cluster until there is a
// plan to simulate. The caller must close it.
func (a *Audit) newJudge(findings []model.Finding) *judge {
	return &judge{
		Audit:     a,
		findings:  findings,
		sandboxes: map[blockerMode]*sandbox{},
		rulings:   map[string]*ruling{},
		untried:   map[model.RemedyKey]model.Advice{},
	}
}

func (j *judge) close() {
	for _, b := range j.sandboxes {
		b.close()
	}
}

// sandboxFor returns the sandbox in which to simulate p, creating it if necessary.
func (j *judge) sandboxFor(p rules.Plan) *sandbox {
	mode := j.blockerModeFor(p)
	if j.sandboxes[mode] == nil {
		question := j.questionOf(j.findings, mode)
		part := whatif.PartFor(question, j.Snapshot, j.Cluster, j.maxPartitions)
		j.sandboxes[mode] = newSandbox(part, j.Cluster, j.startupBlockers)
	}
	return j.sandboxes[mode]
}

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

// ruleOn simulates p and adds any safeguards that reduce its harm. The result is cached.
func (j *judge) ruleOn(p rules.Plan) *ruling {
	changes, _ := json.Marshal(p.Changes())
	key := string(p.Key()) + string(changes)
	if cached := j.rulings[key]; cached != nil {
		return cached
	}
	r := &ruling{}
	j.rulings[key] = r

	b := j.sandboxFor(p)
	r.outcome, r.err = j.try(b, p)
	if r.err != nil {
		return r
	}

	for _, addSafeguard := range safeguards {
		guarded := addSafeguard(j.checker, p, &r.harm)
		if guarded.Key() == p.Key() {
			continue // this safeguard doesn't apply
		}
		if o, err := j.try(b, guarded); err == nil && isImprovement(o, r.outcome) {
			p = guarded
			r.outcome = o
		}
	}

	r.err = r.harm.checkAvoidableLoss(p)
	r.advice = sync.OnceValue(func() model.Advice { return j.triedAdvice(p, &r.harm, &b.part) })
	return r
}

// isImprovement reports whether a plan has a better outcome with a safeguard than without. It must
// do less harm, or leave fewer partitions with a broker that rejects the controller's requests
// without adding to the losses.
func isImprovement(guarded, unguarded *outcome) bool {
	fewerRejected := len(guarded.rejected) < len(unguarded.rejected)
	noMoreLosses := len(guarded.harm.losses) <= len(unguarded.harm.losses)
	return guarded.harm.less(&unguarded.harm) || (fewerRejected && noMoreLosses)
}

// try simulates p in b. If an unknown setting could make p harmful, it also simulates p with the
// setting's other value.
func (j *judge) try(b *sandbox, p rules.Plan) (*outcome, error) {
	p = j.checker.WithPrerequisites(p)
	if err := j.checker.Forbids(p); err != nil {
		return nil, err
	}

	j.tries.Add(1)
	o, err := b.try(p)
	if err != nil {
		return nil, err
	}

	// If every partition keeps a leader throughout, there is no unclean election, whatever the
	// unknown settings are.
	if j.Cluster.View().OfflinePartitionCount == 0 && !p.Has(rules.RestartBroker, rules.RemoveLogs) {
		return o, nil
	}
	for _, alternative := range b.alternatives() {
		otherwise, err := alternative.try(p)
		if err != nil {
			return nil, err
		}
		o.harm.addLossesUnlessAssumed(otherwise.harm.losses, alternative.assumption)
	}
	return o, nil
}

// triedAdvice returns the advice for a plan that succeeded in simulation. The advice is marked as
// not tested if the simulated part left out partitions that may be at risk.
func (j *judge) triedAdvice(p rules.Plan, h *harm, part *whatif.Part) model.Advice {
	p = j.checker.WithPrerequisites(j.checker.WithCostOfStops(p))
	if whatif.QueryCouldSettle(lossesExcept(h.losses, p.Loses()), j.Cluster) {
		p = rules.QueryFirst(p)
	}

	advice := j.describe(p, h)
	advice.Tried = true
	advice.Tested = rules.IsTested(advice.Kind) && !p.SeeksCause()
	if part.Unchecked > 0 {
		markNotTestedOn(&advice, model.Plural(part.Unchecked, "partition")+" at risk: the copy would be too large")
	}
	if part.Missing != nil {
		markNotTestedOn(&advice, "all topics: "+part.Missing.Why())
	}
	return advice
}

// markNotTestedOn clears advice.Tested, and adds a caveat that says what the simulation omitted.
func markNotTestedOn(advice *model.Advice, omitted string) {
	advice.Tested = false
	advice.Caveat = strings.TrimPrefix(advice.Caveat+"; not tested on "+omitted, "; ")
}

// untriedAdvice returns the advice for a plan that hasn't been simulated, with precautions added.
func (j *judge) untriedAdvice(p rules.Plan) model.Advice {
	key := p.Key()
	if _, cached := j.untried[key]; !cached {
		j.untried[key] = j.describe(j.checker.WithPrecautions(p), &harm{})
	}
	return j.untried[key]
}

// describe turns a plan and its harm into advice.
func (j *judge) describe(p rules.Plan, h *harm) model.Advice {
	withFirstAid := j.checker.WithFirstAid(p)
	advice := model.Advice{Remedy: withFirstAid.Remedy(j.Target)}
	if p.Triable() {
		advice.Steps = p.Changes()
	}

	h.describeIn(&advice.Remedy, withFirstAid.Loses())
	if p.Else != nil {
		advice.Else = new(j.fallbackAdvice(*p.Else).Remedy)
	}
	return advice
}

// fallbackAdvice returns the advice for the fallback plan p, which applies when the main plan's
// condition doesn't hold. If p fails in simulation, it advises fixing the other findings first, so
// that the operator still has guidance for that case.
func (j *judge) fallbackAdvice(p rules.Plan) model.Advice {
	if !p.Triable() {
		return j.untriedAdvice(p)
	}
	if r := j.ruleOn(p); r.err == nil {
		return r.advice()
	}
	return j.untriedAdvice(rules.Postponed(p))
}
