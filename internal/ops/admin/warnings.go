package admin

import (
	"cmp"
	"fmt"
	"slices"
)

// A severity ranks a plan's warnings, because the screen may have room for only the first few.
type severity int8

// The severities, worst first. The zero value is hindrance, so that is the severity of a warning
// that was added to Plan.Warnings directly.
const (
	lossOfRecords severity = -2
	lossOfService severity = -1 // there will be fewer replicas, or clients will notice
	hindrance     severity = 0  // the change may fail, wait or stay incomplete
	sideEffect    severity = 1  // extra load, or something that may not apply at all
)

// warnOf adds a warning with the given severity.
func (p *Plan) warnOf(s severity, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	p.Warnings = append(p.Warnings, text)
	if p.severities == nil {
		p.severities = map[string]severity{}
	}
	p.severities[text] = s
}

// warn adds a warning of a hindrance.
func (p *Plan) warn(format string, args ...any) { p.warnOf(hindrance, format, args...) }

// rankWarnings sorts the warnings by severity, worst first.
func (p *Plan) rankWarnings() {
	slices.SortStableFunc(p.Warnings, func(a, b string) int { return cmp.Compare(p.severities[a], p.severities[b]) })
}

func (d *draft) warn(format string, args ...any) { d.plan.warn(format, args...) }

func (d *draft) warnOf(s severity, format string, args ...any) { d.plan.warnOf(s, format, args...) }

// warnOfUnknown adds a warning that only says that a setting is unknown, and marks it as such.
func (d *draft) warnOfUnknown(s severity, setting, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	d.warnOf(s, "%s", text)
	if d.plan.UnknownSettings == nil {
		d.plan.UnknownSettings = map[string]string{}
	}
	d.plan.UnknownSettings[text] = setting
}
