package engine

import (
	"fmt"

	"kstate/model"
)

const (
	controllerLogger  = "controller"
	stateChangeLogger = "state.change.logger"
)

func (e *Engine) logf(logger string, level model.Level, format string, args ...any) {
	l := &model.Log{Logger: logger, Level: level, Text: fmt.Sprintf(format, args...)}
	for _, arg := range args {
		if err, ok := arg.(error); ok {
			l.Err = err
		}
	}
	e.step(l)
}
