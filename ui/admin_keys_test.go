package ui

import (
	"testing"

	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// In admin mode, a key that changes the cluster sends a command, which only requests a plan.

func TestAdminKeysRequestPlanThatEscWithdraws(t *testing.T) {
	tests := []struct {
		name string
		keys keystrokes
		want command.Command
	}{
		{
			name: "create a topic",
			keys: keystrokes{"C", typing("new"), "tab", typing("2"), "enter"},
			want: command.CreateTopic{Topic: "new", Partitions: 2, ReplicationFactor: 3},
		},
		{
			name: "add partitions",
			keys: keystrokes{toPage("Topics"), "down", "A", "enter"},
			want: command.AddPartitions{Topic: "orders", Total: 4},
		},
		{
			name: "reassign",
			keys: keystrokes{toPage("Partitions"), "R", typing("3,1"), "enter"},
			want: command.Reassign{TopicPartition: model.TP("clicks", 0), Target: []int32{3, 1}},
		},
		{
			name: "move the controller",
			keys: keystrokes{"M"},
			want: command.MoveController{},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := newScreen(adminFrame(), 80, 24).perform(tt.keys...)
			checkSentExactly(t, s.commands, tt.want)
			checkDialogsOpen(t, s, 1)

			const planNumber = 5
			s.answerPlanRequest(samplePlan(planNumber))
			s.pressKeys("esc")
			checkSentExactly(t, s.commands, tt.want, command.Decline{Number: planNumber})
			checkDialogsOpen(t, s, 0)
		})
	}
}

func TestMoveControllerKeySendsNothingInLabOrObserveMode(t *testing.T) {
	for _, f := range []*frame.Frame{labFrame(), disconnectedFrame()} {
		t.Run(string(f.Mode), func(t *testing.T) {
			s := newScreen(f, 80, 24).pressKeys("M")
			checkNothingSent(t, s.commands)
		})
	}
}

func TestAdminModeRefusesLabKeys(t *testing.T) {
	// Try to pause, to step, to kill a broker and to reset the lab.
	s := newScreen(adminFrame(), 80, 24).pressKeys("space", "right", "K", "X")

	checkNothingSent(t, s.commands)
	checkDialogsOpen(t, s, 0)
	checkContains(t, "the screen", s.text(), "works only in the lab")
}
