package sim

import (
	"fmt"
	"slices"
	"time"

	"kstate/internal/kafka/wire"
	"kstate/model"
)

const (
	retryBackoff   = 100 * time.Millisecond // after a failed attempt
	requestTimeout = 30 * time.Second       // how long a controller waits for a broker's response

	sizePrefixLen = 4 // the bytes at the start of a frame that hold its size
)

// A channel sends a controller's requests to one broker, in order and one at a time. It retries
// each request until the broker responds or the channel is dropped.
//
// An attempt passes through transmit, arriveAtBroker, handleAtBroker and receiveResponse, with a
// delay between each two. A fault on the way leads to retryAfter.
//
// Kafka: RequestSendThread.
type channel struct {
	c      *controller
	broker int32
	closed bool

	queue         []model.ControlRequest // the first request is in flight
	correlationID int32                  // of the request in flight

	// stopped has the partitions whose latest StopReplica request did not ask for deletion. Only
	// the monitor uses it.
	stopped map[model.TopicPartition]bool
}

func (ch *channel) enqueue(request model.ControlRequest) {
	ch.c.s.monitor.onRequestQueued(ch, request)
	ch.queue = append(ch.queue, request)
	if len(ch.queue) == 1 {
		ch.startRequest()
	}
}

// drop closes the channel. The requests in its queue are given up.
func (ch *channel) drop() {
	s := ch.c.s
	ch.closed = true
	for _, request := range ch.queue {
		s.monitor.recordMissedDeletions(s.node(ch.broker), request)
	}
}

// startRequest makes the first attempt to send the oldest request.
func (ch *channel) startRequest() {
	ch.correlationID++
	ch.transmit()
}

func (ch *channel) transmit() {
	if !ch.closed {
		ch.c.s.after(ch.c.s.latency(), ch.arriveAtBroker)
	}
}

// retryAfter makes another attempt after a delay, or once the controller resumes if it is paused.
func (ch *channel) retryAfter(delay time.Duration) {
	ch.c.s.after(delay, func() { ch.c.deliver(ch.transmit) })
}

func (ch *channel) arriveAtBroker() {
	if ch.closed {
		return
	}
	s := ch.c.s
	n := s.node(ch.broker)
	reachable := n != nil && n.serving() && !n.cutFromController[ch.c.id]
	if !reachable || n.rollReset() {
		ch.retryAfter(retryBackoff)
		return
	}

	incarnation := n.incarnation
	s.after(n.handlingTime(), func() {
		if n.incarnation != incarnation || !n.serving() {
			ch.retryAfter(retryBackoff)
			return
		}
		ch.handleAtBroker(n)
	})
}

// handleAtBroker has the broker execute the request, and sends back the response. Both pass through
// the real wire encoding.
func (ch *channel) handleAtBroker(n *node) {
	s := ch.c.s
	request := ch.queue[0]
	buffers, err := new(wire.Encoder).Encode(request, ch.correlationID)
	if err != nil {
		s.fail("%s: %s: %v", ch.c, request, err)
		return
	}

	var response model.ControlResponse
	responseFrame, err := n.replicas.HandleFrame(s.clock(), model.IBP_3_9_IV0, slices.Concat(buffers...))
	if err == nil {
		response, err = wire.DecodeResponse(request, ch.correlationID, responseFrame[sizePrefixLen:])
	}
	if err != nil {
		s.fail("broker %d takes %s of %s: %v", n.id, request, ch.c, err)
		return
	}

	if s.opt.Trace != nil {
		s.tracef("broker %d takes %s of %s: %s", n.id, describeRequest(request), ch.c, describeResponse(response))
	}
	s.monitor.onRequestHandled(n, request, &response)
	s.markActivity()

	switch {
	case n.silentUntil > s.now:
		s.stats.Unanswered++
		ch.retryAfter(requestTimeout)
	case n.rollReset() || n.cutFromController[ch.c.id]:
		s.stats.Resent++
		ch.retryAfter(retryBackoff)
	default:
		s.after(s.latency(), func() {
			ch.c.deliver(func() { ch.receiveResponse(response) })
		})
	}
}

// receiveResponse gives the response to the engine and starts the next request.
func (ch *channel) receiveResponse(response model.ControlResponse) {
	if ch.closed {
		return
	}
	ch.c.input(&model.Responded{Broker: ch.broker, Request: ch.queue[0], Response: response})
	ch.queue = slices.Delete(ch.queue, 0, 1)
	if len(ch.queue) > 0 {
		ch.startRequest()
	}
}

func describeRequest(r model.ControlRequest) string {
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		return fmt.Sprintf("%s (epoch %d, broker epoch %d) %v", r.Kind(), r.ControllerEpoch, r.BrokerEpoch, r.Entries)
	case *model.UpdateMetadataRequest:
		return fmt.Sprintf("%s (epoch %d, broker epoch %d) %v of %d brokers",
			r.Kind(), r.ControllerEpoch, r.BrokerEpoch, r.Entries, len(r.LiveBrokers))
	case *model.StopReplicaRequest:
		return fmt.Sprintf("%s (epoch %d, broker epoch %d) %v", r.Kind(), r.ControllerEpoch, r.BrokerEpoch, r.Entries)
	}
	return r.String()
}

func describeResponse(response model.ControlResponse) string {
	text := response.Error.String()
	for _, p := range response.Partitions {
		if p.Error != model.ErrNone {
			text += fmt.Sprintf(" %s: %s", p.TopicPartition, p.Error)
		}
	}
	return text
}
