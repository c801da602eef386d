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
	DefaultIdle          = 10 * time.Minute
	frameTimeout         = time.Minute // to receive the rest of a frame, and to send an answer
	acceptPause          = 100 * time.Millisecond
	stopReplicaTimeout   = 3 * time.Second // far below the 30 s that a broker waits for its controlled shutdown
	closeTimeout         = 5 * time.Second
)

// ServerOptions configures a Server. OnInput and Cluster are required.
type ServerOptions struct {
	OnInput  func(model.Input) // gets each *model.Asked, and a *model.ClientLeft if nobody waits for its Reply any more
	Cluster  func() Cluster    // the newest data; called on connections' goroutines
	Relay    *Relay            // nil if nothing is passed on to brokers
	Channels *Channels         // the controller's, which the answer to a controlled shutdown must not overtake; may be nil
	// Quota says under which name a client's topic requests are counted, and its
	// controller_mutation_rate, 0 for none. It may take long. Nil if there are no quotas.
	Quota func(user, clientID string) (from string, rate float64)
	// Rules are the present rules of who may do what; nil, or a nil result, allows
	// everything. It must return at once.
	Rules func() *security.Rules
	// AlterScram sets a user's SCRAM credentials as in ZooKeeper, and deletes those that
	// are "". It may take long. If it is nil, the request is not served.
	AlterScram func(user string, credentials map[security.Mechanism]string) (_ model.KafkaError, text string)
	NextID     func() uint64 // numbers for Asked, unique in the process; default 1, 2, ...
	OnFailure  func(from string, _ error)
	MaxFrame   int // bytes; default MaxFrameSize
	// QueuedBytes is how many bytes the large requests of all clients together may have until
	// they are answered; those that only brokers send have as many again. 0 or less for no
	// limit. Kafka: queued.max.request.bytes.
	QueuedBytes   int64
	MaxUnanswered int           // requests of one connection, before reading pauses; default 64
	Idle          time.Duration // after which an unused connection is closed; default 10 min
	// Timeout is how long an answer about topics waits until the view shows the change.
	// A paused controller changes no view, and clients must not wait long for it. Default
	// 1 s.
	Timeout   time.Duration
	Clock     *clock.Clock  // of a lab, for Timeout and the deadlines of connections; default the wall's
	Handshake time.Duration // for TLS and SASL together; default 1 min
	Leave     time.Duration // how long Close waits for answers that are being worked out; default 5 s
}

// A Server accepts Kafka requests from brokers and clients. It assigns an ID to each request for
// the controller and passes it to OnInput. The request then stays pending until Reply is called or
// the client disconnects. Responses on each connection are sent in request order. A malformed frame
// closes only the connection that sent it. Kafka: SocketServer, KafkaApis.
type Server struct {
	opt  ServerOptions
	apis map[int16]api

	mu         sync.Mutex
	lastID     uint64
	pending    map[uint64]*pendingRequest
	held       map[uint64]*heldReply // replies that wait for the view to change
	listeners  map[net.Listener]bool
	unstarted  []func() // each serves a listener when Start is called
	conns      map[*serverConn]bool
	closed     bool
	stopping   chan struct{}
	clientPool memoryPool // for large requests
	brokerPool memoryPool // for those that only brokers send
	goroutines sync.WaitGroup
}

// A pendingRequest is a client request that is waiting for the controller's reply.
type pendingRequest struct {
	call  *call
	api   api
	ready chan<- reply
}

