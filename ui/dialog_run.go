package ui

import (
	"kstate/model"
	"kstate/ui/internal/facts"
)

func newReset(d *dashboard) dialog {
	means := "The lab restarts from its initial state."
	if d.frame.Original != nil {
		means = "The copy is made again, of the same moment."
	}
	return &question{name: "Reset the lab", yes: "reset",
		lines: []string{means, "You lose everything in it, and the log."},
		do:    outcome{close: 1, command: model.ResetLab{}}}
}

var moveControllerKey = binding{Binding: bind("move controller", "M"), footer: stepping, disabled: cannotMoveController,
	does: "take over or move the controller: in control mode kstate becomes it, in admin mode another broker",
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

var forkKey = binding{Binding: bind("lab copy", "L"), does: "try it on a copy / go back: the moment on the screen is copied into a lab, where you can break it and step it; the same key throws the copy away", footer: stepping,
	label: func(d *dashboard) string {
		return map[bool]string{false: "lab copy", true: "leave the copy"}[d.frame.Original != nil]
	},
	idle: func(d *dashboard) bool { f := d.frame; return !f.Mode.Beside() && f.Past == nil && f.Original == nil },
	disabled: func(d *dashboard) string {
		switch f := d.frame; {
		case f.Progress != nil:
			return "kstate is still reading the cluster"
		case facts.IsStale(f):
			return "the connection is lost, so a copy would be out of date"
		case f.Original == nil && f.Past != nil && f.Past.NoZnodes && f.Mode.Beside(): // our own controller is about to read them
			return "there are no znodes to copy at this moment"
		}
		return ""
	},
	run: func(d *dashboard) { d.sendCommand(model.Rehearse{On: d.frame.Original == nil}) }}

// copying tells that a copy is being made.
func (d *dashboard) copying() bool { return d.frame.Copying != "" }
