package ui

import (
	"testing"
)

// The dashboard draws up to 15 frames per second, so a frame must be cheap, however large the cluster is.

// If only the time differs between two frames, the terminal has nothing to redraw.
func TestIdleClusterDoesNotChangeScreen(t *testing.T) {
	f := healthyFrame()
	for _, view := range viewNames() {
		s := newScreen(f, 160, 50).showView(view)
		before := s.draw()

		later := *f
		later.Now += 1000
		s.setFrame(&later)

		if s.draw() != before {
			t.Errorf("view %s has changed after a second, want no change:\n%s", view, s.text())
		}
	}
}

// No view may allocate for each of 200,000 partitions.
func TestFrameAllocationsDoNotGrowWithCluster(t *testing.T) {
	const maxAllocations = 4000
	f := hugeFrame()
	s := newScreen(f, 160, 50)
	for _, view := range viewNames() {
		s.showView(view)

		got := testing.AllocsPerRun(2, func() { s.drawFrame(copyOfFrame(f)) })

		t.Logf("%s: %.0f allocations", view, got)
		if got > maxAllocations {
			t.Errorf("view %s: got %.0f allocations per frame, want at most %d", view, got, maxAllocations)
		}
	}
}
