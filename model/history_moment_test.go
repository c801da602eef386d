package model_test

import (
	"testing"

	"kstate/model"
)

func TestAMomentThatCannotBeRebuiltSaysSo(t *testing.T) {
	c, h := model.NewCluster(), model.NewHistory(0)
	for n := range int32(100) {
		r := model.Record{Digest: c.Digest(), Step: &model.MovePartition{TopicPartition: model.TP("t", n), To: model.NewPartition}}
		if h.NeedsMoment(&r) {
			r.Before = &model.Moment{View: c.Freeze()}
		}
		h.Append(r)
		if c.Apply(r.Step); n == 70 { // no step says that
			c.PutLeadership(model.TP("t", 0), &model.LeaderIsrAndControllerEpoch{})
		}
	}
	for n, want := range map[int]bool{70: false, 71: true} {
		if _, differs := h.Snapshot().Moment(n); (differs != "") != want {
			t.Errorf("record %d: %q", n, differs)
		}
	}
}
