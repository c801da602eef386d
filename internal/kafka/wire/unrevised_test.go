package wire

import (
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"github.com/twmb/franz-go/pkg/kmsg"
	"io"
	"kstate/internal/kafka/security"
	"kstate/model"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// oldTestServer is a Server on a free port with what it passed on.
type oldTestServer struct {
	*Server
	t        *testing.T
	addr     string
	asked    chan *model.Asked
	left     chan *model.ClientLeft
	failures chan error
}

func newTestServer(t *testing.T, change func(*ServerOptions)) *oldTestServer {
	t.Helper()
	ts := &oldTestServer{t: t, asked: make(chan *model.Asked, 100), left: make(chan *model.ClientLeft, 100), failures: make(chan error, 100)}
	opt := ServerOptions{
		OnInput: func(s model.Input) {
			if a, ok := s.(*model.Asked); ok {
				ts.asked <- a
			} else {
				ts.left <- s.(*model.ClientLeft)
			}
		},
		Cluster:     goldenCluster,
		OnFailure:   func(_ string, err error) { ts.failures <- err },
		ViewTimeout: 1, // the view of most tests never changes
	}
	if change != nil {
		change(&opt)
	}
	ts.Server = NewServer(opt)
	addr, err := ts.Listen("127.0.0.1:0", "PLAINTEXT", nil)
	if err != nil {
		t.Fatal(err)
	}
	ts.addr = addr.String()
	t.Cleanup(func() {
		ts.Close()
		noGoroutinesLeft(t)
	})
	return ts
}

// client is one connection to the server.
type client struct {
	t *testing.T
	c net.Conn
}

func (ts *oldTestServer) connect() *client {
	ts.t.Helper()
	c, err := net.Dial("tcp", ts.addr)
	if err != nil {
		ts.t.Fatal(err)
	}
	ts.t.Cleanup(func() { c.Close() })
	return &client{t: ts.t, c: c}
}

func (c *client) write(frame []byte) {
	c.t.Helper()
	if _, err := c.c.Write(slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame)); err != nil {
		c.t.Fatal(err)
	}
}

// read waits for a frame, or the end of the connection: then it is nil.
func (c *client) read() []byte {
	c.t.Helper()
	c.c.SetReadDeadline(time.Now().Add(deadline))
	f, err := readFrame(c.c, 4, MaxFrameSize)
	switch {
	case errors.Is(err, io.EOF) || err != nil && strings.Contains(err.Error(), "connection reset"):
		return nil
	case err != nil:
		c.t.Fatal(err)
	}
	return f
}

// send writes a request.
func (c *client) send(r kmsg.Request, version int16, correlationID int32) {
	c.t.Helper()
	r.SetVersion(version)
	f := kmsg.NewRequestFormatter(kmsg.FormatterClientID("test")).AppendRequest(nil, r, correlationID)
	if _, err := c.c.Write(f); err != nil {
		c.t.Fatal(err)
	}
}

// receive reads the answer to a request.
func (c *client) receive(r kmsg.Request, correlationID int32) kmsg.Response {
	c.t.Helper()
	f := c.read()
	if f == nil {
		c.t.Fatalf("no answer to %s: the connection was closed", kmsg.NameForKey(r.Key()))
	}
	if got := int32(binary.BigEndian.Uint32(f)); got != correlationID {
		c.t.Fatalf("correlation id %d, want %d", got, correlationID)
	}
	response := r.ResponseKind()
	body := f[4:]
	if response.IsFlexible() && response.Key() != 18 {
		body = body[1:]
	}
	if err := response.ReadFrom(body); err != nil {
		c.t.Fatalf("answer to %s: %v", kmsg.NameForKey(r.Key()), err)
	}
	return response
}

func ask[R kmsg.Response](c *client, r kmsg.Request, version int16) R {
	c.t.Helper()
	c.send(r, version, 5)
	return c.receive(r, 5).(R)
}

// Listen is Open and Start.
func (s *Server) Listen(address, listener string, how *security.Listener) (net.Addr, error) {
	addr, err := s.Open(address, listener, how)
	if err == nil {
		s.Start()
	}
	return addr, err
}

// Unanswered is the number of questions without a reply.
func (s *Server) Unanswered() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.pending)
}

// kafkaFrames are frames encoded by Kafka 3.9.2's own classes; see
// testdata/KafkaFrames.java. They come without length prefix.
func kafkaFrames(t testing.TB) func(name string) []byte {
	t.Helper()
	raw, err := os.ReadFile("testdata/kafka-3.9.2-frames.json")
	if err != nil {
		t.Fatal(err)
	}
	var frames map[string]string
	if err := json.Unmarshal(raw, &frames); err != nil {
		t.Fatal(err)
	}
	return func(name string) []byte {
		t.Helper()
		b, err := hex.DecodeString(frames[name])
		if err != nil || len(b) == 0 {
			t.Fatalf("frame %s: %d bytes, %v", name, len(b), err)
		}
		return b
	}
}

// controlRequests has each control request in each version.
func controlRequests() []model.ControlRequest {
	var out []model.ControlRequest
	for v := int16(0); v <= 7; v++ {
		out = append(out, leaderAndIsrRequest(v))
	}
	for v := int16(0); v <= 8; v++ {
		out = append(out, updateMetadataRequest(v))
	}
	for v := int16(0); v <= 4; v++ {
		out = append(out, stopReplicaRequest(v))
	}
	return out
}

func frameName(kind string, r model.ControlRequest) string {
	h, _ := headerOf(r)
	return fmt.Sprintf("%s/%s/%d", kind, r.Kind(), h.Version)
}

func send(t *testing.T, c *Channels, id int32, r model.ControlRequest) {
	t.Helper()
	if err := c.Send(id, r); err != nil {
		t.Fatal(err)
	}
}
