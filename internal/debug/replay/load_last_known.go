package replay

import (
	"kstate/model"
	"kstate/model/history"
)

// A lastKnownTracker finds the last record of a history at which the cluster's state is known. A
// controller forgets the cluster when it resigns, so the final records may show an empty one.
type lastKnownTracker struct {
	resigned bool // the recorded process wasn't the controller at the end of its latest event

	found bool // the cluster was known at some record
	index int  // the index of the latest such record
}

// observe takes the history's next record and its index. If r ends an event, it must have a snapshot
// in r.Before. That snapshot follows all the other steps of the event, so it shows their outcome.
func (t *lastKnownTracker) observe(r *history.Record, index int) {
	_, endsEvent := r.Step.(*model.End)
	if endsEvent {
		isController := r.Before.Controller.Self && r.Before.View.Epoch > 0
		t.resigned = !isController
	}

	// A remark between events counts too, because by then a broker may have been silent for a long time.
	_, isRemark := r.Input.(*model.Remarked)
	isRemarkBetweenEvents := isRemark && r.EventSeq == 0
	if !t.resigned && (endsEvent || isRemarkBetweenEvents) {
		t.found = true
		t.index = index
	}
}

// indexWithin returns the index of the last record at which the cluster is known, given the indexes of
// the history's first and last records. That is last, unless the controller resigned in that range.
func (t *lastKnownTracker) indexWithin(first, last int) int {
	if t.resigned && t.found && t.index >= first {
		return t.index
	}
	return last
}
