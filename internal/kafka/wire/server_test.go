package wire

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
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

func TestAnswersKeepTheOrderOfRequests(t *testing.T) {
	ts := newTestServer(t, nil)
	c := ts.connect()
	var asked []*model.Asked
	for i := range int32(5) {
		if i == 2 {
			c.send(kmsg.NewPtrApiVersionsRequest(), 0, i) // is answered at once, in its turn
			continue
		}
		q := kmsg.NewPtrAllocateProducerIDsRequest()
		q.BrokerID = i
		c.send(q, 0, i)
		asked = append(asked, take(t, ts.asked, "question"))
	}
	for _, a := range slices.Backward(asked) {
		ts.Reply(&model.Reply{RequestID: a.ID, Response: &model.AllocateProducerIDsResponse{Start: int64(a.Request.(*model.AllocateProducerIDs).BrokerID) * 1000}})
	}
	ts.Reply(&model.Reply{RequestID: asked[0].ID, Response: &model.AllocateProducerIDsResponse{}}) // a second time: nothing
	for i := range int32(5) {
		if i == 2 {
			c.receive(&kmsg.ApiVersionsRequest{}, i)
			continue
		}
		if a := c.receive(&kmsg.AllocateProducerIDsRequest{}, i).(*kmsg.AllocateProducerIDsResponse); a.ProducerIDStart != int64(i)*1000 {
			t.Errorf("answer %d: %+v", i, a)
		}
	}
	if n := ts.Unanswered(); n != 0 {
		t.Errorf("%d questions are left", n)
	}
}

func TestAConnectionMayNotAskWithoutEnd(t *testing.T) {
	ts := newTestServer(t, func(o *ServerOptions) { o.MaxUnanswered = 2 })
	c := ts.connect()
	for i := range int32(4) {
		c.send(kmsg.NewPtrControlledShutdownRequest(), 3, i)
	}
	for i := range int32(4) {
		first := take(t, ts.asked, "question")
		if n := ts.Unanswered(); n > 2 {
			t.Errorf("%d questions of one connection are unanswered", n)
		}
		ts.Reply(&model.Reply{RequestID: first.ID, Response: &model.ControlledShutdownResponse{}})
		c.receive(&kmsg.ControlledShutdownRequest{Version: 3}, i)
	}
}

func TestAnAskerThatGoesAwayIsForgotten(t *testing.T) {
	ts := newTestServer(t, nil)
	gone, stays := ts.connect(), ts.connect()
	gone.send(kmsg.NewPtrControlledShutdownRequest(), 3, 1)
	lost := take(t, ts.asked, "question")
	stays.send(kmsg.NewPtrControlledShutdownRequest(), 3, 2)
	kept := take(t, ts.asked, "question")
	gone.c.Close()
	until(t, "the question is forgotten", func() bool { return ts.Unanswered() == 1 })
	for _, a := range []*model.Asked{lost, kept} {
		ts.Reply(&model.Reply{RequestID: a.ID, Response: &model.ControlledShutdownResponse{Error: model.ErrStaleControllerEpoch}})
	}
	if a := stays.receive(&kmsg.ControlledShutdownRequest{Version: 3}, 2).(*kmsg.ControlledShutdownResponse); a.ErrorCode != int16(model.ErrStaleControllerEpoch) {
		t.Errorf("answer %+v", a)
	}
}

func TestAnAnswerOfTheWrongKindClosesTheConnection(t *testing.T) {
	ts := newTestServer(t, nil)
	c := ts.connect()
	c.send(kmsg.NewPtrControlledShutdownRequest(), 3, 1)
	ts.Reply(&model.Reply{RequestID: take(t, ts.asked, "question").ID, Response: &model.ElectLeadersResponse{}})
	if f := c.read(); f != nil {
		t.Errorf("answered with %x", f)
	}
	if err := take(t, ts.failures, "failure"); !strings.Contains(err.Error(), "ControlledShutdown was answered with a *model.ElectLeadersResponse") {
		t.Errorf("failure %v", err)
	}
}

func TestAnIdleConnectionIsClosedUnlessItWaits(t *testing.T) {
	ts := newTestServer(t, func(o *ServerOptions) { o.IdleTimeout = time.Second })
	waits := ts.connect()
	waits.send(kmsg.NewPtrControlledShutdownRequest(), 3, 1)
	q := take(t, ts.asked, "question")
	idle := ts.connect()
	if f := idle.read(); f != nil {
		t.Errorf("the idle connection got %x", f)
	}
	if err := take(t, ts.failures, "failure"); !strings.Contains(err.Error(), "no requests for 1s") {
		t.Errorf("failure %v", err)
	}
	ts.Reply(&model.Reply{RequestID: q.ID, Response: &model.ControlledShutdownResponse{}})
	waits.receive(&kmsg.ControlledShutdownRequest{Version: 3}, 1)
}

func TestClientIDsAreFitForAScreen(t *testing.T) {
	ts := newTestServer(t, nil)
	c := ts.connect()
	q := kmsg.NewPtrAllocateProducerIDsRequest()
	id := "\x1b[2J\xff" + strings.Repeat("x", 100)
	if _, err := c.c.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID(id)).AppendRequest(nil, q, 1)); err != nil {
		t.Fatal(err)
	}
	want := "?[2J?" + strings.Repeat("x", 59) + "...@" + c.c.LocalAddr().String()
	if asked := take(t, ts.asked, "question"); asked.From != want {
		t.Errorf("from %q, want %q", asked.From, want)
	}
}

func TestCloseEndsEverything(t *testing.T) {
	ts := newTestServer(t, nil)
	c := ts.connect()
	c.send(kmsg.NewPtrControlledShutdownRequest(), 3, 1)
	take(t, ts.asked, "question")
	ts.Close()
	if f := c.read(); f != nil {
		t.Errorf("got %x", f)
	}
	if _, err := ts.Listen("127.0.0.1:0", "PLAINTEXT", nil); err == nil {
		t.Error("listens after Close")
	}
	if _, err := net.Dial("tcp", ts.addr); err == nil {
		t.Error("accepts connections after Close")
	}
	ts.Close()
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
