package journal

import (
	"fmt"
	"time"
)

// An output is an item waiting to be written to disk. It holds either a compressed block or a
// marker. A marker indicates a boundary between records, where it is safe to rotate the file.
type output struct {
	block      []byte
	nextRecord uint64 // the number of the record after that place
}

// bytes estimates how much memory o uses.
func (o output) bytes() int64 { return int64(entryBytes + len(o.block)) }

// store writes the encoded blocks to disk. It runs on the Writer's second goroutine, the only one
// that blocks on disk I/O.
func (w *Writer) store() {
	defer close(w.done)
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		w.mu.Lock()
		last := w.encoded
		w.mu.Unlock()
		w.write(last)
		if last {
			w.end()
			return
		}
		if w.retryAt.IsZero() {
			timer.Reset(w.untilDue(w.syncAt))
		} else {
			timer.Reset(w.untilDue(w.retryAt))
		}
		select {
		case <-w.wakeStore:
		case <-timer.C:
		}
	}
}

// write writes the queued output to disk and syncs it when due. After an error, the remaining
// output stays queued for a later retry.
func (w *Writer) write(last bool) {
	if w.opt.Clock().Before(w.retryAt) && !last {
		return
	}
	w.mu.Lock()
	held := w.held
	w.mu.Unlock()
	var err error
	for _, o := range held {
		if err = w.timed(func() error { return w.writeOne(o) }); err != nil {
			break
		}
		w.forgetOldest()
	}
	now := w.opt.Clock()
	syncIsDue := !w.syncAt.IsZero() && (last || !now.Before(w.syncAt))
	if err == nil && syncIsDue {
		if err = w.timed(w.sink.Sync); err == nil {
			w.syncAt = time.Time{}
		}
	}
	w.retryAt = time.Time{}
	if err != nil {
		w.retryAt = now.Add(retryAfter)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.err = err
	w.bytes = w.sink.Size()
}

func (w *Writer) writeOne(o output) error {
	if o.block == nil {
		h := w.opt.Header
		h.From = o.nextRecord
		return w.sink.Rotate(h)
	}
	if w.syncAt.IsZero() {
		w.syncAt = w.opt.Clock().Add(syncAfter)
	}
	return w.sink.Append(o.block)
}

// forgetOldest removes the oldest output from the queue once it has been written, and wakes the
// encoder if it was waiting for space.
func (w *Writer) forgetOldest() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.diskIsBehind() {
		signal(w.wakeEncoder)
	}
	w.heldBytes -= w.held[0].bytes()
	w.held[0] = output{}
	w.held = w.held[1:]
}

// timed runs the disk operation f and records its start time so that Status can detect a stalled write.
func (w *Writer) timed(f func() error) error {
	w.mu.Lock()
	w.busy = w.opt.Clock()
	w.mu.Unlock()
	err := f()
	w.mu.Lock()
	w.busy = time.Time{}
	w.mu.Unlock()
	return err
}

// end closes the sink and sets w.closeErr if the journal is incomplete.
func (w *Writer) end() {
	w.mu.Lock()
	err := w.err
	lost := w.lostN
	w.mu.Unlock()
	if closeErr := w.sink.Close(); err == nil {
		err = closeErr
	}
	switch {
	case err != nil:
		w.closeErr = fmt.Errorf("the end of the journal %s is missing: %w", w.opt.Path, err)
	case lost > 0:
		w.closeErr = fmt.Errorf("%d records are missing in the journal %s; its gap records say where", lost, w.opt.Path)
	}
}
