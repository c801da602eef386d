package panes

import (
	"testing"

	"kstate/model"
)

func TestHealthChartSkipsNewPartitionsOnlyAtTheStartOfALab(t *testing.T) {
	var chart HealthChart
	for i, state := range []model.PartitionState{model.NewPartition, model.OnlinePartition, model.NewPartition} {
		f := &model.Frame{Mode: model.LabMode, Connection: model.Connection{Connected: true}}
		f.Now = int64(i+1) * IntervalMillis
		f.Attention = &model.Attention{View: &model.View{}}
		f.Attention.View.PartitionCounts[state] = 1
		chart.Record(f)
		if noted := chart.intervals[f.Now/IntervalMillis%ChartIntervals].number != 0; noted != (i > 0) {
			t.Errorf("frame %d is in the chart: %t", i, noted)
		}
	}
}

func TestHealthChartScalesEachSeriesAndLeavesGaps(t *testing.T) {
	const disconnected = -1
	var chart HealthChart
	f := &model.Frame{Mode: model.ObserveMode, Now: 1000 * IntervalMillis, Attention: &model.Attention{}}
	f.Attention.UnderReplicated = 3
	for _, offline := range []int{0, 0, 100, 75, disconnected, disconnected, 25, 0} {
		f.Now += IntervalMillis
		f.Attention.Offline = offline
		f.Connection.Connected = offline != disconnected
		chart.Record(f)
		f.Attention.Offline = 0 // an interval keeps its worst count
		chart.Record(f)
	}
	checkPicture(t, "after an outage", pictureOf(38, ChartHeight, func(a area) { chart.Draw(a, f) }), `
─ Health ─ partitions, last 6 min ────
 0 offline                    max 100
                               █▄
 ····························▁▁██  ▄▁
 3 under-replicated             max 3
                             ████  ██
 ····························████  ██`)
}
