package zkwatch

import (
	"sync"
	"time"

	"kstate/model"
)

// hostProvider implements zk.HostProvider, which chooses the next server for go-zookeeper to try.
// The default provider resolves host names only once and, if there is a single address, sleeps for
// a second before every reconnect.
type hostProvider struct {
	s       *session
	servers []string

	mu          sync.Mutex // needed only in tests; go-zookeeper calls from one goroutine
	next        int        // index of the next server, modulo len(servers)
	attempts    int        // connection attempts since the last stable connection
	connectedAt time.Time  // when the latest attempt succeeded; zero if it hasn't
}

// Backoff timing for reconnecting after all servers have failed.
const (
	minReconnectPause = 50 * time.Millisecond
	maxReconnectPause = time.Second
	// stableConnectionAge is how long a connection must last to reset the backoff.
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

// advance counts an attempt. It returns the server to try and how long to pause first.
func (h *hostProvider) advance() (pause time.Duration, server string) {
	h.mu.Lock()
	defer h.mu.Unlock()

	wasStable := !h.connectedAt.IsZero() && time.Since(h.connectedAt) >= stableConnectionAge
	if wasStable {
		h.attempts = 0
	}
	h.connectedAt = time.Time{}

	// Pause after each full round of the servers, twice as long as after the previous round.
	rounds := h.attempts / len(h.servers)
	if rounds > 0 && h.attempts%len(h.servers) == 0 {
		doublings := min(rounds-1, 10) // the limit prevents an overflow
		pause = min(minReconnectPause<<doublings, maxReconnectPause)
	}
	h.attempts++

	server = h.servers[h.next%len(h.servers)]
	h.next++
	return pause, server
}

// Connected records the time of a successful handshake.
func (h *hostProvider) Connected() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.connectedAt = time.Now()
}

// serverSupport caches which servers support multiRead and addWatch, both added in ZooKeeper 3.6.
// Each connection to a server that isn't in the cache sends a multiRead as a probe.
type serverSupport struct {
	mu         sync.Mutex
	multiRead  map[string]bool // by server; no entry means unknown
	lostProbes map[string]int  // by server, the number of probes that got no response
}

// maxLostProbes is the number of lost probes after which a server counts as lacking multiRead.
const maxLostProbes = 2

// lookup reports whether a server supports multiRead, and whether that is known yet.
func (s *serverSupport) lookup(server string) (supported, known bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	supported, known = s.multiRead[server]
	return supported, known
}

// learn records a server's response to a multiRead, and reports whether the server supports it.
//
// A server older than 3.6 responds with UNIMPLEMENTED and closes the connection. Sometimes the
// client sees only the close, so repeatedly lost probes count as that response.
func (s *serverSupport) learn(server string, resp response) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	if resp.lost {
		s.lostProbes[server]++
		if s.lostProbes[server] >= maxLostProbes {
			s.multiRead[server] = false
		}
	} else {
		s.multiRead[server] = resp.code != model.CodeUnimplemented
	}
	return s.multiRead[server]
}
