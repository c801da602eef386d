package story

import (
	"testing"

	"kstate/model"
)

func TestMustDropOnlyOutdatedStepOnRealCluster(t *testing.T) {
	tests := []struct {
		name  string
		frame *model.Frame
		want  bool
	}{
		{"outdated, in control mode", &model.Frame{Mode: model.ControlMode, Outdated: &model.Outdated{}}, true},
		{"current, in control mode", &model.Frame{Mode: model.ControlMode}, false},
		{"outdated, in the lab", &model.Frame{Mode: model.LabMode, Outdated: &model.Outdated{}}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := MustDrop(tt.frame); got != tt.want {
				t.Errorf("MustDrop() = %t, want %t", got, tt.want)
			}
		})
	}
}

func TestLetsRunAndEndsPause(t *testing.T) {
	tests := []struct {
		command                    model.Command
		wantLetsRun, wantEndsPause bool
	}{
		{command: model.Continue{}, wantLetsRun: true, wantEndsPause: true},
		{command: model.StepBy{}, wantLetsRun: true, wantEndsPause: true},
		{command: model.RunUntil{}, wantLetsRun: true, wantEndsPause: true},
		{command: model.DropStep{}, wantLetsRun: false, wantEndsPause: true},
		{command: model.StartBroker{}, wantLetsRun: false, wantEndsPause: false},
	}
	for _, tt := range tests {
		if got := LetsRun(tt.command); got != tt.wantLetsRun {
			t.Errorf("LetsRun(%T) = %t, want %t", tt.command, got, tt.wantLetsRun)
		}
		if got := EndsPause([]model.Command{tt.command}); got != tt.wantEndsPause {
			t.Errorf("EndsPause(%T) = %t, want %t", tt.command, got, tt.wantEndsPause)
		}

		// EndsPause holds only for a command that comes alone.
		if EndsPause([]model.Command{tt.command, model.StartBroker{}}) {
			t.Errorf("EndsPause(%T, StartBroker) = true, want false", tt.command)
		}
	}
}
