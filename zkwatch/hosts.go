package zkwatch

import (
	"sync"
	"time"

	"kstate/model"
)

// hosts implements zk.HostProvider, which chooses the next server for go-zookeeper to try. The
// default provider resolves host names only once and, if there is a single address, sleeps for a
// second before every reconnect.
type hostProvider struct {
	s       *session
	servers []string

	mu          sync.Mutex // only for tests; go-zookeeper calls from one goroutine
	next        int
	attempts    int
	connectedAt time.Time
}

// Backoff timing for reconnecting after all servers have failed.
const (
	minReconnectPause = 50 * time.Millisecond
	maxReconnectPause = time.Second
	// settled is how long a connection must last so that losing it doesn't count as another
	// failure in a row.
	stableConnectionAge = time.Second
)

// Init stores the server list, which go-zookeeper has already shuffled.
func (h *hostProvider) Init(servers []string) error {
	h.servers = servers
	return nil
}

// Len returns the number of servers.
func (h *hostProvider) Len() int { return len(h.servers) }

// Next returns the next server to try, backing off first if all servers have failed. The boolean
// result is true only if the session is ending. A true result makes go-zookeeper sleep and then
// check whether the client has been closed.
func (h *hostProvider) Next() (string, bool) {
	pause, server := h.advance()
	if pause > 0 {
		sleep(h.s.ctx, pause)
	}
	return server, h.s.ctx.Err() != nil
}

func (h *hostProvider) advance() (time.Duration, string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.connectedAt.IsZero() && time.Since(h.connectedAt) >= stableConnectionAge {
		h.attempts = 0
	}
	h.connectedAt = time.Time{}
	pause := time.Duration(0)
	if rounds := h.attempts / len(h.servers); rounds > 0 && h.attempts%len(h.servers) == 0 {
		pause = min(minReconnectPause<<min(rounds-1, 10), maxReconnectPause)
	}
	h.attempts++
	server := h.servers[h.next%len(h.servers)]
	h.next++
	return pause, server
}

// Connected records the time of a successful handshake.
func (h *hostProvider) Connected() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.connectedAt = time.Now()
}

// abilities caches which servers support multiRead and addWatch.
type serverSupport struct {
	mu         sync.Mutex
	multiRead  map[string]bool
	lostProbes map[string]int
}

// lookup is what we know about a server.
func (a *serverSupport) lookup(server string) (able, known bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	able, known = a.multiRead[server]
	return able, known
}

// learn evaluates the answer to the first multiRead. A server before 3.6 answers that it
// doesn't know the operation, and closes the connection. Sometimes only the closing
// arrives. If that happens twice, it counts as the same answer.
func (a *serverSupport) learn(server string, ans response) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case ans.lost:
		if a.lostProbes[server]++; a.lostProbes[server] >= 2 {
			a.multiRead[server] = false
		}
	case ans.code == model.CodeUnimplemented:
		a.multiRead[server] = false
	default:
		a.multiRead[server] = true
	}
	return a.multiRead[server]
}
