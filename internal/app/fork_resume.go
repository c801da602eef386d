package app

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kstate/engine"
	"kstate/internal/debug/debugger"
	"kstate/internal/kafka/wire"
	"kstate/internal/lab/broker"
	"kstate/internal/util/cow"
	"kstate/internal/util/progress"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// A fork is a copy of a running controller, which must not notice that it has moved to a lab. This
// file recreates what the original had around it: brokers that know what it has told them, a
// ZooKeeper session with its ephemeral znodes and watches, its channels, and its timers.

// resume prepares the lab for o.fork. The fork's debugger session must exist, but not run yet.
func (e *forkEnvironment) resume(ctx context.Context, o *forkPoint) error {
	fork := o.fork
	e.protocol = fork.Engine.Config().IBP
	e.replyHandlers = map[uint64]func(model.Response){}
	if err := e.resumeBrokers(ctx, o); err != nil {
		return err
	}
	if err := e.resumeSession(o); err != nil {
		return err
	}

	// Give the connections the controller's view, and repeat the steps whose effects were still pending.
	e.EventEnded(nil, fork.Engine.View(), fork.Engine.IsActive())
	for id, link := range fork.Links {
		e.Perform(&model.Link{Broker: link.Broker, Up: link.Up})
		for _, r := range link.Waiting {
			e.Perform(&model.Send{Broker: id, Request: r})
		}
	}
	for name, due := range fork.Alarms {
		e.Perform(&model.Alarm{Name: name, AfterMillis: due - o.shown.Now})
	}
	if fork.Probe != nil {
		e.Perform(fork.Probe)
	}
	return nil
}

// resumeBrokers gives the simulated brokers the in-memory state and the failures of the original ones.
func (e *forkEnvironment) resumeBrokers(ctx context.Context, o *forkPoint) error {
	memories := map[int32]*broker.Memory{}
	var newestEpoch int64
	var unchanged []int32 // the brokers that have neither left nor restarted since the controller connected
	for _, id := range e.Cluster().IDs() {
		registeredEpoch := o.tree.Znode(znode.BrokerIDPath(id)).Stat.Czxid
		linkEpoch := o.fork.Links[id].Broker.Epoch
		memories[id] = &broker.Memory{Epoch: registeredEpoch}
		newestEpoch = max(newestEpoch, linkEpoch)
		if linkEpoch == registeredEpoch {
			unchanged = append(unchanged, id)
		}
	}

	task := progress.Begin(ctx, "reconstructing the brokers' state", progress.Brokers)
	defer task.End()
	task.Set(0, len(unchanged))
	requests := handledRequests(o.fork, unchanged)
	var encoder wire.Encoder
	for _, id := range unchanged {
		for _, r := range requests[id] {
			const correlationID = 0
			encoded, err := encoder.Encode(e.localRequest(r), correlationID)
			if err != nil {
				return err
			}
			memories[id].Requests = append(memories[id].Requests, encoded...)
		}
		task.Add(1)
	}

	stopAtOnce := e.inheritRequests(ctx, o.fork.Engine, memories)
	if err := e.Resume(ctx, memories, newestEpoch); err != nil {
		return err
	}
	o.reproduceFailures(ctx, e.simulatedCluster)
	for _, id := range stopAtOnce {
		e.shutDown(ctx, id)
	}
	return nil
}

// handledRequests returns, for each of the brokers, requests that bring a new broker to the same
// state. They are a recap of the last view that the broker knew in full, followed by the requests
// that it has responded to since.
func handledRequests(fork *debugger.Fork, brokers []int32) map[int32][]model.ControlRequest {
	// Brokers that know the same view can share most of their recap.
	brokersByView := map[*model.View][]int32{}
	for _, id := range brokers {
		if view := fork.Links[id].KnownView; view != nil {
			brokersByView[view] = append(brokersByView[view], id)
		}
	}

	requests := map[int32][]model.ControlRequest{}
	for view, ids := range brokersByView {
		maps.Copy(requests, engine.Recap(fork.Engine.Config(), view, ids))
	}
	for _, id := range brokers {
		requests[id] = slices.Concat(requests[id], fork.Links[id].Answered)
	}
	return requests
}

