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
	readData     readKind = iota // data and Stat
	readChildren                 // names of the children; without multiRead also the Stat
	readExists                   // Stat; not possible with multiRead
)

// A read is a single znode read within a bulk read.
type read struct {
	path  string // with the chroot
	kind  readKind
	watch bool // arm a one-shot watch; not possible with multiRead
	// withNext keeps it in one batch with the next read, so that their answers come one after the other.
	keepWithNext bool
	size         sizeClass // set when it joins a batch

	// For the caller's own use.
	skipChildren      bool // its children are not to be read
	guessedChildFound bool // its guessedChild has been read
	leaf              bool // it is a partition or its state, below which nothing more is expected
	guess             guess
	opIndex           int
}

// A value is the result of a single read.
type readResult struct {
	lost       bool
	code       model.Code
	data       []byte
	stat       model.Stat
	dataLength int32
	children   []string // sorted
	zxid       int64    // the server's last transaction at that time
	seq        uint64   // number of the frame, to tell which answer or event came first
}

// A batch holds a group of reads and their results.
type batch struct {
	reads   []read
	results []readResult
}

// A bulk reads many znodes at once. It uses multiRead if the server supports it, and otherwise
// sends one request per read. It must be used from a single goroutine.
type bulkReader struct {
	c           *Conn
	s           *session
	queue       []read
	inFlight    int
	window      window
	noMultiRead bool // never use multiRead
	completed   *inbox[batch]
	// bytesPerRead is 16 times the average size of recent answers; 0 if unknown.
	scaledBytesPerRead atomic.Int64
	reserved           int // how many reads at the front of the queue the rate limit has let through
	sendAt             time.Time
}

func newBulkReader(c *Conn, s *session) *bulkReader {
	return &bulkReader{c: c, s: s, completed: newInbox[batch]()}
}

func (b *bulkReader) add(r read) {
	if len(b.queue) == cap(b.queue) { // its front is sent away, so append would copy the rest again and again
		b.queue = slices.Grow(b.queue, 3*min(len(b.queue), maxWindowBatches*maxBatchReads))
	}
	b.queue = append(b.queue, r)
}

// queued is the number of reads that have not been sent.
func (b *bulkReader) queued() int { return len(b.queue) }

// wantsMore tells that all queued reads could be sent at once.
func (b *bulkReader) wantsMore() bool {
	return b.queued() <= (b.window.size()-b.inFlight)*maxBatchReads
}

// busy reports whether a read is queued or in flight.
func (b *bulkReader) busy() bool { return b.queued() > 0 || b.inFlight > 0 }

// takeQueued empties the queue and returns what was in it.
func (b *bulkReader) takeQueued() []read {
	rest := b.queue
	b.queue, b.reserved = nil, 0
	return rest
}

// release must be called for each batch that is taken from done, after the last use of its values.
func (b *bulkReader) release(done batch) {
	b.inFlight--
	if cap(done.results) == batchCapacity {
		clear(done.results)
		resultPool.Put((*[batchCapacity]readResult)(done.results[:batchCapacity]))
	}
}

// spareValues would otherwise be a third of the garbage of reading a cluster.
var resultPool = sync.Pool{New: func() any { return new([batchCapacity]readResult) }}

func newResults(n int) []readResult {
	if n < maxBatchReads/2 {
		return make([]readResult, n)
	}
	return resultPool.Get().(*[batchCapacity]readResult)[:n]
}

// sendBatches sends as many batches as it may. If the result is positive, call it again after that
// time.
func (b *bulkReader) sendBatches(l *link) time.Duration {
	for b.queued() > 0 && b.window.tryAdmit(b.inFlight) {
		if b.reserved == 0 {
			if b.reserved = b.nextBatchSize(); b.reserved == 0 {
				return 0
			}
			b.sendAt = time.Now().Add(b.c.readLimiter.reserve(b.reserved))
		}
		if wait := time.Until(b.sendAt); wait > 0 {
			return wait
		}
		n := min(b.reserved, b.queued())
		b.reserved = 0
		reads := b.queue[:n:n]
		if b.queue = b.queue[n:]; len(b.queue) == 0 {
			b.queue = nil
		}
		b.inFlight++
		b.fetch(l, reads, 1, func(values []readResult) { b.completed.post(batch{reads, values}) })
	}
	return 0
}

// sendBatchesOrWait is like pump, but if nothing is in flight, it waits until the rate limit allows it to
// send. The wait is passed to p.pace so that it doesn't count toward the timeout.
func (b *bulkReader) sendBatchesOrWait(l *link, p *watchdog) {
	for {
		wait := b.sendBatches(l)
		if wait == 0 || b.inFlight > 0 {
			return
		}
		p.extendOnce(wait)
		t := time.NewTimer(wait)
		select {
		case <-t.C:
		case <-b.s.ctx.Done():
			t.Stop()
			return
		}
	}
}

