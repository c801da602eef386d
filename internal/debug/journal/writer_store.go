package journal

import (
	"cmp"
	"fmt"
	"time"
)

const (
	syncAfter  = 5 * time.Second // how long written data may wait for a sync
	retryAfter = time.Second     // how long to wait after a disk error
)

// An output is an item waiting to be written to disk. It is either a compressed block or a rotation
// point, which is a boundary between records where it is safe to start a new file.
type output struct {
	block      []byte
	nextRecord uint64 // for a rotation point, the number of the record that follows it
}

func rotationPoint(nextRecord uint64) output { return output{nextRecord: nextRecord} }

func (o output) isRotationPoint() bool { return o.block == nil }

// bytes estimates how much memory o uses.
func (o output) bytes() int64 { return int64(entryBytes + len(o.block)) }

// An outputQueue holds the outputs that are waiting for the disk. Writer.mu guards it.
type outputQueue struct {
	items []output // oldest first
	bytes int64    // estimated memory of items
}

// diskStatus holds what storeLoop reports about the disk. Writer.mu guards it.
type diskStatus struct {
	err       error     // the result of the latest attempt to write
	busySince time.Time // when the operation in progress began; zero if there is none
}

// storeState holds the parts of a Writer that belong to its storeLoop goroutine.
type storeState struct {
	syncAt  time.Time // when the next sync is due; zero if there is nothing to sync
	retryAt time.Time // when to try again after an error; zero if the disk works
}

// queueOutput queues o for storeLoop.
func (w *Writer) queueOutput(o output) {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.outputs.items = append(w.outputs.items, o)
	w.outputs.bytes += o.bytes()
	w.room.Broadcast() // a waiting caller must give up if the disk is now behind
	signal(w.wakeStore)
}

// diskIsBehind reports whether the queued outputs have reached their memory limit. The caller must
// hold w.mu.
func (w *Writer) diskIsBehind() bool {
	return w.outputs.bytes >= cmp.Or(w.opt.maxOutputBytes, defaultMaxOutputBytes)
}

// diskBusyFor returns how long the disk operation in progress has taken, or 0 if there is none. The
// caller must hold w.mu.
func (w *Writer) diskBusyFor() time.Duration {
	if w.disk.busySince.IsZero() {
		return 0
	}
	return w.opt.Clock().Sub(w.disk.busySince)
}

// storeLoop writes the queued outputs to disk until encodeLoop has finished. It is the only
// goroutine of a Writer that blocks on disk I/O.
func (w *Writer) storeLoop() {
	defer close(w.done)
	timer := time.NewTimer(idleWait)
	defer timer.Stop()

	for {
		w.mu.Lock()
		isLastRound := w.phase == phaseEncoded
		w.mu.Unlock()

		w.writeOutputs(isLastRound)
		if isLastRound {
			w.closeErr = w.closeSink()
			return
		}

		wakeAt := w.storing.syncAt
		if !w.storing.retryAt.IsZero() {
			wakeAt = w.storing.retryAt
		}
		timer.Reset(w.timeUntil(wakeAt))
		select {
		case <-w.wakeStore:
		case <-timer.C:
		}
	}
}

// writeOutputs writes the queued outputs to disk and syncs them when due. After an error, the
// remaining outputs stay queued for a retry. The last round waits for neither a retry nor a sync
// to be due.
func (w *Writer) writeOutputs(isLastRound bool) {
	state := &w.storing
	if w.opt.Clock().Before(state.retryAt) && !isLastRound {
		return
	}

	err := w.drainOutputs()
	now := w.opt.Clock()
	if err == nil && isDue(state.syncAt, now, isLastRound) {
		err = w.sync()
	}

	state.retryAt = time.Time{}
	if err != nil {
		state.retryAt = now.Add(retryAfter)
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	w.disk.err = err
}

// drainOutputs writes and removes the outputs that are queued now. It stops at the first error.
func (w *Writer) drainOutputs() error {
	w.mu.Lock()
	outputs := w.outputs.items
	w.mu.Unlock()

	for _, o := range outputs {
		if err := w.timeDiskOp(func() error { return w.writeOutput(o) }); err != nil {
			return err
		}
		w.removeOldestOutput()
	}
	return nil
}

func (w *Writer) writeOutput(o output) error {
	if o.isRotationPoint() {
		header := w.opt.Header
		header.From = o.nextRecord
		return w.sink.Rotate(header)
	}

	if w.storing.syncAt.IsZero() {
		w.storing.syncAt = w.opt.Clock().Add(syncAfter)
	}
	return w.sink.Append(o.block)
}

// removeOldestOutput removes the oldest output from the queue, and wakes the encoder if it was
// waiting for the disk to catch up.
func (w *Writer) removeOldestOutput() {
	w.mu.Lock()
	defer w.mu.Unlock()

	if w.diskIsBehind() {
		signal(w.wakeEncoder)
	}

	queue := &w.outputs
	queue.bytes -= queue.items[0].bytes()
	queue.items[0] = output{} // let the block be garbage collected
	queue.items = queue.items[1:]
}

func (w *Writer) sync() error {
	if err := w.timeDiskOp(w.sink.Sync); err != nil {
		return err
	}
	w.storing.syncAt = time.Time{}
	return nil
}

// timeDiskOp runs op and records its start time, so that Status can detect a stalled disk.
func (w *Writer) timeDiskOp(op func() error) error {
	w.mu.Lock()
	w.disk.busySince = w.opt.Clock()
	w.mu.Unlock()

	err := op()

	w.mu.Lock()
	w.disk.busySince = time.Time{}
	w.mu.Unlock()
	return err
}

// closeSink closes the sink. It returns an error if the journal is incomplete.
func (w *Writer) closeSink() error {
	w.mu.Lock()
	writeErr := w.disk.err
	lost := w.entries.lostCount
	w.mu.Unlock()

	closeErr := w.sink.Close()
	if err := cmp.Or(writeErr, closeErr); err != nil {
		return fmt.Errorf("the end of the journal %s is missing: %w", w.opt.Path, err)
	}
	if lost > 0 {
		return fmt.Errorf("%d records are missing in the journal %s; its gap records say where", lost, w.opt.Path)
	}
	return nil
}
