package zkwatch

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"sync"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// A call sends its requests without waiting for responses, but keeps at most Options.Window of them in
// flight. The test makes the server hold back all responses, and counts the requests on the socket.
// Kafka: zookeeper.max.in.flight.requests.
func TestWindowLimitsRequestsInFlight(t *testing.T) {
	const window, requests = 3, 40
	tests := []struct {
		name  string
		newOp func(path string) model.Op
	}{
		{"fenced writes", func(path string) model.Op { return createOp(path, "x") }},
		{"reads that set watches", func(path string) model.Op { return watched(getOp(path)) }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			srv := newTestServer(t)
			srv.seed("/controller_epoch=1", "/brokers/topics")
			meter := newRequestMeter(window)
			conn := connectMetered(t, srv, meter)
			otherConn := srv.connect(Options{})
			call := fencedCall(0)
			for i := range requests {
				call.Ops = append(call.Ops, tt.newOp(fmt.Sprintf("/brokers/topics/t%02d", i)))
			}

			// Start the call while the server holds back that session's requests.
			release := make(chan struct{})
			heldSession := conn.State().SessionID
			srv.onRequest(func(req server.Request) server.Verdict {
				if req.Session == heldSession {
					return server.Verdict{Hold: release}
				}
				return server.Verdict{}
			})
			results := newRecorder[model.Result]()
			go func() { results.add(conn.Do(call)) }()
			meter.windowFull.next(t, "a full window")

			// These round trips take long enough for one more request to be sent, if that were possible.
			for range 50 {
				otherConn.Do(newCall(existsOp("/brokers/topics")))
			}
			if sent, _ := meter.counts(); sent != window {
				t.Errorf("got %d requests before the first response, want %d", sent, window)
			}

			// The limit also holds for the rest of the call.
			close(release)
			if got := len(results.next(t, "the call's result").Ops); got != requests {
				t.Errorf("got %d results, want %d", got, requests)
			}
			sent, maxInFlight := meter.counts()
			if sent != requests {
				t.Errorf("got %d requests in total, want %d", sent, requests)
			}
			if maxInFlight != window {
				t.Errorf("got up to %d requests in flight, want %d", maxInFlight, window)
			}
		})
	}
}

// connectMetered returns a controller's connection to srv's store, over a TCP socket that reports to meter.
func connectMetered(t *testing.T, srv *testServer, meter *requestMeter) *Conn {
	t.Helper()
	// Held requests block pings too, so this needs a server whose long ticks allow a long session timeout.
	patientServer := server.NewServer(srv.store, server.ServerOptions{TickTime: waitLimit})
	t.Cleanup(func() { patientServer.Close() })
	address, err := patientServer.Listen("127.0.0.1:0")
	must(t, err)

	dial := func(ctx context.Context, network, _ string) (net.Conn, error) {
		socket, err := (&net.Dialer{}).DialContext(ctx, network, address.String())
		return &meteredConn{Conn: socket, meter: meter}, err
	}
	conn, _ := srv.connectController(Options{Dialer: dial, Window: meter.window, SessionTimeout: 3 * waitLimit})
	return conn
}

// A requestMeter counts the requests on a connection, and those that await a response.
type requestMeter struct {
	window     int
	windowFull *recorder[struct{}] // gets a value whenever window requests are in flight

	mu          sync.Mutex
	inFlight    map[int32]bool // by xid
	sent        int
	maxInFlight int
}

func newRequestMeter(window int) *requestMeter {
	return &requestMeter{window: window, windowFull: newRecorder[struct{}](), inFlight: map[int32]bool{}}
}

func (m *requestMeter) recordRequest(xid int32) {
	if xid <= 0 {
		return // pings and the link's own requests are not part of the call
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.inFlight[xid] = true
	m.sent++
	m.maxInFlight = max(m.maxInFlight, len(m.inFlight))
	if len(m.inFlight) == m.window {
		m.windowFull.add(struct{}{})
	}
}

func (m *requestMeter) recordResponse(xid int32) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.inFlight, xid)
}

func (m *requestMeter) counts() (sent, maxInFlight int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.sent, m.maxInFlight
}

// A meteredConn reports the frames that pass through it to a requestMeter.
type meteredConn struct {
	net.Conn
	meter               *requestMeter
	requests, responses xidScanner
}

func (c *meteredConn) Write(buf []byte) (int, error) {
	c.requests.scan(buf, c.meter.recordRequest)
	return c.Conn.Write(buf)
}

func (c *meteredConn) Read(buf []byte) (int, error) {
	n, err := c.Conn.Read(buf)
	c.responses.scan(buf[:n], c.meter.recordResponse)
	return n, err
}

// An xidScanner finds the xids in one direction of a ZooKeeper connection.
type xidScanner struct {
	pending       []byte // an incomplete frame
	pastHandshake bool   // the first frame has no xid
}

// scan consumes the next bytes of the stream, and calls found for each frame that they complete.
func (s *xidScanner) scan(data []byte, found func(xid int32)) {
	s.pending = append(s.pending, data...)
	for len(s.pending) >= lengthSize {
		frameSize := lengthSize + int(binary.BigEndian.Uint32(s.pending))
		if len(s.pending) < frameSize {
			return
		}
		if s.pastHandshake {
			found(int32(binary.BigEndian.Uint32(s.pending[lengthSize:])))
		}
		s.pastHandshake = true
		s.pending = s.pending[frameSize:]
	}
}
