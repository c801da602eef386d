package rules

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// An action is a single step for the operator to take. It has four representations: a description,
// a command line, dashboard commands and simulated changes. The constructors in action_*.go derive
// all four from the same arguments, so that the simulation tests exactly what is printed.
type action struct {
	kind  model.RemedyKind // empty if there are only words
	verb  model.ActionKind
	words string
	// addition is the end of the words that says more than the other fields do; see Plan.adding.
	addition string
	brokers  []int32
	path     string // of the znode that it edits
	command  command
	screen   []model.Command // nil if the dashboard can't do it
	changes  []model.Change  // the same way as the command, by a znode or a request; nil if no copy can try it
	series   []action        // for which it stands; see Plan.asOneStep
	// preparatory tells that it belongs to the next action, so that the plan's one sentence leaves it out.
	preparatory  bool
	startsByHand bool // see startByHand
	readsLogs    bool // see readLogs
}

// startsBrokers reports whether the action starts or restarts a broker.
func (a *action) startsBrokers() bool {
	return a.startsByHand || slices.Contains([]model.RemedyKind{StartBroker, StartEmptyBroker, RestartBroker, RemoveLogs}, a.kind)
}

// isReadOnly reports whether the action only inspects the cluster without changing it.
func (a *action) isReadOnly() bool { return a.verb == model.ActionLook && a.changes == nil }

// A Plan is a remedy that hasn't been tested yet. It consists of a sequence of actions and the condition
// under which they apply. Its methods return modified copies instead of changing the receiver.
type Plan struct {
	actions []action

	condition string // in words, beginning with "if"
	trailing  string // a shorter form that follows the words, as long as there is only one action
	facts     []model.Condition
	Else      *Plan // for the cases in which the condition does not hold

	// What it costs whatever a copy shows. The judge adds to that.
	loses  []model.TopicPartition
	harm   model.Harm
	price  string
	caveat string

	retreat, implied bool // see model.Remedy
	untriable        bool // a copy would carry it out, and prove nothing
}

func planOf(a action) Plan { return Plan{actions: []action{a}} }

// byHand returns a plan for a manual step that doesn't start any broker. Use startByHand for one that does.
func byHand(format string, args ...any) Plan {
	return planOf(action{verb: model.ActionOther, words: fmt.Sprintf(format, args...)})
}

func look(format string, args ...any) Plan {
	return planOf(action{verb: model.ActionLook, words: fmt.Sprintf(format, args...)})
}

func wait(words string) Plan { return planOf(action{verb: model.ActionWait, words: words}) }

// then returns a plan that carries out the given plans in order, combining their conditions, side
// effects and caveats.
func then(parts ...Plan) (out Plan) {
	for i := range parts {
		p := &parts[i]
		out.actions = append(out.actions, p.actions...)
		out.condition = joinDistinct(out.condition, ", and ", p.condition)
		out.trailing = cmp.Or(out.trailing, p.trailing)
		out.facts = append(out.facts, p.facts...)
		out.Else = cmp.Or(out.Else, p.Else)
		out.loses = append(out.loses, p.loses...)
		out.harm = max(out.harm, p.harm)
		out.price = joinDistinct(out.price, "; ", p.price)
		for clause := range strings.SplitSeq(p.caveat, "; ") {
			out.caveat = joinDistinct(out.caveat, "; ", clause)
		}
		out.retreat = out.retreat || p.retreat
		out.implied = out.implied || p.implied
		out.untriable = out.untriable || p.untriable
	}
	return out
}

func joinDistinct(text, separator, more string) string {
	if text == "" || strings.Contains(text, more) {
		return cmp.Or(text, more)
	}
	return text + separator + more
}

// when returns a copy of p that applies only under the given condition. The facts express the condition in
// machine-readable form. If there are none, only the operator can tell whether it holds.
func (p Plan) when(condition string, facts ...model.Condition) Plan {
	if facts == nil {
		facts = []model.Condition{{Fact: model.FactOther}}
	}
	return then(Plan{condition: condition, facts: facts}, p)
}

func factsAbout(fact model.ConditionFact, ids ...int32) (list []model.Condition) {
	for _, id := range ids {
		list = append(list, model.Condition{Fact: fact, Broker: &id})
	}
	return list
}

// firstCase chains the given plans through their Else fields, so that the first plan whose
// condition holds applies.
func firstCase(cases ...Plan) Plan {
	first := cases[0]
	if len(cases) > 1 {
		first.Else = new(firstCase(cases[1:]...))
	}
	return first
}

// adding returns a copy of p with the formatted text appended to the description of its last action.
func (p Plan) adding(format string, args ...any) Plan {
	p.actions = slices.Clone(p.actions)
	last, text := &p.actions[len(p.actions)-1], fmt.Sprintf(format, args...)
	last.words += text
	last.addition += text
	return p
}

