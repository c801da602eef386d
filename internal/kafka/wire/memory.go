package wire

import (
	"encoding/binary"
	"net"
	"slices"
	"sync"
	"time"

	"kstate/internal/kafka/security"
)

// A memory limits the total size of the large requests in progress across all connections. A
// request counts toward the limit until its response is sent. As long as any capacity remains, the
// next request is admitted in full, even if it exceeds the limit. Small requests, up to smallFrameSize
// bytes, never wait. Kafka: SimpleMemoryPool, queued.max.request.bytes.
type memory struct {
	limit int64 // bytes; without a limit 0 or less

	mu        sync.Mutex
	used      int64
	receiving map[*share]bool
	freed     chan struct{} // closed when somebody gives back a share
}

// A share is the memory reserved for one large request.
type share struct {
	of      *memory
	size    int64
	conn    net.Conn
	hurried bool
}

// hurry is how long a client may still take for the rest of its request when others wait for
// memory: it must not keep them waiting by being slow.
const hurry = 10 * time.Second

// take waits for memory, until closing is closed.
func (m *memory) take(conn net.Conn, size int, closing <-chan struct{}) (*share, error) {
	s := &share{of: m, size: int64(size), conn: conn}
	for {
		m.mu.Lock()
		if m.limit <= 0 || m.used < m.limit {
			m.used += s.size
			if m.receiving == nil {
				m.receiving = map[*share]bool{}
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
			if !slow.hurried {
				slow.hurried = true
				_ = slow.conn.SetReadDeadline(time.Now().Add(hurry)) // fails only if it is closed already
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
func (s *share) received() {
	s.of.mu.Lock()
	delete(s.of.receiving, s)
	s.of.mu.Unlock()
}

// free gives it back. It may be called for nil.
func (s *share) free() {
	if s == nil {
		return
	}
	m := s.of
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.receiving, s)
	m.used -= s.size
	if m.freed != nil {
		close(m.freed)
		m.freed = nil
	}
}

// brokersOnly are requests that brokers send to their controller: AlterPartition,
// ControlledShutdown, AllocateProducerIds. They have memory of their own, so that clients
// cannot keep them out.
var brokersOnly = []int16{56, controlledShutdownKey, 67}

// memoryFor is the memory that a request needs, as its first bytes show.
func (sc *serverConn) memoryFor(header []byte) *memory {
	c := call{conn: sc, user: sc.identity.user}
	if sc.server.opt.Rules != nil {
		c.rules = sc.server.opt.Rules()
	}
	if !sc.identity.pending() && slices.Contains(brokersOnly, int16(binary.BigEndian.Uint16(header))) && c.mayCluster(security.ClusterAction) {
		return &sc.server.brokers
	}
	return &sc.server.clients
}
