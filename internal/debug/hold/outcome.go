package hold

import (
	"errors"
	"maps"

	"kstate/model"
)

// This file determines the result of a drop, which may also abandon a request. The parts of the
// operator's message are in outcome_text.go.

// An Outcome describes the result of dropping a step, including the message to show to the operator.
type Outcome struct {
	Drop      *Drop
	Err       error // why the drop's ZooKeeper writes may not have been applied; nil if they were
	Abandoned bool  // ZooKeeper has confirmed the withdrawal of every request that the drop abandons

	// The message for the operator.
	Level model.Level
	Text  string
}

var errRoleLost = errors.New("kstate has lost the controller role")

// UnfinishedDrop returns a provisional outcome for a Drop that is still scheduled or waiting for
// ZooKeeper, or nil if there is none. The given error becomes the outcome's Err.
func (h *Hold) UnfinishedDrop(why error) *Outcome {
	switch {
	case h.IsDropping():
		return h.drops.inProgress.outcome(why)
	case h.IsDropDue():
		return h.prepareDrop(*h.drops.scheduled).outcome(why)
	}
	return nil
}

// finishDrop checks whether the event that just ended has completed the Drop in progress. If so, it
// returns the outcome. Otherwise it returns nil. wasActive indicates whether kstate was the
// controller when the event started.
func (h *Hold) finishDrop(end *model.End, wasActive bool) *Outcome {
	d := h.drops.inProgress
	if d == nil {
		return nil
	}

	// A drop ends with a new epoch, a shutdown or the loss of the ZooKeeper session. Its writes can have
	// succeeded only if kstate had the controller role.
	var hadRole bool
	switch end.Event.Event.(type) {
	case *model.NewTerm:
		hadRole = h.engine.IsActive()
	case *model.ShutdownEventThread:
		hadRole = wasActive
	case *model.Expire:
		hadRole = false
	default:
		return nil
	}

	// Forget the drop and the deletions that are no longer queued.
	h.drops.inProgress = nil
	view := h.engine.View()
	maps.DeleteFunc(h.deletions, func(topic string, _ *deletion) bool { return !view.IsQueued(topic) })

	if !hadRole {
		return d.outcome(errRoleLost)
	}
	if end.Err == nil && d.command.Abandon {
		h.lastRequest = nil
	}
	return d.outcome(end.Err)
}

// outcome builds the Outcome for d. failure is nil if d's ZooKeeper writes succeeded. Otherwise it is
// the reason why they may not have been applied.
func (d *Drop) outcome(failure error) *Outcome {
	o := &Outcome{Drop: d, Err: failure, Level: model.Warn}

	// A deletion is abandoned once its znode is gone, even if restoring the ISRs then fails.
	deletionsAreWithdrawn := d.AbandonsOnlyDeletions() && len(d.leftoverMarkers) == 0
	o.Abandoned = d.IsAbandonment() && (failure == nil || deletionsAreWithdrawn)

	withdrawn := d.Input.Withdraw
	switch {
	case failure != nil && d.abandonsOnlyInMemory():
		if d.StaleISRWarning != "" {
			o.Level = model.Error
		}
		o.Text = sentences(d.describeInterruptedAbandonment(failure), d.describeLostRequest(), d.StaleISRWarning)

	case failure != nil && d.IsAbandonment():
		o.Level = model.Error
		o.Text = sentences(d.describeFailure(o), d.describeLostRequest(), d.StaleISRWarning)

	case failure != nil && d.StaleISRWarning != "":
		o.Level = model.Error
		o.Text = sentences(d.String(), d.StaleISRWarning)

	case failure != nil:
		o.Text = d.String()

	case d.IsAbandonment():
		o.Level, o.Text = d.describeAbandonment()

	case withdrawn.Deletions != nil:
		// Another process withdrew these deletions by removing their znodes.
		kept := "All records in " + nameFew(withdrawn.Deletions, "topic") + " were kept"
		o.Text = sentences(d.String(), kept, d.held.describeLeftovers(), describeISRRemoval(withdrawn.Gone))

	default:
		o.Text = sentences(d.String(), describeISRRemoval(withdrawn.Gone))
	}
	return o
}
