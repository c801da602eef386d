package zkwatch

import (
	"testing"
	"time"
)

// More batches in flight help only if the time goes into network latency, not into a queue.
func TestWindowGrowsOnlyForDistantServer(t *testing.T) {
	const ms = time.Millisecond
	tests := []struct {
		name             string
		latency          time.Duration // the round trip with no queue
		perBatch         time.Duration // the delay that each batch in flight adds
		wantMin, wantMax int           // the final size of the window
	}{
		{"nearby server", ms / 2, 3 * ms, minWindowBatches, minWindowBatches},
		{"distant server", 400 * ms, 3 * ms, maxWindowBatches, maxWindowBatches},
		{"distant server, low bandwidth", 100 * ms, time.Second, minWindowBatches, minWindowBatches},
		{"distant and busy server", 400 * ms, 50 * ms, minWindowBatches, 12},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var w window
			w.recordRoundTrip(tt.latency) // the first reads are tiny

			// Keep the window full for 200 round trips.
			for range 200 {
				inFlight := w.size()
				w.tryAdmit(inFlight)
				w.recordRoundTrip(tt.latency + time.Duration(inFlight)*tt.perBatch)
			}

			if got := w.size(); got < tt.wantMin || got > tt.wantMax {
				t.Errorf("got a window of %d batches, want %d to %d", got, tt.wantMin, tt.wantMax)
			}
		})
	}
}
