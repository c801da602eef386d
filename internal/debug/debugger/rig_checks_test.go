package debugger_test

import (
	"kstate/model"
)

func isAtStep(f *model.Frame, step model.Pattern) bool {
	return f.At != nil && step.In(f.At.String())
}
