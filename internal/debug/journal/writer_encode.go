package journal

import (
	"bytes"
	"time"

	"github.com/klauspost/compress/gzip"
)

const (
	// blockBytes is the uncompressed size at which the encoded lines become a block.
	blockBytes = 256 << 10
	// batchDelay is how long the encoder waits for more entries after it is woken.
	batchDelay = 5 * time.Millisecond
)

// encodeState holds the parts of a Writer that belong to its encodeLoop goroutine.
type encodeState struct {
	encoder    *encoder
	compressor *compressor

	nextRecord uint64    // number of the first record that the encoder hasn't been given
	flushAt    time.Time // when the encoder's lines must be flushed; zero if there are none
	spareBatch []entry   // an empty slice for the entry queue to reuse, or nil
}

// encodeLoop encodes queued entries as lines and compresses the lines into blocks, until the Writer
// is closed. A block ends when it is full or when its lines have waited for Options.flushAfter.
// Writing the blocks to disk is left to storeLoop.
func (w *Writer) encodeLoop() {
	timer := time.NewTimer(idleWait)
	defer timer.Stop()

	for {
		batch, closing := w.takeBatch()
		w.encodeBatch(batch)
		w.releaseBatch(batch)

		// Start the countdown to the next flush once there is something to flush.
		state := &w.encoding
		now := w.opt.Clock()
		hasUnflushed := len(batch) > 0 || len(state.encoder.buf) > 0
		if hasUnflushed && state.flushAt.IsZero() {
			state.flushAt = now.Add(w.opt.flushAfter)
		}
		if isDue(state.flushAt, now, closing) {
			w.flush()
		}

		if closing {
			w.finishEncoding()
			return
		}
		if !w.canTakeBatch() {
			w.waitForEntries(timer)
		}
	}
}

// isDue reports whether it is time for the work that is scheduled for deadline. A zero deadline
// means that there is no work. When the Writer is closing, any work is due at once.
func isDue(deadline, now time.Time, closing bool) bool {
	return !deadline.IsZero() && (closing || !now.Before(deadline))
}

func (w *Writer) encodeBatch(batch []entry) {
	for i := range batch {
		x := &batch[i]
		w.encoding.encoder.add(x)

		lastNumber := x.number
		if x.gap != nil {
			lastNumber = x.gap.To
		}
		w.encoding.nextRecord = lastNumber + 1
	}
}

// flush passes everything in the encoder on to storeLoop. Unlike a full block, this output can't
// end in the middle of a record, so the file may be rotated after it.
func (w *Writer) flush() {
	w.encoding.encoder.flush()
	w.finishBlock()
	w.encoding.flushAt = time.Time{}
	w.queueOutput(rotationPoint(w.encoding.nextRecord))
}

// finishBlock compresses the lines encoded so far into a block and queues it for writing.
func (w *Writer) finishBlock() {
	encoder := w.encoding.encoder
	if len(encoder.buf) == 0 {
		return
	}
	w.queueOutput(output{block: w.encoding.compressor.block(encoder.buf)})
	encoder.buf = encoder.buf[:0]
}

// finishEncoding tells storeLoop that no more output will follow.
func (w *Writer) finishEncoding() {
	w.mu.Lock()
	w.phase = phaseEncoded
	w.mu.Unlock()
	signal(w.wakeStore)
}

// waitForEntries sleeps until the encoder is woken or the next flush is due.
func (w *Writer) waitForEntries(timer *time.Timer) {
	timer.Reset(w.timeUntil(w.encoding.flushAt))
	select {
	case <-w.wakeEncoder:
		w.waitForLargerBatch(timer)
	case <-timer.C:
	}
}

// waitForLargerBatch waits briefly for more entries, because encoding them in batches is cheaper.
func (w *Writer) waitForLargerBatch(timer *time.Timer) {
	w.mu.Lock()
	urgent := w.phase != phaseRecording || w.queueIsOverQuarterFull()
	w.mu.Unlock()
	if urgent {
		return
	}

	timer.Reset(batchDelay)
	select {
	case <-w.wakeEncoder:
	case <-timer.C:
	}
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
