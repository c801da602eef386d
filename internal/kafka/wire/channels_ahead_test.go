package wire

import (
	"errors"
	"testing"

	"kstate/model"
)

// SendAhead sends a request to a broker that the controller may not have linked yet. These tests
// play both the controller and the broker, with the rig in fake_broker_test.go.

func (c *testChannels) mustSendAhead(broker model.Broker, request model.ControlRequest) {
	c.t.Helper()
	if err := c.SendAhead(broker, request); err != nil {
		c.t.Fatal(err)
	}
}

func TestSendAheadSharesControllerQueue(t *testing.T) {
	channels, broker := startChannels(t)
	registration := brokerWithID(broker1)
	channels.mustSendAhead(registration, numberedRequest(0))
	conn := broker.accept()

	// Link takes over the channel, so DropAhead must leave it open.
	channels.mustLink(broker1)
	channels.mustSendAhead(registration, numberedRequest(1))
	channels.DropAhead(registration)
	controllerRequest := numberedRequest(2)
	channels.mustSend(broker1, controllerRequest)

	// The broker gets all three requests in order, but the controller gets only its own response.
	for i := range int32(3) {
		conn.respond(conn.expectRequest(i), model.ErrNone)
	}
	if got := channels.nextResponse().Request; got != controllerRequest {
		t.Errorf("got a response to %v, want one to %v", got, controllerRequest)
	}
}

func TestSendAheadOpensNewChannelToRestartedBroker(t *testing.T) {
	// The controller's channel is stuck on the broker's previous session.
	channels, broker := startChannels(t)
	channels.mustLink(broker1)
	channels.mustSend(broker1, numberedRequest(0))
	broker.accept().nextRequest()
	restarted := brokerWithID(broker1)
	restarted.Epoch++

	// The new session gets its own channel, which DropAhead closes.
	channels.mustSendAhead(restarted, numberedRequest(1))
	conn := broker.accept()
	conn.expectRequest(1)
	channels.DropAhead(restarted)
	conn.expectClosed()

	// Close closes such a channel too, and prevents new ones.
	channels.mustSendAhead(restarted, numberedRequest(1))
	conn = broker.accept()
	conn.expectRequest(1)
	channels.Close()
	conn.expectClosed()
	if err := channels.SendAhead(restarted, numberedRequest(2)); !errors.Is(err, errClosed) {
		t.Errorf("SendAhead after Close: got error %v, want %v", err, errClosed)
	}
}
