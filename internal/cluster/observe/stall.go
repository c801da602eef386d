package observe

import (
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// suspicionTimeout is after how long the shadow gives the controller more time.
const suspicionTimeout = 3 * time.Second

// stall is what the observer has announced of a controller that is stuck.
type stall struct {
	alert string // as it is shown; empty if the controller works
	since int64
}

// checkStall reports when the backlog begins or ceases to blame the controller.
func (o *Observer) checkStall(now int64) {
	o.survey.Tick(now, o.patience, false)
	backlog := o.survey.Backlog()
	idle := backlog.Idle()
	o.following.shadow.Suspect(idle >= suspicionTimeout)
	stuck := backlog.Tasks(state.Stuck)
	if len(stuck) == 0 {
		o.endStall(now)
		return
	}
	undone := state.Undone(stuck)
	seconds := int(idle / time.Second)
	if o.stall.alert == "" {
		o.notice(model.Error, fmt.Sprintf("controller %d is not answering: for %d s it %s", o.controller.ID, seconds, undone))
		o.tellStall(now, "on", "it "+undone)
	}
	o.stall.alert = fmt.Sprintf("NOT ANSWERING for %d s: controller %d %s", seconds, o.controller.ID, undone)
	o.stall.since = now - idle.Milliseconds()
	o.dirty = true
}

// hasController: a session holds /controller.
func (o *Observer) hasController() bool {
	return o.controller.Status == model.ControllerActive || o.controller.Status == model.ControllerNotRegistered
}

// endStall reports that the controller answers again, or is gone.
func (o *Observer) endStall(now int64) {
	if o.stall.alert == "" {
		return
	}
	o.stall.alert = ""
	what := "answers again"
	if !o.hasController() {
		what = "is gone"
	}
	o.notice(model.Info, fmt.Sprintf("the controller %s after %d s", what, (now-o.stall.since)/1000))
	o.tellStall(now, "off", what)
}

func (o *Observer) tellStall(now int64, what, reason string) {
	o.tell(Event{Type: NotAnsweringEvent, At: now, What: what, Controller: &o.controller.ID, Term: &o.controller.Epoch,
		Reason: reason, Evidence: "inferred"})
}
