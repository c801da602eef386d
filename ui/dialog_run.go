package ui

import (
	"kstate/model"
	"kstate/ui/internal/facts"
)

func newReset(d *dashboard) dialog {
	means := "The lab will restart from its initial state."
	if d.frame.Original != nil {
		means = "The copy will be reset to the moment it was taken."
	}
	return &question{name: "Reset the lab", yes: "reset",
		lines: []string{means, "All changes and the log will be lost."},
		do:    outcome{close: 1, command: model.ResetLab{}}}
}

var moveControllerKey = binding{Binding: bind("move controller", "M"), footer: stepping, disabled: cannotMoveController,
	does: "take over as controller (control mode) or move the controller to another broker (admin mode)",
	idle: func(d *dashboard) bool { return !d.frame.OnStandby() },
	label: func(d *dashboard) string {
		if d.frame.OnStandby() {
			return "take over"
		}
		return "move controller"
	},
	run: func(d *dashboard) {
		if d.frame.OnStandby() {
			d.applyOutcome(outcome{command: model.TakeOver{}})
		} else {
			d.applyOutcome(outcome{command: model.MoveController{}})
		}
	}}

var forkKey = binding{Binding: bind("lab copy", "L"), does: "try it on a copy of the cluster that you can break and step through; press again to discard the copy", footer: stepping,
	label: func(d *dashboard) string {
		return map[bool]string{false: "lab copy", true: "leave the copy"}[d.frame.Original != nil]
	},
	idle: func(d *dashboard) bool { f := d.frame; return !f.Mode.Beside() && f.Past == nil && f.Original == nil },
	disabled: func(d *dashboard) string {
		switch f := d.frame; {
		case f.Progress != nil:
			return "kstate is still reading the cluster"
		case facts.IsStale(f):
			return "the connection is down, so a copy would be out of date"
		case f.Original == nil && f.Past != nil && f.Past.NoZnodes && f.Mode.Beside(): // our own controller is about to read them
			return "there are no znodes to copy at this moment"
		}
		return ""
	},
	run: func(d *dashboard) { d.sendCommand(model.Rehearse{On: d.frame.Original == nil}) }}

// copying tells that a copy is being made.
func (d *dashboard) copying() bool { return d.frame.Copying != "" }
