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
		chart.Note(f)
		if noted := chart.intervals[f.Now/IntervalMillis%ChartIntervals].number != 0; noted != (i > 0) {
			t.Errorf("frame %d is in the chart: %t", i, noted)
		}
	}
}
