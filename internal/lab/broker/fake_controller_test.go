package broker

import (
	"net"
	"slices"
	"sync"
	"testing"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A fakeController receives the requests that the brokers of a testLab send to the controller. It
// responds to ApiVersions itself. Any other request waits until the test takes it and responds:
//
//	call := lab.nextAlterPartition()
//	call.rejectPartitions(codeIneligibleReplica) // or call.accept(), or call.hangUp()
type fakeController struct {
	t        *testing.T
	listener net.Listener
	calls    chan pendingCall
	closed   chan struct{}
	wg       sync.WaitGroup

	mu    sync.Mutex
	conns []net.Conn
}

// A pendingCall is a broker's request that is waiting for the test to respond.
type pendingCall struct {
	request  kmsg.Request
	response chan kmsg.Response
}

// hangUp closes the broker's connection instead of responding.
func (c pendingCall) hangUp() { c.response <- nil }

func startFakeController(t *testing.T) *fakeController {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	c := &fakeController{t: t, listener: listener, calls: make(chan pendingCall, 100), closed: make(chan struct{})}
	c.wg.Go(c.acceptConnections)
	return c
}

func (c *fakeController) port() int32 { return portOf(c.listener) }

func (c *fakeController) acceptConnections() {
	for {
		conn, err := c.listener.Accept()
		if err != nil {
			return
		}
		c.mu.Lock()
		c.conns = append(c.conns, conn)
		c.mu.Unlock()
		c.wg.Go(func() { c.serve(conn) })
	}
}

func (c *fakeController) serve(conn net.Conn) {
	defer conn.Close()
	for {
		frame, err := readFrame(conn, maxRequestBytes)
		if err != nil {
			return
		}
		h, body, err := parseHeader(frame)
		if err != nil {
			c.t.Error(err)
			return
		}
		req, err := parseBody(h, body)
		if err != nil {
			c.t.Error(err)
			return
		}

		resp := c.handle(req)
		if resp == nil {
			return
		}
		if _, err := conn.Write(appendResponse(nil, resp, h.correlation)); err != nil {
			return
		}
	}
}

// handle returns the response to req, or nil to close the connection.
func (c *fakeController) handle(req kmsg.Request) kmsg.Response {
	if req.Key() == keyApiVersions {
		resp := req.ResponseKind().(*kmsg.ApiVersionsResponse)
		resp.ApiKeys = []kmsg.ApiVersionsResponseApiKey{{ApiKey: keyAlterPartition, MaxVersion: 3}}
		return resp
	}

	call := pendingCall{request: req, response: make(chan kmsg.Response, 1)}
	c.calls <- call
	select {
	case resp := <-call.response:
		return resp
	case <-c.closed:
		return nil
	}
}

func (c *fakeController) close() {
	c.listener.Close()
	close(c.closed)
	c.mu.Lock()
	for _, conn := range c.conns {
		conn.Close()
	}
	c.mu.Unlock()
	c.wg.Wait()
}

// nextCall waits for the next request to the controller, which must be of type R.
func nextCall[R kmsg.Request](l *testLab) (pendingCall, R) {
	l.t.Helper()
	var call pendingCall
	select {
	case call = <-l.controller.calls:
	case <-l.ctx.Done():
		l.t.Fatalf("timed out waiting for a request to the controller\n%+v", l.cluster.snapshots())
	}

	req, ok := call.request.(R)
	if !ok {
		l.t.Fatalf("request to the controller: got %T, want %T", call.request, req)
	}
	return call, req
}

// A shutdownCall is a pending ControlledShutdown request.
type shutdownCall struct {
	pendingCall
	req *kmsg.ControlledShutdownRequest
}

func (l *testLab) nextControlledShutdown() shutdownCall {
	l.t.Helper()
	call, req := nextCall[*kmsg.ControlledShutdownRequest](l)
	return shutdownCall{call, req}
}

// respond sends an error code and the partitions that the broker still leads.
func (c shutdownCall) respond(code int16, remaining ...model.TopicPartition) {
	resp := c.req.ResponseKind().(*kmsg.ControlledShutdownResponse)
	resp.ErrorCode = code
	for _, tp := range remaining {
		entry := kmsg.ControlledShutdownResponsePartitionsRemaining{Topic: tp.Topic, Partition: tp.Partition}
		resp.PartitionsRemaining = append(resp.PartitionsRemaining, entry)
	}
	c.response <- resp
}

// An alterCall is a pending AlterPartition request.
type alterCall struct {
	pendingCall
	req *kmsg.AlterPartitionRequest
}

func (l *testLab) nextAlterPartition() alterCall {
	l.t.Helper()
	call, req := nextCall[*kmsg.AlterPartitionRequest](l)
	return alterCall{call, req}
}

func (c alterCall) accept()                     { c.respond(codeNone, codeNone) }
func (c alterCall) rejectRequest(code int16)    { c.respond(code, codeNone) }
func (c alterCall) rejectPartitions(code int16) { c.respond(codeNone, code) }

// respond sends a top-level error code and the same code for each partition. If that is codeNone,
// it confirms the proposed ISR with the next partition epoch.
func (c alterCall) respond(topCode, partitionCode int16) {
	resp := c.req.ResponseKind().(*kmsg.AlterPartitionResponse)
	resp.ErrorCode = topCode
	for _, topic := range c.req.Topics {
		topicResult := kmsg.NewAlterPartitionResponseTopic()
		topicResult.Topic = topic.Topic
		topicResult.TopidID = topic.TopicID // the typo is kmsg's

		for _, proposal := range topic.Partitions {
			result := kmsg.NewAlterPartitionResponseTopicPartition()
			result.Partition = proposal.Partition
			result.ErrorCode = partitionCode
			if partitionCode == codeNone {
				result.LeaderID = c.req.BrokerID
				result.LeaderEpoch = proposal.LeaderEpoch
				result.ISR = proposedISR(proposal)
				result.PartitionEpoch = proposal.PartitionEpoch + 1
			}
			topicResult.Partitions = append(topicResult.Partitions, result)
		}
		resp.Topics = append(resp.Topics, topicResult)
	}
	c.response <- resp
}

// onlyPartition returns the partition of a request that must have exactly one.
func (c alterCall) onlyPartition(t *testing.T) kmsg.AlterPartitionRequestTopicPartition {
	t.Helper()
	if len(c.req.Topics) != 1 || len(c.req.Topics[0].Partitions) != 1 {
		t.Fatalf("AlterPartition: got %+v, want one partition", c.req.Topics)
	}
	return c.req.Topics[0].Partitions[0]
}

// proposedISR returns the ISR from whichever field the request's version uses.
func proposedISR(p kmsg.AlterPartitionRequestTopicPartition) []int32 {
	isr := slices.Clone(p.NewISR)
	for _, member := range p.NewEpochISR {
		isr = append(isr, member.BrokerID)
	}
	return isr
}
