package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// A heldReply is a controller reply to a topic change. It is held back until the cluster view shows
// the change, or until ServerOptions.ViewTimeout elapses. Otherwise a client that asks for metadata
// right after the response might not see its own change.
type heldReply struct {
	pending   *pendingRequest
	response  model.Response
	stopTimer func() bool

	// nextTopic is the index of the first topic in response whose change hasn't been seen yet. It
	// saves checking a long request from the beginning for each new view.
	nextTopic int
}

// sendOrHold sends the controller's reply to request id, either now or when the view shows the
// change.
func (s *Server) sendOrHold(id uint64, p *pendingRequest, response model.Response) {
	h := &heldReply{pending: p, response: response}
	view := s.opt.Cluster().View
	if view == nil || h.skipVisibleChanges(view) {
		h.send()
		return
	}

	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	h.stopTimer = s.opt.Clock.AfterFunc(s.opt.ViewTimeout, func() { s.release(id) })
	s.held[id] = h
	s.mu.Unlock()

	// The view may have changed between the check above and the update of s.held.
	s.ViewChanged()
}

// ViewChanged sends any delayed replies whose changes are visible in the current cluster view. It must
// be called whenever ServerOptions.Cluster starts returning a new view.
func (s *Server) ViewChanged() {
	s.mu.Lock()
	if len(s.held) == 0 {
		s.mu.Unlock()
		return
	}
	var ready []uint64
	view := s.opt.Cluster().View
	for id, h := range s.held {
		if view == nil || h.skipVisibleChanges(view) {
			ready = append(ready, id)
		}
	}
	s.mu.Unlock()

	for _, id := range ready {
		s.release(id)
	}
}

// release sends the held reply to request id, if it is still held.
func (s *Server) release(id uint64) {
	s.mu.Lock()
	h := s.held[id]
	delete(s.held, id)
	s.mu.Unlock()

	if h != nil {
		h.stopTimer()
		h.send()
	}
}

// send passes the reply to the connection. It doesn't block, because the channel has room for it.
func (h *heldReply) send() {
	h.pending.ready <- controllerReply{pending: h.pending, fromController: h.response}
}

// skipVisibleChanges moves h.nextTopic past the topics whose changes v shows, and reports whether
// none remain. New partitions must have a leader, and deleted topics must be gone or queued for
// deletion. Failed topics and other kinds of replies have nothing to wait for.
// Kafka: DelayedCreatePartitions, DelayedDeleteTopics.
func (h *heldReply) skipVisibleChanges(v *model.View) (allVisible bool) {
	switch response := h.response.(type) {
	case *model.CreateTopicsResponse:
		request := h.pending.call.request.(*kmsg.CreateTopicsRequest)
		if request.ValidateOnly {
			return true
		}
		for ; h.nextTopic < len(response.Topics); h.nextTopic++ {
			t := &response.Topics[h.nextTopic]
			if t.Error == model.ErrNone && !hasLeaderships(v, t.Topic, t.Partitions) {
				return false
			}
		}

	case *model.CreatePartitionsResponse:
		request := h.pending.call.request.(*kmsg.CreatePartitionsRequest)
		if request.ValidateOnly {
			return true
		}
		// Only the request has the partition counts. It lists the same topics as the response.
		for ; h.nextTopic < min(len(response.Topics), len(request.Topics)); h.nextTopic++ {
			t := &request.Topics[h.nextTopic]
			succeeded := response.Topics[h.nextTopic].Error == model.ErrNone
			if succeeded && !hasLeaderships(v, t.Topic, t.Count) {
				return false
			}
		}

	case *model.DeleteTopicsResponse:
		for ; h.nextTopic < len(response.Topics); h.nextTopic++ {
			t := &response.Topics[h.nextTopic]
			if t.Error == model.ErrNone && v.KnowsTopic(t.Topic) && !v.IsQueued(t.Topic) {
				return false
			}
		}
	}
	return true
}

// hasLeaderships reports whether v has a leader and ISR for each of a topic's first count partitions.
func hasLeaderships(v *model.View, topic string, count int32) bool {
	for p := range count {
		if v.Leadership(model.TP(topic, p)) == nil {
			return false
		}
	}
	return true
}
