package wire

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// A Relay configures request forwarding. A Server uses it to pass requests to a registered broker when the
// controller doesn't handle them. Its functions are called from each connection's goroutines.
type Relay struct {
	// Versions are those that every registered broker supports, by api key.
	Versions func() map[int16]model.VersionRange
	// Dial connects to a registered broker on Listener, and returns its id.
	Dial func(ctx context.Context) (net.Conn, int32, error)
	// Listener is the inter-broker listener, the only one for which this process has a login.
	Listener string
	// NoAuthorizer tells that the brokers are known to allow everything to every client.
	NoAuthorizer func() bool
}

// relayedKeys are the keys that are passed on. FindCoordinator, InitProducerId; ACLs:
// describe, create, delete; settings: describe, alter, alter incrementally; client
// quotas: describe, alter; SCRAM users: describe.
var relayedKeys = []int16{10, 22, 29, 30, 31, 32, 33, 44, 48, 49, 50}

// relayedReads are those of them that change nothing.
var relayedReads = []kmsg.Key{kmsg.FindCoordinator, kmsg.DescribeACLs, kmsg.DescribeConfigs, kmsg.DescribeClientQuotas,
	kmsg.DescribeUserSCRAMCredentials}

const (
	relayTimeout = 30 * time.Second // to connect, and then for an answer
	relayDials   = 3
)

// relayedAPIs are the apis that can be passed on now, in the versions that brokers support.
func (s *Server) relayedAPIs() map[int16]api {
	out := map[int16]api{}
	if s.opt.Relay == nil {
		return out
	}
	versions := s.opt.Relay.Versions()
	for _, key := range relayedKeys {
		if r, ok := versions[key]; ok { // only what can be read here
			out[key] = api{key: key, min: r.Min, max: min(r.Max, kmsg.RequestForKey(key).MaxVersion()), relay: true}
		}
	}
	return out
}

// findAPI is the api of a key.
func (s *Server) findAPI(key int16) (api, bool) {
	if a, ok := s.apis[key]; ok {
		return a, true
	}
	if !slices.Contains(relayedKeys, key) {
		return api{}, false
	}
	a, ok := s.relayedAPIs()[key]
	return a, ok
}

// A forwardedRequest is a client request that is being forwarded to a broker.
type forwardedRequest struct {
	call  *call
	frame []byte
	slot  chan<- reply
	merge responseEdit // adds what this process has refused; may be nil
}

// An responseEdit modifies a broker's response before it is relayed to the client.
type responseEdit = func(kmsg.Response)

// An upstream is a connection to a broker that carries the forwarded requests of a single client
// connection. It reuses the client's correlation IDs, and responses arrive in request order.
type upstream struct {
	sc       *serverConn
	requests chan forwardedRequest // has room for all that may be unanswered
	reader   *bufio.Reader
	broker   int32 // at the other end of conn

	mu      sync.Mutex
	conn    net.Conn
	aborted bool
}

// relay answers requests that are about this process or not allowed, and passes on the
// rest.
func (sc *serverConn) relay(c *call, frame []byte, slot chan<- reply) error {
	h := forwardedRequest{call: c, frame: frame, slot: slot}
	key := kmsg.Key(c.request.Key())
	switch {
	case c.rules != nil:
		var refusal kmsg.Response
		refusal, h.merge = authorizeForwarding(c)
		if refusal != nil {
			slot <- reply{call: c, response: refusal}
			return nil
		}
	case !slices.Contains(relayedReads, key) && !sc.server.opt.Relay.NoAuthorizer():
		// An error code would be final. Without an answer, a client can ask a broker with its own rights.
		return fmt.Errorf("%s was not forwarded: the brokers may have an authorizer, and kstate has none", key.Name())
	}
	if own := alterOwnConfigs(c); own != nil {
		if h.merge != nil {
			h.merge(own)
		}
		slot <- reply{call: c, response: own}
		return nil
	}
	if sc.upstream == nil {
		sc.upstream = &upstream{sc: sc, requests: make(chan forwardedRequest, sc.server.opt.MaxUnanswered)}
		sc.relaying.Go(sc.upstream.run)
	}
	sc.upstream.requests <- h
	return nil
}

