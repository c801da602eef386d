package journal

import (
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/model"
)

// These tests check that a failing disk neither blocks the controller nor loses records unnoticed.
// The fakeDisk is defined in helpers_test.go.

// If the disk is full, nothing may block and memory must stay limited. Once the disk works again, the file
// must say which records are missing.
func TestFullDiskLeavesGapRecords(t *testing.T) {
	t.Parallel()
	disk := &fakeDisk{full: true}
	w := mustCreate(t, Options{Path: "j", QueueBytes: 20 * entryBytes, maxOutputBytes: 1, Open: disk.open})

	// Write 1,000 records while the disk is full. The queue has room for 20.
	w.Input(numberedInput(0))
	wait.For(t, "the failure", func() bool { return statusOf(w).Err != "" })
	for i := 1; i < 1000; i++ {
		w.Input(numberedInput(i))
	}
	status := statusOf(w)
	if status.Lost < 900 {
		t.Errorf("got %d lost records, want at least 900", status.Lost)
	}
	if status.Waiting > 25*entryBytes {
		t.Errorf("got %d bytes waiting, want at most %d", status.Waiting, 25*entryBytes)
	}
	if want := "no space left on device"; status.Err != want {
		t.Errorf("got the status error %q, want %q", status.Err, want)
	}

	// Write one more after the disk has recovered.
	disk.freeSpace()
	waitForRecovery(t, w)
	w.Input(numberedInput(1000))
	err := w.Close()
	checkErrorContains(t, "Close", err, "records are missing")

	// The gaps must account for all lost records, and the last record must keep its number.
	records := disk.records(t)
	var inGaps uint64
	for _, record := range records {
		if record.Kind != Gap {
			continue
		}
		inGaps += record.To - record.N + 1
		if want := "no space left"; !strings.Contains(record.Text, want) {
			t.Errorf("got a gap with the text %q, want one with %q", record.Text, want)
		}
	}
	if lost := statusOf(w).Lost; inGaps != lost {
		t.Errorf("the gaps cover %d records, want the %d that were lost", inGaps, lost)
	}
	if last := records[len(records)-1]; last.N != 1001 || last.At != 1000 {
		t.Errorf("the last record has number %d and time %d, want 1001 and 1000", last.N, last.At)
	}
}

// A stoppableClock shows the real time unless it has been stopped.
type stoppableClock struct{ stoppedAt atomic.Pointer[time.Time] }

func (c *stoppableClock) stopAt(at time.Time) { c.stoppedAt.Store(&at) }
func (c *stoppableClock) resume()             { c.stoppedAt.Store(nil) }

func (c *stoppableClock) now() time.Time {
	if at := c.stoppedAt.Load(); at != nil {
		return *at
	}
	return time.Now()
}

func TestWriterDoesNotWaitForHangingDisk(t *testing.T) {
	t.Parallel()
	disk := newHangingDisk()
	var clock stoppableClock
	w := mustCreate(t, Options{Path: "j", QueueBytes: 20 * entryBytes, maxOutputBytes: 1, Clock: clock.now, Open: disk.open})
	w.Input(numberedInput(0))
	<-disk.appendBegun

	// Overfill the queue. The clock stands still, so a Writer that waited for any time would never return.
	clock.stopAt(time.Now())
	for i := 1; i < 100; i++ {
		w.Input(numberedInput(i))
	}

	// A minute later, the status must report the hang.
	clock.stopAt(time.Now().Add(time.Minute))
	status := statusOf(w)
	if status.Lost == 0 {
		t.Error("got no lost records, want some")
	}
	if want := "has taken"; !strings.Contains(status.Err, want) {
		t.Errorf("got the status error %q, want one with %q", status.Err, want)
	}

	// Once the disk responds, the file must account for all records.
	clock.resume()
	close(disk.unblock)
	waitForRecovery(t, w)
	w.Close()
	records := disk.records(t)
	if got := records[len(records)-1].To; got != 100 {
		t.Errorf("the journal ends with record %d, want 100", got)
	}
}

// If only the encoder is behind, the Writer waits for it.
func TestFullQueueLosesNothing(t *testing.T) {
	t.Parallel()
	const count = 20_000
	path := filepath.Join(t.TempDir(), "j")
	w := mustCreate(t, Options{Path: path, QueueBytes: 10 * entryBytes})

	for i := range count {
		w.Input(numberedInput(i))
	}
	mustClose(t, w)

	if got := len(mustReadAll(t, path, newestFile)); got != count {
		t.Errorf("got %d records, want %d", got, count)
	}
}

// kstate must be able to exit even if the disk hangs.
func TestCloseGivesUpOnHangingDisk(t *testing.T) {
	disk := newHangingDisk()
	w, err := Create(Options{Path: "j", Open: disk.open, closeAfter: time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	w.Notice(1, model.Info, "the last words")

	err = w.Close()

	checkErrorContains(t, "Close", err, "the journal j has no end")

	// Let the Writer finish, so that it doesn't outlive the test.
	close(disk.unblock)
	<-w.done
}
