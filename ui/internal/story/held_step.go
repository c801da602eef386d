package story

import "kstate/model"

// MustDrop reports whether the pending step must be discarded because it is outdated. This applies only when
// kstate controls a real cluster. A simulated cluster executes outdated steps, as Kafka would.
func MustDrop(f *model.Frame) bool { return f.Outdated != nil && f.Mode == model.ControlMode }

// LetsRun reports whether c resumes or steps a paused controller.
func LetsRun(c model.Command) bool {
	switch c.(type) {
	case model.Continue, model.StepBy, model.RunUntil:
		return true
	}
	return false
}

// EndsPause reports whether the slice holds exactly one command, and that command either executes
// or discards the pending step.
func EndsPause(act []model.Command) bool {
	if len(act) != 1 {
		return false
	}
	_, drops := act[0].(model.DropStep)
	return drops || LetsRun(act[0])
}