// NewServer returns a server with no listeners. Use Open to add them.
func NewServer(opt ServerOptions) *Server {
	if opt.MaxFrame <= 0 {
		opt.MaxFrame = MaxFrameSize
	}
	if opt.MaxUnanswered <= 0 {
		opt.MaxUnanswered = DefaultMaxUnanswered
	}
	if opt.Idle <= 0 {
		opt.Idle = DefaultIdle
	}
	if opt.Timeout <= 0 {
		opt.Timeout = time.Second
	}
	if opt.Handshake <= 0 {
		opt.Handshake = frameTimeout
	}
	if opt.Leave <= 0 {
		opt.Leave = closeTimeout
	}
	s := &Server{opt: opt, apis: map[int16]api{}, pending: map[uint64]*pendingRequest{}, held: map[uint64]*heldReply{},
		listeners: map[net.Listener]bool{}, conns: map[*serverConn]bool{}, stopping: make(chan struct{}),
		clientPool: memoryPool{limit: opt.QueuedBytes}, brokerPool: memoryPool{limit: opt.QueuedBytes}}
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
// brokers' endpoints for the named listener. If how is nil, connections use plaintext.
func (s *Server) Open(address, listener string, how *security.Listener) (net.Addr, error) {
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
	s.unstarted = append(s.unstarted, func() { s.accept(ln, listener, how) })
	return ln.Addr(), nil
}

// Start begins serving all open listeners in the background.
func (s *Server) Start() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	for _, serve := range s.unstarted {
		s.goroutines.Go(serve)
	}
	s.unstarted = nil
}

func (s *Server) accept(ln net.Listener, listener string, how *security.Listener) {
	for {
		c, err := ln.Accept()
		switch {
		case err == nil:
			s.serve(s.opt.Clock.Conn(c), listener, how)
			continue
		case errors.Is(err, net.ErrClosed):
			return
		}
		s.reportFailure(ln.Addr().String(), fmt.Errorf("accept a connection: %w", err))
		select { // out of file descriptors, for example
		case <-time.After(acceptPause):
		case <-s.stopping:
			return
		}
	}
}

func (s *Server) serve(c net.Conn, listener string, how *security.Listener) {
	sc := newServerConn(s, c, listener, how)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		c.Close()
		return
	}
	s.conns[sc] = true
	s.goroutines.Go(func() {
		sc.run()
		s.forget(sc)
	})
}

// forget drops a connection and its questions, and tells the controller which ones.
func (s *Server) forget(sc *serverConn) {
	var left []uint64
	defer func() {
		for _, id := range left {
			s.opt.OnInput(&model.ClientLeft{ID: id})
		}
	}()
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.conns, sc)
	for id, q := range s.pending {
		if q.call.conn == sc {
			delete(s.pending, id)
			left = append(left, id)
		}
	}
	for id, h := range s.held {
		if h.pending.call.conn == sc {
			h.stopTimer()
			delete(s.held, id)
		}
	}
}

// mutationOf is the common part of requests that count as mutations; nil for others.
func mutationOf(ask model.Request) *model.Mutation {
	switch a := ask.(type) {
	case *model.CreateTopics:
		return &a.Mutation
	case *model.DeleteTopics:
		return &a.Mutation
	case *model.CreatePartitions:
		return &a.Mutation
	}
	return nil
}

// askController passes on a question to the controller.
func (s *Server) askController(c *call, a api, ask model.Request, ready chan<- reply) {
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
	if m := mutationOf(ask); m != nil && s.opt.Quota != nil {
		m.From, m.Rate = s.opt.Quota(c.conn.identity.user, c.clientID)
	}
	s.opt.OnInput(&model.Asked{ID: id, From: c.from(), Request: ask})
}

// Reply sends the controller's reply to a pending request without blocking on the network. It does nothing if
// the client has disconnected or the request already has a reply. If the request changed topics, the response
// is delayed until the cluster view shows the change or ServerOptions.Timeout elapses.
func (s *Server) Reply(r *model.Reply) {
	s.mu.Lock()
	q := s.pending[r.RequestID]
	delete(s.pending, r.RequestID)
	s.mu.Unlock()
	if q == nil {
		return
	}
	answer := func() { s.sendOrHold(r.RequestID, q, r.Response) }
	shutdown, ok := q.call.request.(*kmsg.ControlledShutdownRequest)
	if !ok || s.opt.Channels == nil {
		answer()
		return
	}
	// With the answer, a broker stops handling requests. If it missed its StopReplica, it would go on fetching,
	// and its leaders would take it back into the ISR.
	s.opt.Channels.AfterDelivery(shutdown.BrokerID, stopReplicaTimeout, answer)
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
	case <-time.After(s.opt.Leave):
	}
}

func (s *Server) reportFailure(from string, err error) {
	if s.opt.OnFailure != nil {
		s.opt.OnFailure(from, err)
	}
}
