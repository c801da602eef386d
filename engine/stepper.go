package engine

import (
	"fmt"

	"kstate/model"
)

// A stepper runs events and admin requests as coroutines that pause before each step (see
// coroutine.go). A step is a single action, such as a ZooKeeper call, a state transition or a log
// message, that the engine's caller completes. The engine's other components embed the stepper to
// take steps and write log messages.
type stepper struct {
	// forkGeneration is incremented by each Engine.Fork. Copy-on-write data from an earlier generation may be
	// shared with another engine, so it is copied before it is changed (see package cow).
	forkGeneration uint64
	// nowMillis is the time of the latest input or result, in milliseconds.
	nowMillis int64

	// The event that is being processed. Both fields are nil between events.
	pendingStep    model.Step // the step at which it is paused
	eventCoroutine *coroutine

	running       *coroutine      // the coroutine that is executing, or nil while all are paused
	adminRequests []*adminRequest // the admin requests in progress, which run outside the event queue

	// stacks caches the Kafka call stack that corresponds to each place where a step is taken. It
	// is nil unless Engine.TraceCallStacks was called.
	stacks map[callSite]*model.CallStack
}

// The names of the loggers that Kafka's controller writes to.
const (
	controllerLogger  = "controller"
	stateChangeLogger = "state.change.logger"
)

// logf takes a step that logs a message. The last error among args, if any, is attached to the step.
func (st *stepper) logf(logger string, level model.Level, format string, args ...any) {
	message := &model.Log{Logger: logger, Level: level, Text: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		if err, ok := arg.(error); ok {
			message.Err = err
		}
	}
	st.step(message)
}
