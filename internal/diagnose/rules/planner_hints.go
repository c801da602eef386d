package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/finding"
)

// A hint is the advice that "kstate why" prints below a cause that no finding covers. Unlike the
// remedies of findings, hints are never simulated, so they are never called fixes.
//
// Choosing a hint's precautions requires the znodes. A planner may know only a controller's in-memory
// state, so it leaves that to rp.guard, a planner for the same cluster that has them.

// hints converts plans into hints, adding any necessary precautions. It omits a pointless move of the
// controller, and advises waiting in place of a plan that would interrupt the controller's work.
func (rp *remedyPlanner) hints(plans ...Plan) (list []finding.Remedy) {
	// Moving the controller helps if it is stuck, but not if the operator has only paused it, or if
	// controllers keep being elected and resigning anyway.
	isPaused := rp.guard.facts.Hold.Paused
	isMovePointless := isPaused || rp.guard.controllerTrouble() == ControllerNotAnswering

	for _, p := range plans {
		if p.Kind() == MoveController && isMovePointless {
			continue
		}
		if rp.guard.isPremature(p) {
			p = rp.guard.waitForControllerWork()
		}
		list = append(list, rp.guarded(p))
	}
	return list
}

// A hintKey identifies a hint in remedyPlanner.hintCache.
type hintKey struct {
	plan   finding.RemedyKey
	target string // the Target as text, because its lists of flags are not comparable
}

// guarded converts p and its alternatives into a hint, adding any necessary precautions. The result
// is cached, because choosing them scans the whole cluster, which is too slow to repeat for every
// frame of the dashboard.
func (rp *remedyPlanner) guarded(p Plan) finding.Remedy {
	key := hintKey{plan: p.Key(), target: fmt.Sprintf("%q", rp.to)}
	if hint, ok := rp.guard.hintCache[key]; ok {
		return hint
	}

	p = rp.guard.withHintPrecautions(p)
	hint := p.Remedy(rp.to)
	hint.AllLosses = partitionNames(p.loses)
	if p.Else != nil {
		hint.Else = new(rp.guarded(*p.Else))
	}

	rp.guard.hintCache[key] = hint
	return hint
}

// withHintPrecautions returns p with the extra steps and warnings that it needs as a hint.
func (rp *remedyPlanner) withHintPrecautions(p Plan) Plan {
	p = rp.orRescue(p)        // replace p if it would destroy the last copy of a half-deleted topic
	p = rp.WithPrecautions(p) // cover the harm that can be predicted from the cluster's state
	p = rp.WithFirstAid(p)    // begin with steps such as backing up logs

	// No simulation will report the plan's data loss, so state it ahead of the other side effects.
	isLossUnstated := p.loses != nil && p.harm < finding.LosesRecords
	if isLossUnstated {
		warning := fmt.Sprintf("records from %s may be lost", NamePartitions(p.loses))
		return sequence(Plan{}.withSideEffect(finding.LosesRecords, warning), p)
	}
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

// seePartition returns the hint to run "kstate why" on a partition.
func seePartition(tp model.TopicPartition) []finding.Remedy {
	plan := seeWhy(model.PartitionAsSubject(tp))
	return []finding.Remedy{plan.Remedy(Target{})}
}

// seeTopic returns the hint to run "kstate why" on a topic.
func seeTopic(name string) []finding.Remedy {
	plan := seeWhy(model.Subject{Kind: model.TopicSubject, Topic: name})
	return []finding.Remedy{plan.Remedy(Target{})}
}

// seeBroker returns a plan that tells the operator to run "kstate why" on a broker.
func seeBroker(id int32) Plan { return seeWhy(model.Subject{Kind: model.BrokerSubject, Broker: id}) }
