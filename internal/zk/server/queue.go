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
// There are two ways to send them, of which only one is in use at a time. The goroutine that
// executes the requests usually sends the replies itself, with flush, which saves waking another
// goroutine for each reply. A background goroutine in runWriter takes over if the client is slow,
// and sends the watch events that other goroutines have queued.
type outQueue struct {
	nc       net.Conn
	maxBytes int           // how many bytes may wait
	wake     chan struct{} // wakes the background writer

	mu       sync.Mutex
	progress sync.Cond // signalled when bytes have been written, and on close
	state    sendState
	closed   bool

	pending  batch  // frames that no goroutine has started to write
	leftover batch  // in the state handedOver: the bytes that flush could not write in time
	spare    []byte // an empty buffer for the next pending batch

	unsent backlog
}

// A sendState says whether an outQueue's bytes are being sent. A queue goes from idle to sending
// and back. If flush times out, it passes through handedOver to sending again.
type sendState uint8

const (
	idle       sendState = iota
	sending              // a goroutine is in drain
	handedOver           // leftover waits for the background writer, and nothing may overtake it
)

// A backlog counts what has not been written yet, including a batch that is being written.
type backlog struct {
	bytes   int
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
	// flushTimeout is how long flush waits for a slow client, during which no requests are read.
	flushTimeout = 10 * time.Millisecond
	// noTimeout makes drain wait as long as the client takes.
	noTimeout = 0
)

// fullBatchBytes is the size at which collecting more replies for one write stops being useful.
const fullBatchBytes = 64 << 10

// maxReusedBuffer is the size of the largest buffer that is kept for reuse.
const maxReusedBuffer = 1 << 20

func newOutQueue(nc net.Conn, maxBytes int) *outQueue {
	q := &outQueue{nc: nc, maxBytes: maxBytes, wake: make(chan struct{}, 1)}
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
	if q.unsent.bytes > q.maxBytes {
		return fmt.Errorf("the client does not read: %d bytes wait for it, more than %d", q.unsent.bytes, q.maxBytes)
	}

	q.pending.bytes = putInt32(q.pending.bytes, int32(len(body)))
	q.pending.bytes = append(q.pending.bytes, body...)
	q.unsent.bytes += lengthBytes + len(body)
	if kind == replyFrame {
		q.pending.replies++
		q.unsent.replies++
	}
	return nil
}

// backlog returns how much is waiting to be sent.
func (q *outQueue) backlog() backlog {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.unsent
}

// hasFullBatch reports whether so much is waiting that the queue should be flushed even though more
// replies are about to follow.
func (q *outQueue) hasFullBatch() bool {
	unsent := q.backlog()
	return unsent.bytes >= fullBatchBytes || unsent.replies >= maxQueuedReplies
}

// wakeWriter signals the background writer, unless a signal is already pending.
func (q *outQueue) wakeWriter() {
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

// flush writes the waiting bytes, unless another goroutine is doing so. If the client does not take
// them within flushTimeout, the background writer does the rest.
func (q *outQueue) flush() error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed || q.state != idle || len(q.pending.bytes) == 0 {
		return nil
	}

	err := q.drain(q.takePending(), flushTimeout)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		q.wakeWriter()
		return nil
	}
	return err
}

// runWriter is the background writer's loop. It ends when the queue is closed or a write fails.
func (q *outQueue) runWriter() error {
	for range q.wake {
		var err error
		q.mu.Lock()
		closed := q.closed
		if !closed {
			err = q.drainInBackground()
		}
		q.mu.Unlock()

		if closed || err != nil {
			return err
		}
	}
	return nil
}

// drainInBackground writes whatever flush isn't writing. The caller must hold the lock.
func (q *outQueue) drainInBackground() error {
	switch {
	case q.state == handedOver:
		b := q.leftover
		q.leftover = batch{}
		return q.drain(b, noTimeout)
	case q.state == idle && len(q.pending.bytes) > 0:
		return q.drain(q.takePending(), noTimeout)
	}
	return nil
}

// drain writes b and everything that is added in the meantime. If a write exceeds the timeout, it
// hands the rest of that batch over to the background writer and returns the error. The caller must
// hold the lock, which drain releases during each write.
func (q *outQueue) drain(b batch, timeout time.Duration) error {
	q.state = sending
	for {
		q.mu.Unlock()
		n, err := writeWithin(q.nc, b.bytes, timeout)
		q.mu.Lock()
		q.unsent.bytes -= n

		timedOut := timeout != noTimeout && errors.Is(err, os.ErrDeadlineExceeded)
		if timedOut && !q.closed {
			q.leftover = batch{bytes: b.bytes[n:], replies: b.replies}
			q.state = handedOver
			return err
		}

		if err == nil {
			q.unsent.replies -= b.replies
		}
		if cap(b.bytes) <= maxReusedBuffer {
			q.spare = b.bytes[:0]
		}
		q.progress.Broadcast()

		if err != nil || q.closed || len(q.pending.bytes) == 0 {
			q.state = idle
			return err
		}
		b = q.takePending()
	}
}

func writeWithin(nc net.Conn, data []byte, timeout time.Duration) (int, error) {
	var deadline time.Time
	if timeout != noTimeout {
		deadline = time.Now().Add(timeout)
	}
	nc.SetWriteDeadline(deadline)
	return nc.Write(data)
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
	for !q.closed && q.unsent.replies > replies {
		q.progress.Wait()
	}
}

// waitEmpty blocks until everything is written, or the queue is closed.
func (q *outQueue) waitEmpty() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for !q.closed && (q.state != idle || len(q.pending.bytes) > 0) {
		q.progress.Wait()
	}
}

// close drops the waiting bytes and ends the background writer.
func (q *outQueue) close() {
	q.mu.Lock()
	q.closed = true
	q.pending = batch{}
	q.leftover = batch{}
	q.spare = nil
	q.unsent.bytes = 0
	q.mu.Unlock()

	q.progress.Broadcast()
	q.wakeWriter()
}
