package engine

import (
	"fmt"

	"kstate/model"
)

// A stepper runs events and admin requests as coroutines that pause before each step (see
// coroutine.go). The engine's other components embed it to take steps and write log messages.
type stepper struct {
	gen            uint64                     // one more with each fork; see package cow
	now            int64                      // time of the latest input or result
	at             model.Step                 // the next step of the current event
	eventCoroutine *coroutine                 // the coroutine of the current event
	running        *coroutine                 // the coroutine that runs now
	asides         []*aside                   // admin requests in progress
	origins        map[callSite]*model.Origin // nil unless they are traced
}

const (
	controllerLogger  = "controller"
	stateChangeLogger = "state.change.logger"
)

func (st *stepper) logf(logger string, level model.Level, format string, args ...any) {
	l := &model.Log{Logger: logger, Level: level, Text: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		if err, ok := arg.(error); ok {
			l.Err = err
		}
	}
	st.step(l)
}
