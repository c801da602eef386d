package broker

import (
	"bufio"
	"fmt"
	"net"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file lets a test send requests to the brokers of a testLab (lab_test.go), as a client or as
// the controller. requests_test.go builds the requests and extracts the responses' error codes.

// A testConn is a connection from the test to a broker.
type testConn struct {
	net.Conn
	reader      *bufio.Reader
	correlation int32 // of the last request
}

func (l *testLab) dial(id int32) (*testConn, error) {
	endpoint, _ := l.broker(id).Address()
	conn, err := net.Dial("tcp", hostPort(endpoint))
	if err != nil {
		return nil, err
	}
	l.t.Cleanup(func() { conn.Close() })

	if err := conn.SetDeadline(time.Now().Add(wait.Timeout)); err != nil {
		return nil, err
	}
	return &testConn{Conn: conn, reader: bufio.NewReader(conn)}, nil
}

func (l *testLab) mustDial(id int32) *testConn {
	l.t.Helper()
	conn, err := l.dial(id)
	must(l.t, err)
	return conn
}

func hostPort(e model.Endpoint) string { return net.JoinHostPort(e.Host, fmt.Sprint(e.Port)) }

func (c *testConn) send(req kmsg.Request) error {
	const clientID = "9"
	c.correlation++
	_, err := c.Write(appendRequest(nil, req, c.correlation, clientID))
	return err
}

// receive reads the response to req, which must have the given correlation ID.
func (c *testConn) receive(req kmsg.Request, correlation int32) (kmsg.Response, error) {
	frame, err := readFrame(c.reader, maxRequestBytes)
	if err != nil {
		return nil, err
	}
	return parseResponse(frame, req, correlation)
}

// call sends req and waits for the response.
func (c *testConn) call(req kmsg.Request) (kmsg.Response, error) {
	if err := c.send(req); err != nil {
		return nil, err
	}
	return c.receive(req, c.correlation)
}

// call sends req to a broker on a new connection and waits for the response.
func (l *testLab) call(id int32, req kmsg.Request) (kmsg.Response, error) {
	conn, err := l.dial(id)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return conn.call(req)
}

func (l *testLab) mustCall(id int32, req kmsg.Request) kmsg.Response {
	l.t.Helper()
	resp, err := l.call(id, req)
	if err != nil {
		l.t.Fatalf("%T to broker %d: %v", req, id, err)
	}
	return resp
}

// epochsFor returns the epochs of an up-to-date request to a broker.
func (l *testLab) epochsFor(id int32) epochs {
	return epochs{controller: controllerEpoch, broker: l.broker(id).Snapshot().Epoch}
}

// toBrokers lists the recipients of a request.
func toBrokers(ids ...int32) []int32 { return ids }

// sendMetadata tells the given brokers the addresses of the controller and of the running brokers.
func (l *testLab) sendMetadata(ids []int32) {
	l.t.Helper()
	var live []kmsg.UpdateMetadataRequestLiveBroker
	for _, broker := range l.cluster.snapshots() {
		if broker.Up {
			live = append(live, newLiveBroker(broker.ID, "127.0.0.1", broker.Port))
		}
	}
	live = append(live, newLiveBroker(controllerID, "127.0.0.1", l.controller.port()))

	for _, id := range ids {
		req := l.epochsFor(id).updateMetadata(clusterMetadata{controller: controllerID})
		req.LiveBrokers = live
		got := codesOf(l.mustCall(id, req))
		mustEqual(l.t, fmt.Sprint("UpdateMetadata error of broker ", id), got.top, codeNone)
	}
}

// sendLeaderAndISR sends a partition's state to the given brokers, which must accept it.
func (l *testLab) sendLeaderAndISR(state partitionState, ids []int32) {
	l.t.Helper()
	for _, id := range ids {
		got := codesOf(l.mustCall(id, l.epochsFor(id).leaderAndISR(state)))
		mustEqual(l.t, fmt.Sprint("LeaderAndIsr errors of broker ", id), got, partitionCodes(codeNone))
	}
}
