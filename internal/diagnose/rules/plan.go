package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
)

// Plans are built from small parts. The function then joins short plans into a longer one, and
// methods such as when, withCaveat and withSideEffect annotate it. For example,
//
//	sequence(stop(2), manualStep("replace its disk"), start(2)).when("if the disk has failed")
//
// has three actions and one condition. Package audit tests a plan by applying its Changes to a
// simulated copy of the cluster, which is called a trial. Plan.Remedy converts it for display.

// An action is a single step for the operator to take. It has four representations: a description,
// a command line, dashboard commands and simulated changes. The constructors in action_*.go derive
// all four from the same arguments, so that the simulation tests exactly what is printed.
type action struct {
	kind    finding.RemedyKind // empty if the action is only a description
	verb    finding.ActionKind
	brokers []int32 // the brokers that it acts on
	path    string  // the znode that it edits

	words string // the description
	// addition is the part of the description that the command and the brokers don't imply.
	// See Plan.withTextAppended.
	addition string

	command           commandLine
	dashboardCommands []command.Command // nil if the dashboard can't do it
	changes           []finding.Change  // the command's znode writes or requests; nil if it can't be simulated

	// series holds the actions that this one summarizes; see Plan.asOneStep.
	series []action

	preparatory  bool // it only prepares for the next action, so Plan.Words omits it
	startsByHand bool // it is a manual step that starts a broker; see manualStartStep
	readsLogs    bool // it reads a broker's log files; see readLogs
}

// startsBrokers reports whether the action starts or restarts a broker.
func (a *action) startsBrokers() bool {
	startingKinds := []finding.RemedyKind{StartBroker, StartEmptyBroker, RestartBroker, RemoveLogs}
	return a.startsByHand || slices.Contains(startingKinds, a.kind)
}

// isReadOnly reports whether the action only inspects the cluster without changing it.
func (a *action) isReadOnly() bool { return a.verb == finding.ActionLook && a.changes == nil }

// A Plan is what a rule proposes for a finding. It consists of a sequence of actions and the condition
// under which they apply. Its methods return modified copies instead of changing the receiver.
type Plan struct {
	actions []action

	postponed []int32 // the dead brokers whose start it prepares, but leaves to the next audit

	cures []int32 // the brokers whose faults it repairs, which therefore aren't reasons against its stops

	// When the plan applies.
	condition         string              // a clause that begins with "if"
	trailingCondition string              // a shorter clause that goes last instead; see endsInCondition
	facts             []finding.Condition // the condition in machine-readable form
	Else              *Plan               // the plan to follow if the condition doesn't hold

	// The side effects that are known without a simulation. Package audit adds those that it finds.
	loses       []model.TopicPartition // the partitions that may lose records
	harm        finding.Harm           // the severity of the side effects
	sideEffects finding.Clauses        // their description
	caveats     finding.Clauses        // limitations that a simulation can't check

	retreat         bool // it undoes the operator's work or reduces durability
	implied         bool // it is an alternative that the preceding plan already covers
	isRescue        bool // see remedyPlanner.rescue
	skipsSimulation bool // a simulation could carry it out, but would prove nothing
}

func planOf(a action) Plan { return Plan{actions: []action{a}} }

// manualStep returns a plan for a manual step that doesn't start any broker. Use manualStartStep for one that does.
func manualStep(format string, args ...any) Plan {
	return planOf(action{verb: finding.ActionOther, words: fmt.Sprintf(format, args...)})
}

// inspectionStep returns a plan for a step that only inspects the cluster.
func inspectionStep(format string, args ...any) Plan {
	return planOf(action{verb: finding.ActionLook, words: fmt.Sprintf(format, args...)})
}

// waitStep returns a plan for a step in which the operator only waits.
func waitStep(words string) Plan { return planOf(action{verb: finding.ActionWait, words: words}) }

// sequence returns a plan that carries out the given plans in order, combining their conditions, side
// effects and caveats.
func sequence(parts ...Plan) Plan {
	var whole Plan
	for i := range parts {
		p := &parts[i]
		whole.actions = append(whole.actions, p.actions...)
		whole.postponed = append(whole.postponed, p.postponed...)
		whole.cures = append(whole.cures, p.cures...)

		whole.condition = joinDistinct(whole.condition, ", and ", p.condition)
		whole.trailingCondition = cmp.Or(whole.trailingCondition, p.trailingCondition)
		whole.facts = append(whole.facts, p.facts...)
		whole.Else = cmp.Or(whole.Else, p.Else)

		whole.loses = append(whole.loses, p.loses...)
		whole.harm = max(whole.harm, p.harm)
		whole.sideEffects = whole.sideEffects.With(p.sideEffects...)
		whole.caveats = whole.caveats.With(p.caveats...)

		whole.retreat = whole.retreat || p.retreat
		whole.isRescue = whole.isRescue || p.isRescue
		whole.implied = whole.implied || p.implied
		whole.skipsSimulation = whole.skipsSimulation || p.skipsSimulation
	}
	return whole
}

// joinDistinct appends separator and more to text, unless text already contains more.
func joinDistinct(text, separator, more string) string {
	if text == "" {
		return more
	}
	if strings.Contains(text, more) {
		return text
	}
	return text + separator + more
}

// withCondition returns a copy of p that applies only under the given condition. The facts express the condition in
// machine-readable form. If there are none, only the operator can tell whether it holds.
func (p Plan) withCondition(condition string, facts ...finding.Condition) Plan {
	if facts == nil {
		facts = []finding.Condition{{Fact: finding.FactOther}}
	}
	return sequence(Plan{condition: condition, facts: facts}, p)
}

// factsAbout returns the conditions that fact holds for each of the given brokers.
func factsAbout(fact finding.ConditionFact, ids ...int32) (list []finding.Condition) {
	for _, id := range ids {
		list = append(list, finding.Condition{Fact: fact, Broker: &id})
	}
	return list
}

// firstThatApplies chains the given plans through their Else fields, so that the first plan whose
// condition holds applies.
func firstThatApplies(cases ...Plan) Plan {
	first := cases[0]
	if len(cases) > 1 {
		first.Else = new(firstThatApplies(cases[1:]...))
	}
	return first
}

// withTextAppended returns a copy of p with the formatted text appended to the description of its last action.
func (p Plan) withTextAppended(format string, args ...any) Plan {
	text := fmt.Sprintf(format, args...)

	p.actions = slices.Clone(p.actions)
	last := &p.actions[len(p.actions)-1]
	last.words += text
	last.addition += text
	return p
}

// without returns a copy of p that lacks the actions of other.
func (p Plan) without(other Plan) Plan {
	p.actions = slices.DeleteFunc(slices.Clone(p.actions), func(a action) bool {
		return slices.ContainsFunc(other.actions, func(b action) bool { return a.key() == b.key() })
	})
	return p
}

// withCaveat returns a copy of p with more caveats, each of which gets a line of its own. It ignores empty ones.
func (p Plan) withCaveat(caveats ...string) Plan { return sequence(p, Plan{caveats: caveats}) }

// withSideEffect returns a copy of p with another side effect.
func (p Plan) withSideEffect(harm finding.Harm, description string) Plan {
	return sequence(p, Plan{harm: harm, sideEffects: finding.Clauses{description}})
}

// withLowerRank returns a copy of p that is ranked after other plans that do the same harm.
func (p Plan) withLowerRank() Plan { return sequence(p, Plan{retreat: true}) }

// withoutSimulation returns a copy of p that won't be simulated.
func (p Plan) withoutSimulation() Plan { return sequence(p, Plan{skipsSimulation: true}) }
