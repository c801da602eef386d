package drill

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file plays an operator who follows kstate's advice literally. Each remedy in the advice has
// conditions, steps, and possibly an alternative for when a condition doesn't hold. For example:
//
//	{"when":  [{"fact": "disk-kept", "broker": 2}],
//	 "order": [{"action": "start", "brokers": [2]}],
//	 "else":  {"order": [{"action": "start-empty", "brokers": [2]}]}}
//
// The facts and actions are listed in docs/json.md.

// A fact is something about a broker that a remedy's condition can require.
type fact string

// otherFact is a fact that only a person can determine.
const otherFact fact = "other"

// facts evaluates each fact for a broker. The operator knows which data was lost, and nothing else.
var facts = map[fact]func(h *harness, id int32) bool{
	"disk-lost": func(h *harness, id int32) bool { return h.hasLostDisk(id) },
	"disk-kept": func(h *harness, id int32) bool { return !h.hasLostDisk(id) },
	"dir-lost":  func(h *harness, id int32) bool { return h.lostDir[id] },
	"dir-kept":  func(h *harness, id int32) bool { return !h.lostDir[id] },
	otherFact:   func(*harness, int32) bool { return false },
}

// hasLostDisk reports whether a broker is down without its data, or is back after losing its data.
func (h *harness) hasLostDisk(id int32) bool {
	return h.diskless[id] || (h.everWiped[id] && h.isRegistered(id))
}

// A stepAction says what a step of a remedy does. The keys of brokerActions are further ones.
type stepAction string

const (
	stepStart         stepAction = "start"
	stepStop          stepAction = "stop"
	stepRestart       stepAction = "restart"
	stepRepairNetwork stepAction = "repair-network"
	stepRun           stepAction = "run"
	stepWait          stepAction = "wait"
	stepLook          stepAction = "look"
	stepOther         stepAction = "other" // needs a person
)