// inheritRequests makes the simulated brokers wait for the responses that the controller owes to the
// original ones. It returns the brokers that are shutting down and have no such response to wait for.
func (e *forkEnvironment) inheritRequests(
	ctx context.Context, controller *engine.Engine, memories map[int32]*broker.Memory,
) (stopAtOnce []int32) {
	view := controller.View()
	hasSameEpoch := func(id int32) bool {
		return memories[id] != nil && view.Broker(id) != nil && memories[id].Epoch == view.Broker(id).Epoch
	}
	for _, id := range view.ShuttingDown() {
		if hasSameEpoch(id) {
			stopAtOnce = append(stopAtOnce, id)
		}
	}

	for requestID, r := range controller.Unanswered() {
		switch r := r.(type) {
		case *model.ControlledShutdown:
			if hasSameEpoch(r.BrokerID) {
				stopAtOnce = model.Without(stopAtOnce, []int32{r.BrokerID})
				e.replyHandlers[requestID] = func(model.Response) { e.shutDown(ctx, r.BrokerID) }
			}
		case *model.AlterPartition:
			if hasSameEpoch(r.BrokerID) {
				e.replyHandlers[requestID] = e.Cluster().Broker(r.BrokerID).InheritAlterPartition(memories[r.BrokerID], r, view)
			}
		}
	}
	return stopAtOnce
}

// shutDown makes a broker request a controlled shutdown once more, and then stop whatever the
// response is. It doesn't wait for that.
func (e *forkEnvironment) shutDown(ctx context.Context, id int32) {
	go func() { _, _ = e.Cluster().Broker(id).Stop(ctx) }()
}

// resumeSession gives the lab's ZooKeeper session the ephemeral znodes and the watches of the
// original one. If that had expired, the controller continues from the expiry instead.
func (e *forkEnvironment) resumeSession(o *forkPoint) error {
	fork := o.fork
	session := e.Connection().Session
	fork.Engine.UseSession(session)

	var toLoad []server.Znode
	if z, ok := e.resumeControllerZnode(o, session); ok {
		toLoad = append(toLoad, z)
	}
	path, data := e.registration()
	if o.tree.Find(path) != nil && !fork.Expired {
		toLoad = append(toLoad, server.Znode{Path: path, Data: data, Owner: session})
	}
	if err := e.Store().Load(toLoad); err != nil {
		return err
	}

	if fork.ExpiryHandled {
		// The controller is waiting for a new session.
		e.owner.input(&model.SessionRenewed{Session: session})
	} else if fork.Expired {
		// The controller has yet to handle the expiry, so the lab's session must expire too.
		e.owner.skipNextExpiry.Store(true)
		return e.Live.ExpireSession()
	}
	return e.resumeWatches(fork.ExternalState)
}

// resumeControllerZnode returns /controller with its owner in the lab, and whether the lab should
// have that znode. If another controller owns it, it opens a session to stand for that one.
func (e *forkEnvironment) resumeControllerZnode(o *forkPoint, session int64) (server.Znode, bool) {
	original := o.tree.Find(znode.ControllerPath)
	if original == nil {
		return server.Znode{}, false
	}
	z := server.Znode{Path: znode.ControllerPath, Data: original.Data, Version: original.Version}

	if original.Owner == 0 {
		return z, true // it isn't ephemeral, so somebody has written it by hand
	}
	if original.Owner == o.fork.Session {
		z.Owner = session
		return z, !o.fork.Expired
	}
	if controller, _ := znode.DecodeControllerRegistration(z.Path, z.Data); controller.Broker == e.Self().ID {
		return server.Znode{}, false // it is left from an earlier session of the forked controller
	}
	z.Owner = e.OpenRivalSession()
	return z, true
}

// resumeWatches repeats the reads that had set the controller's watches. If a znode has changed since
// the original read, its notification was on its way, and resumeWatches delivers it.
func (e *forkEnvironment) resumeWatches(external *debugger.ExternalState) error {
	var watches []*debugger.Watch
	call := &model.Call{Purpose: "resume_watches"}
	for _, w := range cow.All(&external.Watches) {
		watches = append(watches, w)
		call.Ops = append(call.Ops, w.Op)
	}
	if len(watches) == 0 {
		return nil
	}

	result := e.Live.Perform(call)
	if len(result.Ops) != len(call.Ops) {
		return fmt.Errorf("set the controller's watches in the lab: %s", result.Code)
	}
	for i, w := range watches {
		if fired := w.Missed(&result.Ops[i]); fired != nil {
			e.owner.input(fired)
		}
	}
	return nil
}
