package ui

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/panes"
)

func TestHealthChart(t *testing.T) {
	s, now := newScreen(nil, 120, 36), int64(testNow)
	pass := func(intervals, offline int, connected bool) {
		for range intervals {
			f := labFrame()
			f.Mode = model.ObserveMode
			f.Now = now
			f.Attention = &model.Attention{}
			f.Attention.Offline = offline
			f.Connection = model.Connection{Connected: connected}
			s.setFrame(f)
			now += panes.IntervalMillis
		}
	}
	pass(2, 0, true)
	pass(2, 100, true)
	pass(3, 100, false)
	holds(t, "without a connection", s.text(), "? offline")
	pass(1, 25, true)
	pass(1, 0, true)
	holds(t, "afterwards", s.text(), "··▁▁██   ▄▁ ", "max 100")
	pass(panes.ChartIntervals, 7, true)
	holds(t, "much later", s.text(), "max 7 ")
}

func TestHealthChartSkipsNewPartitionsOnlyAtTheStartOfALab(t *testing.T) {
	var chart panes.HealthChart
	for i, state := range []model.PartitionState{model.NewPartition, model.OnlinePartition, model.NewPartition} {
		f := labFrame()
		f.Now += int64(i) * panes.IntervalMillis
		f.Attention = &model.Attention{View: &model.View{}}
		f.Attention.View.PartitionCounts[state] = 1
		chart.Note(f)
		if noted := chart.Intervals[f.Now/panes.IntervalMillis%panes.ChartIntervals].Number != 0; noted != (i > 0) {
			t.Errorf("frame %d is in the chart: %t", i, noted)
		}
	}
}
