package rules

import (
	"slices"
	"strings"

	"kstate/model/command"
	"kstate/model/finding"
)

// This file converts a Plan into the finding.Remedy that kstate prints and the dashboard offers.

// Remedy converts the plan into a finding.Remedy whose commands address the given Target. Fields that
// depend on a simulation are left unset.
func (p Plan) Remedy(to Target) finding.Remedy {
	r := finding.Remedy{
		Key:               p.Key(),
		Kind:              p.Kind(),
		Do:                p.Words(),
		If:                p.condition,
		When:              p.facts,
		DashboardCommands: p.dashboardCommands(),
		Harm:              p.harm,
		SideEffects:       p.sideEffects,
		Caveat:            p.caveats,
		Retreat:           p.retreat,
		Implied:           p.implied,
	}
	for i := range p.actions {
		r.Order = append(r.Order, p.actions[i].step(to))
	}

	// A trailing condition becomes part of the only step's description.
	if p.endsInCondition() {
		r.If = ""
		r.Order[0].Do = r.Do
	}

	firstMain := slices.IndexFunc(p.actions, func(a action) bool { return !a.preparatory && !a.readsLogs })
	if firstMain >= 0 && p.actions[firstMain].command.program == kstateProgram {
		r.Command = r.Order[firstMain].Command
	}
	return r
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
		return words + " " + p.trailingCondition
	case p.condition != "":
		return p.condition + ", " + words
	}
	return words
}

// endsInCondition reports whether the plan's sentence puts the condition last, as in "start broker
// 2 if it still has its data".
func (p Plan) endsInCondition() bool { return p.trailingCondition != "" && len(p.actions) == 1 }

// dashboardCommands returns the dashboard commands that carry out the plan, or nil if the dashboard
// can't do all of it.
func (p Plan) dashboardCommands() (list []command.Command) {
	for i := range p.actions {
		a := &p.actions[i]
		if a.dashboardCommands == nil && !a.isReadOnly() {
			return nil
		}
		list = append(list, a.dashboardCommands...)
	}
	return list
}

// step converts the action into a finding.Action whose command addresses the given Target.
func (a *action) step(to Target) finding.Action {
	step := finding.Action{
		Do:       a.words,
		Kind:     a.verb,
		Abandons: a.kind == AbandonRequest,
		Command:  a.command.line(to),
	}
	if a.brokers != nil {
		step.Operands = &finding.Operands{Brokers: a.brokers}
	}
	if a.series != nil {
		step.Operands = &finding.Operands{}
		for i := range a.series {
			step.Series = append(step.Series, a.series[i].step(to).Steps()...)
		}
	}
	if a.verb != finding.ActionRun {
		return step
	}

	// A command that the operator has to complete counts as a manual step.
	if argv, complete := a.command.argv(to); complete {
		step.Operands = &finding.Operands{Argv: argv}
	} else {
		step.Kind = finding.ActionOther
	}
	return step
}
