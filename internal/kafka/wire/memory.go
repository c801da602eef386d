package wire

import (
	"encoding/binary"
	"net"
	"slices"
	"sync"
	"time"

	"kstate/internal/kafka/security"
)

// A memoryPool limits the total size of the large requests in progress across all connections. A
// request counts toward the limit until its response is sent. As long as any capacity remains, the
// next request is admitted in full, even if it exceeds the limit. Small requests, up to smallFrameSize
// bytes, never wait. Kafka: SimpleMemoryPool, queued.max.request.bytes.
type memoryPool struct {
	limit int64 // bytes; without a limit 0 or less

	mu        sync.Mutex
	used      int64
	receiving map[*reservation]bool
	freed     chan struct{} // closed when somebody gives back a share
}

// A reservation is the memory reserved for one large request.
type reservation struct {
	pool              *memoryPool
	size              int64
	conn              net.Conn
	deadlineShortened bool
}

// contendedReadTimeout is how long a client may still take for the rest of its request when others wait for
// memory: it must not keep them waiting by being slow.
const contendedReadTimeout = 10 * time.Second

// reserve waits for memory, until closing is closed.
func (m *memoryPool) reserve(conn net.Conn, size int, closing <-chan struct{}) (*reservation, error) {
	s := &reservation{pool: m, size: int64(size), conn: conn}
	for {
		m.mu.Lock()
		if m.limit <= 0 || m.used < m.limit {
			m.used += s.size
			if m.receiving == nil {
				m.receiving = map[*reservation]bool{}
			}
			m.receiving[s] = true
			m.mu.Unlock()
			return s, nil
		}
		if m.freed == nil {
			m.freed = make(chan struct{})
		}
		freed := m.freed
		for slow := range m.receiving {
			if !slow.deadlineShortened {
				slow.deadlineShortened = true
				_ = slow.conn.SetReadDeadline(time.Now().Add(contendedReadTimeout)) // fails only if it is closed already
			}
		}
		m.mu.Unlock()
		select {
		case <-freed:
		case <-closing:
			return nil, net.ErrClosed
		}
	}
}

// received: the request is complete, and its client can no longer be too slow.
func (s *reservation) markReceived() {
	s.pool.mu.Lock()
	delete(s.pool.receiving, s)
	s.pool.mu.Unlock()
}

// free gives it back. It may be called for nil.
func (s *reservation) free() {
	if s == nil {
		return
	}
	m := s.pool
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.receiving, s)
	m.used -= s.size
	if m.freed != nil {
		close(m.freed)
		m.freed = nil
	}
}

// brokerOnlyKeys are requests that brokers send to their controller: AlterPartition,
// ControlledShutdown, AllocateProducerIds. They have memory of their own, so that clients
// cannot keep them out.
var brokerOnlyKeys = []int16{56, controlledShutdownKey, 67}

// poolFor is the memory that a request needs, as its first bytes show.
func (sc *serverConn) poolFor(header []byte) *memoryPool {
	c := call{conn: sc, user: sc.identity.user}
	if sc.server.opt.Rules != nil {
		c.rules = sc.server.opt.Rules()
	}
	if !sc.identity.pending() && slices.Contains(brokerOnlyKeys, int16(binary.BigEndian.Uint16(header))) && c.mayCluster(security.ClusterAction) {
		return &sc.server.brokerPool
	}
	return &sc.server.clientPool
}
