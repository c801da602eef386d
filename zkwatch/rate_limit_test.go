package zkwatch

import (
	"testing"
	"testing/synctest"
	"time"
)

// Each batch waits for the time that the earlier batches have used up.
func TestRateLimiterSpacesOutBatches(t *testing.T) {
	batches := []struct {
		reads    int
		wantWait time.Duration
	}{
		{500, 0},
		{1000, 500 * time.Millisecond},
		{1, 1500 * time.Millisecond},
	}
	synctest.Test(t, func(t *testing.T) { // the clock stands still
		limiter := rateLimiter{perSecond: 1000}
		for i, batch := range batches {
			if got := limiter.reserve(batch.reads); got != batch.wantWait {
				t.Errorf("batch %d: got a wait of %v, want %v", i, got, batch.wantWait)
			}
		}
	})
}

func TestMirrorObeysReadRate(t *testing.T) {
	srv := newTestServer(t)
	srv.seedCluster(noChroot) // more than 30 reads, which take 150 ms at this rate
	conn := srv.connect(Options{ReadRate: 200})

	start := time.Now()
	startMirror(t, conn, MirrorOptions{}).waitForSync()

	if got := conn.readLimiter.nextFree.Sub(start); got < 150*time.Millisecond {
		t.Errorf("the initial read reserved %v from the rate limiter, want at least 150ms", got)
	}
}

// Here the reads wait longer than the session timeout, which must not count as an unresponsive server.
func TestRateLimitDoesNotCauseTimeout(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/a", "/b")
	conn := srv.connect(Options{SessionTimeout: 600 * time.Millisecond, ReadRate: 2})

	mustFinish(t, "ReadTree", func() {
		for range 2 {
			if _, err := conn.ReadTree(t.Context(), []string{"/a", "/b"}, nil); err != nil {
				t.Errorf("ReadTree: got %v, want no error", err)
			}
		}
	})
}
