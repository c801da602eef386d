package whatif

import (
	"fmt"
	"slices"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file drives a Copy's controller. A step of the controller is a single action, such as a
// ZooKeeper call or a request to a broker. Clients give it work by writing a znode (applyOp) or by
// sending it a request (sendRequest).

// runController steps the controller until it is idle or resigns after a failed takeover.
// Continuing after such a failure would loop forever, because every broker would fail in the same way.
//
// If the controller would never become idle, runController records that and returns. The simulation
// can go on, because such a controller still handles other events between those of its loop.
func (c *Copy) runController() {
	if !c.keepsRequests {
		c.engine.OmitMetadataRequests()
	}

	var limit runLimit
	c.neverIdle = false
	for !c.neverIdle {
		step, result := c.world.TakeStep(c.engine)
		c.stepCounter.Add(1)
		stepsTaken.Add(1)
		if step == nil {
			return
		}

		c.recordStep(step, &result)
		if isResignation(step) && c.engine.TakeoverError() != nil {
			return
		}
		c.neverIdle = limit.isExceeded(step, c.world.Now, c.engine.View)
	}
}

// recordStep keeps what c needs to know about a step that the controller has just taken.
func (c *Copy) recordStep(step model.Step, result *model.Result) {
	switch step := step.(type) {
	case *model.Send:
		if !c.keepsRequests {
			c.world.Sent = nil
		}
	case *model.Elect:
		c.trace.record(step)
	case *model.Draw:
		c.generatedIDs[result.ID] = true
	case *model.Call:
		// The controller election is an atomic call that creates /controller and raises the epoch.
		if step.Atomic && allSucceeded(result.Ops) {
			c.wasElected = true
		}
	case *model.End:
		if c.firstEventErr == nil {
			c.firstEventErr = step.Err
		}
	}
}

func allSucceeded(results []model.OpResult) bool {
	return !slices.ContainsFunc(results, func(r model.OpResult) bool { return r.Code != model.CodeOK })
}

// isResignation reports whether step deletes /controller.
func isResignation(step model.Step) bool {
	call, ok := step.(*model.Call)
	if !ok {
		return false
	}
	return slices.ContainsFunc(call.Ops, func(op model.Op) bool {
		return op.Kind == model.OpDelete && op.Path == znode.ControllerPath
	})
}

// sendRequest sends a request to the controller, runs the controller and returns the response. The
// response is nil if the controller sent none, as happens when the request's event fails.
func (c *Copy) sendRequest(request model.Request) model.Response {
	switch request.(type) {
	case *model.ElectLeaders, *model.OperatorElects:
		c.noteOperatorAction()
	}

	// An operator's election is a direct input to kstate's own controller, and has no response.
	if election, ok := request.(*model.OperatorElects); ok {
		c.world.Push(election)
		c.runController()
		return nil
	}

	c.queueRequest("kstate", request)
	c.runController()
	c.requestOmittedElection(request)

	replies := c.world.Replies
	c.world.Replies = nil
	for _, reply := range replies {
		if reply.RequestID == c.lastRequestID {
			return reply.Response
		}
	}
	return nil
}

// queueRequest queues a client's request for the controller under a new request ID.
func (c *Copy) queueRequest(client string, request model.Request) {
	c.lastRequestID++
	c.world.Push(&model.Asked{ID: c.lastRequestID, From: client, Request: request})
}

// applyOp performs op on behalf of a ZooKeeper client other than the controller. For a create, it
// first adds any missing parents, which a partial copy may have left out.
func (c *Copy) applyOp(op server.Op) error {
	if op.Kind == server.OpCreate {
		c.createParents(op.Path)
	}

	result, _ := c.store.Apply(c.brokerSession, op)
	if result.Code != server.OK {
		return &WriteError{Path: op.Path, Code: result.Code}
	}
	return nil
}

// createParents creates the ancestors of path. It ignores errors, because most of them exist already.
func (c *Copy) createParents(path string) {
	for i := 1; i < len(path); i++ {
		if path[i] == '/' {
			c.store.Apply(0, server.Create(path[:i], nil, server.Persistent))
		}
	}
}

// A WriteError reports that the simulated ZooKeeper rejected a write.
type WriteError struct {
	Path string
	Code model.Code
}

func (e *WriteError) Error() string { return fmt.Sprintf("%s: ZooKeeper returned %v", e.Path, e.Code) }

// Conflict reports whether the write failed because the znode already exists, doesn't exist or has
// a different version.
func (e *WriteError) Conflict() bool {
	return e.Code == model.CodeNodeExists || e.Code == model.CodeNoNode || e.Code == model.CodeBadVersion
}
