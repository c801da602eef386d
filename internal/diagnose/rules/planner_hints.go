package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/finding"
)

// A hint is the advice that "kstate why" prints below a cause that no finding covers. Unlike the
// remedies of findings, hints are never simulated, so they are never called fixes.
//
// Choosing a hint's precautions requires the znodes. So the two entry points, hints and toHint, hand
// the work to the planner that has them, rp.znodePlanner.

// hints converts the plans that are worth following at present into hints.
func (rp *remedyPlanner) hints(plans ...Plan) (list []finding.Remedy) {
	for _, p := range rp.znodePlanner.timelyPlans(plans) {
		list = append(list, rp.toHint(p))
	}
	return list
}

// toHint converts p and its alternatives into a hint, adding any necessary precautions.
func (rp *remedyPlanner) toHint(p Plan) finding.Remedy {
	return rp.znodePlanner.cachedHint(p, rp.commandTarget)
}

// timelyPlans returns the plans without any pointless move of the controller, and with the advice to
// wait in place of each one that would interrupt the controller's work.
func (rp *remedyPlanner) timelyPlans(plans []Plan) (timely []Plan) {
	// Moving the controller helps if it is stuck, but not if the operator has only paused it.
	isMovePointless := rp.facts.Hold.Paused || rp.controllerKeepsChanging()

	for _, p := range plans {
		if p.Kind() == MoveController && isMovePointless {
			continue
		}
		if rp.isPremature(p) {
			p = rp.waitForControllerWork()
		}
		timely = append(timely, p)
	}
	return timely
}

// A hintKey identifies a hint in remedyPlanner.hintCache.
type hintKey struct {
	plan finding.RemedyKey

	// These are text, because lists are not comparable. The key of a plan leaves out its caveats.
	caveats string
	target  string
}

// cachedHint returns the hint for p, with commands that are aimed at target. Choosing precautions
// scans the whole cluster, which is too slow to repeat for every frame of the dashboard.
func (rp *remedyPlanner) cachedHint(p Plan, target Target) finding.Remedy {
	key := hintKey{plan: p.Key(), caveats: fmt.Sprintf("%q", p.caveats), target: fmt.Sprintf("%q", target)}
	if hint, ok := rp.hintCache[key]; ok {
		return hint
	}

	safe := rp.WithRealClusterSteps(rp.WithPrecautions(rp.rescueIfDestructive(p)))
	hint := withLossStatedFirst(safe).Remedy(target)
	hint.AllLosses = partitionNames(safe.mayLoseRecords)
	if safe.Else != nil {
		hint.Else = new(rp.cachedHint(*safe.Else, target))
	}

	rp.hintCache[key] = hint
	return hint
}

// withLossStatedFirst returns p with any data loss that it doesn't mention as its first side effect.
// No simulation will report that loss for a hint.
func withLossStatedFirst(p Plan) Plan {
	isLossUnstated := p.mayLoseRecords != nil && p.harm < finding.LosesRecords
	if !isLossUnstated {
		return p
	}

	warning := fmt.Sprintf("records from %s may be lost", NamePartitions(p.mayLoseRecords))
	p.harm = finding.LosesRecords
	p.sideEffects = finding.Clauses{warning}.With(p.sideEffects...)
	return p
}

// advise returns a hint for each of the given texts. It adds no precautions, so use it
// only for manual steps that leave the brokers and the controller running.
func advise(texts ...string) (list []finding.Remedy) {
	for _, text := range texts {
		list = append(list, manualStep("%s", text).Remedy(Target{}))
	}
	return list
}

// seePartitionHint returns the hint to run "kstate why" on a partition.
func seePartitionHint(tp model.TopicPartition) []finding.Remedy {
	plan := referToWhy(model.PartitionAsSubject(tp))
	return []finding.Remedy{plan.Remedy(Target{})}
}

// seeTopicHint returns the hint to run "kstate why" on a topic.
func seeTopicHint(name string) []finding.Remedy {
	plan := referToWhy(model.Subject{Kind: model.TopicSubject, Topic: name})
	return []finding.Remedy{plan.Remedy(Target{})}
}
