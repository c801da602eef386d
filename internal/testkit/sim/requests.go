package sim

import (
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file carries requests from brokers and clients to a controller, and the responses back. A
// request ends at most once: with the controller's response, or with a nil response if the
// connection breaks or the request times out.

const (
	controllerBackoff = 100 * time.Millisecond // between two attempts to reach the controller
	controllerTimeout = 30 * time.Second       // how long to wait for the controller's response
)

// fromClient takes the place of the sending broker in a client's request.
var fromClient *node

// A pendingRequest is a request that is waiting for a controller's response.
type pendingRequest struct {
	id         uint64
	to         *controller
	from       *node // or fromClient
	onResponse func(model.Response)
}

// askController sends a request to the controller that the broker knows of. onResponse is not
// called if the broker's process has ended in the meantime.
func (n *node) askController(request model.Request, onResponse func(model.Response)) {
	id := n.replicas.Controller()
	_, isShutdown := request.(*model.ControlledShutdown)
	if isShutdown && !n.s.plan.ibp.AtLeast(model.IBP_3_0_IV0) {
		id = n.s.registeredController() // old releases look up the controller in ZooKeeper
	}

	c := n.s.controller(id)
	if c == nil || n.cutFromController[id] {
		n.afterIfAlive(controllerBackoff, func() { onResponse(nil) })
		return
	}

	incarnation := n.incarnation
	n.s.sendRequest(c, n, request, func(response model.Response) {
		if n.running() && n.incarnation == incarnation {
			onResponse(response)
		}
	})
}

// sendRequest sends a request to a controller. from is the sending broker, or fromClient.
func (s *Sim) sendRequest(to *controller, from *node, request model.Request, onResponse func(model.Response)) {
	s.lastRequestID++
	id := s.lastRequestID
	s.pendingRequests = append(s.pendingRequests, &pendingRequest{id: id, to: to, from: from, onResponse: onResponse})
	s.markActivity()

	sender := "client"
	if from != fromClient {
		sender = "broker"
	}
	incarnation := to.incarnation
	s.after(s.latency(), func() {
		if !to.stillRuns(incarnation) {
			s.completeRequest(id, nil)
			return
		}
		to.deliver(func() { to.input(&model.Asked{ID: id, From: sender, Request: request}) })
	})
	s.after(controllerTimeout, func() { s.completeRequest(id, nil) })
}

// sendReply sends a controller's response. A response to a broker may get lost.
func (s *Sim) sendReply(c *controller, reply *model.Reply) {
	s.monitor.checkReply(c, reply)
	s.traceReply(c, reply)

	response := reply.Response
	for _, request := range s.pendingRequests {
		if request.id != reply.RequestID || request.from == fromClient {
			continue
		}
		if request.from.cutFromController[c.id] || request.from.rollReset() {
			response = nil
		}
	}
	s.after(s.latency(), func() { s.completeRequest(reply.RequestID, response) })
}

// failRequestsTo ends all requests to a controller whose process has died.
func (s *Sim) failRequestsTo(c *controller) {
	for _, request := range s.pendingRequests {
		if request.to == c {
			s.after(s.latency(), func() { s.completeRequest(request.id, nil) })
		}
	}
}

// completeRequest passes a response to the sender, unless the request has already ended.
func (s *Sim) completeRequest(id uint64, response model.Response) {
	i := slices.IndexFunc(s.pendingRequests, func(request *pendingRequest) bool { return request.id == id })
	if i < 0 {
		return
	}
	request := s.pendingRequests[i]
	s.pendingRequests = slices.Delete(s.pendingRequests, i, i+1)
	request.onResponse(response)
}

// traceReply writes the details of an AlterPartition response to the trace.
func (s *Sim) traceReply(c *controller, reply *model.Reply) {
	response, ok := reply.Response.(*model.AlterPartitionResponse)
	if !ok || s.opt.Trace == nil {
		return
	}
	s.tracef("%s answers #%d: %s %v", c, reply.RequestID, response.Error, response.Partitions)
	for _, p := range response.Partitions {
		s.tracef("%s answers #%d: %s: %s", c, reply.RequestID, p.TopicPartition, p.Error)
	}
}

// controller returns the controller with the given id, or nil.
func (s *Sim) controller(id int32) *controller {
	for _, c := range s.controllers {
		if c.id == id {
			return c
		}
	}
	return nil
}

// registeredController returns the id in /controller, or engine.NoController if there is none.
func (s *Sim) registeredController() int32 {
	data, _, code := s.store.Get(znode.ControllerPath)
	if code != server.OK {
		return engine.NoController
	}
	id, present, err := znode.DecodeController(znode.ControllerPath, data)
	if err != nil || !present {
		return engine.NoController
	}
	return id
}

// cachedControllerID is like registeredController, but does not call the store. It is for code
// that runs while the store holds its lock.
func (s *Sim) cachedControllerID() int32 { return s.monitor.zk.controllerID }
