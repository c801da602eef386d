package drill

import (
	"maps"
	"slices"
	"time"
)

// fact is what a remedy may depend on. The operator knows which disks are lost, and nothing else.
type fact string

const otherFact fact = "other"

var facts = map[fact]func(*harness, int32) bool{
	"disk-lost": (*harness).hasLostDisk,
	"disk-kept": func(w *harness, id int32) bool { return !w.hasLostDisk(id) },
	"dir-lost":  func(w *harness, id int32) bool { return w.lostDir[id] },
	"dir-kept":  func(w *harness, id int32) bool { return !w.lostDir[id] },
	otherFact:   func(*harness, int32) bool { return false },
}

func (w *harness) hasLostDisk(id int32) bool {
	return w.diskless[id] || w.everWiped[id] && w.isRegistered(id)
}

// stepAction is the action of a step.
type stepAction string

const (
	stepStart         stepAction = "start"
	stepRepairNetwork stepAction = "repair-network"
	stepRun           stepAction = "run"
	stepWait          stepAction = "wait"
	stepLook          stepAction = "look"
	stepOther         stepAction = "other"
)

// onEachBroker are the deeds that are done to one broker after the other.
var onEachBroker = map[stepAction]func(*round, int32){
	"stop":       (*round).stop,
	"repair-dir": (*round).repairDir,
	"restart": func(r *round, id int32) {
		r.stop(id)
		r.start(id)
	},
	"start-empty": func(r *round, id int32) {
		r.stop(id)
		r.loseDisk(id)
		r.start(id)
	},
	"drop-dir": func(r *round, id int32) {
		r.loseDir(id)
		r.repairDir(id)
	},
	"save-logs": func(r *round, id int32) {
		for tp := range r.readState().partitions {
			maps.Copy(r.saved, r.ackedOnDisks(tp, id))
		}
	},
}

// applicableRemedies lists the remedies whose conditions hold, and that need no person.
func (r *round) applicableRemedies(l *inspection) (all []remedy) {
	r.expect(WellFormed, l.audit.Advice != nil, "audit --json has no advice: %v", l.results[cmdAuditJSON])
	for _, first := range l.audit.Advice {
		for x := &first; x != nil; x = x.Else {
			if !r.expect(WellFormed, r.wellFormed(x, l.state), "%v if %v", x, x.When) {
				break
			}
			if !r.conditionsHold(x) {
				continue
			}
			if !slices.ContainsFunc(x.Order, step.needsPerson) {
				all = append(all, *x)
			}
			break
		}
	}
	return all
}

func (r *round) conditionsHold(x *remedy) bool {
	return every(x.When, func(c condition) bool { return facts[c.Fact](r.harness, c.Broker) })
}

func (r *round) wellFormed(x *remedy, t zkState) bool {
	for _, c := range x.When {
		if facts[c.Fact] == nil || c.Fact != otherFact && !r.isBroker(c.Broker) {
			return false
		}
	}
	return len(x.Order) > 0 && every(x.Order, func(s step) bool {
		switch s.Action {
		case stepWait, stepLook, stepOther:
			return true
		case stepRun:
			return len(s.Argv) > 0
		case stepRepairNetwork:
			return len(s.Brokers) > 0 && every(s.Brokers, func(id int32) bool { return r.isBroker(id) || id == t.controller })
		}
		return (s.Action == stepStart || onEachBroker[s.Action] != nil) && len(s.Brokers) > 0 && every(s.Brokers, r.isBroker)
	})
}

func every[T any](list []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(list, func(x T) bool { return !holds(x) })
}

func (s step) needsPerson() bool {
	return s.Action == stepOther || s.Action == stepRun && s.Argv[0] != "kstate" && toolCommands[s.Argv[0]] == nil
}

// changesSomething reports whether a remedy does more than wait and look.
func (r remedy) changesSomething() bool {
	return slices.ContainsFunc(r.Order, func(s step) bool { return s.Action != stepWait && s.Action != stepLook })
}

func (r remedy) onlyWaits() bool {
	return slices.ContainsFunc(r.Order, func(s step) bool { return s.Action == stepWait }) && !r.changesSomething()
}

// follow does all steps of a remedy, up to a command that fails.
func (r *round) follow(x remedy) {
	r.logf("FOLLOW %v, which loses %v", x, x.Loses)
	r.announcedLosses.add(x.Loses...)
	for _, s := range x.Order {
		switch s.Action {
		case stepLook:
		case stepStart:
			r.start(s.Brokers...)
		case stepRepairNetwork:
			r.repairLinks(s.Brokers...)
		case stepWait:
			r.removeThrottleRates()
			time.Sleep(3 * r.site.settleTime)
			r.settle()
		case stepRun:
			if !r.runCommand(s) {
				return
			}
		default:
			for _, id := range s.Brokers {
				onEachBroker[s.Action](r, id)
			}
		}
	}
}

func (r *round) runCommand(s step) (ran bool) {
	t := r.settle()
	for tp, p := range t.partitions {
		if !slices.Contains(t.live, p.leader) {
			r.mayHaveLostData.add(tp)
		}
	}
	return r.runCommandNow(s)
}

func (r *round) runCommandNow(s step) (ran bool) {
	if s.Argv[0] != "kstate" {
		err := r.cluster.runTool(s.Argv)
		return r.expect(CommandsRun, err == nil, "%v: %v", s, err)
	}
	a := r.runKstate(slices.Concat(s.Argv[1:], []string{"--yes", "--timeout", "20000"}))
	r.logf("%v: %v", s, a)
	return r.expect(CommandsRun, a.code != exitError && a.code != exitUsage, "%v: %v", s, a)
}
