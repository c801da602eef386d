package wire

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// A broker stops handling requests once its controlled shutdown is confirmed, so the response must
// wait for the StopReplica requests that are queued for it. The rig is in fake_broker_test.go.
func TestControlledShutdownResponseWaitsForQueuedRequests(t *testing.T) {
	channels, broker := startChannels(t)
	channels.mustLink(broker1)
	channels.mustSend(broker1, numberedRequest(0))

	// Pretend that the server has received ControlledShutdown from broker 1.
	const requestID = 1
	server := NewServer(ServerOptions{Cluster: goldenCluster, Channels: channels.Channels})
	shutdownResponse := make(chan reply, 1)
	server.pending[requestID] = &pendingRequest{
		call:  &call{request: &kmsg.ControlledShutdownRequest{BrokerID: broker1}},
		ready: shutdownResponse,
	}

	server.Reply(&model.Reply{RequestID: requestID, Response: &model.ControlledShutdownResponse{}})
	if len(shutdownResponse) > 0 {
		t.Fatal("the response overtook the queued StopReplica request")
	}

	// The server waits with AfterDelivery, which ignores requests that are queued later.
	done := make(chan bool, 1)
	channels.AfterDelivery(broker1, time.Hour, func() { done <- true })
	channels.mustSend(broker1, numberedRequest(1)) // never gets a response
	conn := broker.accept()
	conn.respond(conn.expectRequest(0), model.ErrNone)
	waitFor(t, done, "the AfterDelivery callback")
	waitFor(t, shutdownResponse, "the ControlledShutdown response")

	// If the broker doesn't respond, AfterDelivery gives up at its time limit.
	channels.AfterDelivery(broker1, time.Millisecond, func() { done <- true })
	waitFor(t, done, "the AfterDelivery callback at the time limit")
}
