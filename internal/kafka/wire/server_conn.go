package wire

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// A serverConn is a connection accepted from a broker or client. One goroutine reads and handles
// requests, and another writes the responses in request order.
type serverConn struct {
	server     *Server
	conn       net.Conn
	listener   string
	slots      chan slot     // one for each request, in order
	unanswered chan struct{} // holds one for each request without an answer
	closeOnce  sync.Once
	closing    chan struct{}
	upstream   *upstream // nil until something is passed on; only for the reading goroutine
	relaying   sync.WaitGroup
	identity   identity // only for the reading goroutine
}

// A slot is a placeholder for one request's response, so that responses are sent in request order.
// For a large request, it also holds the request's memory reservation.
type slot struct {
	reply  chan reply
	memory *reservation
}

// A reply is the outcome of a client request. It holds a finished response, a controller reply that
// still has to be converted to a response, or the raw bytes of a broker's response.
type reply struct {
	raw            []byte
	call           *call
	response       kmsg.Response
	pending        *pendingRequest
	fromController model.Response
	closeAfter     bool // the connection is closed after it
}

// A call is a client request together with the context that its handler needs.
type call struct {
	conn          *serverConn
	request       kmsg.Request
	correlationID int32
	clientID      string
	user          string          // the client's user name
	rules         *security.Rules // nil allows everything
	cluster       Cluster         // when the request came
}

// from names the client: its id and address. The client chooses its id, so unprintable
// characters are escaped.
func (c *call) from() string {
	if c.clientID == "" {
		return c.conn.peer()
	}
	id := strings.Map(func(r rune) rune {
		if !unicode.IsGraphic(r) {
			return '?'
		}
		return r
	}, strings.ToValidUTF8(c.clientID, "?"))
	if r := []rune(id); len(r) > maxShownClientID {
		id = string(r[:maxShownClientID]) + "..."
	}
	return id + "@" + c.conn.peer()
}

const maxShownClientID = 64

func newServerConn(s *Server, c net.Conn, listener string, how *security.Listener) *serverConn {
	if how != nil && how.TLS != nil {
		c = tls.Server(c, how.TLS)
	}
	return &serverConn{server: s, conn: c, listener: listener, identity: identity{config: how}, slots: make(chan slot, s.opt.MaxUnanswered),
		unanswered: make(chan struct{}, s.opt.MaxUnanswered), closing: make(chan struct{})}
}

func (sc *serverConn) peer() string { return sc.conn.RemoteAddr().String() }

func (sc *serverConn) close() {
	sc.closeOnce.Do(func() {
		close(sc.closing)
		sc.conn.Close()
	})
}

// run serves the connection until one side closes it.
func (sc *serverConn) run() {
	written := make(chan error, 1)
	go func() {
		err := sc.write()
		sc.close()
		written <- err
	}()
	err := sc.handshake()
	if err == nil {
		err = sc.read()
	}
	sc.close()
	writeErr := <-written
	sc.relaying.Wait()
	for len(sc.slots) > 0 { // of requests without an answer
		(<-sc.slots).memory.free()
	}
	for _, err := range []error{err, writeErr} {
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, net.ErrClosed) {
			sc.server.reportFailure(sc.peer(), err)
		}
	}
}

func (sc *serverConn) read() error {
	r := bufio.NewReaderSize(sc.conn, 4<<10)
	for {
		if err := sc.awaitFrame(r); err != nil {
			return err
		}
		frame, needs, err := sc.readFrame(r)
		switch {
		case err == nil:
		case sc.identity.pending() && isTimeout(err):
			return fmt.Errorf("the client did not authenticate within %v", sc.server.opt.Handshake)
		case err == io.EOF: // between two frames
			return err
		default:
			return fmt.Errorf("read a request: %w", err)
		}
		select { // waits if too many are unanswered
		case sc.unanswered <- struct{}{}:
		case <-sc.closing:
			needs.free()
			return net.ErrClosed
		}
		answer := make(chan reply, 1)
		sc.slots <- slot{answer, needs} // there is room, because room had some
		if err := sc.handle(frame, answer); err != nil {
			return err
		}
	}
}

// readFrame reads a request. A large one may have to wait for memory.
func (sc *serverConn) readFrame(r *bufio.Reader) (frame []byte, needs *reservation, err error) {
	least, most := sc.frameLimits()
	frame, err = readLargeFrame(r, least, most, func(begin []byte, size int) error {
		needs, err = sc.poolFor(begin).reserve(sc.conn, size, sc.closing)
		if err != nil || sc.identity.pending() {
			return err
		}
		return sc.conn.SetReadDeadline(time.Now().Add(frameTimeout)) // it may have waited for long
	})
	if err != nil {
		needs.free()
		return nil, nil, err
	}
	if needs != nil {
		needs.markReceived()
	}
	return frame, needs, nil
}

// awaitFrame waits for the next frame: without limit if questions are unanswered, else
// for the idle time.
func (sc *serverConn) awaitFrame(r *bufio.Reader) error {
	if until := sc.identity.deadline; !until.IsZero() {
		return sc.conn.SetReadDeadline(until) // for the whole frame
	}
	for {
		if err := sc.conn.SetReadDeadline(time.Now().Add(sc.server.opt.Idle)); err != nil {
			return err
		}
		_, err := r.Peek(1)
		if err == nil {
			return sc.conn.SetReadDeadline(time.Now().Add(frameTimeout))
		}
		if !isTimeout(err) {
			return err
		}
		if len(sc.unanswered) == 0 {
			return fmt.Errorf("no requests for %v", sc.server.opt.Idle)
		}
	}
}

