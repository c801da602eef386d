package zkwatch

import (
	"sync"
	"time"

	"kstate/model"
)

// hosts implements zk.HostProvider, which chooses the next server for go-zookeeper to try. The
// default provider resolves host names only once and, if there is a single address, sleeps for a
// second before every reconnect.
type hosts struct {
	s       *session
	servers []string

	mu        sync.Mutex // only for tests; go-zookeeper calls from one goroutine
	next      int
	failures  int
	connected time.Time
}

// Backoff timing for reconnecting after all servers have failed.
const (
	firstPause = 50 * time.Millisecond
	lastPause  = time.Second
	// settled is how long a connection must last so that losing it doesn't count as another
	// failure in a row.
	settled = time.Second
)

// Init stores the server list, which go-zookeeper has already shuffled.
func (h *hosts) Init(servers []string) error {
	h.servers = servers
	return nil
}

// Len returns the number of servers.
func (h *hosts) Len() int { return len(h.servers) }

// Next returns the next server to try, backing off first if all servers have failed. The boolean
// result is true only if the session is ending. A true result makes go-zookeeper sleep and then
// check whether the client has been closed.
func (h *hosts) Next() (string, bool) {
	pause, server := h.advance()
	if pause > 0 {
		sleep(h.s.ctx, pause)
	}
	return server, h.s.ctx.Err() != nil
}

func (h *hosts) advance() (time.Duration, string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.connected.IsZero() && time.Since(h.connected) >= settled {
		h.failures = 0
	}
	h.connected = time.Time{}
	pause := time.Duration(0)
	if rounds := h.failures / len(h.servers); rounds > 0 && h.failures%len(h.servers) == 0 {
		pause = min(firstPause<<min(rounds-1, 10), lastPause)
	}
	h.failures++
	server := h.servers[h.next%len(h.servers)]
	h.next++
	return pause, server
}

// Connected records the time of a successful handshake.
func (h *hosts) Connected() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.connected = time.Now()
}

// abilities caches which servers support multiRead and addWatch.
type abilities struct {
	mu     sync.Mutex
	able   map[string]bool
	silent map[string]int
}

// of is what we know about a server.
func (a *abilities) of(server string) (able, known bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	able, known = a.able[server]
	return able, known
}

// learn evaluates the answer to the first multiRead. A server before 3.6 answers that it
// doesn't know the operation, and closes the connection. Sometimes only the closing
// arrives. If that happens twice, it counts as the same answer.
func (a *abilities) learn(server string, ans answer) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case ans.lost:
		if a.silent[server]++; a.silent[server] >= 2 {
			a.able[server] = false
		}
	case ans.code == model.CodeUnimplemented:
		a.able[server] = false
	default:
		a.able[server] = true
	}
	return a.able[server]
}
