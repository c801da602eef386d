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
// state, so it leaves that to rp.znodePlanner, a planner for the same cluster that has them.

// hints converts plans into hints, adding any necessary precautions. It omits a pointless move of the
// controller, and advises waiting in place of a plan that would interrupt the controller's work.
func (rp *remedyPlanner) hints(plans ...Plan) (list []finding.Remedy) {
	// Moving the controller helps if it is stuck, but not if the operator has only paused it, or if
	// controllers keep being elected and resigning anyway.
	isPaused := rp.znodePlanner.facts.Hold.Paused
	isMovePointless := isPaused || rp.znodePlanner.controllerProblem() == ControllerNotAnswering

	for _, p := range plans {
		if p.Kind() == MoveController && isMovePointless {
			continue
		}
		if rp.znodePlanner.isPremature(p) {
			p = rp.znodePlanner.waitForControllerWork()
		}
		list = append(list, rp.toHint(p))
	}
	return list
}

// A hintKey identifies a hint in remedyPlanner.hintCache.
type hintKey struct {
	plan   finding.RemedyKey
	target string // the Target as text, because its lists of flags are not comparable
}

// toHint converts p and its alternatives into a hint, adding any necessary precautions. The result
// is cached, because choosing them scans the whole cluster, which is too slow to repeat for every
// frame of the dashboard.
func (rp *remedyPlanner) toHint(p Plan) finding.Remedy {
	key := hintKey{plan: p.Key(), target: fmt.Sprintf("%q", rp.commandTarget)}
	if hint, ok := rp.znodePlanner.hintCache[key]; ok {
		return hint
	}

	p = rp.znodePlanner.withHintPrecautions(p)
	hint := p.Remedy(rp.commandTarget)
	hint.AllLosses = partitionNames(p.mayLoseRecords)
	if p.Else != nil {
		hint.Else = new(rp.toHint(*p.Else))
	}

	rp.znodePlanner.hintCache[key] = hint
	return hint
}

// withHintPrecautions returns p with the extra steps and warnings that it needs as a hint.
func (rp *remedyPlanner) withHintPrecautions(p Plan) Plan {
	p = rp.orRescue(p)        // replace p if it would destroy the last copy of a half-deleted topic
	p = rp.WithPrecautions(p) // cover the harm that can be predicted from the cluster's state
	p = rp.WithFirstAid(p)    // begin with steps such as backing up logs

	// No simulation will report the plan's data loss, so state it ahead of the other side effects.
	isLossUnstated := p.mayLoseRecords != nil && p.harm < finding.LosesRecords
	if isLossUnstated {
		warning := fmt.Sprintf("records from %s may be lost", NamePartitions(p.mayLoseRecords))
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

// referToBroker returns a plan that tells the operator to run "kstate why" on a broker.
func referToBroker(id int32) Plan {
	return referToWhy(model.Subject{Kind: model.BrokerSubject, Broker: id})
}