// handle fills the slot now, or makes sure that a Reply will. An error closes the
// connection.
func (sc *serverConn) handle(frame []byte, slot chan reply) error {
	if sc.isAuthFrame(frame) {
		return sc.authenticate(frame, slot)
	}
	if err := sc.identity.checkExpiry(); err != nil {
		return err
	}
	c, a, err := sc.parse(frame)
	if err != nil {
		return err
	}
	c.cluster = sc.server.opt.Cluster()
	if a.ask == nil && !c.cluster.hasBrokers() { // the controller itself can answer NOT_CONTROLLER
		return net.ErrClosed // the client turns to a broker
	}
	if a.key < 0 { // not served
		response, err := unsupportedResponse(c)
		if err == nil {
			slot <- reply{call: c, response: response}
		}
		return err
	}
	if a.relay {
		return sc.relay(c, frame, slot)
	}
	if a.local != nil {
		response := a.local(c)
		if response == nil {
			return fmt.Errorf("%s without an answer cannot be served, and only closing the connection can say so", kmsg.NameForKey(a.key))
		}
		slot <- reply{call: c, response: response}
		return nil
	}
	ask, refusal := a.ask(c)
	if refusal != nil {
		slot <- reply{call: c, response: refusal}
		return nil
	}
	sc.server.askController(c, a, ask, slot)
	return nil
}

// parse reads header and body. If the request is not served, the api's key is -1, and the
// body is not read.
func (sc *serverConn) parse(frame []byte) (*call, api, error) {
	none := api{key: -1}
	key, version := int16(binary.BigEndian.Uint16(frame)), int16(binary.BigEndian.Uint16(frame[2:]))
	c := &call{conn: sc, correlationID: int32(binary.BigEndian.Uint32(frame[4:])), request: kmsg.RequestForKey(key), user: sc.identity.user}
	if sc.server.opt.Rules != nil {
		c.rules = sc.server.opt.Rules()
	}
	if c.request == nil {
		return nil, none, fmt.Errorf("request with key %d, which Kafka does not have", key)
	}
	c.request.SetVersion(version)
	a, ok := sc.server.findAPI(key)
	served := ok && version >= a.min && version <= a.max
	body := frame[minRequestFrame:]
	if !(key == controlledShutdownKey && version == 0) { // its header has no client id
		var err error
		if body, err = c.readClientID(body); err != nil {
			return nil, none, fmt.Errorf("%s version %d: %w", kmsg.NameForKey(key), version, err)
		}
	}
	if !served {
		return c, none, nil
	}
	if c.request.IsFlexible() {
		var err error
		if body, err = skipTags(body); err != nil {
			return nil, none, fmt.Errorf("%s version %d: %w", kmsg.NameForKey(key), version, err)
		}
	}
	if err := c.request.ReadFrom(body); err != nil {
		return nil, none, fmt.Errorf("%s version %d (%d bytes) cannot be decoded: %w", kmsg.NameForKey(key), version, len(frame), err)
	}
	return c, a, nil
}

// readClientID removes the client id. In all versions it has a two-byte length, -1 for
// null.
func (c *call) readClientID(b []byte) ([]byte, error) {
	if len(b) < 2 {
		return nil, errors.New("the header ends before the client id")
	}
	n := int(int16(binary.BigEndian.Uint16(b)))
	b = b[2:]
	if n > len(b) {
		return nil, fmt.Errorf("the client id claims to have %d bytes, more than the %d left", n, len(b))
	}
	if n > 0 {
		c.clientID = string(b[:n])
		b = b[n:]
	}
	return b, nil
}

// write sends the answers in the order of the requests.
func (sc *serverConn) write() error {
	for {
		select {
		case s := <-sc.slots:
			select {
			case r := <-s.reply:
				err := sc.send(r)
				s.memory.free()
				if err != nil || r.closeAfter {
					return err
				}
				<-sc.unanswered
			case <-sc.closing:
				s.memory.free()
				return nil
			}
		case <-sc.closing:
			return nil
		}
	}
}

func (sc *serverConn) send(r reply) error {
	if r.raw != nil {
		return sc.writeFrame(slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(len(r.raw))), r.raw), "a request that was passed on")
	}
	c, response := r.call, r.response
	if r.pending != nil {
		c = r.pending.call
		var ok bool
		if response, ok = r.pending.api.answer(c, r.fromController); !ok {
			return fmt.Errorf("%s was answered with a %T", kmsg.NameForKey(c.request.Key()), r.fromController)
		}
	}
	frame, err := encodeResponse(response, c.correlationID)
	if err != nil {
		return err
	}
	return sc.writeFrame(frame, kmsg.NameForKey(response.Key()))
}

func (sc *serverConn) writeFrame(frame []byte, to string) error {
	if err := sc.conn.SetWriteDeadline(time.Now().Add(frameTimeout)); err != nil {
		return err
	}
	if _, err := sc.conn.Write(frame); err != nil {
		return fmt.Errorf("write the answer to %s: %w", to, err)
	}
	return nil
}

// errLongString is why kmsg encodes a message as nil. It decodes such a string, so a client can cause that.
var errLongString = errors.New("a string is too long for Kafka's protocol")

// encodeResponse is the whole frame. The header of a flexible response has tagged fields,
// except for ApiVersions, which every client must be able to read.
func encodeResponse(r kmsg.Response, correlationID int32) ([]byte, error) {
	b := make([]byte, 4, 256)
	b = binary.BigEndian.AppendUint32(b, uint32(correlationID))
	if r.IsFlexible() && r.Key() != apiVersionsKey {
		b = append(b, 0)
	}
	b = r.AppendTo(b)
	if b == nil {
		return nil, fmt.Errorf("answer %s: %w", kmsg.NameForKey(r.Key()), errLongString)
	}
	binary.BigEndian.PutUint32(b, uint32(len(b)-4))
	return b, nil
}
