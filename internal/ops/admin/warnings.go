package admin

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model/command"
)

// A severity says how serious a plan's warning is. It is stored in Warning.Rank, by which the warnings
// are sorted, because the operator may read only the first.
type severity int8

// The severities, worst first. They start below zero so that a Warning without a Rank counts as riskOfFailure.
const (
	lossOfRecords severity = -2 // records will or may be lost
	lossOfService severity = -1 // there will be fewer replicas, or clients will notice
	riskOfFailure severity = 0  // the change may fail, wait or stay incomplete
	sideEffect    severity = 1  // extra load, or something that may not apply at all
)

// warn adds a warning with the default severity, riskOfFailure.
func (p *Plan) warn(format string, args ...any) { p.warnOf(riskOfFailure, format, args...) }

// warnOf adds a warning with the given severity.
func (p *Plan) warnOf(s severity, format string, args ...any) {
	p.warnOfKind(s, command.OtherWarning, fmt.Sprintf(format, args...))
}

// warnOfKind adds a warning with a kind, by which the dashboard can recognize it.
func (p *Plan) warnOfKind(s severity, kind command.WarningKind, text string) {
	p.Warnings = append(p.Warnings, command.Warning{Kind: kind, Text: text, Rank: int(s)})
}

// sortWarnings sorts the warnings by severity, worst first.
func (p *Plan) sortWarnings() {
	slices.SortStableFunc(p.Warnings, func(a, b command.Warning) int { return cmp.Compare(a.Rank, b.Rank) })
}

// A draft is a plan under construction. The methods below add warnings to that plan.

func (d *draft) warn(format string, args ...any) { d.plan.warn(format, args...) }

func (d *draft) warnOf(s severity, format string, args ...any) { d.plan.warnOf(s, format, args...) }

// warnOnce adds a warning unless the plan already has it.
func (d *draft) warnOnce(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(d.plan.WarningTexts(), text) {
		d.warn("%s", text)
	}
}

// warnOfUnknownSetting adds a warning that applies only because kstate doesn't know the value of a broker setting.
func (d *draft) warnOfUnknownSetting(s severity, setting, format string, args ...any) {
	d.plan.Warnings = append(d.plan.Warnings, command.Warning{
		Kind:    command.UnknownSettingWarning,
		Text:    fmt.Sprintf(format, args...),
		Setting: setting,
		Rank:    int(s),
	})
}
