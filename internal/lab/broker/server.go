package broker

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A serverConn is a connection that a broker has accepted. Its requests are handled one at a time,
// each after the previous response has been sent.
type serverConn struct {
	process          *process
	conn             net.Conn
	listener         string
	ctx              context.Context // ends with the connection
	usedByController bool            // a controller's request came on it
}

// accept takes connections until the listener closes.
func (r *process) accept(name string, l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			if r.ctx.Err() != nil || errors.Is(err, net.ErrClosed) {
				return
			}
			if !r.sleep(redialBackoff) { // out of descriptors, most likely
				return
			}
			continue
		}
		r.broker.cluster.update(func() {
			if !r.alive() || r.broker.behavior.Mode == model.Refusing {
				conn.Close()
				return
			}
			ctx, cancel := context.WithCancel(r.ctx)
			s := &serverConn{process: r, conn: conn, listener: name, ctx: ctx}
			r.conns[s] = struct{}{}
			r.broker.cluster.spawn(func() { s.serve(cancel) })
		})
	}
}

// serve reads frames on one goroutine and handles them on another, so that a
// connection that closes is noticed while an answer is due.
func (s *serverConn) serve(cancel context.CancelFunc) {
	frames := make(chan encodedRequest)
	s.process.broker.cluster.spawn(func() {
		defer cancel()
		in := bufio.NewReaderSize(s.conn, chunkBytes)
		for {
			frame, err := s.read(in)
			if err != nil {
				if !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) && s.ctx.Err() == nil {
					s.bad(err)
				}
				return
			}
			select {
			case frames <- frame:
			case <-s.ctx.Done():
				return
			}
		}
	})
	for open := true; open; {
		select {
		case frame := <-frames:
			open = s.awaitThaw() && s.handle(frame)
		case <-s.ctx.Done():
			open = false
		}
	}
	s.conn.Close()
	s.process.broker.cluster.update(func() { delete(s.process.conns, s) })
}

// read waits for the next request. From its first byte on, that is work.
func (s *serverConn) read(in *bufio.Reader) (encodedRequest, error) {
	if _, err := in.Peek(1); err != nil {
		return encodedRequest{}, err
	}
	defer s.process.broker.cluster.clock.Work()()
	return s.process.broker.cluster.updates.read(in)
}

// awaitThaw waits while the broker is frozen; false if the connection ends first.
func (s *serverConn) awaitThaw() bool {
	var thawed chan struct{}
	s.process.broker.cluster.withLock(func() {
		if s.process.broker.behavior.Mode == model.Frozen && s.process.thawed == nil {
			s.process.thawed = make(chan struct{})
		}
		thawed = s.process.thawed
	})
	if thawed == nil {
		return true
	}
	select {
	case <-thawed:
		return true
	case <-s.ctx.Done():
		return false
	}
}

func (s *serverConn) bad(err error) {
	s.process.emit(Event{Kind: BadFrame, Err: fmt.Errorf("connection from %s: %w", s.conn.RemoteAddr(), err)})
}

// handle takes one frame to its answer; false closes the connection.
func (s *serverConn) handle(x encodedRequest) bool {
	done := s.process.broker.cluster.clock.Work()
	defer done()
	h, body, err := parseHeader(x.frame)
	if err != nil {
		s.bad(err)
		return false
	}
	if limit, ok := maxVersion(s.process.broker.settings.Release, h.key); !ok || h.version < 0 || h.version > limit {
		if ok && h.key == keyApiVersions {
			return s.write(unsupportedApiVersions(limit), h.correlation)
		}
		s.bad(fmt.Errorf("request key %d version %d: %w", h.key, h.version, errVersion))
		return false
	}
	e := Event{ClientID: h.clientID, Correlation: h.correlation}
	resp, free := s.decodeAndCarryOut(&e, x, h, body)
	if resp == nil && free == nil {
		return false
	}
	if free != nil {
		done()
		select {
		case <-free:
		case <-s.ctx.Done():
			resp = nil
		}
	}
	e.Kind = Unanswered
	if resp != nil && s.write(resp, h.correlation) {
		e.Kind, e.Response = Answered, resp
	}
	s.process.emit(e)
	return e.Kind == Answered
}

// unsupportedApiVersions is the answer in version 0 that tells a client with
// which version to ask. Kafka: KafkaApis.handleApiVersionsRequest.
func unsupportedApiVersions(limit int16) kmsg.Response {
	resp := kmsg.NewPtrApiVersionsResponse()
	resp.ErrorCode = codeUnsupportedVersion
	k := kmsg.NewApiVersionsResponseApiKey()
	k.ApiKey, k.MaxVersion = keyApiVersions, limit
	resp.ApiKeys = append(resp.ApiKeys, k)
	return resp
}

// decodeAndCarryOut is decodeAndHandle, after it has put the request into e.
func (s *serverConn) decodeAndCarryOut(e *Event, x encodedRequest, h header, body []byte) (resp kmsg.Response, free chan struct{}) {
	if isControllerRequest(h.key) {
		s.process.broker.cluster.decodeMu.Lock()
		defer s.process.broker.cluster.decodeMu.Unlock()
	}
	req, shared, err := x.decode(h, body)
	if err != nil {
		s.bad(err)
		return nil, nil
	}
	e.Request = req
	return s.carryOut(*e, shared)
}

// decodeAndHandle has the broker do what a request asks, and returns the answer and, if
// that is held back, what closes when it may go. Nil for both: the connection closes.
func (s *serverConn) carryOut(e Event, shared *metadataUpdate) (resp kmsg.Response, free chan struct{}) {
	r, b := s.process, s.process.broker
	b.cluster.update(func() {
		controls := isControllerRequest(e.Request.Key())
		switch {
		case !r.alive(), controls && b.behavior.ControllerCut:
			return
		case r.phase == phaseClosing: // handlers have stopped, the socket server has not
			free = make(chan struct{})
			return
		}
		s.usedByController = s.usedByController || controls
		e.Kind = Received
		b.emit(e)
		resp = b.handleRequest(e.Request, shared, s.listener)
		switch {
		case resp == nil:
			e.Kind = Unanswered
			b.emit(e)
		case controls && b.behavior.Mode == model.Silent:
			free = make(chan struct{})
			r.heldResponses = append(r.heldResponses, free)
		}
	})
	return resp, free
}

// write sends an answer.
func (s *serverConn) write(resp kmsg.Response, correlation int32) bool {
	frame := appendResponse(nil, resp, correlation)
	if frame == nil {
		return false
	}
	_, err := s.conn.Write(frame)
	return err == nil
}
