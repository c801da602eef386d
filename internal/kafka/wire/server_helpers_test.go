package wire

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// This file has the rig for the tests of Server. A test plays both a Kafka client and the
// controller. This example passes a request of version 3 to the controller, and replies to it:
//
//	server := startServer(t)
//	client := server.connect(t)
//
//	sent := client.send(kmsg.NewPtrControlledShutdownRequest(), 3)
//	server.replyToNext(t, &model.ControlledShutdownResponse{})
//	response := receive[*kmsg.ControlledShutdownResponse](client, sent)
//
// If the server responds without the controller, roundTrip does both send and receive.

// A testServer is a Server on a loopback port that collects what it reports.
type testServer struct {
	*Server
	addr net.Addr

	controllerRequests chan *model.Asked
	clientsLeft        chan *model.ClientLeft
	failures           chan error
}

// startServer starts a server for goldenCluster, and closes it after the test.
func startServer(t *testing.T, configure ...func(*ServerOptions)) *testServer {
	t.Helper()
	s := &testServer{
		controllerRequests: make(chan *model.Asked, 100),
		clientsLeft:        make(chan *model.ClientLeft, 100),
		failures:           make(chan error, 100),
	}
	options := ServerOptions{
		Cluster:     goldenCluster,
		ViewTimeout: time.Nanosecond, // in most tests, the view never changes
		OnFailure:   func(_ string, err error) { s.failures <- err },
		OnInput: func(input model.Input) {
			if asked, ok := input.(*model.Asked); ok {
				s.controllerRequests <- asked
			} else {
				s.clientsLeft <- input.(*model.ClientLeft)
			}
		},
	}
	for _, apply := range configure {
		apply(&options)
	}

	s.Server = NewServer(options)
	s.addr = s.mustListen(t, "PLAINTEXT", nil)
	t.Cleanup(func() {
		s.Close()
		checkNoGoroutineLeak(t)
	})
	return s
}

// withACLs is an option of startServer. It allows only what acls allow, which are written with the
// flags of kafka-acls.sh.
func withACLs(t *testing.T, acls string) func(*ServerOptions) {
	t.Helper()
	list, err := security.ReadRules([]byte(acls))
	if err != nil {
		t.Fatal(err)
	}
	rules := security.NewRules(list, nil, false)
	return func(o *ServerOptions) {
		o.Rules = func() *security.Rules { return rules }
	}
}

// goldenCluster returns the cluster of testdata/KafkaFrames.java. It has brokers 1 and 2, of which
// 2 is the controller, and topic "a". Broker 3 has replicas, but is down.
func goldenCluster() Cluster {
	endpoints := func(host string) []model.Endpoint {
		return []model.Endpoint{{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: host, Port: 9092}}
	}
	c := model.NewCluster()
	c.PutBroker(model.Broker{ID: 1, Epoch: 71, Rack: "r1", Endpoints: endpoints("one")})
	c.PutBroker(model.Broker{ID: 2, Epoch: 72, Endpoints: endpoints("two")})

	c.AddTopic("a")
	c.PutTopicID("a", topicIDA)
	c.UpdateAssignment(model.TP("a", 0), model.ReplicaAssignment{Replicas: []int32{1, 2, 3}})
	c.PutLeadership(model.TP("a", 0), newLeadership(model.LeaderAndIsr{Leader: 1, LeaderEpoch: 3, ISR: []int32{1, 2}}))
	c.UpdateAssignment(model.TP("a", 1), model.ReplicaAssignment{Replicas: []int32{3}})
	c.PutLeadership(model.TP("a", 1), newLeadership(model.LeaderAndIsr{Leader: 3, LeaderEpoch: 4, ISR: []int32{3}}))
	return Cluster{View: c.Freeze(), ControllerID: 2, ClusterID: "cluster-1"}
}

// mustListen opens a listener on a free loopback port. If secure is nil, it uses plaintext.
func (s *testServer) mustListen(t *testing.T, name string, secure *security.Listener) net.Addr {
	t.Helper()
	addr, err := s.Open("127.0.0.1:0", name, secure)
	if err != nil {
		t.Fatal(err)
	}
	s.Start()
	return addr
}

func plaintextEndpoint(listener string, addr net.Addr) model.Endpoint {
	tcp := addr.(*net.TCPAddr)
	return model.Endpoint{Listener: listener, Protocol: "PLAINTEXT", Host: tcp.IP.String(), Port: int32(tcp.Port)}
}

// nextRequest waits for the next request that the server passes to the controller.
func (s *testServer) nextRequest(t *testing.T) *model.Asked {
	t.Helper()
	return waitFor(t, s.controllerRequests, "a request to the controller")
}

