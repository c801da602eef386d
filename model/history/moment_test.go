package history_test

import (
	"testing"

	"kstate/model"
	"kstate/model/history"
)

// A history rebuilds a past state by applying the recorded steps to an earlier snapshot. If the
// cluster changed in a way that no step describes, Moment must warn that its result is inexact.
func TestMomentWarnsAboutUnrecordedChange(t *testing.T) {
	const lastExact = 70
	cluster := model.NewCluster()
	h := history.New(0)
	for n := range int32(100) {
		step := &model.MovePartition{TopicPartition: model.TP("t", n), To: model.NewPartition}
		record := history.Record{Digest: cluster.Digest(), Step: step}
		if h.NeedsMoment(&record) {
			record.Before = &history.Moment{View: cluster.Freeze()}
		}
		h.Append(record)
		cluster.Apply(step)

		if n == lastExact { // make a change without recording it
			cluster.PutLeadership(model.TP("t", 0), &model.LeaderIsrAndControllerEpoch{})
		}
	}

	if _, warning := h.Snapshot().Moment(lastExact); warning != "" {
		t.Errorf("before the unrecorded change: got warning %q, want none", warning)
	}
	if _, warning := h.Snapshot().Moment(lastExact + 1); warning == "" {
		t.Error("after the unrecorded change: got no warning, want one")
	}
}
