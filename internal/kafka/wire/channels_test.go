package wire

import (
	"net"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These tests check how Channels deliver the controller's requests when nothing goes wrong. Each
// test plays both the controller and the broker, with the rig in fake_broker_test.go.

func TestRequestsAreSentOneAtATimeInOrder(t *testing.T) {
	const count = 20
	channels, broker := startChannels(t)
	channels.mustLink(broker1)
	for i := range int32(count) {
		channels.mustSend(broker1, numberedRequest(i))
	}

	conn := broker.accept()
	for i := range int32(count) {
		request := conn.expectRequest(i)
		checkEqual(t, "API key", kmsg.Key(request.key), kmsg.StopReplica)
		checkEqual(t, "version", request.version, 3)
		checkEqual(t, "correlation ID", request.correlationID, i+1)
		if len(conn.requests) > 0 {
			t.Fatalf("another request was sent before the response to request %d", i)
		}
		checkEqual(t, "channel", mustBeSingle(t, channels.Snapshot()), model.Channel{
			Broker:    broker1,
			Connected: true,
			Depth:     int(count - i),
			Head:      numberedRequest(i).String(),
			HeadSince: frozenTime,
			Sent:      count,
		})

		code := model.KafkaError(i) // makes each response different
		conn.respond(request, code)
		response := channels.expectResponse(i, code)
		checkEqual(t, "responding broker", response.Broker, broker1)
	}

	drained := channels.Snapshot()[0]
	checkEqual(t, "final Depth", drained.Depth, 0)
	checkEqual(t, "final Head", drained.Head, "")
	checkEqual(t, "further connections", len(broker.conns), 0)
}

// Waited corresponds to Kafka's queue time: how long the request in flight was queued before the
// previous one got its response.
func TestSnapshotReportsQueueTime(t *testing.T) {
	var now atomic.Int64
	channels, broker := startChannels(t, func(o *Options) { o.Now = now.Load })
	channels.mustLink(broker1)

	idle := channels.Snapshot()[0]
	checkEqual(t, "initial Depth", idle.Depth, 0)
	checkEqual(t, "initial Waited", idle.Waited, 0)

	requests := []struct {
		queuedAt, respondedAt     int64
		wantHeadSince, wantWaited int64
	}{
		{queuedAt: 1000, respondedAt: 2000, wantHeadSince: 1000, wantWaited: 0},
		{queuedAt: 1200, respondedAt: 2500, wantHeadSince: 2000, wantWaited: 800},
		{queuedAt: 1700, respondedAt: 3000, wantHeadSince: 2500, wantWaited: 800},
	}
	for i, tt := range requests {
		now.Store(tt.queuedAt)
		channels.mustSend(broker1, numberedRequest(int32(i)))
	}

	conn := broker.accept()
	for i, tt := range requests {
		now.Store(tt.respondedAt)
		request := conn.nextRequest()

		busy := channels.Snapshot()[0]
		checkEqual(t, "Depth", busy.Depth, len(requests)-i)
		checkEqual(t, "HeadSince", busy.HeadSince, tt.wantHeadSince)
		checkEqual(t, "Waited", busy.Waited, tt.wantWaited)

		conn.respond(request, model.ErrNone)
		channels.nextResponse()
	}

	drained := channels.Snapshot()[0]
	checkEqual(t, "final Depth", drained.Depth, 0)
	checkEqual(t, "final Waited", drained.Waited, 0)
}

// This test uses the default dialer and a real socket, with a request that takes many writes.
func TestChannelOverTCP(t *testing.T) {
	listener, endpoint := listenOnLoopback(t)
	channels, _ := startChannels(t, func(o *Options) { o.Dialer = nil })
	if err := channels.Link(model.Broker{ID: broker1, Endpoints: []model.Endpoint{endpoint}}, true); err != nil {
		t.Fatal(err)
	}
	leaderAndIsr := newLargeLeaderAndIsr(20_000)
	updateMetadata := updateMetadataRequest(8)
	channels.mustSend(broker1, leaderAndIsr)
	channels.mustSend(broker1, updateMetadata)

	socket, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Close()
	conn := newFakeConn(t, socket)

	// The large request arrives first, and succeeds.
	request := conn.nextRequest()
	checkEqual(t, "first API key", kmsg.Key(request.key), kmsg.LeaderAndISR)
	checkEqual(t, "first version", request.version, 7)
	if want := mustEncodeBody(t, leaderAndIsr); !slices.Equal(request.body, want) {
		t.Errorf("LeaderAndIsr arrived changed: got %d bytes, want %d", len(request.body), len(want))
	}
	conn.writeFrame(responseFrame(1, model.ErrNone, emptyCompactArray))
	response := channels.nextResponse()
	if response.Request != leaderAndIsr {
		t.Errorf("got a response to %v, want one to LeaderAndIsr", response.Request)
	}
	checkEqual(t, "first response", response.Response.Error, model.ErrNone)

	// The small one follows, and is rejected.
	request = conn.nextRequest()
	checkEqual(t, "second API key", kmsg.Key(request.key), kmsg.UpdateMetadata)
	checkEqual(t, "second body", request.body, mustEncodeBody(t, updateMetadata))
	conn.writeFrame(responseFrame(2, model.ErrStaleControllerEpoch))
	checkEqual(t, "second response", channels.nextResponse().Response.Error, model.ErrStaleControllerEpoch)
}

func TestDialPlainRejectsSecureEndpoint(t *testing.T) {
	_, endpoint := listenOnLoopback(t)
	endpoint.Protocol = "SASL_SSL"

	_, err := DialPlain(t.Context(), endpoint)

	checkErrorContains(t, err, "SASL_SSL")
}

// listenOnLoopback returns a TCP listener on a free port, and a broker endpoint for it.
func listenOnLoopback(t *testing.T) (net.Listener, model.Endpoint) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener, plaintextEndpoint("INTERNAL", listener.Addr())
}
