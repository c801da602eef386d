package journal

import (
	"fmt"
	"time"
)

// output is a block, or else a place between two records at which a new file may begin.
type output struct {
	block      []byte
	nextRecord uint64 // the number of the record after that place
}

// bytes estimates its memory.
func (o output) bytes() int64 { return int64(entryBytes + len(o.block)) }

// store is the Writer's second goroutine, and the only one that waits for the disk.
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
		case <-w.spilled:
		case <-timer.C:
		}
	}
}

// write writes what is held to the disk. If that fails, it keeps the rest and tries again later.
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

// forgetOldest frees the memory of the output that has been written, and wakes the encoder if that has waited for it.
func (w *Writer) forgetOldest() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.diskIsBehind() {
		signal(w.wake)
	}
	w.heldBytes -= w.held[0].bytes()
	w.held[0] = output{}
	w.held = w.held[1:]
}

// timed runs f, which may have to wait for the disk. Others can see how long it already
// takes.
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

// end closes the file and tells whether something is missing in it.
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
