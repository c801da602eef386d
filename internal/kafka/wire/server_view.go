package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// A heldReply is a controller reply to a topic change. It is held back until the change is visible
// in the cluster view.
type heldReply struct {
	pending   *pendingRequest
	answer    model.Response
	nextTopic int         // topics before this one were shown already
	stopTimer func() bool // its timer
}

// shown tells whether the view already shows what the client is about to be told: created
// topics and partitions with leaders, deleted topics gone. The client may ask for
// metadata next. from is the first topic to look at, and moves on, so that a long request is
// not searched again from its beginning for each view.
// Kafka: DelayedCreatePartitions, DelayedDeleteTopics.
func shown(q kmsg.Request, a model.Response, v *model.View, from *int) bool {
	led := func(topic string, partitions int32) bool {
		for p := range partitions {
			if v.Leadership(model.TP(topic, p)) == nil {
				return false
			}
		}
		return true
	}
	switch a := a.(type) {
	case *model.CreateTopicsResponse:
		if q.(*kmsg.CreateTopicsRequest).ValidateOnly {
			return true
		}
		for ; *from < len(a.Topics); *from++ {
			if t := &a.Topics[*from]; t.Error == model.ErrNone && !led(t.Topic, t.Partitions) {
				return false
			}
		}
	case *model.CreatePartitionsResponse:
		r := q.(*kmsg.CreatePartitionsRequest)
		if r.ValidateOnly {
			return true
		}
		for ; *from < min(len(a.Topics), len(r.Topics)); *from++ { // both have the same topics
			if t := &r.Topics[*from]; a.Topics[*from].Error == model.ErrNone && !led(t.Topic, t.Count) {
				return false
			}
		}
	case *model.DeleteTopicsResponse:
		for ; *from < len(a.Topics); *from++ {
			if t := &a.Topics[*from]; t.Error == model.ErrNone && v.KnowsTopic(t.Topic) && !v.IsQueued(t.Topic) {
				return false
			}
		}
	}
	return true
}

// sendOrHold sends the reply now, or when the view shows the change.
func (s *Server) sendOrHold(id uint64, q *pendingRequest, a model.Response) {
	h := &heldReply{pending: q, answer: a}
	if v := s.opt.Cluster().View; v == nil || shown(q.call.request, a, v, &h.nextTopic) {
		q.ready <- reply{pending: q, fromController: a} // has room for this one
		return
	}
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	h.stopTimer = s.opt.Clock.AfterFunc(s.opt.Timeout, func() { s.release(id) })
	s.held[id] = h
	s.mu.Unlock()
	s.Viewed() // the view may have changed meanwhile
}

// release sends a held reply, once.
func (s *Server) release(id uint64) {
	s.mu.Lock()
	h := s.held[id]
	delete(s.held, id)
	s.mu.Unlock()
	if h != nil {
		h.stopTimer()
		h.pending.ready <- reply{pending: h.pending, fromController: h.answer}
	}
}

// Viewed sends any delayed replies whose changes are visible in the current cluster view. It must
// be called whenever ServerOptions.Cluster starts returning a new view.
func (s *Server) Viewed() {
	s.mu.Lock()
	if len(s.held) == 0 {
		s.mu.Unlock()
		return
	}
	var ready []uint64
	v := s.opt.Cluster().View
	for id, h := range s.held {
		if v == nil || shown(h.pending.call.request, h.answer, v, &h.nextTopic) {
			ready = append(ready, id)
		}
	}
	s.mu.Unlock()
	for _, id := range ready {
		s.release(id)
	}
}
