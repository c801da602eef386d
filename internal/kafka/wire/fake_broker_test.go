package wire

import (
	"context"
	"encoding/binary"
	"net"
	"slices"
	"testing"
	"time"

	"kstate/model"
)

// This file has the rig for the tests of Channels. A test plays both the controller, which queues
// requests, and a fake broker, which does nothing until the test tells it to:
//
//	channels, broker := startChannels(t)
//	channels.mustLink(broker1)
//	channels.mustSend(broker1, numberedRequest(7))
//
//	conn := broker.accept()
//	request := conn.expectRequest(7)
//	conn.respond(request, model.ErrNone)
//
//	channels.expectResponse(7, model.ErrNone)

// Broker IDs. The connections to both arrive at the same fakeBroker.
const (
	broker1 int32 = 1
	broker2 int32 = 2
)

// frozenTime is what the Channels' clock reads, in Unix milliseconds, unless a test replaces it.
const frozenTime = 1000

// testChannels is a Channels that collects what it reports to the controller.
type testChannels struct {
	*Channels
	t         *testing.T
	responses chan *model.Responded
	failures  chan error // failed attempts to send to broker1
}

// startChannels returns Channels that connect to a new fakeBroker, and closes them after the test.
func startChannels(t *testing.T, configure ...func(*Options)) (*testChannels, *fakeBroker) {
	t.Helper()
	broker := &fakeBroker{t: t, conns: make(chan *fakeConn, 100), dialErrors: make(chan error, 100)}
	c := &testChannels{t: t, responses: make(chan *model.Responded, 100), failures: make(chan error, 1000)}
	options := Options{
		ControllerID: 1001,
		Listener:     "INTERNAL",
		Dialer:       broker.dial,
		RetryPause:   time.Millisecond,
		Now:          func() int64 { return frozenTime },
		OnInput:      func(input model.Input) { c.responses <- input.(*model.Responded) },
		OnFailure: func(id int32, err error) {
			if id == broker1 {
				c.failures <- err
			}
		},
	}
	for _, apply := range configure {
		apply(&options)
	}

	c.Channels = NewChannels(options)
	t.Cleanup(func() {
		c.Close()
		checkNoGoroutineLeak(t)
	})
	return c, broker
}

// brokerWithID returns a broker's registration, with the listener that startChannels uses.
func brokerWithID(id int32) model.Broker {
	endpoint := model.Endpoint{Listener: "INTERNAL", Protocol: "PLAINTEXT", Host: "b", Port: 9092}
	return model.Broker{ID: id, Endpoints: []model.Endpoint{endpoint}}
}

func (c *testChannels) mustLink(id int32) {
	c.t.Helper()
	if err := c.Link(brokerWithID(id), true); err != nil {
		c.t.Fatal(err)
	}
}

func (c *testChannels) mustUnlink(id int32) {
	c.t.Helper()
	if err := c.Link(brokerWithID(id), false); err != nil {
		c.t.Fatal(err)
	}
}

func (c *testChannels) mustSend(id int32, request model.ControlRequest) {
	c.t.Helper()
	if err := c.Send(id, request); err != nil {
		c.t.Fatal(err)
	}
}

// nextResponse waits for the next response that is delivered to the controller.
func (c *testChannels) nextResponse() *model.Responded {
	c.t.Helper()
	return waitFor(c.t, c.responses, "a response")
}

// expectResponse waits for the next response, and checks its request's number and its error code.
func (c *testChannels) expectResponse(wantNumber int32, wantCode model.KafkaError) *model.Responded {
	c.t.Helper()
	got := c.nextResponse()
	if number := requestNumber(got); number != wantNumber || got.Response.Error != wantCode {
		c.t.Fatalf("got response %v to request %d, want %v to request %d",
			got.Response.Error, number, wantCode, wantNumber)
	}
	return got
}

func (c *testChannels) nextFailure() error {
	c.t.Helper()
	return waitFor(c.t, c.failures, "a failed attempt")
}

// numberedRequest returns a StopReplica request, version 3, that n distinguishes from others.
func numberedRequest(n int32) *model.StopReplicaRequest {
	entry := model.StopReplicaEntry{TopicPartition: model.TP("t", n), LeaderEpoch: n}
	return &model.StopReplicaRequest{RequestHeader: newHeader(3), Entries: []model.StopReplicaEntry{entry}}
}

