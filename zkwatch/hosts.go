package zkwatch

import (
	"sync"
	"time"

	"kstate/model"
)

// hosts tells go-zookeeper which server to try next. go-zookeeper has its own code for
// this, but that looks up host names only once, and with a single address it sleeps a
// second before each reconnect.
type hosts struct {
	s       *session
	servers []string

	mu        sync.Mutex // only for tests; go-zookeeper calls from one goroutine
	next      int
	failures  int
	connected time.Time
}

// How long to wait after all servers have failed.
const (
	firstPause = 50 * time.Millisecond
	lastPause  = time.Second
	// settled is how long a connection must last so that losing it doesn't count as another
	// failure in a row.
	settled = time.Second
)

// Init gets the servers from go-zookeeper, already shuffled.
func (h *hosts) Init(servers []string) error {
	h.servers = servers
	return nil
}

// Len is the number of servers.
func (h *hosts) Len() int { return len(h.servers) }

// Next is the next server to try. It waits if all have failed. The flag makes go-zookeeper
// sleep. We set it only at the end, because go-zookeeper then also checks whether it was
// closed.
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

// Connected tells that a handshake has succeeded.
func (h *hosts) Connected() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.connected = time.Now()
}

// abilities remembers which servers have multiRead and addWatch.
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
