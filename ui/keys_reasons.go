package ui

import (
	"fmt"

	"kstate/model"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
)

// The reasons for which keys do nothing.

func cannotHold(d *dashboard) string {
	if d.frame.OnStandby() && d.frame.Past == nil {
		return standbyText(d.frame)
	}
	if d.frame.Mode.Beside() && d.frame.Past == nil {
		return fmt.Sprintf("only lab and control mode can pause the controller; this is %s mode", d.frame.Mode)
	}
	return ""
}

func isRunning(d *dashboard) string {
	if why := cannotHold(d); why != "" {
		return why
	}
	if d.frame.Run == model.Running {
		return "the controller is already running"
	}
	return ""
}

func cannotStep(d *dashboard) string {
	if why := cannotHold(d); why != "" {
		return why
	}
	if d.frame.Run == model.Running && d.frame.Past == nil && d.frame.Pace == 0 {
		return "the controller is running; press space to pause it"
	}
	return ""
}

func cannotWrite(d *dashboard) string {
	if d.frame.Past == nil && d.frame.ReadOnly {
		return fmt.Sprintf("%s mode is read-only", d.frame.Mode)
	}
	return cannotKnow(d)
}

// cannotChange is cannotWrite for the keys that would open a question.
func cannotChange(d *dashboard) string {
	why := cannotWrite(d)
	if d.frame.ReadOnly && d.frame.Past == nil && !facts.IsStale(d.frame) {
		return why + "; press L to try it or step through it on a copy"
	}
	return why
}

func cannotKnow(d *dashboard) string {
	if d.frame.OnStandby() {
		return standbyText(d.frame) + ", or run kstate admin"
	}
	if d.frame.Past == nil && facts.IsStale(d.frame) {
		return staleReason
	}
	return inPast(d)
}

const staleReason = "ZooKeeper is unreachable; the screen may be stale"

func cannotMoveController(d *dashboard) string {
	switch f := d.frame; {
	case f.Past != nil:
		return inPast(d)
	case !f.Mode.Plans():
		return fmt.Sprintf("works only in admin and control mode; this is %s mode", f.Mode)
	case f.Controller.Self && f.Mode == model.ControlMode:
		return "kstate is the controller; a broker will take over when you quit"
	}
	return ""
}

func labOnly(d *dashboard) string {
	if d.frame.Past == nil && d.frame.Mode != model.LabMode {
		return fmt.Sprintf("works only in the lab; this is %s mode", d.frame.Mode)
	}
	return cannotWrite(d)
}

// noFaults also has the reason why control mode refuses faults, unless it was
// started with them.
func noFaults(d *dashboard) string {
	switch {
	case inPast(d) != "":
		return inPast(d)
	case d.frame.Mode != model.LabMode && d.frame.Mode != model.ControlMode:
		return "faults can be injected only in lab and control mode"
	}
	return d.frame.NoFaults
}

func cannotAsk(d *dashboard) string {
	if d.frame.Asking == nil {
		return "brokers can only be queried on a live cluster, not in the history"
	}
	return ""
}

func noScenario(d *dashboard) string {
	if d.frame.Scenario == nil {
		return "no scenario is running; start one with kstate lab NAME"
	}
	return ""
}

func nothingChosen(d *dashboard) string {
	if d.chosen().Kind == model.NoSubject {
		return "no topic, partition, replica or broker is selected"
	}
	return ""
}

func noFilter(d *dashboard) string {
	if _, ok := d.view.(searchable); !ok || d.view == &d.home && panes.ShowsSummary(d.frame) {
		return "this view is not a list"
	}
	return ""
}

func noColumns(d *dashboard) string {
	if v, ok := d.view.(searchable); !ok || v.titles() == nil {
		return "this view can't be sorted"
	}
	return ""
}

// noRow is for the keys of a list that need a row.
func noRow(d *dashboard) string {
	if d.chosen().Kind == model.NoSubject {
		return "no row is selected"
	}
	return ""
}

func cannotSuspend(d *dashboard) string {
	if d.inControlMode() {
		return "the cluster would be left without a working controller; quit instead"
	}
	if !d.terminal.canSuspend() {
		return "there is no shell to resume kstate from; quit instead"
	}
	return ""
}

func inPast(d *dashboard) string {
	switch {
	case d.frame.Past == nil:
		return ""
	case d.frame.Mode.Replays():
		return "this is a replay; press L to continue from here on a copy"
	}
	return "you are viewing the history; press . to return, or L to continue from here on a copy"
}
