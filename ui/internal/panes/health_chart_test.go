package panes

import (
	"testing"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
)

// The partitions of a new lab have no leaders until its controller has started. That isn't an outage.
func TestHealthChartSkipsNewPartitionsOnlyAtLabStart(t *testing.T) {
	// The chart gets these frames in order, one in each interval.
	sequence := []struct {
		state        model.PartitionState // of the cluster's only partition
		wantRecorded bool
	}{
		{model.NewPartition, false},
		{model.OnlinePartition, true},
		{model.NewPartition, true},
	}
	var chart HealthChart
	for i, step := range sequence {
		interval := int64(i + 1)
		f := &frame.Frame{
			Mode:       frame.LabMode,
			Now:        interval * IntervalMillis,
			Connection: frame.Connection{Connected: true},
			Attention:  &finding.Attention{View: &model.View{}},
		}
		f.Attention.View.PartitionCounts[step.state] = 1

		chart.Record(f)

		if got := chart.intervals[interval].number != 0; got != step.wantRecorded {
			t.Errorf("frame %d (%v): recorded = %t, want %t", i, step.state, got, step.wantRecorded)
		}
	}
}

func TestHealthChartScalesEachSeriesAndLeavesGaps(t *testing.T) {
	const disconnected = -1
	offlineByInterval := []int{0, 0, 100, 75, disconnected, disconnected, 25, 0}

	var chart HealthChart
	f := &frame.Frame{Mode: frame.ObserveMode, Now: 1000 * IntervalMillis, Attention: &finding.Attention{}}
	f.Attention.UnderReplicated = 3
	for _, offline := range offlineByInterval {
		f.Now += IntervalMillis
		f.Attention.Offline = offline
		f.Connection.Connected = offline != disconnected
		chart.Record(f)

		// A recovery within the same interval must not lower its peak.
		f.Attention.Offline = 0
		chart.Record(f)
	}

	// Dots are intervals before the recording began, and blanks are those without a connection.
	checkScreen(t, render(38, ChartHeight, func(a area) { chart.Draw(a, f) }), `
─ Health ─ partitions, last 6 min ────
 0 offline                    max 100
                               █▄
 ····························▁▁██  ▄▁
 3 under-replicated             max 3
                             ████  ██
 ····························████  ██`)
}
