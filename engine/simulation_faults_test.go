package engine_test

import (
	"slices"
	"time"

	"kstate/engine"
	"kstate/internal/diagnose/whatif/world"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// This file makes things go wrong in a simulation (see simulation_test.go): ZooKeeper calls fail,
// brokers respond late or with errors, and the controller loses its role. It also checks how the
// controller copes. For example, to fail the next update of state znodes:
//
//	s.failNextCall("update_state", model.CodeNoAuth)

// Failing ZooKeeper calls.

// A callFault intercepts one ZooKeeper call: the first since setFault that has the given number or purpose.
type callFault struct {
	callNumber int    // counting from 1
	purpose    string // a Call.Purpose

	// act runs before the call. A non-nil result replaces ZooKeeper's.
	act func(*model.Call) *model.Result
}

// setFault replaces the pending fault, and restarts the numbering of calls.
func (s *simulation) setFault(fault *callFault) {
	s.calls = nil
	s.fault = fault
}

// interceptCall records each ZooKeeper call, and applies the pending fault if it matches.
func (s *simulation) interceptCall(call *model.Call) *model.Result {
	s.calls = append(s.calls, call)
	fault := s.fault
	if fault == nil {
		return nil
	}
	matchesPurpose := fault.purpose != "" && fault.purpose == call.Purpose
	matchesNumber := fault.callNumber == len(s.calls)
	if !matchesPurpose && !matchesNumber {
		return nil
	}

	s.fault = nil
	return fault.act(call)
}

// failWith returns a callFault.act that makes each operation of the call fail with code.
func failWith(code model.Code) func(*model.Call) *model.Result {
	return func(call *model.Call) *model.Result {
		return &model.Result{Ops: slices.Repeat([]model.OpResult{{Code: code}}, len(call.Ops))}
	}
}

// failNextCall makes each operation of the next ZooKeeper call with this Call.Purpose fail with code.
func (s *simulation) failNextCall(purpose string, code model.Code) {
	s.setFault(&callFault{purpose: purpose, act: failWith(code)})
}

// failNextCallAsWhole is like failNextCall, but the call itself fails, so its operations have no results.
func (s *simulation) failNextCallAsWhole(purpose string, code model.Code) {
	s.replaceNextResult(purpose, model.Result{Code: code})
}

// failNextEpochCheck makes the next call with this purpose fail as if another controller had been elected.
func (s *simulation) failNextEpochCheck(purpose string) {
	s.replaceNextResult(purpose, model.Result{Ops: []model.OpResult{engine.EpochCheckFailure}})
}

// replaceNextResult gives the next call with this purpose the given result, without performing it.
func (s *simulation) replaceNextResult(purpose string, result model.Result) {
	s.setFault(&callFault{purpose: purpose, act: func(*model.Call) *model.Result { return &result }})
}

// beforeNextCall runs action just before the next call with this purpose, which then proceeds as usual.
func (s *simulation) beforeNextCall(purpose string, action func()) {
	s.setFault(&callFault{purpose: purpose, act: func(*model.Call) *model.Result {
		action()
		return nil
	}})
}

// relaxInvariants stops checking the invariants that a fault can break. It causes no fault itself.
func (s *simulation) relaxInvariants(reason string) { s.checker.Fault(reason) }

// Slow and failing brokers.

// respond returns a broker's response to a request. While holdResponses is set, it saves the request
// and returns false.
func (s *simulation) respond(broker int32, request model.ControlRequest) (model.ControlResponse, bool) {
	if s.holdResponses {
		s.heldRequests = append(s.heldRequests, world.Sent{Broker: broker, Request: request})
		return model.ControlResponse{}, false
	}
	return s.brokerResponse(broker, request), true
}

// brokerResponse returns a response with the errors that the test has set, if any.
func (s *simulation) brokerResponse(broker int32, request model.ControlRequest) model.ControlResponse {
	response := model.ControlResponse{Error: s.requestError}
	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		for _, entry := range request.Entries {
			partition := model.PartitionError{TopicPartition: entry.TopicPartition}
			if s.offlineDirs[model.Replica{TopicPartition: entry.TopicPartition, Broker: broker}] {
				partition.Error = model.ErrKafkaStorageError
			}
			response.Partitions = append(response.Partitions, partition)
		}
	case *model.StopReplicaRequest:
		for _, entry := range request.Entries {
			partition := model.PartitionError{TopicPartition: entry.TopicPartition, Error: s.requestError}
			if entry.Delete && partition.Error == model.ErrNone {
				partition.Error = s.deletionErrors[broker]
			}
			response.Partitions = append(response.Partitions, partition)
		}
	}
	return response
}