// requestNumber returns the number of the numberedRequest that response belongs to.
func requestNumber(response *model.Responded) int32 {
	return response.Request.(*model.StopReplicaRequest).Entries[0].Partition
}

// A fakeBroker accepts the connections of Channels. They are in-memory pipes without a buffer, so
// a write succeeds only once the other side has read it.
type fakeBroker struct {
	t          *testing.T
	conns      chan *fakeConn // connections that the test hasn't accepted yet
	dialErrors chan error     // errors for the next attempts to connect
}

func (b *fakeBroker) dial(context.Context, model.Endpoint) (net.Conn, error) {
	select {
	case err := <-b.dialErrors:
		return nil, err
	default:
	}
	controllerEnd, brokerEnd := net.Pipe()
	b.conns <- newFakeConn(b.t, brokerEnd)
	return controllerEnd, nil
}

func (b *fakeBroker) accept() *fakeConn {
	b.t.Helper()
	return waitFor(b.t, b.conns, "a connection")
}

// A fakeConn is the broker's end of a connection.
type fakeConn struct {
	net.Conn
	t        *testing.T
	requests chan *receivedRequest // closed when the connection ends
}

type receivedRequest struct {
	key, version  int16
	correlationID int32
	body          []byte
}

// newFakeConn starts reading requests from conn. They must be of a flexible version.
func newFakeConn(t *testing.T, conn net.Conn) *fakeConn {
	c := &fakeConn{Conn: conn, t: t, requests: make(chan *receivedRequest, 100)}
	go func() {
		defer close(c.requests)
		for {
			frame, err := readFrame(conn, minRequestFrame, MaxFrameSize)
			if err != nil {
				return
			}
			clientIDSize := int(binary.BigEndian.Uint16(frame[minRequestFrame:]))
			c.requests <- &receivedRequest{
				key:           requestKey(frame),
				version:       int16(binary.BigEndian.Uint16(frame[keySize:])),
				correlationID: int32(binary.BigEndian.Uint32(frame[keySize+versionSize:])),
				body:          frame[minRequestFrame+stringLengthSize+clientIDSize+emptyTagsSize:],
			}
		}
	}()
	return c
}

func (c *fakeConn) nextRequest() *receivedRequest {
	c.t.Helper()
	request := waitFor(c.t, c.requests, "a request")
	if request == nil {
		c.t.Fatal("the connection was closed, want a request")
	}
	return request
}

// expectRequest waits for the next request and checks that it is numberedRequest(n).
func (c *fakeConn) expectRequest(n int32) *receivedRequest {
	c.t.Helper()
	request := c.nextRequest()
	if want := mustEncodeBody(c.t, numberedRequest(n)); !slices.Equal(request.body, want) {
		c.t.Fatalf("got request %x, want number %d: %x", request.body, n, want)
	}
	return request
}

// expectClosed waits until the controller closes the connection, without another request.
func (c *fakeConn) expectClosed() {
	c.t.Helper()
	if request := waitFor(c.t, c.requests, "the end of the connection"); request != nil {
		c.t.Fatalf("got request %+v, want the connection closed", request)
	}
}

// respond sends a StopReplica response with a top-level error code, and reports whether the
// controller read it.
func (c *fakeConn) respond(request *receivedRequest, code model.KafkaError) bool {
	return c.writeFrame(responseFrame(request.correlationID, code, emptyCompactArray))
}

func (c *fakeConn) writeFrame(frame []byte) bool {
	_, err := c.Write(withLengthPrefix(frame))
	return err == nil
}

// In flexible versions, the header and the body both end with a list of tagged fields.
const (
	emptyTags         = 0
	emptyTagsSize     = 1
	emptyCompactArray = 1
)

// responseFrame returns a flexible response whose body consists of code and the given fields.
func responseFrame(correlationID int32, code model.KafkaError, fields ...byte) []byte {
	header := binary.BigEndian.AppendUint32(nil, uint32(correlationID))
	errorCode := binary.BigEndian.AppendUint16(nil, uint16(code))
	return slices.Concat(header, []byte{emptyTags}, errorCode, fields, []byte{emptyTags})
}

func mustEncodeBody(t *testing.T, request model.ControlRequest) []byte {
	t.Helper()
	encoded, err := encodePayload(request, nil)
	if err != nil {
		t.Fatal(err)
	}
	return encoded.bytes()
}

// bytes joins the parts of the payload.
func (p *payload) bytes() []byte { return slices.Concat(p.head, p.shared, p.tail) }
