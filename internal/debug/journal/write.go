package journal

import (
	"bytes"
	"fmt"
	"time"

	"github.com/klauspost/compress/gzip"
)

// run is the Writer's goroutine. It turns entries into lines, and lines into blocks, and
// writes them to the disk.
func (w *Writer) run() {
	defer close(w.done)
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		batch, closing := w.take()
		w.adding = true
		for i := range batch {
			w.enc.add(&batch[i])
			w.next = batch[i].n + 1
			if g := batch[i].lost; g != nil {
				w.next = g.To + 1
			}
		}
		w.adding = false
		w.release(batch)
		now := w.opt.Clock()
		if w.flushAt.IsZero() && (len(batch) > 0 || len(w.enc.b) > 0) {
			w.flushAt = now.Add(w.opt.flushAfter)
		}
		if !w.flushAt.IsZero() && (closing || !now.Before(w.flushAt)) {
			w.enc.flush()
			w.spill()
			w.flushAt = time.Time{}
		}
		w.write(closing)
		if closing {
			w.end()
			return
		}
		if w.mayTake() {
			continue
		}
		timer.Reset(w.untilDue())
		select {
		case <-w.wake:
			w.settle(timer)
		case <-timer.C:
		}
	}
}

// mayTake reports whether there are entries that can be encoded now.
func (w *Writer) mayTake() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.queue) > 0 && len(w.held) == 0
}

// settle waits a moment for more entries, because it is cheaper to encode many at once.
func (w *Writer) settle(timer *time.Timer) {
	const pause = 5 * time.Millisecond
	w.mu.Lock()
	hurry := w.closing || w.waiting > w.opt.QueueBytes/4
	w.mu.Unlock()
	if hurry {
		return
	}
	timer.Reset(pause)
	select {
	case <-w.wake:
	case <-timer.C:
	}
}

// untilDue is the time until something must be done.
func (w *Writer) untilDue() time.Duration {
	due := time.Hour
	now := w.opt.Clock()
	for _, t := range []time.Time{w.flushAt, w.syncAt, w.retryAt} {
		if !t.IsZero() {
			due = min(due, max(t.Sub(now), time.Millisecond))
		}
	}
	return due
}

// take returns the waiting entries. It returns none while there are blocks that the disk
// has not taken.
func (w *Writer) take() (batch []entry, closing bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.closing {
		w.endGap(w.opt.Clock().UnixMilli())
	} else if len(w.held) > 0 {
		return nil, false
	}
	batch, w.queue = w.queue, w.recycled[:0]
	w.recycled = nil // the queue uses this memory now, so it must not be used again
	return batch, w.closing
}

// release frees the memory of encoded entries, or keeps it for the queue.
func (w *Writer) release(batch []entry) {
	if batch == nil {
		return
	}
	var size int64
	for i := range batch {
		size += batch[i].bytes()
	}
	clear(batch)
	w.recycled = batch[:0]
	if cap(batch) > 64<<10 {
		w.recycled = nil
	}
	w.mu.Lock()
	w.waiting -= size
	w.room.Broadcast()
	w.mu.Unlock()
}

// spill makes a block of the lines so far.
func (w *Writer) spill() {
	if len(w.enc.b) == 0 {
		return
	}
	w.held = append(w.held, w.zip.block(w.enc.b))
	w.enc.b = w.enc.b[:0]
	if w.retryAt.IsZero() {
		w.write(false)
	}
}

// write writes the blocks to the disk. If that fails, it keeps them and tries again later.
func (w *Writer) write(last bool) {
	now := w.opt.Clock()
	if !w.retryAt.IsZero() && now.Before(w.retryAt) && !last {
		return
	}
	var err error
	for len(w.held) > 0 && err == nil {
		if err = w.timed(func() error { return w.sink.Append(w.held[0]) }); err == nil {
			w.held[0] = nil
			w.held = w.held[1:]
			if w.syncAt.IsZero() {
				w.syncAt = now.Add(syncAfter)
			}
		}
	}
	if err == nil && !w.syncAt.IsZero() && (last || !now.Before(w.syncAt)) {
		if err = w.timed(w.sink.Sync); err == nil {
			w.syncAt = time.Time{}
		}
	}
	if err == nil && !w.adding && len(w.enc.b) == 0 && w.enc.idle() {
		h := w.opt.Header
		h.From = w.next
		err = w.timed(func() error { return w.sink.Rotate(h) })
	}
	w.retryAt = time.Time{}
	if err != nil {
		w.retryAt = now.Add(retryAfter)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.err, w.bytes = err, w.sink.Size()
	if err == nil && w.waiting <= w.opt.QueueBytes/2 {
		w.endGap(now.UnixMilli())
	}
	w.room.Broadcast()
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
	err, lost := w.err, w.lostN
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

// compressor makes blocks. Each is a complete gzip member, with its own checksum.
type compressor struct {
	out bytes.Buffer
	zip *gzip.Writer
}

func newCompressor() *compressor {
	c := &compressor{}
	c.zip, _ = gzip.NewWriterLevel(&c.out, gzip.BestSpeed) // fails only for an invalid level
	return c
}

// block returns a copy, because the buffer is used again.
func (c *compressor) block(lines []byte) []byte {
	c.out.Reset()
	c.zip.Reset(&c.out)
	c.zip.Write(lines) // writing to a bytes.Buffer can't fail
	c.zip.Close()
	return bytes.Clone(c.out.Bytes())
}
