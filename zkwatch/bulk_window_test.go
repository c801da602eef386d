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
		"near":                        {ms / 2, 3 * ms, minWindowBatches, minWindowBatches},
		"far":                         {400 * ms, 3 * ms, maxWindowBatches, maxWindowBatches},
		"far and narrow":              {100 * ms, time.Second, minWindowBatches, minWindowBatches},
		"far, and the server is busy": {400 * ms, 50 * ms, minWindowBatches, 12},
	} {
		var w window
		w.recordRoundTrip(c.roundTrip) // the first reads are tiny
		for range 200 {
			flying := w.size()
			w.tryAdmit(flying)
			w.recordRoundTrip(c.roundTrip + time.Duration(flying)*c.perBatch)
		}
		if got := w.size(); got < c.least || got > c.most {
			t.Errorf("%s: %d batches in flight, want %d to %d", name, got, c.least, c.most)
		}
	}
}
