package sim

import (
	"fmt"
	"slices"

	"kstate/internal/kafka/wire"
	"kstate/model"
)

const (
	retryPause     = 100_000     // µs after a failed attempt
	requestTimeout = 30 * second // for an answer
)

// A channel sends a controller's requests to one broker, in order and one at a time. It retries
// each request until the broker responds or the channel is dropped.
//
// Kafka: RequestSendThread.
type channel struct {
	c           *controller
	broker      int32
	closed      bool
	busy        bool
	queue       []model.ControlRequest
	correlation int32
	stopped     map[model.TopicPartition]bool // the last request for it was to stop, not to delete
}

func (ch *channel) enqueue(r model.ControlRequest) {
	ch.c.s.monitor.onRequestQueued(ch, r)
	ch.queue = append(ch.queue, r)
	ch.next()
}

// drop closes the channel and discards the requests in its queue.
func (ch *channel) drop() {
	ch.closed = true
	for _, r := range ch.queue {
		ch.c.s.monitor.recordMissedDeletions(ch.c.s.node(ch.broker), r)
	}
}

func (ch *channel) next() {
	if !ch.busy && !ch.closed && len(ch.queue) > 0 {
		ch.busy = true
		ch.correlation++
		ch.try()
	}
}

// try sends the oldest request, for the first time or again.
func (ch *channel) try() {
	if ch.closed {
		return
	}
	ch.c.s.after(ch.c.s.latency(), ch.arrive)
}

// again retries after a pause. If the process is stopped by then, it retries once the
// process continues.
func (ch *channel) again(d int64) {
	ch.c.s.after(d, func() { ch.c.deliver(ch.try) })
}

// arrive delivers the request to the broker.
func (ch *channel) arrive() {
	s := ch.c.s
	n := s.node(ch.broker)
	switch {
	case ch.closed:
		return
	case n == nil || !n.up || n.cutFromController[ch.c.id]:
		ch.again(retryPause)
		return
	case n.rollReset():
		ch.again(retryPause)
		return
	}
	life := n.incarnation
	s.after(n.handlingTime(), func() {
		if n.incarnation != life || !n.up {
			ch.again(retryPause)
			return
		}
		ch.handled(n)
	})
}

// handled has the broker carry out the request, and sends back the answer.
func (ch *channel) handled(n *node) {
	s := ch.c.s
	req := ch.queue[0]
	frame, err := wire.EncodeRequest(req, ch.correlation)
	if err != nil {
		s.fail("%s: %s: %v", ch.c, req, err)
		return
	}
	var answer model.ControlResponse
	out, err := n.replicas.HandleFrame(s.clock(), model.IBP_3_9_IV0, frame)
	if err == nil {
		answer, err = wire.DecodeResponse(req, ch.correlation, out[4:])
	}
	if err != nil {
		s.fail("broker %d takes %s of %s: %v", n.id, req, ch.c, err)
		return
	}
	if s.opt.Trace != nil {
		s.tracef("broker %d takes %s of %s: %s", n.id, describeRequest(req), ch.c, describeAnswer(answer))
	}
	s.monitor.onRequestHandled(ch, n, req, &answer)
	s.markActivity()
	switch {
	case n.silentUntil > s.now:
		s.stats.Unanswered++
		ch.again(requestTimeout)
		return
	case n.rollReset(), n.cutFromController[ch.c.id]:
		s.stats.Resent++
		ch.again(retryPause)
		return
	}
	s.after(s.latency(), func() {
		ch.c.deliver(func() {
			if ch.closed {
				return
			}
			ch.c.input(&model.Responded{Broker: ch.broker, Request: req, Response: answer})
			ch.queue = slices.Delete(ch.queue, 0, 1)
			ch.busy = false
			ch.next()
		})
	})
}

func describeRequest(r model.ControlRequest) string {
	switch r := r.(type) {
	case *model.LeaderAndIsrRequest:
		return fmt.Sprintf("%s (epoch %d, broker epoch %d) %v", r.Kind(), r.ControllerEpoch, r.BrokerEpoch, r.Entries)
	case *model.UpdateMetadataRequest:
		return fmt.Sprintf("%s (epoch %d, broker epoch %d) %v of %d brokers", r.Kind(), r.ControllerEpoch, r.BrokerEpoch, r.Entries, len(r.LiveBrokers))
	case *model.StopReplicaRequest:
		return fmt.Sprintf("%s (epoch %d, broker epoch %d) %v", r.Kind(), r.ControllerEpoch, r.BrokerEpoch, r.Entries)
	}
	return r.String()
}

func describeAnswer(a model.ControlResponse) string {
	text := a.Error.String()
	for _, p := range a.Partitions {
		if p.Error != model.ErrNone {
			text += fmt.Sprintf(" %s: %s", p.TopicPartition, p.Error)
		}
	}
	return text
}
