package observe

import (
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// A controllerWatch reports changes of controller. It also detects crash loops and stalls, which
// /controller alone doesn't reveal. In a crash loop, each new controller resigns immediately. In a
// stall, the controller keeps its role but does no work. The zero value is ready to use. Times are
// in Unix milliseconds.
type controllerWatch struct {
	reported  model.ControllerStatus // as of the last call of reportChange
	crashLoop crashLoopDetector
	stall     *stall // nil unless the controller is stalled
}

// A stall describes a controller that has stopped doing work.
type stall struct {
	alert string // the dashboard's banner
	since int64
}

// status returns the controller's status. During a crash loop, the status is ControllerUnstable and
// names no broker.
func (w *controllerWatch) status(cluster *state.Cluster) model.ControllerStatus {
	c := cluster.Controller()
	if w.crashLoop.unstable {
		c.Status = model.ControllerUnstable
		c.ID = model.NoLeader
	}
	return c
}

// alert returns the dashboard's banner about the controller, or "" if there is none.
func (w *controllerWatch) alert(cluster *state.Cluster) string {
	switch {
	case w.crashLoop.unstable:
		elections := w.crashLoop.recentElections(cluster.Controller().Epoch)
		return fmt.Sprintf("NO WORKING CONTROLLER: %d elected within %d s", elections, electionWindowMillis/1000)
	case w.stall != nil:
		return w.stall.alert
	}
	return ""
}

// reportChange emits an event if the controller has changed or disappeared. A crash loop is
// reported once rather than for every epoch.
func (w *controllerWatch) reportChange(out *reporter, cluster *state.Cluster, now int64) {
	previous := w.reported
	current := w.status(cluster)
	w.reported = current

	stillLooping := current.Status == model.ControllerUnstable && previous.Status == model.ControllerUnstable
	if current == previous || stillLooping {
		return
	}

	out.emit(Event{
		Type:       ControllerEvent,
		At:         now,
		What:       string(current.Status),
		Status:     string(current.Status),
		Controller: &current.ID,
		Term:       &current.Epoch,
	})
	if current.Status == model.ControllerAbsent && previous.Status != model.ControllerAbsent {
		out.notify(model.Warn, "there is no controller")
	}
}

// checkCrashLoop notifies the operator when a controller crash loop begins or ends.
func (w *controllerWatch) checkCrashLoop(out *reporter, cluster *state.Cluster, now int64) {
	wasUnstable := w.crashLoop.unstable
	epoch := cluster.Controller().Epoch
	w.crashLoop.update(epoch, now)
	if w.crashLoop.unstable == wasUnstable {
		return
	}

	if w.crashLoop.unstable {
		out.notify(model.Error, fmt.Sprintf(
			"no working controller: %d were elected in a row; run kstate failover to see why",
			w.crashLoop.recentElections(epoch)))
	} else {
		out.notify(model.Info, "the controller elections have stopped")
	}
	w.reportChange(out, cluster, now)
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
