package server

import (
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"
)

// An outQueue buffers the bytes waiting to be sent to a client. Adding to it never blocks. The
// goroutine that reads requests usually writes the replies too, to avoid waking another goroutine
// for each one. The connection's writer goroutine (see run) takes over if the client is slow or if
// other goroutines have queued watch events.
type outQueue struct {
	nc    net.Conn
	limit int // how many bytes may wait

	mu       sync.Mutex
	progress sync.Cond // signalled when bytes have been written, and on close
	pending  batch
	leftover batch  // what flush could not write in time; the writer continues with it
	spare    []byte // an empty buffer to reuse
	backlog  int    // bytes not written yet
	replies  int    // replies not written yet
	writing  bool   // somebody is writing, or rest is waiting for the writer
	closed   bool
	wake     chan struct{} // wakes the writer
}

// A batch holds bytes to write to a client and the number of replies that they contain.
type batch struct {
	bytes   []byte
	replies int
}

// readerTimeout is how long the reading goroutine waits for a slow client. Then it
// leaves the rest to the writer and continues to read requests.
const readerTimeout = 10 * time.Millisecond

// maxReusedBuffer is the size of the largest buffer that is kept for reuse.
const maxReusedBuffer = 1 << 20

func newOutQueue(nc net.Conn, limit int) *outQueue {
	q := &outQueue{nc: nc, limit: limit, wake: make(chan struct{}, 1)}
	q.progress.L = &q.mu
	return q
}

// add appends a frame. It returns an error if too many bytes are waiting already.
func (q *outQueue) add(body []byte, isReply bool) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return nil
	}
	if q.backlog > q.limit {
		return fmt.Errorf("the client does not read: %d bytes wait for it, more than %d", q.backlog, q.limit)
	}
	q.pending.bytes = append(putInt32(q.pending.bytes, int32(len(body))), body...)
	q.backlog += 4 + len(body)
	if isReply {
		q.pending.replies++
		q.replies++
	}
	return nil
}

// size returns how many bytes and replies are waiting.
func (q *outQueue) size() (bytes, replies int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.backlog, q.replies
}

// wakeWriter wakes the writer.
func (q *outQueue) wakeWriter() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// flush writes the waiting bytes, unless another goroutine is writing. If the client does
// not take them within readerTimeout, the writer does the rest.
func (q *outQueue) flush() error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.writing || q.closed || len(q.pending.bytes) == 0 {
		return nil
	}
	err := q.drain(q.takePending(), readerTimeout)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		q.wakeWriter()
		return nil
	}
	return err
}

// flushUnless flushes the queue. But if more requests have already arrived, it first lets
// some replies collect, to write them together.
func (q *outQueue) flushUnless(more bool) error {
	bytes, replies := q.size()
	if more && bytes < 64<<10 && replies < maxQueuedReplies {
		return nil
	}
	if err := q.flush(); err != nil {
		return err
	}
	q.waitForRepliesAtMost(maxQueuedReplies)
	return nil
}

// run is the writer. It ends when the queue is closed or a write fails.
func (q *outQueue) run() error {
	for range q.wake {
		q.mu.Lock()
		var err error
		switch {
		case q.closed:
			q.mu.Unlock()
			return nil
		case len(q.leftover.bytes) > 0:
			b := q.leftover
			q.leftover = batch{}
			err = q.drain(b, 0)
		case !q.writing && len(q.pending.bytes) > 0:
			err = q.drain(q.takePending(), 0)
		}
		q.mu.Unlock()
		if err != nil {
			return err
		}
	}
	return nil
}

// drain writes b and everything that is added in the meantime. If patience is not 0, it
// gives up on a slow client after that time and leaves the rest of b to the writer. The
// caller holds the lock; drain releases it during each write.
func (q *outQueue) drain(b batch, patience time.Duration) error {
	q.writing = true
	for {
		q.mu.Unlock()
		var deadline time.Time
		if patience > 0 {
			deadline = time.Now().Add(patience)
		}
		q.nc.SetWriteDeadline(deadline)
		n, err := q.nc.Write(b.bytes)
		q.mu.Lock()
		q.backlog -= n
		if errors.Is(err, os.ErrDeadlineExceeded) && patience > 0 && !q.closed {
			q.leftover = batch{b.bytes[n:], b.replies}
			return err // writing stays true, because the rest must be written first
		}
		if err == nil {
			q.replies -= b.replies
		}
		if cap(b.bytes) <= maxReusedBuffer {
			q.spare = b.bytes[:0]
		}
		q.progress.Broadcast()
		if err != nil || q.closed || len(q.pending.bytes) == 0 {
			q.writing = false
			return err
		}
		b = q.takePending()
	}
}

// takePending takes the pending bytes for writing.
func (q *outQueue) takePending() batch {
	b := q.pending
	q.pending, q.spare = batch{bytes: q.spare[:0]}, nil
	return b
}

// waitForRepliesAtMost blocks until at most the given number of replies is waiting, or the queue is
// closed.
func (q *outQueue) waitForRepliesAtMost(replies int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for !q.closed && q.replies > replies {
		q.progress.Wait()
	}
}

// waitEmpty blocks until everything is written, or the queue is closed.
func (q *outQueue) waitEmpty() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for !q.closed && (q.writing || len(q.pending.bytes) > 0) {
		q.progress.Wait()
	}
}

// close drops the waiting bytes and ends the writer.
func (q *outQueue) close() {
	q.mu.Lock()
	q.closed = true
	q.pending, q.leftover, q.spare, q.backlog = batch{}, batch{}, nil, 0
	q.mu.Unlock()
	q.progress.Broadcast()
	q.wakeWriter()
}
