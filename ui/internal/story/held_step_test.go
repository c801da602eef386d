package story

import (
	"testing"

	"kstate/model"
)

func TestMustDropOnlyAnOutdatedStepOnARealCluster(t *testing.T) {
	for name, c := range map[string]struct {
		frame model.Frame
		want  bool
	}{
		"outdated, in control mode": {model.Frame{Mode: model.ControlMode, Outdated: &model.Outdated{}}, true},
		"current, in control mode":  {model.Frame{Mode: model.ControlMode}, false},
		"outdated, in the lab":      {model.Frame{Mode: model.LabMode, Outdated: &model.Outdated{}}, false},
	} {
		if got := MustDrop(&c.frame); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestLetsRunAndEndsPause(t *testing.T) {
	for _, c := range []struct {
		command            model.Command
		letsRun, endsPause bool
	}{
		{model.Continue{}, true, true},
		{model.StepBy{}, true, true},
		{model.RunUntil{}, true, true},
		{model.DropStep{}, false, true},
		{model.StartBroker{}, false, false},
	} {
		if got := LetsRun(c.command); got != c.letsRun {
			t.Errorf("LetsRun(%T) = %v", c.command, got)
		}
		if got := EndsPause([]model.Command{c.command}); got != c.endsPause {
			t.Errorf("EndsPause(%T) = %v", c.command, got)
		}
		if EndsPause([]model.Command{c.command, model.StartBroker{}}) {
			t.Errorf("a start after %T is overlooked", c.command)
		}
	}
}
