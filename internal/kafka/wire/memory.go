package wire

import (
	"net"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
)

// A memoryPool limits the total size of the large requests in progress across all connections. A
// request counts toward the limit until its response is sent. As long as any capacity remains, the
// next request is admitted in full, even if it exceeds the limit. Small requests, up to
// smallFrameSize bytes, never wait. Kafka: SimpleMemoryPool, queued.max.request.bytes.
type memoryPool struct {
	limit int64 // in bytes; 0 or less means no limit

	mu        sync.Mutex
	used      int64
	receiving map[*reservation]bool // the reservations whose requests are still arriving
	freed     chan struct{}         // made by the first waiter, and closed when memory is freed
}

// A reservation is the memory reserved for one large request.
type reservation struct {
	pool              *memoryPool
	size              int64
	conn              net.Conn
	deadlineShortened bool // contendedReadTimeout has been applied to conn
}

// contendedReadTimeout is how long a client has to send the rest of its request once others are
// waiting for memory. It keeps a slow client from blocking them.
const contendedReadTimeout = 10 * time.Second

// reserve waits until the pool admits a request of size bytes that is arriving on conn. It returns
// net.ErrClosed if closing is closed first.
func (m *memoryPool) reserve(conn net.Conn, size int, closing <-chan struct{}) (*reservation, error) {
	r := &reservation{pool: m, size: int64(size), conn: conn}
	for {
		m.mu.Lock()
		if m.limit <= 0 || m.used < m.limit {
			m.used += r.size
			if m.receiving == nil {
				m.receiving = map[*reservation]bool{}
			}
			m.receiving[r] = true
			m.mu.Unlock()
			return r, nil
		}

		// The pool is full. Wait until some memory is freed, then try again.
		if m.freed == nil {
			m.freed = make(chan struct{})
		}
		freed := m.freed
		m.shortenDeadlines()
		m.mu.Unlock()

		select {
		case <-freed:
		case <-closing:
			return nil, net.ErrClosed
		}
	}
}

// shortenDeadlines applies contendedReadTimeout, once, to each request that is still arriving. The
// caller must hold m.mu.
func (m *memoryPool) shortenDeadlines() {
	for r := range m.receiving {
		if !r.deadlineShortened {
			r.deadlineShortened = true
			_ = r.conn.SetReadDeadline(time.Now().Add(contendedReadTimeout)) // fails only if it is closed already
		}
	}
}

// markReceived records that the whole request has arrived, which exempts it from shortenDeadlines.
func (r *reservation) markReceived() {
	r.pool.mu.Lock()
	delete(r.pool.receiving, r)
	r.pool.mu.Unlock()
}

// free returns the memory to the pool and wakes the waiters. It does nothing if r is nil.
func (r *reservation) free() {
	if r == nil {
		return
	}
	m := r.pool
	m.mu.Lock()
	defer m.mu.Unlock()

	delete(m.receiving, r)
	m.used -= r.size
	if m.freed != nil {
		close(m.freed)
		m.freed = nil
	}
}

// brokerOnlyKeys are the requests that brokers send to their controller. They have a pool of their
// own, so that clients can't starve them.
var brokerOnlyKeys = []int16{int16(kmsg.AlterPartition), controlledShutdownKey, int16(kmsg.AllocateProducerIDs)}

// poolFor returns the pool for the request that begins with header. Only a peer that has
// authenticated and has the ClusterAction permission may use the brokers' pool.
func (sc *serverConn) poolFor(header []byte) *memoryPool {
	c := call{conn: sc, user: sc.auth.user}
	if sc.server.opt.Rules != nil {
		c.rules = sc.server.opt.Rules()
	}

	if !sc.auth.mustAuthenticate() &&
		slices.Contains(brokerOnlyKeys, requestKey(header)) &&
		c.allowedOnCluster(security.ClusterAction) {
		return &sc.server.brokerPool
	}
	return &sc.server.clientPool
}
