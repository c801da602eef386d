package debugger

import (
	"context"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
)

// This file applies faults, the failures that the operator injects, to the brokers' responses. A fault
// can delay a response, hold it back until the operator releases it, lose it or turn it into an error.

// Interference describes how injected faults affect a broker's response. The response is first delayed by
// Millis milliseconds, and then waits until Hold is closed. After that, if Drop is set, the connection is
// lost and the request is resent. Otherwise a non-nil Answer replaces the response.
type Interference struct {
	Millis int64
	Hold   <-chan struct{} // nil if the response is not held back
	Drop   bool
	Answer *model.ControlResponse
}

// InterceptResponse applies the injected faults to a broker's response and returns how its delivery must be
// altered. Call it once per response, before the controller receives the response. It may be called
// from any goroutine.
func (s *Session) InterceptResponse(broker int32, request model.ControlRequest, response *model.ControlResponse) Interference {
	faults, released := s.faults.onResponse(broker, request)
	interference := Interference{Hold: released}

	for i := range faults {
		fault := &faults[i]
		s.remarkFault(describeResponseFault(&fault.Effect, broker, request.Kind()))

		switch fault.Effect.Kind {
		case command.DelayAnswer:
			interference.Millis += fault.Effect.Millis
		case command.DropAnswer:
			interference.Drop = true
		case command.ErrorAnswer:
			interference.Answer = withError(request, response, fault.Effect.Error)
		case command.DoFirst:
			s.runFaultCommand(context.Background(), s.faults.currentLab(), fault.Effect.Do)
		}
	}
	return interference
}

// withError returns a replacement for response that reports code for every partition in request. If
// there are no per-partition results, code is reported as the top-level error.
func withError(
	request model.ControlRequest, response *model.ControlResponse, code model.KafkaError,
) *model.ControlResponse {
	failed := &model.ControlResponse{Error: response.Error}
	failPartition := func(tp model.TopicPartition) {
		failed.Partitions = append(failed.Partitions, model.PartitionError{TopicPartition: tp, Error: code})
	}

	switch request := request.(type) {
	case *model.LeaderAndIsrRequest:
		for i := range request.Entries {
			failPartition(request.Entries[i].TopicPartition)
		}
	case *model.StopReplicaRequest:
		for i := range request.Entries {
			failPartition(request.Entries[i].TopicPartition)
		}
	}

	if failed.Partitions == nil {
		failed.Error = code
	}
	return failed
}

// releaseResponses handles the operator's command to deliver the responses that faults are holding back.
func (s *Session) releaseResponses(c command.ReleaseAnswers) error {
	released := s.faults.release(c.Broker)
	if released == 0 {
		return s.refuse(model.Warn, "no responses are held back")
	}
	s.notify(model.Info, "released "+text.Plural(released, "answer"))
	return nil
}
