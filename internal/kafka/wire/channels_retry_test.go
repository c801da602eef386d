package wire

import (
	"errors"
	"slices"
	"testing"
	"time"

	"kstate/model"
)

// These tests check that Channels retry a request until the broker responds, and that one broker's
// trouble doesn't affect the others. They use the rig in fake_broker_test.go.

func TestRequestIsRetriedUntilBrokerResponds(t *testing.T) {
	channels, broker := startChannels(t)
	errRefused := errors.New("connection refused")
	broker.dialErrors <- errRefused
	broker.dialErrors <- errRefused
	channels.mustLink(broker1)
	channels.mustSend(broker1, numberedRequest(1))
	channels.mustSend(broker1, numberedRequest(2))

	// The first two attempts can't connect.
	for range 2 {
		err := channels.nextFailure()
		if !errors.Is(err, errRefused) {
			t.Errorf("got failure %v, want %v", err, errRefused)
		}
		checkErrorContains(t, err, "broker 1 at INTERNAL://b:9092")
	}

	// The next attempts each open a connection and send request 1, but the broker misbehaves.
	attempts := []struct {
		misbehave   func(*fakeConn, *receivedRequest)
		wantFailure string
	}{
		{
			misbehave:   func(conn *fakeConn, _ *receivedRequest) { conn.Close() },
			wantFailure: "closed the connection",
		},
		{
			misbehave: func(conn *fakeConn, _ *receivedRequest) {
				conn.respond(&receivedRequest{correlationID: 0x01020304}, model.ErrNone)
			},
			wantFailure: "correlation id",
		},
		{
			misbehave: func(conn *fakeConn, request *receivedRequest) {
				conn.writeFrame([]byte{0, 0, 0, byte(request.correlationID), emptyTags, 1}) // a body of one byte
			},
			wantFailure: "cannot be decoded",
		},
		{
			misbehave: func(conn *fakeConn, _ *receivedRequest) {
				conn.Write([]byte{0xff, 0, 0, 0}) // a negative length
			},
			wantFailure: "frame size",
		},
		{
			misbehave: func(conn *fakeConn, _ *receivedRequest) {
				conn.Write([]byte{0, 0, 0, 9, 0}) // one byte out of nine
				conn.Close()
			},
			wantFailure: "unexpected EOF",
		},
	}
	for _, attempt := range attempts {
		conn := broker.accept()
		attempt.misbehave(conn, conn.expectRequest(1))
		checkErrorContains(t, channels.nextFailure(), attempt.wantFailure)
		conn.expectClosed()
	}

	// A valid response ends the retries, even if it has an error code.
	conn := broker.accept()
	conn.respond(conn.expectRequest(1), model.ErrStaleControllerEpoch)
	channels.expectResponse(1, model.ErrStaleControllerEpoch)
	conn.expectRequest(2)
	checkEqual(t, "duplicate responses", len(channels.responses), 0)
}

func TestRequestIsRetriedAfterTimeout(t *testing.T) {
	channels, broker := startChannels(t, func(o *Options) { o.RequestTimeout = 50 * time.Millisecond })
	channels.mustLink(broker1)
	channels.mustSend(broker1, numberedRequest(1))

	// The broker ignores the first connection, so the controller gives up and closes it.
	ignored := broker.accept()
	checkErrorContains(t, channels.nextFailure(), "no answer within 50ms")
	for request := range ignored.requests {
		if want := mustEncodeBody(t, numberedRequest(1)); !slices.Equal(request.body, want) {
			t.Errorf("got request %x, want %x", request.body, want)
		}
	}

	// Respond to a retry. On a busy machine, that may be too late again.
	for {
		conn := broker.accept()
		request, open := <-conn.requests
		if !open {
			continue
		}
		if delivered := conn.respond(request, model.ErrNone); delivered {
			break
		}
	}
	channels.nextResponse()
}

// It isn't a failure when a broker closes an idle connection, so there is no pause before the next
// request.
func TestIdleConnectionIsReopenedWithoutPause(t *testing.T) {
	channels, broker := startChannels(t, func(o *Options) { o.RetryPause = time.Hour })
	channels.mustLink(broker1)
	channels.mustSend(broker1, numberedRequest(1))
	first := broker.accept()
	first.respond(first.nextRequest(), model.ErrNone)
	channels.nextResponse()

	first.Close()
	waitUntil(t, "the channel is disconnected", func() bool { return !channels.Snapshot()[0].Connected })

	channels.mustSend(broker1, numberedRequest(2))
	second := broker.accept()
	second.respond(second.nextRequest(), model.ErrNone)
	channels.nextResponse()
	if len(channels.failures) != 0 {
		t.Errorf("got failure %v, want none", <-channels.failures)
	}
}

func TestUnresponsiveBrokerBlocksOnlyItsOwnChannel(t *testing.T) {
	channels, broker := startChannels(t)
	channels.mustLink(broker1)
	channels.mustSend(broker1, numberedRequest(1))
	stuck := broker.accept()
	stuck.nextRequest() // never gets a response

	// Broker 2 is served in the meantime.
	channels.mustLink(broker2)
	channels.mustSend(broker2, numberedRequest(2))
	healthy := broker.accept()
	healthy.respond(healthy.nextRequest(), model.ErrNone)
	checkEqual(t, "responding broker", channels.nextResponse().Broker, broker2)

	snapshot := channels.Snapshot()
	if len(snapshot) != 2 || snapshot[0].Broker != broker1 {
		t.Fatalf("got channels %+v, want those of brokers 1 and 2", snapshot)
	}
	checkEqual(t, "Depth of broker 1", snapshot[0].Depth, 1)
	checkEqual(t, "Depth of broker 2", snapshot[1].Depth, 0)

	// The stuck channel can still be closed.
	channels.mustUnlink(broker1)
	stuck.expectClosed()
}

func TestUnencodableRequestStaysQueued(t *testing.T) {
	channels, _ := startChannels(t)
	channels.mustLink(broker1)

	// The request has a listener named CLIENT, but version 2 has no listener names.
	request := updateMetadataRequest(3)
	request.Version = 2
	channels.mustSend(broker1, request)

	checkErrorContains(t, channels.nextFailure(), "CLIENT")
	checkEqual(t, "Depth", channels.Snapshot()[0].Depth, 1)
}
