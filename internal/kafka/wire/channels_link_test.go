package wire

import (
	"errors"
	"sync/atomic"
	"testing"

	"kstate/model"
)

// These tests check how Link opens and closes a broker's channel. Above all, a closed channel must
// deliver no more responses. They use the rig in fake_broker_test.go.

func TestUnlinkDropsQueuedRequests(t *testing.T) {
	channels, broker := startChannels(t)
	channels.mustLink(broker1)
	channels.mustLink(broker1) // linking twice changes nothing
	for i := range int32(3) {
		channels.mustSend(broker1, numberedRequest(i))
	}
	oldConn := broker.accept()
	inFlight := oldConn.nextRequest()

	// Close the channel before the broker responds.
	channels.mustUnlink(broker1)
	oldConn.respond(inFlight, model.ErrNone)
	checkErrorContains(t, channels.Send(broker1, numberedRequest(7)), "StopReplica to broker 1 was not sent")
	if snapshot := channels.Snapshot(); len(snapshot) != 0 {
		t.Errorf("got channels %+v, want none", snapshot)
	}

	// When the broker returns, it gets only new requests.
	channels.mustLink(broker1)
	channels.mustSend(broker1, numberedRequest(8))
	newConn := broker.accept()
	newConn.respond(newConn.expectRequest(8), model.ErrStaleBrokerEpoch)
	channels.expectResponse(8, model.ErrStaleBrokerEpoch)

	oldConn.expectClosed()
	if len(channels.responses) != 0 {
		t.Errorf("got response %+v from the closed channel, want none", <-channels.responses)
	}
}

func TestUnlinkWaitsForRunningOnInput(t *testing.T) {
	entered := make(chan struct{})
	release := make(chan struct{})
	var completedCalls atomic.Int32
	channels, broker := startChannels(t, func(o *Options) {
		o.OnInput = func(model.Input) {
			entered <- struct{}{}
			<-release
			completedCalls.Add(1)
		}
	})

	// Deliver a response, which blocks in OnInput.
	channels.mustLink(broker1)
	channels.mustSend(broker1, numberedRequest(1))
	conn := broker.accept()
	conn.respond(conn.nextRequest(), model.ErrNone)
	waitFor(t, entered, "a call of OnInput")

	// Closing the channel removes it at once, but must not return yet.
	callsWhenUnlinked := make(chan int32)
	go func() {
		channels.Link(brokerWithID(broker1), false)
		callsWhenUnlinked <- completedCalls.Load()
	}()
	waitUntil(t, "the channel is removed", func() bool { return len(channels.Snapshot()) == 0 })
	select {
	case <-callsWhenUnlinked:
		t.Fatal("Link returned while OnInput was running")
	default:
	}

	close(release)
	checkEqual(t, "completed OnInput calls", waitFor(t, callsWhenUnlinked, "Link to return"), 1)
}

func TestLinkFailsWithoutControllerListener(t *testing.T) {
	channels, _ := startChannels(t, func(o *Options) { o.Listener = "CONTROL" })

	err := channels.Link(brokerWithID(broker1), true)

	checkErrorContains(t, err, "no endpoint for listener CONTROL, only [INTERNAL://b:9092]")
}

func TestLinkFailsAfterClose(t *testing.T) {
	channels, _ := startChannels(t)
	channels.Close()

	if err := channels.Link(brokerWithID(broker1), true); !errors.Is(err, errClosed) {
		t.Errorf("got error %v, want %v", err, errClosed)
	}
}

// A broker restarts over and over while requests are in flight. Each request is numbered with the
// round in which it was sent, and its response must not be delivered in a later round.
func TestBouncingBrokerNeverDeliversStaleResponse(t *testing.T) {
	var currentRound, responses, staleResponses atomic.Int32
	channels, broker := startChannels(t, func(o *Options) {
		o.OnInput = func(input model.Input) {
			responses.Add(1)
			if requestNumber(input.(*model.Responded)) != currentRound.Load() {
				staleResponses.Add(1)
			}
		}
	})
	go respondToEverything(broker)
	t.Cleanup(func() {
		channels.Close()
		close(broker.conns)
	})

	for round := range int32(300) {
		channels.mustLink(broker1)
		for range 5 {
			channels.mustSend(broker1, numberedRequest(round))
		}

		// In every third round, let the responses start before closing the channel.
		if round%3 == 0 {
			before := responses.Load()
			waitUntil(t, "a response is delivered", func() bool {
				return responses.Load() > before || channels.Snapshot()[0].Depth == 0
			})
		}
		channels.mustUnlink(broker1)
		currentRound.Store(round + 1)
	}

	if responses.Load() == 0 {
		t.Error("no response was delivered, so the test proves nothing")
	}
	if stale := staleResponses.Load(); stale != 0 {
		t.Errorf("%d of %d responses were delivered after their channel was closed, want 0", stale, responses.Load())
	}
}

// respondToEverything makes broker accept every request until broker.conns is closed.
func respondToEverything(broker *fakeBroker) {
	for conn := range broker.conns {
		go func() {
			for request := range conn.requests {
				conn.respond(request, model.ErrNone)
			}
		}()
	}
}
