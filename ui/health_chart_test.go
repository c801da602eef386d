package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/ui/internal/panes"
)

// The chart of offline partitions has one column for each interval: a bar for a count, a blank for a
// time without a connection, and a dot for the time before kstate started.
func TestHealthChartShowsHistoryAndGaps(t *testing.T) {
	type period struct {
		intervals    int
		offline      int
		disconnected bool
	}
	s := newScreen(nil, 120, 36)
	now := int64(testNow)
	observe := func(p period) {
		for range p.intervals {
			f := labFrame()
			f.Mode = frame.ObserveMode
			f.Now = now
			f.Attention = &finding.Attention{Health: model.Health{Offline: p.offline}}
			f.Connection = frame.Connection{Connected: !p.disconnected}
			s.setFrame(f)
			now += panes.IntervalMillis
		}
	}

	observe(period{intervals: 2, offline: 0})
	observe(period{intervals: 2, offline: 100})
	observe(period{intervals: 3, offline: 100, disconnected: true})
	checkContains(t, "without a connection", s.text(), "? offline")

	observe(period{intervals: 1, offline: 25})
	observe(period{intervals: 1, offline: 0})
	checkContains(t, "after the outage", s.text(), "··▁▁██   ▄▁ ", "max 100")

	// The maximum shrinks once the outage has scrolled out of the chart.
	observe(period{intervals: panes.ChartIntervals, offline: 7})
	checkContains(t, "much later", s.text(), "max 7 ")
}
