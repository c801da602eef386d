package wire

import (
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// These tests check how a Server manages its connections and the requests in progress on them. Each
// test plays both the client and the controller, with the rig in server_helpers_test.go. The number
// passed to send is the request's version.

// sendControllerRequest sends a request that waits for the controller's reply: ControlledShutdown.
func (c *testClient) sendControllerRequest() sentRequest {
	c.t.Helper()
	return c.send(kmsg.NewPtrControlledShutdownRequest(), 3)
}

func TestResponsesKeepRequestOrder(t *testing.T) {
	server := startServer(t)
	client := server.connect(t)

	// Send four requests for the controller. In the middle, send one that the server handles at once.
	brokerIDs := []int32{0, 1, 3, 4}
	const middle = 2
	var sentApiVersions sentRequest
	var sent []sentRequest
	var pending []*model.Asked
	for i, id := range brokerIDs {
		if i == middle {
			sentApiVersions = client.send(kmsg.NewPtrApiVersionsRequest(), 0)
		}
		request := kmsg.NewPtrAllocateProducerIDsRequest()
		request.BrokerID = id
		sent = append(sent, client.send(request, 0))
		pending = append(pending, server.nextRequest(t))
	}

	// Reply in reverse order. A second reply to the same request must be ignored.
	for _, asked := range slices.Backward(pending) {
		id := asked.Request.(*model.AllocateProducerIDs).BrokerID
		server.replyTo(asked, &model.AllocateProducerIDsResponse{Start: int64(id) * 1000})
	}
	server.replyTo(pending[0], &model.AllocateProducerIDsResponse{})

	for i, id := range brokerIDs {
		if i == middle {
			receive[*kmsg.ApiVersionsResponse](client, sentApiVersions)
		}
		response := receive[*kmsg.AllocateProducerIDsResponse](client, sent[i])
		checkEqual(t, "ProducerIDStart", response.ProducerIDStart, int64(id)*1000)
	}
	checkEqual(t, "pending requests", server.pendingCount(), 0)
}

func TestPendingRequestsPerConnectionAreLimited(t *testing.T) {
	const limit = 2
	server := startServer(t, func(o *ServerOptions) { o.MaxUnanswered = limit })
	client := server.connect(t)
	var sent []sentRequest
	for range 4 {
		sent = append(sent, client.sendControllerRequest())
	}

	for _, request := range sent {
		asked := server.nextRequest(t)
		if got := server.pendingCount(); got > limit {
			t.Errorf("%d requests are pending, want at most %d", got, limit)
		}
		server.replyTo(asked, &model.ControlledShutdownResponse{})
		receive[*kmsg.ControlledShutdownResponse](client, request)
	}
}

func TestDisconnectDropsOnlyThatClientsRequests(t *testing.T) {
	server := startServer(t)
	leaving := server.connect(t)
	staying := server.connect(t)
	leaving.sendControllerRequest()
	abandoned := server.nextRequest(t)
	sent := staying.sendControllerRequest()
	awaited := server.nextRequest(t)

	leaving.conn.Close()
	waitUntil(t, "only one request is pending", func() bool { return server.pendingCount() == 1 })

	rejection := &model.ControlledShutdownResponse{Error: model.ErrStaleControllerEpoch}
	server.replyTo(abandoned, rejection)
	server.replyTo(awaited, rejection)
	response := receive[*kmsg.ControlledShutdownResponse](staying, sent)
	checkCode(t, "ControlledShutdown", response.ErrorCode, model.ErrStaleControllerEpoch)
}

func TestDisconnectIsReportedToController(t *testing.T) {
	server := startServer(t)
	client := server.connect(t)
	client.send(newCreateTopicsRequest("a"), 3)
	asked := server.nextRequest(t)

	client.conn.Close()

	left := waitFor(t, server.clientsLeft, "ClientLeft")
	checkEqual(t, "ID of the abandoned request", left.ID, asked.ID)
}

func TestReplyOfWrongTypeClosesConnection(t *testing.T) {
	server := startServer(t)
	client := server.connect(t)

	client.sendControllerRequest()
	server.replyToNext(t, &model.ElectLeadersResponse{})

	client.expectClosed()
	checkErrorContains(t, server.nextFailure(t), "ControlledShutdown was answered with a *model.ElectLeadersResponse")
}

func TestIdleTimeoutSparesConnectionWithPendingRequest(t *testing.T) {
	server := startServer(t, func(o *ServerOptions) { o.IdleTimeout = time.Second })
	waiting := server.connect(t)
	sent := waiting.sendControllerRequest()
	asked := server.nextRequest(t)

	idle := server.connect(t)
	idle.expectClosed()
	checkErrorContains(t, server.nextFailure(t), "no requests for 1s")

	// The other client has been silent for even longer, but is still connected.
	server.replyTo(asked, &model.ControlledShutdownResponse{})
	receive[*kmsg.ControlledShutdownResponse](waiting, sent)
}

// Client IDs end up in a terminal, so they are shortened and stripped of unprintable bytes.
func TestClientIDIsSanitized(t *testing.T) {
	server := startServer(t)
	client := server.connect(t)
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID("\x1b[2J\xff" + strings.Repeat("x", 100)))

	client.writeRaw(formatter.AppendRequest(nil, kmsg.NewPtrAllocateProducerIDsRequest(), 1))

	want := "?[2J?" + strings.Repeat("x", 59) + "...@" + client.conn.LocalAddr().String()
	checkEqual(t, "From", server.nextRequest(t).From, want)
}

func TestCloseEndsConnectionsAndListeners(t *testing.T) {
	server := startServer(t)
	client := server.connect(t)
	client.sendControllerRequest()
	server.nextRequest(t)

	server.Close()

	client.expectClosed()
	if _, err := server.Open("127.0.0.1:0", "PLAINTEXT", nil); err == nil {
		t.Error("Open succeeded after Close, want an error")
	}
	if _, err := net.Dial("tcp", server.addr.String()); err == nil {
		t.Error("connecting succeeded after Close, want an error")
	}
	server.Close() // closing twice is harmless
}

func TestCloseDoesNotWaitForStuckHandler(t *testing.T) {
	entered := make(chan struct{})
	release := make(chan struct{})
	server := startServer(t, func(o *ServerOptions) {
		o.CloseTimeout = time.Millisecond
		o.AlterScram = func(string, map[security.Mechanism]string) (model.KafkaError, string) {
			close(entered)
			<-release
			return model.ErrNone, ""
		}
	})
	request := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
	request.Deletions = []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: "ann", Mechanism: scramSHA256Code}}
	server.connect(t).send(request, 0)
	waitFor(t, entered, "a call of AlterScram")

	server.Close() // the test times out if this waits for AlterScram
	close(release)
}
