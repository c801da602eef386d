package rules

import (
	"strings"

	"kstate/internal/util/shell"
	"kstate/model/command"
	"kstate/model/finding"
)

// This file converts a Plan into the finding.Remedy that kstate prints and the dashboard offers. Each
// action of the plan becomes one step of the remedy, a finding.Action.

// Remedy converts the plan into a finding.Remedy whose commands have the connection options in
// target. Fields that depend on a simulation are left unset.
func (p Plan) Remedy(target Target) finding.Remedy {
	sentence := p.Sentence()
	var steps []finding.Action
	for i := range p.actions {
		description := p.actions[i].description
		if p.endsInCondition() {
			description = sentence // the only step includes the condition
		}
		steps = append(steps, p.actions[i].toStep(description, target))
	}

	var mainCommand shell.Args
	if i, found := p.mainKstateAction(); found {
		mainCommand = steps[i].Command
	}

	return finding.Remedy{
		Key:  p.Key(),
		Kind: p.Kind(),

		Do:   sentence,
		If:   p.leadingCondition(),
		When: p.conditionFacts,

		Order:             steps,
		Command:           mainCommand,
		DashboardCommands: p.dashboardCommands(),

		Harm:        p.harm,
		SideEffects: p.sideEffects,
		Caveat:      p.caveats,
		Retreat:     p.ranksLower,
		Implied:     p.coveredByPrevious,
	}
}

// mainKstateAction returns the index of the first action that does more than prepare for another or
// read log files, provided that it runs a kstate command.
func (p Plan) mainKstateAction() (index int, found bool) {
	for i := range p.actions {
		if a := &p.actions[i]; !a.preparatory && !a.readsLogs {
			return i, a.command.program == kstateProgram
		}
	}
	return 0, false
}

// Sentence describes the plan in one sentence, leaving out its preparatory actions:
//
//	if the disk has failed, stop broker 2, then replace its disk, then start broker 2
func (p Plan) Sentence() string {
	var descriptions []string
	for i := range p.actions {
		if a := &p.actions[i]; !a.preparatory {
			descriptions = append(descriptions, a.description)
		}
	}
	instructions := strings.Join(descriptions, ", then ")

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

// leadingCondition returns the condition with which the plan's sentence begins, or "" if there is none.
func (p Plan) leadingCondition() string {
	if p.endsInCondition() {
		return ""
	}
	return p.condition
}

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

// toStep converts the action into a step with the given description. Its command has the connection options in target.
func (a *action) toStep(description string, target Target) finding.Action {
	verb, operands := a.verbAndOperands(target)
	return finding.Action{
		Do:       description,
		Kind:     verb,
		Operands: operands,
		Command:  a.command.shellArgs(target),
		Abandons: a.kind == AbandonRequest,
	}
}

// verbAndOperands returns what a program must know to carry out the action.
func (a *action) verbAndOperands(target Target) (finding.ActionKind, *finding.Operands) {
	if a.verb != finding.ActionRun {
		return a.verb, a.seriesOrBrokers(target)
	}
	if argv, isComplete := a.command.argv(target); isComplete {
		return finding.ActionRun, &finding.Operands{Argv: argv}
	}

	// The operator has to fill in a value, so it is a manual step.
	return finding.ActionOther, a.seriesOrBrokers(target)
}

// seriesOrBrokers returns the series of steps that the action summarizes, or else the brokers that it acts
// on. It returns nil if there are neither.
func (a *action) seriesOrBrokers(target Target) *finding.Operands {
	switch {
	case a.substeps != nil:
		var series []finding.Action
		for i := range a.substeps {
			part := &a.substeps[i]
			flattened := part.toStep(part.description, target).Steps() // a part may be a series itself
			series = append(series, flattened...)
		}
		return &finding.Operands{Series: series}
	case a.brokers != nil:
		return &finding.Operands{Brokers: a.brokers}
	}
	return nil
}
