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
	withNext bool
	size     sizeClass // set when it joins a batch

	// For the caller's own use.
	shallow  bool // its children are not to be read
	hasGuess bool // its guessedChild has been read
	leaf     bool // it is a partition or its state, below which nothing more is expected
	guess    guess
	index    int
}

// A value is the result of a single read.
type value struct {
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
	reads  []read
	values []value
}

// A bulk reads many znodes at once. It uses multiRead if the server supports it, and otherwise
// sends one request per read. It must be used from a single goroutine.
type bulk struct {
	c      *Conn
	s      *session
	queue  []read
	flying int
	window window
	single bool // never use multiRead
	done   *inbox[batch]
	// bytesPerRead is 16 times the average size of recent answers; 0 if unknown.
	bytesPerRead atomic.Int64
	paid         int // how many reads at the front of the queue the rate limit has let through
	payAt        time.Time
}

func newBulk(c *Conn, s *session) *bulk {
	return &bulk{c: c, s: s, done: newInbox[batch]()}
}

func (b *bulk) add(r read) {
	if len(b.queue) == cap(b.queue) { // its front is sent away, so append would copy the rest again and again
		b.queue = slices.Grow(b.queue, 3*min(len(b.queue), farBatches*batchReads))
	}
	b.queue = append(b.queue, r)
}

// queued is the number of reads that have not been sent.
func (b *bulk) queued() int { return len(b.queue) }

// hungry tells that all queued reads could be sent at once.
func (b *bulk) hungry() bool { return b.queued() <= (b.window.size()-b.flying)*batchReads }

// busy reports whether a read is queued or in flight.
func (b *bulk) busy() bool { return b.queued() > 0 || b.flying > 0 }

// abandon empties the queue and returns what was in it.
func (b *bulk) abandon() []read {
	rest := b.queue
	b.queue, b.paid = nil, 0
	return rest
}

// landed must be called for each batch that is taken from done, after the last use of its values.
func (b *bulk) landed(done batch) {
	b.flying--
	if cap(done.values) == maxBatch {
		clear(done.values)
		spareValues.Put((*[maxBatch]value)(done.values[:maxBatch]))
	}
}

// spareValues would otherwise be a third of the garbage of reading a cluster.
var spareValues = sync.Pool{New: func() any { return new([maxBatch]value) }}

func newValues(n int) []value {
	if n < batchReads/2 {
		return make([]value, n)
	}
	return spareValues.Get().(*[maxBatch]value)[:n]
}

// pump sends as many batches as it may. If the result is positive, call it again after that
// time.
func (b *bulk) pump(l *link) time.Duration {
	for b.queued() > 0 && b.window.admits(b.flying) {
		if b.paid == 0 {
			if b.paid = b.size(); b.paid == 0 {
				return 0
			}
			b.payAt = time.Now().Add(b.c.readLimiter.reserve(b.paid))
		}
		if wait := time.Until(b.payAt); wait > 0 {
			return wait
		}
		n := min(b.paid, b.queued())
		b.paid = 0
		reads := b.queue[:n:n]
		if b.queue = b.queue[n:]; len(b.queue) == 0 {
			b.queue = nil
		}
		b.flying++
		b.fetch(l, reads, 1, func(values []value) { b.done.post(batch{reads, values}) })
	}
	return 0
}

// pumpWait is like pump, but if nothing is in flight, it waits until the rate limit allows it to
// send. The wait is passed to p.pace so that it doesn't count toward the timeout.
func (b *bulk) pumpWait(l *link, p *watchdog) {
	for {
		wait := b.pump(l)
		if wait == 0 || b.flying > 0 {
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

// byMultiRead sends a batch in as many requests as keep each answer small.
func (b *bulk) byMultiRead(l *link, reads []read, done func([]value)) {
	sent, values := time.Now(), newValues(len(reads))
	var answered, bytes atomic.Int64
	var incomplete atomic.Bool
	for from := 0; from < len(reads); {
		n := b.requestSize(reads[from:])
		b.multiRead(l, reads[from:from+n], values[from:from+n], func(size int, ok bool) {
			bytes.Add(int64(size))
			if !ok {
				incomplete.Store(true)
			}
			if answered.Add(int64(n)) < int64(len(reads)) {
				return
			}
			if !incomplete.Load() {
				b.measure(bytes.Load(), len(reads))
				b.window.answered(time.Since(sent))
			}
			done(values)
		})
		from += n
	}
}

// multiRead sends one request, and fills in values. done gets the size of the answer.
func (b *bulk) multiRead(l *link, reads []read, values []value, done func(size int, ok bool)) {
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
				values[i] = value{lost: a.lost || err != nil, code: a.code, zxid: a.zxid, seq: a.seq}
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
func decodeMultiRead(a response, reads []read, values []value) error {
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

// onePerRequest reads a batch through go-zookeeper, with many requests in flight.
func (b *bulk) onePerRequest(reads []read, done func([]value)) {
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
	values := make([]value, len(reads))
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
		v := value{lost: f.lost, code: f.code, data: f.data, stat: f.stat, dataLength: f.dataLength, children: f.children}
		if o := f.reply.Load(); o != nil {
			v.zxid, v.seq = o.zxid, o.seq
		}
		values[i] = v
	}
	done(values)
}
