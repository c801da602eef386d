//go:build unix

package realkafka

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
)

// Neither an incomplete directory nor a failed download may count as a cached release, and concurrent
// callers must share one download.
func TestFetchOnceDownloadsExactlyOnce(t *testing.T) {
	// The directory exists, but lacks the marker file.
	dir := filepath.Join(t.TempDir(), "jars", "kafka-0")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	failingFetch := func(string) error { return errors.New("no network") }
	if err := fetchOnce(dir, failingFetch); err == nil {
		t.Error("fetchOnce with a failing download = nil, want an error")
	}

	var fetches atomic.Int32
	fetch := func(into string) error {
		fetches.Add(1)
		return os.WriteFile(filepath.Join(into, "a.jar"), []byte("jar"), 0o644)
	}
	var wg sync.WaitGroup
	for range 8 {
		wg.Go(func() {
			if err := fetchOnce(dir, fetch); err != nil {
				t.Errorf("fetchOnce: %v", err)
			}
			if _, err := os.Stat(filepath.Join(dir, "a.jar")); err != nil {
				t.Errorf("the jar is missing after fetchOnce: %v", err)
			}
		})
	}
	wg.Wait()

	if got := fetches.Load(); got != 1 {
		t.Errorf("got %d downloads, want 1", got)
	}
	if leftovers, _ := filepath.Glob(dir + ".part-*"); len(leftovers) > 0 {
		t.Errorf("temporary directories are left: %v", leftovers)
	}
}
