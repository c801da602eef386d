package ui

import (
	"kstate/model/frame"
	"kstate/ui/internal/panes"
)

// healthCharts records the cluster's health over time, for the chart on the Home tab. While the screen
// shows a simulated copy of the cluster, the copy has its own chart, and the original's keeps recording.
type healthCharts struct {
	ofOriginal panes.HealthChart
	ofCopy     panes.HealthChart
}

// record adds f, which is the frame that follows previous.
func (c *healthCharts) record(previous, f *frame.Frame) {
	wasReset := liveFrame(previous).Resets != liveFrame(f).Resets
	if wasReset {
		c.ofOriginal = panes.HealthChart{}
	}

	c.ofOriginal.Record(liveFrame(f).Present())
	if f.Original != nil {
		c.ofCopy.Record(f.Present())
	}
}

func (c *healthCharts) forgetCopy() { c.ofCopy = panes.HealthChart{} }

// draw draws the chart of the cluster that f shows.
func (c *healthCharts) draw(a area, f *frame.Frame) {
	if f.Original != nil {
		c.ofCopy.Draw(a, f)
	} else {
		c.ofOriginal.Draw(a, f)
	}
}