// replyToNext waits for the next request to the controller, and replies with response.
func (s *testServer) replyToNext(t *testing.T, response model.Response) {
	t.Helper()
	s.replyTo(s.nextRequest(t), response)
}

func (s *testServer) replyTo(asked *model.Asked, response model.Response) {
	s.Reply(&model.Reply{RequestID: asked.ID, Response: response})
}

// nextFailure waits for the next connection error that the server reports.
func (s *testServer) nextFailure(t *testing.T) error {
	t.Helper()
	return waitFor(t, s.failures, "a connection error")
}

// pendingCount returns the number of requests that await a reply from the controller.
func (s *Server) pendingCount() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.pending)
}

// A testClient is one connection to the server.
type testClient struct {
	t                 *testing.T
	conn              net.Conn
	lastCorrelationID int32
}

func (s *testServer) connect(t *testing.T) *testClient {
	t.Helper()
	return connectTo(t, s.addr)
}

func connectTo(t *testing.T, addr net.Addr) *testClient {
	t.Helper()
	conn, err := net.Dial("tcp", addr.String())
	if err != nil {
		t.Fatal(err)
	}
	return newTestClient(t, conn)
}

func newTestClient(t *testing.T, conn net.Conn) *testClient {
	t.Cleanup(func() { conn.Close() })
	return &testClient{t: t, conn: conn}
}

func (c *testClient) writeRaw(data []byte) {
	c.t.Helper()
	if _, err := c.conn.Write(data); err != nil {
		c.t.Fatal(err)
	}
}

func (c *testClient) writeFrame(frame []byte) {
	c.t.Helper()
	c.writeRaw(withLengthPrefix(frame))
}

// readFrame waits for the next frame. It returns nil if the server closes the connection instead.
func (c *testClient) readFrame() []byte {
	c.t.Helper()
	c.conn.SetReadDeadline(time.Now().Add(waitLimit))
	frame, err := readFrame(c.conn, minResponseFrame, MaxFrameSize)
	if err == nil {
		return frame
	}
	if !errors.Is(err, io.EOF) && !strings.Contains(err.Error(), "connection reset") {
		c.t.Fatal(err)
	}
	return nil
}

// expectClosed checks that the server closes the connection without sending anything more.
func (c *testClient) expectClosed() {
	c.t.Helper()
	if frame := c.readFrame(); frame != nil {
		c.t.Errorf("got response %x, want the connection closed", frame)
	}
}

// expectOpen checks that the server still serves the connection.
func (c *testClient) expectOpen() {
	c.t.Helper()
	roundTrip[*kmsg.ApiVersionsResponse](c, kmsg.NewPtrApiVersionsRequest(), 0)
}

// A sentRequest has what receive needs to read the response to a request.
type sentRequest struct {
	correlationID int32
	response      kmsg.Response // empty, but of the right type and version
}

func (c *testClient) send(request kmsg.Request, version int16) sentRequest {
	c.t.Helper()
	request.SetVersion(version)
	c.lastCorrelationID++
	c.writeRaw(formatRequest(request, c.lastCorrelationID))
	return sentRequest{correlationID: c.lastCorrelationID, response: request.ResponseKind()}
}

// formatRequest returns the bytes that a testClient sends for request.
func formatRequest(request kmsg.Request, correlationID int32) []byte {
	return kmsg.NewRequestFormatter(kmsg.FormatterClientID("test")).AppendRequest(nil, request, correlationID)
}

// receive reads the next response, which must be the one to sent.
func receive[Response kmsg.Response](c *testClient, sent sentRequest) Response {
	c.t.Helper()
	response := sent.response
	api := kmsg.NameForKey(response.Key())
	frame := c.readFrame()
	if frame == nil {
		c.t.Fatalf("the connection was closed, want a response to %s", api)
	}
	if got := int32(binary.BigEndian.Uint32(frame)); got != sent.correlationID {
		c.t.Fatalf("got correlation ID %d, want %d", got, sent.correlationID)
	}

	body := frame[correlationIDSize:]
	if response.IsFlexible() && response.Key() != apiVersionsKey {
		body = body[emptyTagsSize:]
	}
	if err := response.ReadFrom(body); err != nil {
		c.t.Fatalf("decoding the response to %s: %v", api, err)
	}
	return response.(Response)
}

// roundTrip sends a request in the given version and returns the response.
func roundTrip[Response kmsg.Response](c *testClient, request kmsg.Request, version int16) Response {
	c.t.Helper()
	return receive[Response](c, c.send(request, version))
}
