package story

import (
	"testing"

	"kstate/model/command"
	"kstate/model/frame"
)

func TestMustDropOnlyOutdatedStepOnRealCluster(t *testing.T) {
	tests := []struct {
		name  string
		frame *frame.Frame
		want  bool
	}{
		{"outdated, in control mode",
			&frame.Frame{Mode: frame.ControlMode, Pause: frame.Pause{Outdated: &frame.Outdated{}}}, true},
		{"current, in control mode", &frame.Frame{Mode: frame.ControlMode}, false},
		{"outdated, in the lab",
			&frame.Frame{Mode: frame.LabMode, Pause: frame.Pause{Outdated: &frame.Outdated{}}}, false},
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
		command                    command.Command
		wantLetsRun, wantEndsPause bool
	}{
		{command: command.Continue{}, wantLetsRun: true, wantEndsPause: true},
		{command: command.StepBy{}, wantLetsRun: true, wantEndsPause: true},
		{command: command.RunUntil{}, wantLetsRun: true, wantEndsPause: true},
		{command: command.DropStep{}, wantLetsRun: false, wantEndsPause: true},
		{command: command.StartBroker{}, wantLetsRun: false, wantEndsPause: false},
	}
	for _, tt := range tests {
		if got := LetsRun(tt.command); got != tt.wantLetsRun {
			t.Errorf("LetsRun(%T) = %t, want %t", tt.command, got, tt.wantLetsRun)
		}
		if got := EndsPause([]command.Command{tt.command}); got != tt.wantEndsPause {
			t.Errorf("EndsPause(%T) = %t, want %t", tt.command, got, tt.wantEndsPause)
		}

		// EndsPause holds only for a command that comes alone.
		if EndsPause([]command.Command{tt.command, command.StartBroker{}}) {
			t.Errorf("EndsPause(%T, StartBroker) = true, want false", tt.command)
		}
	}
}
