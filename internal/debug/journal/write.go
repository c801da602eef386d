package journal

import (
	"bytes"
	"time"

	"github.com/klauspost/compress/gzip"
)

// run encodes queued entries as lines and compresses the lines into blocks. It runs on the Writer's
// first goroutine and leaves the disk writes to Writer.store.
func (w *Writer) run() {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		batch, closing := w.takeBatch()
		for i := range batch {
			w.enc.add(&batch[i])
			w.next = batch[i].number + 1
			if g := batch[i].gap; g != nil {
				w.next = g.To + 1
			}
		}
		w.releaseBatch(batch)
		now := w.opt.Clock()
		if w.flushAt.IsZero() && (len(batch) > 0 || len(w.enc.buf) > 0) {
			w.flushAt = now.Add(w.opt.flushAfter)
		}
		if !w.flushAt.IsZero() && (closing || !now.Before(w.flushAt)) {
			w.enc.flush()
			w.spill()
			w.flushAt = time.Time{}
			w.hand(output{nextRecord: w.next})
		}
		if closing {
			w.mu.Lock()
			w.encoded = true
			w.mu.Unlock()
			signal(w.wakeStore)
			return
		}
		if w.mayTake() {
			continue
		}
		timer.Reset(w.untilDue(w.flushAt))
		select {
		case <-w.wakeEncoder:
			w.settle(timer)
		case <-timer.C:
		}
	}
}

// mayTake reports whether any entries are ready to be encoded and the disk is keeping up.
func (w *Writer) mayTake() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return (len(w.queue) > 0 || w.lost != nil) && !w.diskIsBehind()
}

// settle waits briefly for more entries, because encoding them in batches is cheaper.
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
	case <-w.wakeEncoder:
	case <-timer.C:
	}
}

// untilDue returns how long to wait for the earliest of the given times, ignoring zero times. The
// result is at least a millisecond and at most an hour.
func (w *Writer) untilDue(times ...time.Time) time.Duration {
	due := time.Hour
	now := w.opt.Clock()
	for _, t := range times {
		if !t.IsZero() {
			due = min(due, max(t.Sub(now), time.Millisecond))
		}
	}
	return due
}

// takeBatch removes and returns the queued entries. It returns none while the disk is behind, unless the
// Writer is closing.
func (w *Writer) takeBatch() (batch []entry, closing bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.closing && w.diskIsBehind() {
		return nil, false
	}
	if w.closing || w.waiting <= w.opt.QueueBytes/2 {
		w.endGap(w.opt.Clock().UnixMilli())
	}
	batch, w.queue = w.queue, w.recycled[:0]
	w.recycled = nil // the queue uses this memory now, so it must not be used again
	return batch, w.closing
}

// releaseBatch frees the queue space used by an encoded batch and keeps the slice for reuse unless it is
// very large.
func (w *Writer) releaseBatch(batch []entry) {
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

// spill compresses the lines encoded so far into a block and queues it for writing.
func (w *Writer) spill() {
	if len(w.enc.buf) > 0 {
		w.hand(output{block: w.zip.block(w.enc.buf)})
		w.enc.buf = w.enc.buf[:0]
	}
}

// hand queues o for the store goroutine.
func (w *Writer) hand(o output) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.held = append(w.held, o)
	w.heldBytes += o.bytes()
	w.room.Broadcast()
	signal(w.wakeStore)
}

// A compressor compresses lines into blocks. Each block is a complete gzip member with its own checksum.
type compressor struct {
	out bytes.Buffer
	zip *gzip.Writer
}

func newCompressor() *compressor {
	c := &compressor{}
	c.zip, _ = gzip.NewWriterLevel(&c.out, gzip.BestSpeed) // fails only for an invalid level
	return c
}

// block compresses lines into a block. It returns a copy because the internal buffer is reused.
func (c *compressor) block(lines []byte) []byte {
	c.out.Reset()
	c.zip.Reset(&c.out)
	c.zip.Write(lines) // writing to a bytes.Buffer can't fail
	c.zip.Close()
	return bytes.Clone(c.out.Bytes())
}
