package observe

import (
	"fmt"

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
