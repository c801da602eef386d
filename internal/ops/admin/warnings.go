package admin

import (
	"cmp"
	"fmt"
	"slices"

	"kstate/model/command"
)

// A severity is the rank of a plan's warning.
type severity int8

// The severities, worst first. The zero value is hindrance, so that is the severity of a warning
// that was added to Plan.Warnings directly.
const (
	lossOfRecords severity = -2
	lossOfService severity = -1 // there will be fewer replicas, or clients will notice
	hindrance     severity = 0  // the change may fail, wait or stay incomplete
	sideEffect    severity = 1  // extra load, or something that may not apply at all
)

// warnOfKind adds a warning that the dashboard needs to recognize.
func (p *Plan) warnOfKind(s severity, kind command.WarningKind, text string) {
	p.Warnings = append(p.Warnings, command.Warning{Kind: kind, Text: text, Rank: int(s)})
}

// warnOf adds a warning with the given severity.
func (p *Plan) warnOf(s severity, format string, args ...any) {
	p.warnOfKind(s, command.OtherWarning, fmt.Sprintf(format, args...))
}

// warn adds a warning of a hindrance.
func (p *Plan) warn(format string, args ...any) { p.warnOf(hindrance, format, args...) }

// rankWarnings sorts the warnings by severity, worst first.
func (p *Plan) rankWarnings() {
	slices.SortStableFunc(p.Warnings, func(a, b command.Warning) int { return cmp.Compare(a.Rank, b.Rank) })
}

func (d *draft) warn(format string, args ...any) { d.plan.warn(format, args...) }

func (d *draft) warnOf(s severity, format string, args ...any) { d.plan.warnOf(s, format, args...) }

// warnOfUnknown adds a warning that only says that a setting is unknown, and marks it as such.
func (d *draft) warnOfUnknown(s severity, setting, format string, args ...any) {
	d.plan.Warnings = append(d.plan.Warnings, command.Warning{
		Kind:    command.UnknownSettingWarning,
		Text:    fmt.Sprintf(format, args...),
		Setting: setting,
		Rank:    int(s),
	})
}
