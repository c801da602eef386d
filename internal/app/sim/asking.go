package sim

import (
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
)

// pendingRequest is a request from a broker or client that is waiting for a controller's response.
type pendingRequest struct {
	id   uint64
	to   *controller
	life int
	from *node // nil: a client
	then func(model.Response)
}

// ask sends a request to the broker's controller, as far as the broker knows it. then
// gets the answer, or nil if there is none. It is not called if the broker's process has
// ended in the meantime.
func (n *node) ask(a model.Request, then func(model.Response)) {
	id := n.replicas.Controller()
	if !n.s.plan.ibp.AtLeast(model.IBP_3_0_IV0) {
		if _, shutdown := a.(*model.ControlledShutdown); shutdown { // old releases look up the controller in ZooKeeper
			id = n.s.registeredController()
		}
	}
	c := n.s.controller(id)
	if c == nil || n.cutFromController[id] {
		n.later(lookupBackoff, func() { then(nil) })
		return
	}
	n.s.ask(c, n, a, then)
}

func (s *Sim) controller(id int32) *controller {
	for _, c := range s.controllers {
		if c.id == id {
			return c
		}
	}
	return nil
}

// cachedControllerID is like registeredController, but does not call the store. It is for code
// that runs while the store holds its lock.
func (s *Sim) cachedControllerID() int32 { return s.monitor.controllerID }

// registeredController returns the id in /controller, or NoLeader if there is none.
func (s *Sim) registeredController() int32 {
	data, _, code := s.store.Get(model.ControllerPath)
	if code != server.OK {
		return model.NoLeader
	}
	id, present, err := model.DecodeController(model.ControllerPath, data)
	if err != nil || !present {
		return model.NoLeader
	}
	return id
}

// ask sends a request to a controller. from is the broker that asks, or nil for a client.
func (s *Sim) ask(c *controller, from *node, a model.Request, then func(model.Response)) {
	s.lastRequestID++
	x := &pendingRequest{id: s.lastRequestID, to: c, life: c.incarnation, from: from, then: then}
	life := 0
	if from != nil {
		life = from.incarnation
		x.then = func(a model.Response) {
			if from.running && from.incarnation == life {
				then(a)
			}
		}
	}
	s.pending = append(s.pending, x)
	s.markActivity()
	s.after(s.latency(), func() {
		if !c.running() || c.incarnation != x.life {
			s.completeRequest(x.id, nil)
			return
		}
		name := "client"
		if from != nil {
			name = "broker"
		}
		c.deliver(func() { c.input(&model.Asked{ID: x.id, From: name, Request: a}) })
	})
	s.after(controllerTimeout, func() { s.completeRequest(x.id, nil) })
}

// completeRequest passes on an answer, unless the request has already been answered or given
// up.
func (s *Sim) completeRequest(id uint64, a model.Response) {
	i := slices.IndexFunc(s.pending, func(x *pendingRequest) bool { return x.id == id })
	if i < 0 {
		return
	}
	x := s.pending[i]
	s.pending = slices.Delete(s.pending, i, i+1)
	x.then(a)
}

// sendReply sends a controller's answer on its way.
func (s *Sim) sendReply(c *controller, r *model.Reply) {
	s.monitor.checkReply(c, r)
	if s.opt.Trace != nil {
		if x, ok := r.Response.(*model.AlterPartitionResponse); ok {
			s.tracef("%s answers #%d: %s %v", c, r.RequestID, x.Error, x.Partitions)
			for _, p := range x.Partitions {
				s.tracef("%s answers #%d: %s: %s", c, r.RequestID, p.TopicPartition, p.Error)
			}
		}
	}
	lost := false
	for _, x := range s.pending {
		if x.id == r.RequestID && x.from != nil {
			lost = x.from.cutFromController[c.id] || x.from.rollReset(s)
		}
	}
	id := r.RequestID
	if lost {
		s.after(s.latency(), func() { s.completeRequest(id, nil) })
		return
	}
	s.after(s.latency(), func() { s.completeRequest(id, r.Response) })
}

// failRequestsTo ends all requests to a controller whose process has ended.
func (s *Sim) failRequestsTo(c *controller) {
	for _, x := range slices.Clone(s.pending) {
		if x.to == c {
			id := x.id
			s.after(s.latency(), func() { s.completeRequest(id, nil) })
		}
	}
}
