package broker

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model/command"
)

// This file is a broker's network server. Each connection has a goroutine that reads requests and
// one that executes them and responds. Simulated faults take effect here: a frozen broker waits
// before it executes a request, and a silent one before it responds to the controller.

const acceptBackoff = 50 * time.Millisecond // after a failed Accept

// A serverConn is a connection that a broker has accepted. Its requests are handled one at a time,
// each after the previous response has been sent.
type serverConn struct {
	process  *process
	conn     net.Conn
	listener string // the name of the listener that accepted it

	ctx    context.Context // is canceled when readLoop returns or the process ends
	cancel context.CancelFunc

	usedByController bool // it has carried a request that only a controller sends
}

// accept serves the connections to one listener until the listener is closed.
func (proc *process) accept(name string, l net.Listener) {
	for {
		conn, err := l.Accept()
		if err == nil {
			proc.cluster.update(func() { proc.addConn(name, conn) })
			continue
		}
		if proc.ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
			return
		}

		// The program has most likely run out of file descriptors, so try again later.
		if !proc.sleep(acceptBackoff) {
			return
		}
	}
}

// addConn starts to serve a new connection, or refuses it. The caller must hold the cluster's lock.
func (proc *process) addConn(listener string, conn net.Conn) {
	if !proc.alive() || proc.broker.behavior.Mode == command.Refusing {
		conn.Close()
		return
	}

	ctx, cancel := context.WithCancel(proc.ctx)
	s := &serverConn{process: proc, conn: conn, listener: listener, ctx: ctx, cancel: cancel}
	proc.sockets.accepted[s] = struct{}{}
	proc.cluster.spawn(s.serve)
}

// serve handles the connection's requests and then closes it. It reads them on another goroutine,
// so that it notices a closed connection while it is holding back a response.
func (s *serverConn) serve() {
	c := s.process.cluster
	requests := make(chan encodedRequest)
	c.spawn(func() { s.readLoop(requests) })
	s.handleLoop(requests)

	s.conn.Close()
	c.update(func() { delete(s.process.sockets.accepted, s) })
}

func (s *serverConn) readLoop(requests chan<- encodedRequest) {
	defer s.cancel()
	in := bufio.NewReaderSize(s.conn, chunkBytes)
	for {
		encoded, err := s.read(in)
		if err != nil {
			closed := errors.Is(err, io.EOF) || errors.Is(err, net.ErrClosed) || s.ctx.Err() != nil
			if !closed {
				s.reportBadFrame(err)
			}
			return
		}

		select {
		case requests <- encoded:
		case <-s.ctx.Done():
			return
		}
	}
}

// read waits for the next request. It pauses the cluster's clock once the first byte has arrived.
func (s *serverConn) read(in *bufio.Reader) (encodedRequest, error) {
	if _, err := in.Peek(1); err != nil {
		return encodedRequest{}, err
	}

	workDone := s.process.cluster.clock.Work()
	defer workDone()
	return s.process.cluster.deduplicator.read(in)
}

func (s *serverConn) handleLoop(requests <-chan encodedRequest) {
	for {
		select {
		case encoded := <-requests:
			if !s.awaitThaw() {
				return
			}
			if keepOpen := s.handle(encoded); !keepOpen {
				return
			}
		case <-s.ctx.Done():
			return
		}
	}
}

// awaitThaw waits while the broker is frozen. It returns false if the connection ends first.
func (s *serverConn) awaitThaw() bool {
	proc := s.process
	var thawed chan struct{}
	proc.cluster.withLock(func() {
		if proc.broker.behavior.Mode == command.Frozen && proc.blocked.thawed == nil {
			proc.blocked.thawed = make(chan struct{})
		}
		thawed = proc.blocked.thawed
	})
	return thawed == nil || s.await(thawed)
}

// await waits for ch to be closed. It returns false if the connection ends first.
func (s *serverConn) await(ch <-chan struct{}) bool {
	select {
	case <-ch:
		return true
	case <-s.ctx.Done():
		return false
	}
}

