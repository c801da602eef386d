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

// Plans are built from small parts. The function sequence joins short plans into a longer one, and
// methods such as withCondition, withCaveat and withSideEffect annotate it. For example,
//
//	sequence(stop(2), manualStep("replace its disk"), start(2)).withCondition("if the disk has failed")
//
// has three actions and one condition. Package audit tests a plan by applying its Changes to a
// simulated copy of the cluster. Plan.Remedy converts it for display.

// A Plan is what a rule proposes for a finding. It consists of a sequence of actions and the condition
// under which they apply. Its methods return modified copies instead of changing the receiver.
type Plan struct {
	actions []action

	// postponedStarts lists dead brokers that the plan doesn't start yet. It tells the operator to run kstate
	// again first, and to follow that advice.
	postponedStarts []int32

	// repairedBrokers lists the brokers that the plan repairs. Their current faults are ignored when kstate checks
	// whether it is safe for the plan to stop a broker.
	repairedBrokers []int32

	// When the plan applies.
	condition         string              // a clause that goes before the actions and begins with "if"
	trailingCondition string              // a shorter form, as in "start broker 2 if it still has its data"
	conditionFacts    []finding.Condition // the condition in machine-readable form
	Else              *Plan               // the plan to follow if the condition doesn't hold

	// The side effects that are known without a simulation. Package audit adds those that it finds.
	mayLoseRecords []model.TopicPartition // the partitions that may lose records
	harm           finding.Harm           // the severity of the side effects
	sideEffects    finding.Clauses        // their description
	caveats        finding.Clauses        // limitations that a simulation can't check

	// How the plan is ranked, shown and tested.
	ranksLower        bool // it undoes the operator's work or reduces durability; see withLowerRank
	coveredByPrevious bool // it is an Else that the preceding plan already covers, so text output omits it
	isRescue          bool // it saves a deleted topic's logs before their brokers can remove them
	skipsSimulation   bool // a simulation could carry it out, but would prove nothing
}

// sequence returns a plan that carries out the given plans in order, combining their conditions, side
// effects and caveats. If several have a trailingCondition or an Else, the first one counts.
func sequence(parts ...Plan) Plan {
	var whole Plan
	for i := range parts {
		p := &parts[i]
		whole.actions = append(whole.actions, p.actions...)
		whole.postponedStarts = append(whole.postponedStarts, p.postponedStarts...)
		whole.repairedBrokers = append(whole.repairedBrokers, p.repairedBrokers...)

		whole.condition = joinPlanConditions(whole.condition, p.condition)
		whole.trailingCondition = cmp.Or(whole.trailingCondition, p.trailingCondition)
		whole.conditionFacts = append(whole.conditionFacts, p.conditionFacts...)
		whole.Else = cmp.Or(whole.Else, p.Else)

		whole.mayLoseRecords = append(whole.mayLoseRecords, p.mayLoseRecords...)
		whole.harm = max(whole.harm, p.harm)
		whole.sideEffects = whole.sideEffects.With(p.sideEffects...)
		whole.caveats = whole.caveats.With(p.caveats...)

		whole.ranksLower = whole.ranksLower || p.ranksLower
		whole.isRescue = whole.isRescue || p.isRescue
		whole.coveredByPrevious = whole.coveredByPrevious || p.coveredByPrevious
		whole.skipsSimulation = whole.skipsSimulation || p.skipsSimulation
	}
	return whole
}

// joinPlanConditions returns "<first>, and <second>". It omits a condition that is empty, and a second
// one that the first already contains.
func joinPlanConditions(first, second string) string {
	if first == "" {
		return second
	}
	if strings.Contains(first, second) {
		return first
	}
	return first + ", and " + second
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

// withCondition returns a copy of p that applies only under the given condition. The facts express the
// condition in machine-readable form. Omit them if only the operator can tell whether it holds.
func (p Plan) withCondition(condition string, facts ...finding.Condition) Plan {
	if facts == nil {
		facts = []finding.Condition{{Fact: finding.FactOther}}
	}
	return sequence(Plan{condition: condition, conditionFacts: facts}, p)
}

// withTextOnlyCondition is like withCondition, but gives the condition no machine-readable form. So programs
// see the plan as unconditional.
func (p Plan) withTextOnlyCondition(condition string) Plan {
	return sequence(Plan{condition: condition}, p)
}

// factsAbout returns one condition for each of the given brokers, which says that fact holds for it.
func factsAbout(fact finding.ConditionFact, ids ...int32) (list []finding.Condition) {
	for _, id := range ids {
		list = append(list, finding.Condition{Fact: fact, Broker: &id})
	}
	return list
}

// withTextAppended returns a copy of p with the formatted text appended to the description of its last action.
func (p Plan) withTextAppended(format string, args ...any) Plan {
	text := fmt.Sprintf(format, args...)

	p.actions = slices.Clone(p.actions)
	last := &p.actions[len(p.actions)-1]
	last.description += text
	last.qualifier += text
	return p
}

// withFlagAppended returns a copy of p with a flag appended to the command of its last action.
func (p Plan) withFlagAppended(flag string) Plan {
	p.actions = slices.Clone(p.actions)
	last := &p.actions[len(p.actions)-1]
	last.command.args = append(slices.Clip(last.command.args), flag)
	return p
}

// withCaveat returns a copy of p with more caveats, each of which gets a line of its own. It ignores empty ones.
func (p Plan) withCaveat(caveats ...string) Plan { return sequence(p, Plan{caveats: caveats}) }

// withSideEffect returns a copy of p with another side effect.
func (p Plan) withSideEffect(harm finding.Harm, description string) Plan {
	return sequence(p, Plan{harm: harm, sideEffects: finding.Clauses{description}})
}

// withRecordLossIn returns a copy of p that may lose records in the given partitions, as the warning describes.
func (p Plan) withRecordLossIn(partitions []model.TopicPartition, warning string) Plan {
	return sequence(p, Plan{mayLoseRecords: partitions}).withSideEffect(finding.LosesRecords, warning)
}

// withLowerRank returns a copy of p that is ranked after other plans that do the same harm.
func (p Plan) withLowerRank() Plan { return sequence(p, Plan{ranksLower: true}) }

// withoutSimulation returns a copy of p that won't be simulated.
func (p Plan) withoutSimulation() Plan { return sequence(p, Plan{skipsSimulation: true}) }

// skippedByDashboard returns a copy of p for whose actions the dashboard has nothing to do. Unlike a
// manual step, such an action doesn't keep the dashboard from carrying out the rest of a plan.
func (p Plan) skippedByDashboard() Plan {
	p.actions = slices.Clone(p.actions)
	for i := range p.actions {
		p.actions[i].dashboardCommands = []command.Command{} // nil would mean that it can't be done
	}
	return p
}

// withoutActionsOf returns a copy of p that lacks the actions of other.
func (p Plan) withoutActionsOf(other Plan) Plan {
	p.actions = slices.DeleteFunc(slices.Clone(p.actions), func(a action) bool {
		return slices.ContainsFunc(other.actions, func(b action) bool { return a.key() == b.key() })
	})
	return p
}
