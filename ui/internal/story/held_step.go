package story

import "kstate/model"

// MustDrop reports whether the next step cannot be taken. The lab takes an outdated step, as Kafka would.
func MustDrop(f *model.Frame) bool { return f.Outdated != nil && f.Mode == model.ControlMode }

// LetsRun reports whether a command lets a paused controller take steps.
func LetsRun(c model.Command) bool {
	switch c.(type) {
	case model.Continue, model.StepBy, model.RunUntil:
		return true
	}
	return false
}

// EndsPause reports whether all that a remedy does is to take or drop a held step.
func EndsPause(act []model.Command) bool {
	if len(act) != 1 {
		return false
	}
	_, drops := act[0].(model.DropStep)
	return drops || LetsRun(act[0])
}
