package wire

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

func TestAControlledShutdownIsAnsweredAfterItsStopReplica(t *testing.T) {
	b := newFakeBroker(t)
	links, _, _ := channels(t, b, nil)
	linkUp(t, links, 1)
	send(t, links, 1, numbered(0))
	s := NewServer(ServerOptions{Cluster: goldenCluster, Channels: links})
	ready := make(chan reply, 1)
	s.pending[1] = &pendingRequest{call: &call{request: &kmsg.ControlledShutdownRequest{BrokerID: 1}}, ready: ready}
	s.Reply(&model.Reply{RequestID: 1, Response: &model.ControlledShutdownResponse{}})
	if len(ready) > 0 {
		t.Fatal("the answer has overtaken the request")
	}
	delivered := make(chan bool, 1)
	links.AfterDelivery(1, time.Hour, func() { delivered <- true })
	send(t, links, 1, numbered(1)) // never answered
	conn := take(t, b.conns, "connection")
	conn.answer(conn.frame(), model.ErrNone)
	take(t, delivered, "delivery")
	take(t, ready, "answer")

	links.AfterDelivery(1, time.Millisecond, func() { delivered <- true })
	take(t, delivered, "end of the wait for a silent broker")
}
