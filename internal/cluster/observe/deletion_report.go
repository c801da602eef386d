package observe

import "kstate/model"

// reportDeletion emits an event for a deletion's new status. It also shows a notice, unless the
// dashboard reports the status in another way.
func (o *Observer) reportDeletion(status DeletionStatus, now int64) {
	o.changeRecorder.NoteDeletion(o.cluster, status.Topic, status.State == DeletionRequestVanished)

	// A deletion that was requested from this dashboard shows its progress in the plan. A blocked
	// one is left to the dashboard's diagnosis, which knows more than the znodes.
	shownInPlan := o.admin.ownDeletions[status.Topic]
	hasDiagnosis := o.opt.FirstDiagnosis != nil
	shownInDiagnosis := hasDiagnosis && status.BlockedBy != nil
	if !shownInPlan && !shownInDiagnosis {
		o.out.notify(deletionNotice(status))
	}

	o.out.emit(Event{
		Type:      DeletionEvent,
		At:        now,
		What:      status.Text(),
		Topic:     status.Topic,
		State:     string(status.State),
		Reason:    status.Why,
		BlockedBy: status.BlockedBy,
		Evidence:  evidence(status.Inferred),
	})
}

// deletionNotice returns the notice for status. The dashboard marks inferred state with "~".
func deletionNotice(status DeletionStatus) (model.Level, string) {
	text := status.Text()
	if status.Inferred {
		text = "~ " + text
	}
	if status.State.needsAttention() {
		return model.Warn, text
	}
	return model.Info, text
}
