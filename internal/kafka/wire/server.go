package wire

import (
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/internal/util/clock"
	"kstate/model"
)

// Defaults of ServerOptions. Kafka: connections.max.idle.ms.
const (
	DefaultMaxUnanswered = 64
	DefaultIdleTimeout   = 10 * time.Minute
	defaultCloseTimeout  = 5 * time.Second
)

const (
	// frameTimeout limits receiving the rest of a frame that has begun, and sending a response.
	frameTimeout = time.Minute
	// acceptPause is the pause after a failure to accept a connection.
	acceptPause = 100 * time.Millisecond
	// stopReplicaTimeout is the longest that Reply delays the response to a controlled shutdown. It
	// is far below the 30 s that the broker waits for that response.
	stopReplicaTimeout = 3 * time.Second
)

// ServerOptions configures a Server. OnInput and Cluster are required.
type ServerOptions struct {
	// OnInput receives a *model.Asked for each request to the controller, and a *model.ClientLeft
	// if the client disconnects before the reply.
	OnInput func(model.Input)
	// Cluster returns the latest cluster data. It is called on the connections' goroutines.
	Cluster func() Cluster
	// Relay configures forwarding to brokers. If it is nil, nothing is forwarded.
	Relay *Relay
	// Channels are the controller's channels to the brokers. The response to a controlled shutdown
	// must not overtake the requests queued there. It may be nil.
	Channels *Channels

	// Quota returns the name under which a client's topic requests are counted, and the client's
	// controller_mutation_rate, or 0 if it has none. It may block. It is nil if there are no quotas.
	Quota func(user, clientID string) (from string, rate float64)
	// Rules returns the current authorization rules, and must not block. If it is nil or returns
	// nil, everything is allowed.
	Rules func() *security.Rules
	// AlterScram sets a user's SCRAM credentials, which are encoded as in ZooKeeper, and deletes
	// those that are "". It may block. If it is nil, AlterUserScramCredentials is not served.
	AlterScram func(user string, credentials map[security.Mechanism]string) (_ model.KafkaError, text string)

	// NextID returns an ID for a model.Asked that is unique in the process. By default, the server
	// counts from 1.
	NextID func() uint64
	// OnFailure receives connection errors together with an address, for logging. It may be nil.
	OnFailure func(from string, _ error)

	// MaxFrame limits the size of a request, in bytes. The default is MaxFrameSize.
	MaxFrame int
	// QueuedBytes limits the total size of all clients' large, unanswered requests. The requests
	// that only brokers send have a separate limit of the same size. Zero or less means no limit.
	// Kafka: queued.max.request.bytes.
	QueuedBytes int64
	// MaxUnanswered is how many requests a connection may have in progress before the server stops
	// reading from it. The default is 64.
	MaxUnanswered int

	// IdleTimeout is how long an unused connection stays open. The default is 10 min.
	IdleTimeout time.Duration
	// ViewTimeout is how long a response to a topic change waits for the view to show the change. It is
	// short because a paused controller doesn't update the view. The default is 1 s.
	ViewTimeout time.Duration
	// Clock is a lab's clock, for Timeout and the connections' deadlines. Nil means the wall clock.
	Clock *clock.Clock
	// HandshakeTimeout limits the TLS and SASL handshakes together. The default is 1 min.
	HandshakeTimeout time.Duration
	// CloseTimeout is how long Close waits for responses that are still being built. The default is 5 s.
	CloseTimeout time.Duration
}

func (opt *ServerOptions) setDefaults() {
	if opt.MaxFrame <= 0 {
		opt.MaxFrame = MaxFrameSize
	}
	if opt.MaxUnanswered <= 0 {
		opt.MaxUnanswered = DefaultMaxUnanswered
	}
	if opt.IdleTimeout <= 0 {
		opt.IdleTimeout = DefaultIdleTimeout
	}
	if opt.ViewTimeout <= 0 {
		opt.ViewTimeout = time.Second
	}
	if opt.HandshakeTimeout <= 0 {
		opt.HandshakeTimeout = frameTimeout
	}
	if opt.CloseTimeout <= 0 {
		opt.CloseTimeout = defaultCloseTimeout
	}
}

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

// A pendingRequest is a client request that is waiting for the controller's reply.
type pendingRequest struct {
	call  *call
	api   api
	ready chan<- reply // the request's slot in its connection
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

// askController passes a request to the controller. Reply later sends the result to ready.
func (s *Server) askController(c *call, a api, request model.Request, ready chan<- reply) {
	s.mu.Lock()
	var id uint64
	if s.opt.NextID != nil {
		id = s.opt.NextID()
	} else {
		s.lastID++
		id = s.lastID
	}
	s.pending[id] = &pendingRequest{call: c, api: a, ready: ready}
	s.mu.Unlock()

	if m := mutationOf(request); m != nil && s.opt.Quota != nil {
		m.From, m.Rate = s.opt.Quota(c.conn.auth.user, c.clientID)
	}
	s.opt.OnInput(&model.Asked{ID: id, From: c.describeClient(), Request: request})
}

// mutationOf returns the quota fields of a request that counts toward the mutation quota, or nil.
func mutationOf(request model.Request) *model.Mutation {
	switch r := request.(type) {
	case *model.CreateTopics:
		return &r.Mutation
	case *model.DeleteTopics:
		return &r.Mutation
	case *model.CreatePartitions:
		return &r.Mutation
	}
	return nil
}

// Reply sends the controller's reply to a pending request without blocking on the network. It does
// nothing if the client has disconnected or the request already has a reply. If the request changed
// topics, the response is delayed until the cluster view shows the change or ServerOptions.Timeout
// elapses.
func (s *Server) Reply(r *model.Reply) {
	s.mu.Lock()
	p := s.pending[r.RequestID]
	delete(s.pending, r.RequestID)
	s.mu.Unlock()
	if p == nil {
		return
	}

	respond := func() { s.sendOrHold(r.RequestID, p, r.Response) }
	shutdown, isShutdown := p.call.request.(*kmsg.ControlledShutdownRequest)
	if !isShutdown || s.opt.Channels == nil {
		respond()
		return
	}

	// A broker stops handling requests once its controlled shutdown is confirmed. If it missed its
	// StopReplica request, it would keep fetching, and its leaders would add it back to the ISR.
	s.opt.Channels.AfterDelivery(shutdown.BrokerID, stopReplicaTimeout, respond)
}

// Close closes all listeners and connections and waits for their goroutines to exit. It stops
// waiting after ServerOptions.Leave, even if a goroutine is still building a slow response.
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
