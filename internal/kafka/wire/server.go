package wire

import (
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// acceptPause is the pause after a failure to accept a connection.
const acceptPause = 100 * time.Millisecond

// A Server accepts Kafka requests from brokers and clients. It assigns an ID to each request for
// the controller and passes it to OnInput. The request then stays pending until Reply is called or
// the client disconnects. Responses on each connection are sent in request order. A malformed frame
// closes only the connection that sent it. Kafka: SocketServer, KafkaApis.
type Server struct {
	opt  ServerOptions
	apis map[int16]api // by API key

	// The memory for large requests; see poolFor.
	clientPool memoryPool
	brokerPool memoryPool

	goroutines sync.WaitGroup // one for each started listener and each connection
	stopping   chan struct{}  // closed by Close

	mu        sync.Mutex // guards the fields below
	closed    bool
	listeners map[net.Listener]bool
	unstarted []func() // the accept loops that Start has yet to run
	conns     map[*serverConn]bool

	// The requests for the controller, by ID.
	lastID  uint64                     // used only if opt.NextID is nil
	pending map[uint64]*pendingRequest // waiting for the controller's reply
	held    map[uint64]*heldReply      // replied to, but waiting for the view to change
}

// NewServer returns a server with no listeners. Use Open to add them.
func NewServer(opt ServerOptions) *Server {
	opt.setDefaults()
	s := &Server{
		opt:        opt,
		apis:       map[int16]api{},
		clientPool: memoryPool{limit: opt.QueuedBytes},
		brokerPool: memoryPool{limit: opt.QueuedBytes},
		stopping:   make(chan struct{}),
		listeners:  map[net.Listener]bool{},
		conns:      map[*serverConn]bool{},
		pending:    map[uint64]*pendingRequest{},
		held:       map[uint64]*heldReply{},
	}

	apis := servedAPIs()
	if opt.AlterScram != nil {
		apis = append(apis, alterUserScramCredentialsAPI())
	}
	for _, a := range apis {
		s.apis[a.key] = a
	}
	return s
}

// Open listens on address and returns the actual address, choosing a free port if the port is 0.
// Clients can connect immediately but aren't served until Start is called. They are given the
// brokers' endpoints for the named listener. If config is nil, connections use plaintext.
func (s *Server) Open(address, listener string, config *security.Listener) (net.Addr, error) {
	ln, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen for brokers and clients on %s: %w", address, err)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		ln.Close()
		return nil, fmt.Errorf("listen on %s: %w", ln.Addr(), net.ErrClosed)
	}
	s.listeners[ln] = true
	s.unstarted = append(s.unstarted, func() { s.accept(ln, listener, config) })
	return ln.Addr(), nil
}

// Start begins serving all open listeners in the background.
func (s *Server) Start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}

	for _, acceptLoop := range s.unstarted {
		s.goroutines.Go(acceptLoop)
	}
	s.unstarted = nil
}

// accept serves each connection that arrives on ln, until ln is closed.
func (s *Server) accept(ln net.Listener, listener string, config *security.Listener) {
	for {
		c, err := ln.Accept()
		if err == nil {
			s.serve(s.opt.Clock.Conn(c), listener, config)
			continue
		}
		if errors.Is(err, net.ErrClosed) {
			return
		}

		// The error may be temporary, as when the process is out of file descriptors.
		s.reportFailure(ln.Addr().String(), fmt.Errorf("accept a connection: %w", err))
		select {
		case <-time.After(acceptPause):
		case <-s.stopping:
			return
		}
	}
}

// serve starts a goroutine that serves c.
func (s *Server) serve(c net.Conn, listener string, config *security.Listener) {
	sc := newServerConn(s, c, listener, config)

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		c.Close()
		return
	}
	s.conns[sc] = true
	s.goroutines.Go(func() {
		sc.run()
		for _, id := range s.removeConn(sc) {
			s.opt.OnInput(&model.ClientLeft{ID: id})
		}
	})
}

// removeConn removes a closed connection and its requests. It returns the IDs of the requests that
// were still waiting for the controller's reply.
func (s *Server) removeConn(sc *serverConn) (abandoned []uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()

	delete(s.conns, sc)
	for id, p := range s.pending {
		if p.call.conn == sc {
			delete(s.pending, id)
			abandoned = append(abandoned, id)
		}
	}
	for id, h := range s.held {
		if h.pending.call.conn == sc {
			h.stopTimer()
			delete(s.held, id)
		}
	}
	return abandoned
}

// Close closes all listeners and connections and waits for their goroutines to exit. It stops
// waiting after ServerOptions.CloseTimeout, even if a goroutine is still building a slow response.
func (s *Server) Close() {
	s.mu.Lock()
	if !s.closed {
		s.closed = true
		close(s.stopping)
		for ln := range s.listeners {
			ln.Close()
		}
		for sc := range s.conns {
			sc.close()
		}
	}
	s.mu.Unlock()

	ended := make(chan struct{})
	go func() {
		s.goroutines.Wait()
		close(ended)
	}()
	select {
	case <-ended:
	case <-time.After(s.opt.CloseTimeout):
	}
}

func (s *Server) reportFailure(from string, err error) {
	if s.opt.OnFailure != nil {
		s.opt.OnFailure(from, err)
	}
}
