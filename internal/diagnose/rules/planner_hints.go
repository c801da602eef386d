package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/finding"
)

// A hint is a remedy that belongs to a cause in the output of "kstate why", for a problem that no
// finding covers. Unlike the remedies of findings, a hint is never simulated, so it is never called a fix.

// hints converts plans into hints, adding any necessary precautions. It omits plans that only move
// the controller if that is paused, and so not stuck, or keeps changing anyway.
// While the controller is at work, it replaces premature plans with the advice to wait.
func (rp *remedyPlanner) hints(plans ...Plan) (list []finding.Remedy) {
	isMoveUseless := rp.guard.facts.Hold.Paused || rp.guard.controllerTrouble() == ControllerNotAnswering
	for _, p := range plans {
		if p.Kind() == MoveController && isMoveUseless {
			continue
		}
		if rp.guard.isPremature(p) {
			p = rp.guard.awaitWork()
		}
		list = append(list, rp.guarded(p))
	}
	return list
}

// A guardedRemedyKey is the cache key for the results of remedyPlanner.guarded. They are cached because choosing
// precautions involves scanning the whole cluster, which is too slow to repeat for every frame.
type guardedRemedyKey struct {
	plan finding.RemedyKey
	to   string // the Target as text, because its lists of flags are not comparable
}

// guarded adds the necessary precautions to p and returns it as a finding.Remedy. Results are cached.
func (rp *remedyPlanner) guarded(p Plan) finding.Remedy {
	// adv may know only the controller's memory, in which case adv.guard has the znodes.
	guard := rp.guard
	key := guardedRemedyKey{plan: p.Key(), to: fmt.Sprintf("%q", rp.to)}
	if remedy, cached := guard.guardedRemedies[key]; cached {
		return remedy
	}

	p = guard.WithFirstAid(guard.WithPrecautions(guard.orRescue(p)))

	// No simulation will report the plan's data loss, so state it ahead of the other side effects.
	if p.loses != nil && p.harm < finding.LosesRecords {
		warning := Plan{}.withSideEffect(finding.LosesRecords, "records from "+NamePartitions(p.loses)+" may be lost")
		p = sequence(warning, p)
	}

	remedy := p.Remedy(rp.to)
	remedy.AllLosses = partitionNames(p.loses)
	if p.Else != nil {
		remedy.Else = new(rp.guarded(*p.Else))
	}

	if guard.guardedRemedies == nil {
		guard.guardedRemedies = map[guardedRemedyKey]finding.Remedy{}
	}
	guard.guardedRemedies[key] = remedy
	return remedy
}

// advise returns a hint for each of the given texts. It adds no precautions, so use it
// only for manual steps that leave the brokers and the controller running.
func advise(texts ...string) (list []finding.Remedy) {
	for _, text := range texts {
		list = append(list, manualStep("%s", text).Remedy(Target{}))
	}
	return list
}

// pointTo returns the hint to run "kstate why" on another subject.
func pointTo(s model.Subject) []finding.Remedy {
	return []finding.Remedy{seeWhy(s).Remedy(Target{})}
}

func seePartition(tp model.TopicPartition) []finding.Remedy {
	return pointTo(model.PartitionAsSubject(tp))
}

func seeTopic(name string) []finding.Remedy {
	return pointTo(model.Subject{Kind: model.TopicSubject, Topic: name})
}

func seeBroker(id int32) Plan { return seeWhy(model.Subject{Kind: model.BrokerSubject, Broker: id}) }