// applyEdits is a broker's answer after the edits.
func applyEdits(c *call, answer []byte, edits []responseEdit) ([]byte, error) {
	response := c.request.ResponseKind()
	body := answer[4:]
	if response.IsFlexible() {
		var err error
		if body, err = skipTags(body); err != nil {
			return nil, err
		}
	}
	if err := response.ReadFrom(body); err != nil {
		return nil, err
	}
	for _, edit := range edits {
		edit(response)
	}
	encoded, err := encodeResponse(response, c.correlationID)
	if err != nil {
		return nil, err
	}
	return encoded[4:], nil
}

// run passes requests on until the client's connection closes. If one cannot be answered,
// it closes the connection, because a broker may have carried it out.
func (u *upstream) run() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer u.disconnect()
	u.sc.relaying.Go(func() {
		<-u.sc.closing
		cancel()
		u.abort()
	})
	for {
		select {
		case <-u.sc.closing:
			return
		case h := <-u.requests:
			answer, err := u.forward(ctx, h)
			if err != nil {
				u.sc.server.reportFailure(u.sc.peer(), fmt.Errorf("pass on a request with key %d to a broker: %w", int16(binary.BigEndian.Uint16(h.frame)), err))
				u.sc.close()
				return
			}
			h.slot <- reply{raw: answer}
		}
	}
}

// forward returns a broker's answer as this process would have given it.
func (u *upstream) forward(ctx context.Context, h forwardedRequest) ([]byte, error) {
	if err := u.connect(ctx); err != nil {
		return nil, err
	}
	c := h.call
	edits := []responseEdit{redirectOwnConfigs(c, u.broker), translateCoordinators(c), h.merge}
	edits = slices.DeleteFunc(edits, func(edit responseEdit) bool { return edit == nil })
	if len(edits) == 0 {
		return u.exchange(h.frame)
	}
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID(c.clientID))
	frame := formatter.AppendRequest(nil, c.request, c.correlationID)
	if frame == nil {
		return nil, errLongString
	}
	answer, err := u.exchange(frame[4:])
	if err != nil {
		return nil, err
	}
	return applyEdits(c, answer, edits)
}

func (u *upstream) exchange(frame []byte) ([]byte, error) {
	if err := u.conn.SetDeadline(time.Now().Add(relayTimeout)); err != nil {
		return nil, err
	}
	whole := slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame)
	if _, err := u.conn.Write(whole); err != nil {
		return nil, err
	}
	answer, err := readFrame(u.reader, 4, u.sc.server.opt.MaxFrame)
	if err != nil {
		return nil, err
	}
	if got, want := binary.BigEndian.Uint32(answer), binary.BigEndian.Uint32(frame[4:]); got != want {
		return nil, fmt.Errorf("the broker answered request %d instead of %d", got, want)
	}
	return answer, nil
}

// connect opens a connection if there is none. A broker may have closed the old one
// between two requests.
func (u *upstream) connect(ctx context.Context) error {
	if u.conn != nil && u.isStale() {
		u.disconnect()
	}
	var err error
	for i := 0; u.conn == nil; i++ {
		if i == relayDials {
			return err
		}
		var c net.Conn
		dial, cancel := context.WithTimeout(ctx, relayTimeout)
		c, u.broker, err = u.sc.server.opt.Relay.Dial(dial)
		cancel()
		if err == nil {
			err = u.adopt(c)
		}
	}
	return nil
}

func (u *upstream) adopt(c net.Conn) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.aborted {
		c.Close()
		return net.ErrClosed
	}
	u.conn, u.reader = c, bufio.NewReader(c)
	return nil
}

// abort stops what is being passed on.
func (u *upstream) abort() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.aborted = true
	if u.conn != nil {
		u.conn.Close()
	}
}

// isStale tells whether the broker has closed the connection.
func (u *upstream) isStale() bool {
	if err := u.conn.SetReadDeadline(time.Now().Add(time.Millisecond)); err != nil {
		return true
	}
	_, err := u.reader.Peek(1)
	timeout, ok := errors.AsType[net.Error](err)
	return !ok || !timeout.Timeout()
}

func (u *upstream) disconnect() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn != nil {
		u.conn.Close()
		u.conn = nil
	}
}