// releaseOldestResponse makes a broker respond to the oldest of its held requests. It must have one.
func (s *simulation) releaseOldestResponse(broker int32) {
	i := slices.IndexFunc(s.heldRequests, func(held world.Sent) bool { return held.Broker == broker })
	request := s.heldRequests[i].Request
	s.heldRequests = slices.Delete(s.heldRequests, i, i+1)
	s.world.Push(&model.Responded{Broker: broker, Request: request, Response: s.brokerResponse(broker, request)})
}

// releaseAllResponses makes the brokers respond to all held requests, and to new ones at once.
func (s *simulation) releaseAllResponses() {
	s.holdResponses = false
	for len(s.heldRequests) > 0 {
		s.releaseOldestResponse(s.heldRequests[0].Broker)
	}
}

func (s *simulation) dropHeldRequests(broker int32) {
	s.heldRequests = slices.DeleteFunc(s.heldRequests, func(held world.Sent) bool { return held.Broker == broker })
}

// Losing the role of controller.

// failOver expires the controller's session and runs it: it resigns, and then tries to get elected
// in a new session.
func (s *simulation) failOver() {
	s.world.Expire()
	s.run()
	s.world.Renew()
	s.run()
}

// electRival writes the znodes that another process writes when it becomes the controller.
func (s *simulation) electRival() {
	const rivalID = 77
	s.rivalSession, _ = s.store.CreateSession(time.Hour)
	s.apply(server.Delete(znode.ControllerPath, server.AnyVersion))
	s.store.Apply(s.rivalSession, server.Create(znode.ControllerPath, engine.ControllerZnode(rivalID), server.Ephemeral))

	if data, _, ok := s.readZnode(znode.ControllerEpochPath); ok {
		epoch, _ := znode.DecodeControllerEpoch(znode.ControllerEpochPath, data)
		s.apply(server.Set(znode.ControllerEpochPath, znode.EncodeControllerEpoch(epoch+1), server.AnyVersion))
	}
}

// raiseControllerEpochByHand overwrites /controller_epoch without an election, so that the controller's
// fenced writes fail.
func (s *simulation) raiseControllerEpochByHand() {
	s.apply(server.Set(znode.ControllerEpochPath, []byte("7"), server.AnyVersion))
	s.relaxInvariants("the epoch was raised by hand")
}

// Checks.

// runAndWantFailoverLoop runs a controller that is starting, and checks that it keeps failing and says so.
func (s *simulation) runAndWantFailoverLoop() {
	s.t.Helper()
	if idle := s.runAtMost(2000); idle {
		s.t.Fatalf("the controller became idle, want it to fail again and again")
	}
	s.wantSteps("no controller can start")
}

// checkRecovers checks that the controller still works after a fault: in a new session, it must be
// elected and bring a new topic online.
func (s *simulation) checkRecovers() {
	s.t.Helper()
	s.fault = nil
	if s.rivalSession != 0 {
		s.store.Expire(s.rivalSession)
		s.run()
	}

	// If a failed event has left unsent requests in a batch, the state machines reject every
	// transition until the process restarts (KAFKA-12315).
	hasUnsentRequests := s.engine.OpenRequests(1) != nil
	s.failOver()
	s.checkInvariants("in a new session")
	if s.cannotStart || hasUnsentRequests {
		return
	}
	if !s.engine.IsActive() {
		s.t.Fatalf("the engine isn't the controller in a new session (/controller exists: %t)", s.exists(znode.ControllerPath))
	}

	if !s.isUp(2) {
		s.startBroker(2)
	}
	s.putTopic("probe", []int32{2, 3})
	s.run()
	s.checkInvariants("a new topic")
	if got := s.engine.View().PartitionState(partition0("probe")); got != model.OnlinePartition {
		s.t.Fatalf("state of a new partition: got %q, want %q", got, model.OnlinePartition)
	}
}
