package wire

import (
	"errors"
	"testing"

	"kstate/model"
)

func sendAhead(t *testing.T, c *Channels, b model.Broker, r model.ControlRequest) {
	t.Helper()
	if err := c.SendAhead(b, r); err != nil {
		t.Fatal(err)
	}
}

func TestRequestsSentAheadShareTheControllersQueue(t *testing.T) {
	b := newFakeBroker(t)
	c, inputs, _ := channels(t, b, nil)
	sendAhead(t, c, brokerWith(1), numbered(0))
	conn := take(t, b.conns, "connection")
	linkUp(t, c, 1)
	sendAhead(t, c, brokerWith(1), numbered(1))
	c.DropAhead(brokerWith(1))
	own := numbered(2)
	send(t, c, 1, own)
	for want := range int32(3) {
		f := conn.frame()
		if got := f.number(t); got != want {
			t.Fatalf("request %d came in place of %d", got, want)
		}
		conn.answer(f, model.ErrNone)
	}
	if in := take(t, inputs, "answer"); in.Request != own {
		t.Errorf("the controller got the answer to %v", in.Request)
	}
}

func TestARestartedBrokerGetsItsOwnChannelAhead(t *testing.T) {
	b := newFakeBroker(t)
	c, _, _ := channels(t, b, nil)
	linkUp(t, c, 1)
	send(t, c, 1, numbered(0))
	take(t, b.conns, "connection").frame() // is never answered

	restarted := brokerWith(1)
	restarted.Epoch++
	for _, end := range []func(){func() { c.DropAhead(restarted) }, c.Close} {
		sendAhead(t, c, restarted, numbered(1))
		conn := take(t, b.conns, "connection")
		if got := conn.frame().number(t); got != 1 {
			t.Errorf("request %d came", got)
		}
		end()
		conn.ended()
	}
	if err := c.SendAhead(restarted, numbered(2)); !errors.Is(err, errClosed) {
		t.Errorf("after Close: %v", err)
	}
}
