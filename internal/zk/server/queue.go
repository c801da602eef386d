package server

import (
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"
)

// An outQueue buffers the bytes waiting to be sent to a client. Adding to it never blocks.
//
// Two goroutines write from it, one at a time. The reader, which executes the requests, usually
// writes the replies too (see flush), to avoid waking another goroutine for each one. The writer
// (see run) takes over if the client is slow or if other goroutines have queued watch events.
type outQueue struct {
	nc    net.Conn
	limit int           // how many bytes may wait
	wake  chan struct{} // wakes the writer

	mu       sync.Mutex
	progress sync.Cond // signalled when bytes have been written, and on close
	writing  bool      // a goroutine is in drain, or leftover is waiting for the writer
	closed   bool

	pending  batch  // frames that no goroutine has started to write
	leftover batch  // the part of a batch that flush could not write in time; it precedes pending
	spare    []byte // an empty buffer for the next pending batch

	// These count what has not been written yet, including a batch that is being written.
	backlog int // bytes
	replies int
}

// A batch holds bytes to write to a client and the number of replies that they contain.
type batch struct {
	bytes   []byte
	replies int
}

// A frameKind says whether a frame counts towards maxQueuedReplies.
type frameKind uint8

const (
	replyFrame     frameKind = iota
	uncountedFrame           // a watch event, or a reply with a reserved xid, such as that to a ping
)

const (
	// readerTimeout is how long the reader waits for a slow client. Then it leaves the rest to the
	// writer and continues to read requests.
	readerTimeout = 10 * time.Millisecond
	// noTimeout makes drain wait as long as the client takes.
	noTimeout = 0
)

// fullBatchBytes is the size at which collecting more replies for one write stops being useful.
const fullBatchBytes = 64 << 10

// maxReusedBuffer is the size of the largest buffer that is kept for reuse.
const maxReusedBuffer = 1 << 20

func newOutQueue(nc net.Conn, limit int) *outQueue {
	q := &outQueue{nc: nc, limit: limit, wake: make(chan struct{}, 1)}
	q.progress.L = &q.mu
	return q
}

// add appends a frame. It returns an error if too many bytes are waiting already.
func (q *outQueue) add(body []byte, kind frameKind) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed {
		return nil
	}
	if q.backlog > q.limit {
		return fmt.Errorf("the client does not read: %d bytes wait for it, more than %d", q.backlog, q.limit)
	}

	q.pending.bytes = putInt32(q.pending.bytes, int32(len(body)))
	q.pending.bytes = append(q.pending.bytes, body...)
	q.backlog += lengthBytes + len(body)
	if kind == replyFrame {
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

// wakeWriter signals the writer, unless a signal is already pending.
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

// hasFullBatch reports whether so much is waiting that the queue should be flushed even though more
// replies are about to follow.
func (q *outQueue) hasFullBatch() bool {
	bytes, replies := q.size()
	return bytes >= fullBatchBytes || replies >= maxQueuedReplies
}

// run is the writer's loop. It ends when the queue is closed or a write fails.
func (q *outQueue) run() error {
	for range q.wake {
		q.mu.Lock()
		if q.closed {
			q.mu.Unlock()
			return nil
		}

		var err error
		switch {
		case len(q.leftover.bytes) > 0:
			b := q.leftover
			q.leftover = batch{}
			err = q.drain(b, noTimeout)
		case !q.writing && len(q.pending.bytes) > 0:
			err = q.drain(q.takePending(), noTimeout)
		}
		q.mu.Unlock()
		if err != nil {
			return err
		}
	}
	return nil
}

// drain writes b and everything that is added in the meantime. If a write exceeds the timeout, it
// stores the unwritten bytes in q.leftover and returns the error. The caller must hold the lock,
// which drain releases during each write.
func (q *outQueue) drain(b batch, timeout time.Duration) error {
	q.writing = true
	for {
		q.mu.Unlock()
		var deadline time.Time
		if timeout != noTimeout {
			deadline = time.Now().Add(timeout)
		}
		q.nc.SetWriteDeadline(deadline)
		n, err := q.nc.Write(b.bytes)
		q.mu.Lock()

		q.backlog -= n
		timedOut := timeout != noTimeout && errors.Is(err, os.ErrDeadlineExceeded)
		if timedOut && !q.closed {
			// q.writing stays true, so that nothing overtakes these bytes.
			q.leftover = batch{b.bytes[n:], b.replies}
			return err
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

// takePending returns the pending batch and starts a new one in the spare buffer.
func (q *outQueue) takePending() batch {
	b := q.pending
	q.pending = batch{bytes: q.spare[:0]}
	q.spare = nil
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
	q.pending = batch{}
	q.leftover = batch{}
	q.spare = nil
	q.backlog = 0
	q.mu.Unlock()

	q.progress.Broadcast()
	q.wakeWriter()
}
