package audit

import (
	"encoding/json"
	"strings"
	"sync"

	"kstate/internal/diagnose/rules"
	"kstate/internal/diagnose/whatif"
	"kstate/model"
)

const maxSimulatedPartitions = 2000 // partitions on which remedies are tried

// A judge simulates plans to decide whether to recommend them, which safeguards they need and what
// harm they do. Every remedy for a finding in the snapshot goes through it.
type judge struct {
	*Audit
	findings  []model.Finding
	sandboxes map[bool]*sandbox  // by whether the znodes that stop a controller are left out
	rulings   map[string]*ruling // so that a plan is tried once
	hints     map[model.RemedyKey]model.Advice
}

// A ruling is the result of judging one plan.
type ruling struct {
	err      error // why it can't be followed, or must not be advised
	*outcome       // with its safeguards
	advice   func() model.Advice
}

// newJudge returns a judge for the given findings. It doesn't copy the cluster until there is a
// plan to simulate. The caller must close it.
func (a *Audit) newJudge(findings []model.Finding) *judge {
	return &judge{Audit: a, findings: findings, sandboxes: map[bool]*sandbox{}, rulings: map[string]*ruling{}, hints: map[model.RemedyKey]model.Advice{}}
}

func (j *judge) close() {
	for _, b := range j.sandboxes {
		b.close()
	}
}

// sandboxFor returns the sandbox in which to simulate p, creating it if necessary. If p relies on
// the running controller, the sandbox omits any znodes that would block a controller's startup. The
// real controller has already started, but a simulated one couldn't start with them. The znodes are
// kept if p edits a znode and starts no broker, since p may be repairing them.
func (j *judge) sandboxFor(p rules.Plan) *sandbox {
	repairs := p.Has(rules.EditZnode) && !p.StartsBrokers()
	repaired := len(j.startupBlockers) > 0 && j.Cluster.Controller().Status == model.ControllerActive && !repairs && !j.checker.EndsController(p)
	if j.sandboxes[repaired] == nil {
		part := whatif.PartFor(j.questionOf(j.findings, repaired), j.Snapshot, j.Cluster, j.maxPartitions)
		j.sandboxes[repaired] = newSandbox(part, j.Cluster, j.startupBlockers)
	}
	return j.sandboxes[repaired]
}

// ruleOn simulates p and adds any safeguards that reduce its harm. The result is cached.
func (j *judge) ruleOn(p rules.Plan) *ruling {
	changes, _ := json.Marshal(p.Changes())
	key := string(p.Key()) + string(changes)
	if j.rulings[key] != nil {
		return j.rulings[key]
	}
	r, b := &ruling{}, j.sandboxFor(p)
	j.rulings[key] = r
	r.outcome, r.err = j.try(b, p)
	if r.err != nil {
		return r
	}
	for _, guard := range safeguards {
		guarded := guard(j.checker, p, &r.harm)
		if guarded.Key() == p.Key() {
			continue
		}
		if o, err := j.try(b, guarded); err == nil && (o.harm.less(&r.harm) || len(o.rejected) < len(r.rejected) && len(o.harm.losses) <= len(r.harm.losses)) {
			p, r.outcome = guarded, o
		}
	}
	r.err = r.harm.checkAvoidableLoss(p)
	r.advice = sync.OnceValue(func() model.Advice { return j.approve(p, &r.harm, &b.part) })
	return r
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
	if err != nil || j.Cluster.View().OfflinePartitionCount == 0 && !p.Has(rules.RestartBroker, rules.RemoveLogs) {
		return o, err // no partition is ever without a leader, so there is no unclean election
	}
	for _, other := range b.alternatives() {
		otherwise, err := other.try(p)
		if err != nil {
			return nil, err
		}
		o.harm.addLossesUnlessAssumed(otherwise.harm.losses, other.assumption)
	}
	return o, nil
}

// approve returns the advice for a plan that succeeded in simulation. The advice is marked as not
// tested if the simulation left out partitions that may be at risk.
func (j *judge) approve(p rules.Plan, h *harm, part *whatif.Part) model.Advice {
	p = j.checker.WithPrerequisites(j.checker.WithCostOfStops(p))
	if whatif.QuerySettles(lossesExcept(h.losses, p.Loses()), j.Cluster) {
		p = rules.QueryFirst(p)
	}
	a := j.word(p, h)
	a.Tried, a.Tested = true, rules.IsTested(a.Kind) && !p.SeeksCause()
	untested := func(why string) {
		a.Tested, a.Caveat = false, strings.TrimPrefix(a.Caveat+"; not tested on "+why, "; ")
	}
	if part.Unchecked > 0 {
		untested(model.Plural(part.Unchecked, "partition") + " at risk: the copy would be too large")
	}
	if part.Missing != nil {
		untested("all topics: " + part.Missing.Why())
	}
	return a
}

// untriedAdvice returns the advice for a plan that hasn't been simulated, with precautions added.
func (j *judge) untriedAdvice(p rules.Plan) model.Advice {
	key := p.Key()
	if _, known := j.hints[key]; !known {
		j.hints[key] = j.word(j.checker.WithPrecautions(p), &harm{})
	}
	return j.hints[key]
}

func (j *judge) word(p rules.Plan, h *harm) model.Advice {
	aided := j.checker.WithFirstAid(p)
	a := model.Advice{Remedy: aided.Remedy(j.Target)}
	if p.Triable() {
		a.Steps = p.Changes()
	}
	h.describeIn(&a.Remedy, aided.Loses())
	if p.Else != nil {
		a.Else = new(j.otherCase(*p.Else).Remedy)
	}
	return a
}

// otherCase returns the advice for the fallback plan p, which applies when the main plan's
// condition doesn't hold. If p fails in simulation, it advises fixing the other findings first, so
// that the operator still has guidance for that case.
func (j *judge) otherCase(p rules.Plan) model.Advice {
	if !p.Triable() {
		return j.untriedAdvice(p)
	}
	if r := j.ruleOn(p); r.err == nil {
		return r.advice()
	}
	return j.untriedAdvice(rules.Postponed(p))
}
