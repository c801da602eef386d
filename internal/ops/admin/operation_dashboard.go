package admin

import (
	"errors"
	"fmt"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/command"
)

// These methods serve observe.Operation. The dashboard shows the result of Operation.Plan, calls Write once
// the operator has confirmed, and then calls Poll with each new state of the cluster until the change
// is done.

// Write rechecks a confirmed plan and then executes it. It returns a message for the operator, such
// as "written" or "3 of 3 accepted".
func (op *Operation) Write() (string, error) {
	if err := op.recheck(); err != nil {
		return "", err
	}
	if op.plan.batches != nil {
		return op.startBatches()
	}

	text, err := op.send(op.admin.Ctx)
	if err != nil {
		return "", err
	}
	if rejection := op.controllerRejection(); rejection != nil {
		return "", errors.New(rejection.Text)
	}

	// A cancellation takes effect at once, so there is no need to wait before removing the throttle.
	if op.plan.reassignment.onlyCancels && op.plan.throttle.promisesRemoval {
		if removal := op.removeThrottle(); removal.Err != nil {
			text = fmt.Sprintf("%s, but the throttle could not be removed: %v", text, removal.Err)
		}
	}

	// Until Poll sees the change end, it is in the set of those that the operator can withdraw.
	if op.follower != nil {
		op.admin.dashboard.unfinished.Store(op, nil)
	}
	return text, nil
}

// Poll reports the change's progress according to the znodes in s. The status is a word such as
// "running" or "done". Once the change has ended, Poll records that in the audit log.
func (op *Operation) Poll(s *state.Cluster, now time.Time) (status string, line command.PlanLine, done bool) {
	if op.background != nil { // Write has started batches, which track their own progress
		return op.background.poll(now)
	}
	if op.follower == nil { // there is nothing to wait for
		text := "the controller has responded"
		if op.wroteThrottle {
			text = "the brokers have been notified"
		}
		return "done", command.PlanLine{At: now.UnixMilli(), Text: text}, true
	}

	current := op.pollForDashboard(s, now)
	line = command.PlanLine{At: now.UnixMilli(), Level: model.Info, Text: current.summary()}
	if !current.hasResult() {
		return current.State, line, false
	}

	if current.Result == PartlyDone || current.Result == Refused {
		line.Level = model.Warn
	}
	op.admin.dashboard.unfinished.Delete(op)
	if err := op.admin.recordEnd(&op.plan.Plan, line.Text); err != nil {
		line.Level = model.Error
		line.Text += "; " + err.Error()
	}
	return current.State, line, true
}

// pollForDashboard returns the progress that the znodes show, unless the operator is withdrawing the request.
func (op *Operation) pollForDashboard(s *state.Cluster, now time.Time) Progress {
	if isDeletion := op.plan.Erases; isDeletion {
		return op.pollDeletion(s, now)
	}
	if withdrawal := op.withdrawalAttempt.Load().progress(); withdrawal != nil {
		return *withdrawal
	}
	return op.follower.Poll(s, now)
}
