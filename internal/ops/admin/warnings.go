package admin

import (
	"cmp"
	"fmt"
	"slices"
)

// A severity ranks a plan's warnings by severity, because the screen may have room for only the first few.
type severity int8

// The harms, worst first. A warning without a rank is a hindrance.
const (
	lossOfRecords severity = iota - 2
	lossOfService          // fewer replicas, or clients that notice
	hindrance              // the change may fail, wait or stay incomplete
	sideEffect             // load, or something that may not apply at all
)

func (d *draft) warn(format string, args ...any) { d.plan.warn(format, args...) }

func (p *Plan) warn(format string, args ...any) { p.warnOf(hindrance, format, args...) }

func (d *draft) warnOf(h severity, format string, args ...any) { d.plan.warnOf(h, format, args...) }

func (p *Plan) warnOf(h severity, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	p.Warnings = append(p.Warnings, text)
	if p.severities == nil {
		p.severities = map[string]severity{}
	}
	p.severities[text] = h
}

// warnOfUnknown is for a warning that only says that a setting is not known.
func (d *draft) warnOfUnknown(h severity, setting, format string, args ...any) {
	d.warnOf(h, format, args...)
	if d.plan.UnknownSettings == nil {
		d.plan.UnknownSettings = map[string]string{}
	}
	d.plan.UnknownSettings[fmt.Sprintf(format, args...)] = setting
}

// rankWarnings puts the worst first.
func (p *Plan) rankWarnings() {
	slices.SortStableFunc(p.Warnings, func(a, b string) int { return cmp.Compare(p.severities[a], p.severities[b]) })
}