// fetchByMultiRead sends a batch in as many requests as keep each answer small.
func (b *bulkReader) fetchByMultiRead(l *link, reads []read, done func([]readResult)) {
	sent, values := time.Now(), newResults(len(reads))
	var answered, bytes atomic.Int64
	var incomplete atomic.Bool
	for from := 0; from < len(reads); {
		n := b.nextRequestSize(reads[from:])
		b.sendMultiRead(l, reads[from:from+n], values[from:from+n], func(size int, ok bool) {
			bytes.Add(int64(size))
			if !ok {
				incomplete.Store(true)
			}
			if answered.Add(int64(n)) < int64(len(reads)) {
				return
			}
			if !incomplete.Load() {
				b.recordResponseSize(bytes.Load(), len(reads))
				b.window.recordRoundTrip(time.Since(sent))
			}
			done(values)
		})
		from += n
	}
}

// sendMultiRead sends one request, and fills in values. done gets the size of the answer.
func (b *bulkReader) sendMultiRead(l *link, reads []read, values []readResult, done func(size int, ok bool)) {
	l.send(opMultiRead, func(e *encoder) {
		size := 32
		for i := range reads {
			size += len(reads[i].path) + 14
		}
		e.b = slices.Grow(e.b, size)
		for _, r := range reads {
			op := opGetData
			if r.kind == readChildren {
				op = opGetChildren
			}
			e.multiHeader(op, false)
			e.str(r.path)
			e.bool(false)
		}
		e.multiHeader(opError, true)
	}, func(a response) {
		err := decodeMultiRead(a, reads, values)
		if err != nil {
			l.closeMalformed(err)
		}
		if a.lost && len(reads) > 1 {
			b.c.multiReadLostMillis.Store(time.Now().UnixMilli())
		}
		ok := err == nil && !a.lost && a.code == model.CodeOK
		if !ok {
			for i := range values {
				values[i] = readResult{lost: a.lost || err != nil, code: a.code, zxid: a.zxid, seq: a.seq}
			}
			if a.code == model.CodeUnimplemented {
				b.c.support.learn(l.server, a)
				for i := range values {
					values[i].lost = true // read them again, one by one
				}
			}
		}
		done(len(a.body), ok)
	})
}

// decodeMultiRead copies the data, because the frame's buffer will be reused.
func decodeMultiRead(a response, reads []read, values []readResult) error {
	if a.lost || a.code != model.CodeOK {
		return nil
	}
	d := decoder{b: a.body}
	n := 0
	// One allocation for all data is cheaper, and the data is mostly dropped together, too.
	size := len(a.body)
	for i := range reads {
		if size -= 9 + 4; reads[i].kind == readData {
			size -= statSize
		}
	}
	arena := make([]byte, 0, max(0, size))
	for d.err == nil {
		kind, done := d.int32(), d.bool()
		code := model.Code(d.int32())
		if done || d.err != nil {
			break
		}
		if n == len(values) {
			d.fail("more than the %d entries that were asked for", n)
			break
		}
		v := &values[n]
		v.zxid, v.seq, v.code = a.zxid, a.seq, code
		switch {
		case kind == opError:
			v.code = model.Code(d.int32())
		case kind == opGetData && reads[n].kind == readData:
			if data := d.buffer(); data != nil {
				from := len(arena)
				arena = append(arena, data...)
				v.data = arena[from:len(arena):len(arena)]
			}
			v.stat, v.dataLength = d.stat()
		case kind == opGetChildren && reads[n].kind == readChildren:
			v.children = d.sortedStrs()
		default:
			d.fail("an entry of type %d", kind)
		}
		n++
	}
	if d.err == nil && n < len(values) {
		d.fail("%d entries instead of %d", n, len(values))
	}
	if d.err != nil {
		return malformedResponseError(opMultiRead, d.err)
	}
	return nil
}

// fetchSingly reads a batch through go-zookeeper, with many requests in flight.
func (b *bulkReader) fetchSingly(reads []read, done func([]readResult)) {
	flights := make([]*clientRequest, len(reads))
	for i, r := range reads {
		switch r.kind {
		case readChildren:
			flights[i] = newChildrenRequest(r.path, r.watch)
		case readExists:
			flights[i] = newExistsRequest(r.path, r.watch)
		default:
			flights[i] = newGetRequest(r.path, r.watch)
		}
	}
	values := make([]readResult, len(reads))
	for _, f := range flights {
		if b.s.awaitLink(context.Background()) == nil {
			f.lost = true
			close(f.done)
			continue
		}
		b.s.submitInWindow(f)
	}
	for i, f := range flights {
		<-f.done
		v := readResult{lost: f.lost, code: f.code, data: f.data, stat: f.stat, dataLength: f.dataLength, children: f.children}
		if o := f.reply.Load(); o != nil {
			v.zxid, v.seq = o.zxid, o.seq
		}
		values[i] = v
	}
	done(values)
}
