package journal

import (
	"fmt"
	"time"

	"kstate/model/frame"
)

// Status describes a Writer's progress and any write error.
type Status struct {
	Path    string
	Lost    uint64 // number of records that were dropped
	Err     string // why writing is failing now, or empty
	Waiting int64  // bytes of memory used by records that are not written yet
}

// stalledAfter is how long a disk operation may take before Status reports the disk as failing.
const stalledAfter = time.Second

// Status returns the Writer's current state without waiting for the disk. It returns false if w is nil.
func (w *Writer) Status() (Status, bool) {
	if w == nil {
		return Status{}, false
	}
	w.mu.Lock()
	defer w.mu.Unlock()

	status := Status{
		Path:    w.opt.Path,
		Lost:    w.entries.lostCount,
		Waiting: w.entries.bytes + w.outputs.bytes,
	}
	if w.disk.err != nil {
		status.Err = w.disk.err.Error()
	} else if busy := w.diskBusyFor(); busy > stalledAfter {
		status.Err = fmt.Sprintf("a write has taken %d s", int(busy.Seconds()))
	}
	return status, true
}

// DashboardStatus returns the status to display on the dashboard, or nil if w is nil.
func (w *Writer) DashboardStatus() *frame.JournalStatus {
	status, ok := w.Status()
	if !ok {
		return nil
	}
	return &frame.JournalStatus{Lost: status.Lost, Failing: status.Err}
}
