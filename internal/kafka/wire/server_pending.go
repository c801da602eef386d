package wire

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// This file passes clients' requests to the controller, and matches the controller's replies to them.

// stopReplicaTimeout is the longest that Reply delays the response to a controlled shutdown. It is
// far below the 30 s that the broker waits for that response.
const stopReplicaTimeout = 3 * time.Second

// A pendingRequest is a client request that is waiting for the controller's reply.
type pendingRequest struct {
	call  *call
	api   api
	ready chan<- reply // the request's slot in its connection
}

// askController passes a request to the controller. Reply later sends the result to ready.
func (s *Server) askController(c *call, a api, request model.Request, ready chan<- reply) {
	s.mu.Lock()
	var id uint64
	if s.opt.NextID != nil {
		id = s.opt.NextID()
	} else {
		s.lastID++
		id = s.lastID
	}
	s.pending[id] = &pendingRequest{call: c, api: a, ready: ready}
	s.mu.Unlock()

	if m := mutationOf(request); m != nil && s.opt.Quota != nil {
		m.From, m.Rate = s.opt.Quota(c.conn.auth.user, c.clientID)
	}
	s.opt.OnInput(&model.Asked{ID: id, From: c.describeClient(), Request: request})
}

// mutationOf returns the quota fields of a request that counts toward the mutation quota, or nil.
func mutationOf(request model.Request) *model.Mutation {
	switch r := request.(type) {
	case *model.CreateTopics:
		return &r.Mutation
	case *model.DeleteTopics:
		return &r.Mutation
	case *model.CreatePartitions:
		return &r.Mutation
	}
	return nil
}

// Reply sends the controller's reply to a pending request without blocking on the network. It does
// nothing if the client has disconnected or the request already has a reply. If the request changed
// topics, the response is delayed until the cluster view shows the change or ServerOptions.ViewTimeout
// elapses.
func (s *Server) Reply(r *model.Reply) {
	s.mu.Lock()
	p := s.pending[r.RequestID]
	delete(s.pending, r.RequestID)
	s.mu.Unlock()
	if p == nil {
		return
	}

	respond := func() { s.sendOrHold(r.RequestID, p, r.Response) }
	shutdown, isShutdown := p.call.request.(*kmsg.ControlledShutdownRequest)
	if !isShutdown || s.opt.Channels == nil {
		respond()
		return
	}

	// A broker stops handling requests once its controlled shutdown is confirmed. If it missed its
	// StopReplica request, it would keep fetching, and its leaders would add it back to the ISR.
	s.opt.Channels.AfterDelivery(shutdown.BrokerID, stopReplicaTimeout, respond)
}
