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
)

const (
	relayTimeout = 30 * time.Second // limits connecting, and then the wait for a response
	relayDials   = 3                // attempts to connect for one request

	staleCheckTimeout = time.Millisecond // how long isStale tries to read
)

// An upstream is a connection to a broker that carries the forwarded requests of a single client
// connection, one at a time. It reuses the client's correlation IDs.
type upstream struct {
	sc       *serverConn
	requests chan forwardedRequest // has room for all of the client's unanswered requests

	reader *bufio.Reader // reads from conn
	broker int32         // the broker at the other end of conn

	// mu lets abort close conn from another goroutine. Only run's goroutine assigns conn, so it may
	// read the field without the lock.
	mu      sync.Mutex
	conn    net.Conn // nil while disconnected
	aborted bool
}

// run forwards requests until the client's connection closes. If a request fails, run closes that
// connection instead of retrying, because the broker may have executed the request.
func (u *upstream) run() {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer u.disconnect()

	// Interrupt a dial or an exchange as soon as the client's connection closes.
	u.sc.relaying.Go(func() {
		<-u.sc.closing
		cancel()
		u.abort()
	})

	for {
		select {
		case <-u.sc.closing:
			return
		case request := <-u.requests:
			response, err := u.forward(ctx, request)
			if err != nil {
				err = fmt.Errorf("pass on a request with key %d to a broker: %w", requestKey(request.frame), err)
				u.sc.server.reportFailure(u.sc.peer(), err)
				u.sc.close()
				return
			}
			request.ready <- rawReply(response)
		}
	}
}

// forward sends a request to a broker and returns the response frame for the client, without its
// length prefix.
func (u *upstream) forward(ctx context.Context, request forwardedRequest) ([]byte, error) {
	if err := u.connect(ctx); err != nil {
		return nil, err
	}

	// Most requests and responses pass through unchanged. Each of these edits is nil unless it applies.
	c := request.call
	restoreOwnID := redirectOwnConfigs(c, u.broker)
	edits := []responseEdit{restoreOwnID, translateCoordinators(c), request.addDenials}
	edits = slices.DeleteFunc(edits, func(edit responseEdit) bool { return edit == nil })
	if len(edits) == 0 {
		return u.exchange(request.frame)
	}

	// Authorization or redirectOwnConfigs may have changed c.request, so it is encoded again.
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID(c.clientID))
	frame := formatter.AppendRequest(nil, c.request, c.correlationID)
	if frame == nil {
		return nil, errLongString
	}
	response, err := u.exchange(frame[lengthSize:])
	if err != nil {
		return nil, err
	}
	return applyEdits(c, response, edits)
}

// exchange writes a request and reads its response. Neither frame has a length prefix.
func (u *upstream) exchange(request []byte) ([]byte, error) {
	if err := u.conn.SetDeadline(time.Now().Add(relayTimeout)); err != nil {
		return nil, err
	}
	if _, err := u.conn.Write(withLengthPrefix(request)); err != nil {
		return nil, err
	}
	response, err := readFrame(u.reader, minResponseFrame, u.sc.server.opt.MaxFrame)
	if err != nil {
		return nil, err
	}

	// A request has its correlation ID after the key and version, and a response at the start.
	requestID := binary.BigEndian.Uint32(request[keySize+versionSize:])
	responseID := binary.BigEndian.Uint32(response)
	if responseID != requestID {
		return nil, fmt.Errorf("the broker answered request %d instead of %d", responseID, requestID)
	}
	return response, nil
}

// applyEdits decodes a broker's response to c, edits it and encodes it again. Neither frame has a
// length prefix.
func applyEdits(c *call, frame []byte, edits []responseEdit) ([]byte, error) {
	response := c.request.ResponseKind()
	body := frame[correlationIDSize:]
	if response.IsFlexible() {
		var err error
		body, err = skipTags(body)
		if err != nil {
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
	return encoded[lengthSize:], nil
}

// connect opens a connection, unless the current one is still usable.
func (u *upstream) connect(ctx context.Context) error {
	if u.conn != nil {
		if !u.isStale() {
			return nil
		}
		u.disconnect()
	}

	var err error
	for range relayDials {
		err = u.dial(ctx)
		if err == nil {
			return nil
		}
	}
	return err
}

// dial makes one attempt to connect to a broker.
func (u *upstream) dial(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, relayTimeout)
	conn, broker, err := u.sc.server.opt.Relay.Dial(ctx)
	cancel()
	if err != nil {
		return err
	}

	u.mu.Lock()
	defer u.mu.Unlock()
	if u.aborted {
		conn.Close()
		return net.ErrClosed
	}
	u.conn = conn
	u.reader = bufio.NewReader(conn)
	u.broker = broker
	return nil
}

// isStale reports whether the idle connection is unusable, usually because the broker has closed
// it. A brief read from a healthy one times out, since no response is due.
func (u *upstream) isStale() bool {
	if err := u.conn.SetReadDeadline(time.Now().Add(staleCheckTimeout)); err != nil {
		return true
	}
	_, err := u.reader.Peek(1)
	netErr, ok := errors.AsType[net.Error](err)
	timedOut := ok && netErr.Timeout()
	return !timedOut
}

// abort interrupts the exchange in progress, if any, and prevents new connections.
func (u *upstream) abort() {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.aborted = true
	if u.conn != nil {
		u.conn.Close()
	}
}

func (u *upstream) disconnect() {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.conn != nil {
		u.conn.Close()
		u.conn = nil
	}
}
