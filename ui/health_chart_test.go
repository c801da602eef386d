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
	checkContains(t, "without a connection", s.text(), "? offline")
	pass(1, 25, true)
	pass(1, 0, true)
	checkContains(t, "afterwards", s.text(), "··▁▁██   ▄▁ ", "max 100")
	pass(panes.ChartIntervals, 7, true)
	checkContains(t, "much later", s.text(), "max 7 ")
}