// brokerActions are the actions that are applied to a step's brokers one at a time.
var brokerActions = map[stepAction]func(r *round, id int32){
	"repair-dir": (*round).repairDir,
	stepStop: func(r *round, id int32) {
		r.stop(id)
		r.writeWhileStopped()
	},
	stepRestart: func(r *round, id int32) {
		r.stop(id)
		r.writeWhileStopped()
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

// applicableRemedies returns the advised remedies whose conditions hold and that need no person.
func (r *round) applicableRemedies(seen *inspection) []remedy {
	r.expect(WellFormed, seen.audit.Advice != nil, "audit --json has no advice: %v", seen.results[cmdAuditJSON])

	var remedies []remedy
	for _, advised := range seen.audit.Advice {
		fix := r.chooseAlternative(&advised, seen.state)
		if fix != nil && !slices.ContainsFunc(fix.Order, step.needsPerson) {
			remedies = append(remedies, *fix)
		}
	}
	return remedies
}

// chooseAlternative follows a remedy's Else chain and returns the first remedy whose conditions hold.
// It returns nil if there is none, or if it meets a malformed remedy.
func (r *round) chooseAlternative(first *remedy, state zkState) *remedy {
	for fix := first; fix != nil; fix = fix.Else {
		if !r.expect(WellFormed, r.isValidRemedy(fix, state), "malformed remedy: %v if %v", fix, fix.When) {
			return nil
		}
		if r.conditionsHold(fix) {
			return fix
		}
	}
	return nil
}

func (r *round) conditionsHold(fix *remedy) bool {
	return every(fix.When, func(c condition) bool { return facts[c.Fact](r.harness, c.Broker) })
}

// isValidRemedy reports whether a remedy has steps, and uses only known facts, actions and brokers.
func (r *round) isValidRemedy(fix *remedy, state zkState) bool {
	for _, c := range fix.When {
		if facts[c.Fact] == nil {
			return false
		}
		if c.Fact != otherFact && !r.isBroker(c.Broker) {
			return false
		}
	}
	return len(fix.Order) > 0 && every(fix.Order, func(s step) bool { return r.isValidStep(s, state) })
}

func (r *round) isValidStep(s step, state zkState) bool {
	switch s.Action {
	case stepWait, stepLook, stepOther:
		return true
	case stepRun:
		return len(s.Argv) > 0
	case stepRepairNetwork:
		isBrokerOrController := func(id int32) bool { return r.isBroker(id) || id == state.controller }
		return len(s.Brokers) > 0 && every(s.Brokers, isBrokerOrController)
	default:
		isKnown := s.Action == stepStart || brokerActions[s.Action] != nil
		return isKnown && len(s.Brokers) > 0 && every(s.Brokers, r.isBroker)
	}
}

// needsPerson reports whether the drill is unable to perform the step.
func (s step) needsPerson() bool {
	if s.Action == stepRun {
		program := s.Argv[0]
		return program != "kstate" && toolCommands[program] == nil
	}
	_, installs := s.installs()
	return s.Action == stepOther && !installs && !s.restoresOrder()
}

// restoresOrder reports whether the step is kstate elect restore, whose file an earlier step has printed.
func (s step) restoresOrder() bool { return strings.HasPrefix(s.Command, "kstate elect restore ...") }

// installs returns the software with which a step restarts its brokers, if it does. Only its words tell.
func (s step) installs() (software, bool) {
	switch {
	case strings.HasPrefix(s.Do, "upgrade broker"):
		return unpinnedUpgrade, true
	case strings.HasPrefix(s.Do, "restart broker") && strings.Contains(s.Do, "inter.broker.protocol.version"):
		return pinnedUpgrade, true
	}
	return software{}, false
}

// changesSomething reports whether a remedy does more than wait and look.
func (r remedy) changesSomething() bool {
	return slices.ContainsFunc(r.Order, func(s step) bool { return s.Action != stepWait && s.Action != stepLook })
}

func (r remedy) onlyWaits() bool {
	waits := slices.ContainsFunc(r.Order, func(s step) bool { return s.Action == stepWait })
	return waits && !r.changesSomething()
}

// follow performs the steps of a remedy. It stops early if a step fails.
func (r *round) follow(fix remedy) {
	r.logf("FOLLOW %v, which loses %v", fix, fix.Loses)
	r.checkWaiting(fix, r.readState())

	for _, s := range fix.Order {
		if !r.checkStep(fix, s) {
			return
		}

		switch s.Action {
		case stepLook:
			// Looking has no effect on the cluster.
			r.advisedToQuery = r.advisedToQuery || strings.Contains(s.Do+s.Command, "--ask-brokers")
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
		case stepOther:
			if s.restoresOrder() {
				restore := []string{"kstate", "elect", "restore", r.savedOrder, "--zookeeper", r.zkConnect}
				r.runCommand(step{Action: stepRun, Argv: restore})
			}
			installed, _ := s.installs()
			for _, id := range s.Brokers {
				r.install(id, installed)
				r.writeWhileStopped()
				r.start(id)
			}
		default:
			for _, id := range s.Brokers {
				brokerActions[s.Action](r, id)
			}
		}
	}
}

// runCommand waits for the cluster to settle, runs a step's command, and reports whether it succeeded.
func (r *round) runCommand(s step) bool {
	// The command may hold an unclean election for any partition that has no live leader.
	state := r.settle()
	for tp, p := range state.partitions {
		if !state.isLive(p.leader) {
			r.mayHaveLostData.add(tp)
		}
	}
	return r.runCommandNow(s)
}

var restoreCommand = regexp.MustCompile(`kstate elect restore '?([^\s']+)`)

// runCommandNow runs a step's command without waiting for the cluster, and reports whether it succeeded.
func (r *round) runCommandNow(s step) bool {
	if s.Argv[0] != "kstate" {
		err := r.cluster.runTool(s.Argv)
		return r.expect(CommandsRun, err == nil, "%v: %v", s, err)
	}

	// This operator confirms whatever the plan says. The oracles judge what is lost.
	result := r.runKstate(slices.Concat(s.Argv[1:], []string{"--yes", "--accept-data-loss", "--timeout", "20000"}))
	r.logf("%v: %v", s, result)
	if match := restoreCommand.FindStringSubmatch(result.String()); match != nil {
		r.savedOrder = match[1]
	}
	ran := result.code != exitError && result.code != exitUsage
	r.expect(CommandsRun, ran, "%v: %v", s, result)
	return result.code == exitOK
}
