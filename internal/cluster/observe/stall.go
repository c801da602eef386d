package observe

import (
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A stall describes a controller that has stopped doing work.
type stall struct {
	alert string // the dashboard's banner
	since int64
}

// checkStall notifies the operator when a controller stall begins or ends. The controller is
// stalled if any task in its backlog of pending work has the status Stuck. That status means that
// nothing but the controller can explain the delay.
func (w *controllerWatch) checkStall(out *reporter, backlog *state.Backlog, now int64) {
	stuck := backlog.Tasks(state.Stuck)
	if len(stuck) == 0 {
		w.endStall(out, now)
		return
	}

	id := w.reported.ID
	undone := state.Undone(stuck) // a phrase that says what the controller has failed to do
	idle := backlog.Idle()
	seconds := int(idle / time.Second)

	// Announce the stall once, but keep its banner up to date.
	if w.stall == nil {
		out.notify(model.Error, fmt.Sprintf("controller %d is not answering: for %d s it %s", id, seconds, undone))
		w.emitStall(out, now, "on", "it "+undone)
	}
	w.stall = &stall{
		alert: fmt.Sprintf("NOT ANSWERING for %d s: controller %d %s", seconds, id, undone),
		since: now - idle.Milliseconds(),
	}
	out.markDirty()
}

// endStall clears the current stall, if any, and notifies the operator that the controller has
// recovered or is gone.
func (w *controllerWatch) endStall(out *reporter, now int64) {
	if w.stall == nil {
		return
	}

	outcome := "is gone"
	holdsRole := w.reported.Status == model.ControllerActive || w.reported.Status == model.ControllerNotRegistered
	if holdsRole {
		outcome = "is responding again"
	}

	seconds := (now - w.stall.since) / 1000
	out.notify(model.Info, fmt.Sprintf("the controller %s after %d s", outcome, seconds))
	w.emitStall(out, now, "off", outcome)
	w.stall = nil
}

func (w *controllerWatch) emitStall(out *reporter, now int64, onOrOff, reason string) {
	controller := w.reported // a copy, because the event keeps pointers into it
	out.emit(Event{
		Type:       NotAnsweringEvent,
		At:         now,
		What:       onOrOff,
		Controller: &controller.ID,
		Term:       &controller.Epoch,
		Reason:     reason,
		Evidence:   evidenceInferred,
	})
}
