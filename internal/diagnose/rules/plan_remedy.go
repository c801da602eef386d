package rules

import (
	"slices"
	"strings"

	"kstate/internal/util/shell"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file converts a Plan into the finding.Remedy that kstate prints and the dashboard offers.

// Remedy converts the plan into a finding.Remedy whose commands have the connection options in
// target. Fields that depend on a simulation are left unset.
func (p Plan) Remedy(target Target) finding.Remedy {
	sentence := p.Sentence()
	var steps []finding.Action
	for i := range p.actions {
		steps = append(steps, p.actions[i].step(target))
	}

	// A condition that goes last is shown as part of the plan's only step.
	leadingCondition := p.condition
	if p.endsInCondition() {
		leadingCondition = ""
		steps[0].Do = sentence
	}

	return finding.Remedy{
		Key:  p.Key(),
		Kind: p.Kind(),

		Do:   sentence,
		If:   leadingCondition,
		When: p.conditionFacts, // the condition in machine-readable form

		Order:             steps,
		Command:           p.mainCommand(steps),
		DashboardCommands: p.dashboardCommands(),

		Harm:        p.harm,
		SideEffects: p.sideEffects,
		Caveat:      p.caveats,
		Retreat:     p.ranksLower,        // ranks it after other remedies that do the same harm
		Implied:     p.coveredByPrevious, // omits it from text output
	}
}

// mainCommand returns the command of the first action that does more than prepare for another or
// read log files. It returns nil unless that is a kstate command. steps[i] must be made from p.actions[i].
func (p Plan) mainCommand(steps []finding.Action) shell.Args {
	i := slices.IndexFunc(p.actions, func(a action) bool { return !a.preparatory && !a.readsLogs })
	if i < 0 || p.actions[i].command.program != kstateProgram {
		return nil
	}
	return steps[i].Command
}

// Sentence describes the plan in one sentence, leaving out its preparatory actions:
//
//	if the disk has failed, stop broker 2, then replace its disk, then start broker 2
func (p Plan) Sentence() string {
	var steps []string
	for i := range p.actions {
		if a := &p.actions[i]; !a.preparatory {
			steps = append(steps, a.description)
		}
	}
	instructions := strings.Join(steps, ", then ")

	switch {
	case p.endsInCondition():
		return instructions + " " + p.trailingCondition
	case p.condition != "":
		return p.condition + ", " + instructions
	}
	return instructions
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

// step converts the action into a finding.Action whose command has the connection options in target.
func (a *action) step(target Target) finding.Action {
	verb := a.verb
	operands := a.operands(target)
	if a.verb == finding.ActionRun {
		if argv, complete := a.command.argv(target); complete {
			operands = &finding.Operands{Argv: argv}
		} else {
			verb = finding.ActionOther // the operator has to fill in a value, so it is a manual step
		}
	}

	return finding.Action{
		Do:       a.description,
		Kind:     verb,
		Command:  a.command.shellArgs(target),
		Abandons: a.kind == AbandonRequest,
		Operands: operands,
	}
}

// operands returns the series of steps that the action summarizes, or else the brokers that it acts
// on. It returns nil if there are neither.
func (a *action) operands(target Target) *finding.Operands {
	switch {
	case a.substeps != nil:
		var steps []finding.Action
		for i := range a.substeps {
			step := a.substeps[i].step(target)
			steps = append(steps, step.Steps()...) // Steps flattens a nested series
		}
		return &finding.Operands{Series: steps}
	case a.brokers != nil:
		return &finding.Operands{Brokers: a.brokers}
	}
	return nil
}
