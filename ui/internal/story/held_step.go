package story

import (
	"kstate/model/command"
	"kstate/model/frame"
)

// MustDrop reports whether the paused controller's next step must be dropped because it is
// outdated, meaning that the cluster has changed and the step would now do harm. This applies only
// when kstate controls a real cluster. A simulated cluster executes outdated steps, as Kafka would.
func MustDrop(f *frame.Frame) bool { return f.Pause.Outdated != nil && f.Mode == frame.ControlMode }

// LetsRun reports whether c resumes or steps a paused controller.
func LetsRun(c command.Command) bool {
	switch c.(type) {
	case command.Continue, command.StepBy, command.RunUntil:
		return true
	}
	return false
}

// EndsPause reports whether the slice holds exactly one command, and that command either executes
// or drops the pending step.
func EndsPause(commands []command.Command) bool {
	if len(commands) != 1 {
		return false
	}
	_, drops := commands[0].(command.DropStep)
	return drops || LetsRun(commands[0])
}
