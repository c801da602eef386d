package cost

import "testing"

// sink keeps the test's allocations from being optimized away.
var sink [100][]byte

func TestAllocationsAreCounted(t *testing.T) {
	const (
		objectSize  = 64 << 10
		wantObjects = len(sink)
		wantBytes   = wantObjects * objectSize
	)

	objects, bytes := Allocations(func() {
		for i := range sink {
			sink[i] = make([]byte, objectSize)
		}
	})

	// The runtime may allocate too, so allow up to twice as much.
	if objects < wantObjects || objects > 2*wantObjects {
		t.Errorf("got %d objects, want %d to %d", objects, wantObjects, 2*wantObjects)
	}
	if bytes < wantBytes || bytes > 2*wantBytes {
		t.Errorf("got %d bytes, want %d to %d", bytes, wantBytes, 2*wantBytes)
	}
}

// A benchmark must not report 0 MB for a process that it couldn't measure.
func TestPeakOfMissingProcessIsAnError(t *testing.T) {
	const noSuchProcess = -1

	megabytes, err := Peak(noSuchProcess)

	if err == nil {
		t.Errorf("got %d MB, want an error", megabytes)
	}
}
