package zkwatch

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"kstate/model"
)

// A readKind selects which part of a znode to read.
type readKind uint8

const (
	readData     readKind = iota // the data and the Stat
	readChildren                 // the children's names; without multiRead, also the Stat
	readExists                   // the Stat; not possible with multiRead
)

// A read is a single znode read within a bulk read.
type read struct {
	path         string // with the chroot
	kind         readKind
	watch        bool      // set a one-shot watch; not possible with multiRead
	keepWithNext bool      // put the read in the same batch as the next one, so that their results are adjacent
	size         sizeClass // set when the read joins a batch

	// The bulkReader ignores the remaining fields, which its callers get back with the result.
	skipChildren      bool           // Walk: don't read the znode's children
	guessedChildFound bool           // Walk: the child that guessedChild predicts has already been read
	leaf              bool           // Walk: a partition or its state, which isn't expected to reveal more znodes
	guess             partitionGuess // Walk and Mirror
	opIndex           int            // Do: the index in Call.Ops
}

// A readResult is the result of a single read.
type readResult struct {
	lost       bool // there is no usable response, so the read must be repeated
	rejected   bool // the server rejected the whole multiRead with code, so the read must go into a smaller request
	code       model.Code
	data       []byte
	stat       model.Stat
	dataLength int32
	children   []string // sorted
	zxid       int64    // the server's latest transaction at the time
	seq        uint64   // the frame's sequence number, which orders responses and watch events
}

// A batch holds a group of reads and their results. It is never empty.
type batch struct {
	reads   []read
	results []readResult
}

// gotResponse reports whether the server responded to at least the start of the batch.
func (b batch) gotResponse() bool { return !b.results[0].lost }

// A bulkReader reads many znodes at once. It uses multiRead if the server supports it, and otherwise
// sends one request per read.
//
// The caller drives it from a single goroutine. It queues reads with add, calls sendBatches, takes
// the finished batches from completed and calls release for each, until busy returns false.
type bulkReader struct {
	c           *Conn
	s           *session
	noMultiRead bool // send one request per read, even if the server supports multiRead

	queue     []read // the reads that haven't been sent
	inFlight  int    // the number of batches that have been sent but not released
	window    window // limits inFlight
	completed *inbox[batch]

	// The next batch, once it has been reserved with the rate limiter.
	reserved int // its number of reads, from the front of queue; 0 if there is no reservation
	sendAt   time.Time

	// scaledBytesPerRead is the average size of recent results times averageScale, or 0 if unknown.
	scaledBytesPerRead atomic.Int64
}

func newBulkReader(c *Conn, s *session) *bulkReader {
	return &bulkReader{c: c, s: s, completed: newInbox[batch]()}
}

func (b *bulkReader) add(r read) {
	// Grow the queue faster than append would. Sending a batch cuts off the front of the array, so
	// append would copy the rest again and again.
	if len(b.queue) == cap(b.queue) {
		b.queue = slices.Grow(b.queue, 3*min(len(b.queue), maxWindowBatches*maxBatchReads))
	}
	b.queue = append(b.queue, r)
}

func (b *bulkReader) addAll(reads []read) {
	for _, r := range reads {
		b.add(r)
	}
}

// queued returns the number of reads that haven't been sent.
func (b *bulkReader) queued() int { return len(b.queue) }

// wantsMore reports whether the window has room for all queued reads, assuming full batches.
func (b *bulkReader) wantsMore() bool {
	freeBatches := b.window.size() - b.inFlight
	return b.queued() <= freeBatches*maxBatchReads
}

// busy reports whether a read is queued or in flight.
func (b *bulkReader) busy() bool { return b.queued() > 0 || b.inFlight > 0 }

// takeQueued empties the queue and returns the reads that were in it.
func (b *bulkReader) takeQueued() []read {
	reads := b.queue
	b.queue = nil
	b.reserved = 0
	return reads
}

// release frees a batch's place in the window and recycles its results. It must be called for each
// batch taken from b.completed, after the last use of the results.
func (b *bulkReader) release(finished batch) {
	b.inFlight--
	isPooled := cap(finished.results) == batchCapacity
	if isPooled {
		clear(finished.results)
		resultPool.Put((*resultArray)(finished.results[:batchCapacity]))
	}
}

type resultArray [batchCapacity]readResult

// resultPool recycles the results of large batches, which would otherwise make up a third of the
// garbage from reading a cluster.
var resultPool = sync.Pool{New: func() any { return new(resultArray) }}

// newResults returns n zeroed results.
func newResults(n int) []readResult {
	if n < maxBatchReads/2 {
		return make([]readResult, n)
	}
	return resultPool.Get().(*resultArray)[:n]
}

// sendBatches sends as many batches on the connection l as the window and the rate limit allow. If
// it stops because of the rate limit, it returns the time after which to call it again. Otherwise
// it returns 0.
func (b *bulkReader) sendBatches(l *link) time.Duration {
	for b.queued() > 0 && b.window.tryAdmit(b.inFlight) {
		if b.reserved == 0 {
			size := b.nextBatchSize()
			if size == 0 {
				return 0
			}
			b.reserved = size
			b.sendAt = time.Now().Add(b.c.readLimiter.reserve(size))
		}
		if wait := time.Until(b.sendAt); wait > 0 {
			return wait
		}

		reads := b.takeReserved()
		b.inFlight++
		b.fetch(l, reads, 1, func(results []readResult) {
			b.completed.post(batch{reads: reads, results: results})
		})
	}
	return 0
}

// takeReserved removes the reserved reads from the front of the queue and returns them.
func (b *bulkReader) takeReserved() []read {
	n := min(b.reserved, b.queued())
	b.reserved = 0

	reads := b.queue[:n:n]
	b.queue = b.queue[n:]
	if len(b.queue) == 0 {
		b.queue = nil // release the array
	}
	return reads
}

// sendBatchesOrWait is like sendBatches, but if nothing is in flight, it waits until the rate limit
// allows it to send or the session ends. It extends the watchdog's deadline to cover the wait.
func (b *bulkReader) sendBatchesOrWait(l *link, dog *watchdog) {
	for {
		wait := b.sendBatches(l)
		if wait == 0 || b.inFlight > 0 {
			return
		}

		dog.extendOnce(wait)
		timer := time.NewTimer(wait)
		select {
		case <-timer.C:
		case <-b.s.ctx.Done():
			timer.Stop()
			return
		}
	}
}

// fetchSingly sends one request per read through go-zookeeper, with many in flight. It waits for
// the results and passes them to done.
func (b *bulkReader) fetchSingly(reads []read, done func([]readResult)) {
	requests := make([]*clientRequest, len(reads))
	for i, r := range reads {
		switch r.kind {
		case readChildren:
			requests[i] = newChildrenRequest(r.path, r.watch)
		case readExists:
			requests[i] = newExistsRequest(r.path, r.watch)
		default:
			requests[i] = newGetRequest(r.path, r.watch)
		}
	}

	for _, req := range requests {
		if b.s.awaitLink(context.Background()) == nil { // the session has ended
			req.lost = true
			close(req.done)
			continue
		}
		b.s.submitInWindow(req)
	}

	results := make([]readResult, len(reads))
	for i, req := range requests {
		<-req.done
		results[i] = readResult{
			lost:       req.lost,
			code:       req.code,
			data:       req.data,
			stat:       req.stat,
			dataLength: req.dataLength,
			children:   req.children,
		}
		if reply := req.reply.Load(); reply != nil {
			results[i].zxid = reply.zxid
			results[i].seq = reply.seq
		}
	}
	done(results)
}