func (p Plan) noting(caveat string) Plan { return then(p, Plan{caveat: caveat}) }

func (p Plan) costing(harm model.Harm, price string) Plan {
	return then(p, Plan{harm: harm, price: price})
}

func (p Plan) asRetreat() Plan { return then(p, Plan{retreat: true}) }

func (p Plan) withoutTrial() Plan { return then(p, Plan{untriable: true}) }

// Triable reports whether the entire plan can be tested on a simulated cluster.
func (p Plan) Triable() bool {
	triable := false
	for i := range p.actions {
		a := &p.actions[i]
		if a.changes == nil && !a.isReadOnly() {
			return false
		}
		triable = triable || a.changes != nil
	}
	return triable && !p.untriable
}

// Changes returns the changes that the plan makes to a simulated cluster.
func (p Plan) Changes() (list []model.Change) {
	for i := range p.actions {
		list = append(list, p.actions[i].changes...)
	}
	return list
}

// Has reports whether the plan contains an action of any of the given kinds.
func (p Plan) Has(kinds ...model.RemedyKind) bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return slices.Contains(kinds, a.kind) })
}

func (p Plan) edits(path string) bool {
	return slices.ContainsFunc(p.actions, func(a action) bool {
		return a.kind == EditZnode && a.path == path || Plan{actions: a.series}.edits(path)
	})
}

// Brokers returns the brokers affected by the plan, considering only actions of the given kinds.
func (p Plan) Brokers(verbs ...model.ActionKind) (ids []int32) {
	for i := range p.actions {
		if slices.Contains(verbs, p.actions[i].verb) {
			ids = append(ids, p.actions[i].brokers...)
		}
	}
	return ids
}

// StartsBrokers reports whether the plan starts or restarts a broker.
func (p Plan) StartsBrokers() bool {
	return slices.ContainsFunc(p.actions, func(a action) bool { return a.startsBrokers() })
}

// Loses returns the partitions whose records the plan deliberately risks losing.
func (p Plan) Loses() []model.TopicPartition { return p.loses }

// Kind returns the combined kind of the plan's actions, ignoring those that only inspect the
// cluster. See InOrder.
func (p Plan) Kind() model.RemedyKind {
	var kinds []model.RemedyKind
	for i := range p.actions {
		if a := &p.actions[i]; !a.isReadOnly() {
			kinds = append(kinds, a.kind)
		}
	}
	return InOrder(kinds...)
}

// Words describes the plan in one sentence.
func (p Plan) Words() string {
	var steps []string
	for i := range p.actions {
		if a := &p.actions[i]; !a.preparatory {
			steps = append(steps, a.words)
		}
	}
	words := strings.Join(steps, ", then ")
	switch {
	case p.endsInCondition():
		return words + " " + p.trailing
	case p.condition != "":
		return p.condition + ", " + words
	}
	return words
}

func (p Plan) endsInCondition() bool { return p.trailing != "" && len(p.actions) == 1 }

// Remedy converts the plan into a model.Remedy whose commands address the given Target. Fields that
// depend on a simulation are left unset.
func (p Plan) Remedy(to Target) model.Remedy {
	r := model.Remedy{Key: p.Key(), Kind: p.Kind(), Do: p.Words(), If: p.condition, When: p.facts, Act: p.screenCommands(),
		Harm: p.harm, Price: p.price, Caveat: p.caveat, Retreat: p.retreat, Implied: p.implied}
	for i := range p.actions {
		r.Order = append(r.Order, p.actions[i].step(to))
	}
	if p.endsInCondition() {
		r.If, r.Order[0].Do = "", r.Do
	}
	first := slices.IndexFunc(p.actions, func(a action) bool { return !a.preparatory && !a.readsLogs })
	if first >= 0 && p.actions[first].command.program == kstateProgram {
		r.Command = r.Order[first].Command
	}
	return r
}

// screenCommands returns the dashboard commands that carry out the plan, or nil if the dashboard
// can't do all of it.
func (p Plan) screenCommands() (list []model.Command) {
	for i := range p.actions {
		a := &p.actions[i]
		if a.screen == nil && !a.isReadOnly() {
			return nil
		}
		list = append(list, a.screen...)
	}
	return list
}

func (a *action) step(to Target) model.Action {
	step := model.Action{Do: a.words, Kind: a.verb, Abandons: a.kind == AbandonRequest, Command: a.command.line(to)}
	if a.brokers != nil {
		step.Operands = &model.Operands{Brokers: a.brokers}
	}
	if a.series != nil {
		step.Operands = &model.Operands{}
		for i := range a.series {
			step.Series = append(step.Series, a.series[i].step(to).Steps()...)
		}
	}
	if a.verb != model.ActionRun {
		return step
	}
	if argv, complete := a.command.argv(to); complete {
		step.Operands = &model.Operands{Argv: argv}
	} else {
		step.Kind = model.ActionOther
	}
	return step
}
