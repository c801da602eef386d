package zkwatch

import (
	"testing"
	"time"
)

func TestTheWindowGrowsOnlyOnALongLine(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		roundTrip, perBatch time.Duration
		least, most         int
	}{
		"near":                        {ms / 2, 3 * ms, nearBatches, nearBatches},
		"far":                         {400 * ms, 3 * ms, farBatches, farBatches},
		"far and narrow":              {100 * ms, time.Second, nearBatches, nearBatches},
		"far, and the server is busy": {400 * ms, 50 * ms, nearBatches, 12},
	} {
		var w window
		w.answered(c.roundTrip) // the first reads are tiny
		for range 200 {
			flying := w.size()
			w.admits(flying)
			w.answered(c.roundTrip + time.Duration(flying)*c.perBatch)
		}
		if got := w.size(); got < c.least || got > c.most {
			t.Errorf("%s: %d batches in flight, want %d to %d", name, got, c.least, c.most)
		}
	}
}