// handle executes one request and sends its response.
func (s *serverConn) handle(encoded encodedRequest) (keepOpen bool) {
	workDone := s.process.cluster.clock.Work()
	defer workDone()

	h, body, err := parseHeader(encoded.frame)
	if err != nil {
		s.reportBadFrame(err)
		return false
	}
	if err := checkVersion(s.process.broker.settings.Release, h); err != nil {
		return s.rejectVersion(h, err)
	}

	call := &serverCall{header: h}
	if !s.decodeAndExecute(call, encoded, body) {
		return false
	}

	connected := true
	if call.heldUntil != nil {
		workDone() // the clock must run while the response is held back
		connected = s.await(call.heldUntil)
	}
	if !connected || !s.write(call.response, h.correlation) {
		s.process.emitIfAlive(call.event(Unanswered))
		return false
	}

	answered := call.event(Answered)
	answered.Response = call.response
	s.process.emitIfAlive(answered)
	return true
}

// rejectVersion handles a request in an unsupported version. Only ApiVersions gets a response,
// because a client must be able to learn which versions it may use.
func (s *serverConn) rejectVersion(h header, reason error) (keepOpen bool) {
	highest, isKnown := maxVersion(s.process.broker.settings.Release, h.key)
	if isKnown && h.key == keyApiVersions {
		return s.write(unsupportedApiVersions(highest), h.correlation)
	}
	s.reportBadFrame(reason)
	return false
}

// A serverCall holds one request while a serverConn handles it.
type serverCall struct {
	header    header
	request   kmsg.Request
	shared    *metadataUpdate // for UpdateMetadata, the decoded form that the brokers share
	response  kmsg.Response
	heldUntil chan struct{} // if not nil, the response must wait until this is closed
}

func (call *serverCall) event(kind Kind) Event {
	return Event{Kind: kind, Request: call.request, ClientID: call.header.clientID, Correlation: call.header.correlation}
}

// decodeAndExecute decodes the request's body into call and executes it.
func (s *serverConn) decodeAndExecute(call *serverCall, encoded encodedRequest, body []byte) (keepOpen bool) {
	c := s.process.cluster
	if isControllerRequest(call.header.key) {
		c.decodeMu.Lock()
		defer c.decodeMu.Unlock()
	}

	var err error
	call.request, call.shared, err = encoded.decode(call.header, body)
	if err != nil {
		s.reportBadFrame(err)
		return false
	}
	c.update(func() { keepOpen = s.execute(call) })
	return keepOpen
}

// execute passes a request to the broker, and stores the outcome in call.response and call.heldUntil.
// The caller must hold the cluster's lock.
func (s *serverConn) execute(call *serverCall) (keepOpen bool) {
	proc := s.process
	b := proc.broker
	fromController := isControllerRequest(call.header.key)
	if !proc.alive() || (fromController && b.behavior.ControllerCut) {
		return false
	}
	if proc.phase == phaseClosing {
		// Nothing closes this channel, so the request waits until the connection ends.
		call.heldUntil = make(chan struct{})
		return true
	}

	if fromController {
		s.usedByController = true
	}
	b.emit(call.event(Received))
	call.response = b.handleRequest(call.request, call.shared, s.listener)
	if call.response == nil {
		b.emit(call.event(Unanswered))
		return false
	}

	if fromController && b.behavior.Mode == command.Silent {
		call.heldUntil = make(chan struct{})
		proc.blocked.heldResponses = append(proc.blocked.heldResponses, call.heldUntil)
	}
	return true
}

// unsupportedApiVersions returns the version 0 response that tells a client the highest version of
// ApiVersions that it may use.
//
// Kafka: KafkaApis.handleApiVersionsRequest.
func unsupportedApiVersions(highest int16) kmsg.Response {
	api := kmsg.NewApiVersionsResponseApiKey()
	api.ApiKey = keyApiVersions
	api.MaxVersion = highest

	resp := kmsg.NewPtrApiVersionsResponse()
	resp.ErrorCode = codeUnsupportedVersion
	resp.ApiKeys = append(resp.ApiKeys, api)
	return resp
}

// write sends a response and reports whether that succeeded.
func (s *serverConn) write(resp kmsg.Response, correlation int32) bool {
	frame := appendResponse(nil, resp, correlation)
	if frame == nil {
		return false
	}
	_, err := s.conn.Write(frame)
	return err == nil
}

func (s *serverConn) reportBadFrame(err error) {
	s.process.emitIfAlive(Event{Kind: BadFrame, Err: fmt.Errorf("connection from %s: %w", s.conn.RemoteAddr(), err)})
}
