package ui

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"kstate/model/command"
	"kstate/model/frame"
	"kstate/ui/internal/dialog"
	"kstate/ui/internal/story"
)

// While kstate controls a real cluster and is paused, the cluster may change so that the next step becomes
// outdated. Such a step must be dropped instead of taken.
//
// In outdatedFrame, the controller was about to replace broker 3 with broker 1 as the leader of orders-0, and
// then broker 1 went down too. Its argument is the risk of dropping that step.

// readWarningAndPress shows f in the Step view for long enough to read its warning, and then enters a key.
func readWarningAndPress(t *testing.T, f *frame.Frame, key any) (s *screen) {
	synctest.Test(t, func(*testing.T) {
		s = newScreen(f, 80, 24).openPage("Step")
		s.draw()
		time.Sleep(dialog.MinReadingTime)
		s.perform(key)
	})
	return s
}

// Each key that would take the step, or continue, drops it instead.
func TestStepKeysDropOutdatedStepOnRealCluster(t *testing.T) {
	const stepKey = "s"
	stepOrContinue := keystrokes{"right", "space", keyResume, stepKey, fromPalette("next event")}
	for _, key := range stepOrContinue {
		t.Run(fmt.Sprint(key)+"/no data loss", func(t *testing.T) {
			f := outdatedFrame(command.NoDataLoss)
			s := readWarningAndPress(t, f, key)

			checkSentExactly(t, commandsEndingPause(s), command.DropStep{Position: f.Position})
			checkContains(t, "the Step view", newScreen(f, 80, 24).openPage("Step").text(),
				"OUTDATED  broker 1 is down",
				"Then orders-0: leader 3 → 2",
				"broker 1  went down after the leader",
				"Next ═  Drop the outdated step",
				"dropping the step in 20 s")
		})

		t.Run(fmt.Sprint(key)+"/data loss needs a typed word", func(t *testing.T) {
			f := outdatedFrame(command.MayLoseData)
			s := readWarningAndPress(t, f, key)

			s.pressKeys("y")
			checkNothingSent(t, commandsEndingPause(s))

			s.pressKeys("backspace") // the y has landed in the word's field
			s.typeText("drop").pressKeys("enter")
			checkSentExactly(t, commandsEndingPause(s), command.DropStep{Position: f.Position})
		})
	}
}

// commandsEndingPause returns the commands that s has sent to take or drop a step.
func commandsEndingPause(s *screen) []command.Command {
	var commands []command.Command
	for _, c := range s.commands {
		if _, drops := c.(command.DropStep); drops || story.LetsRun(c) {
			commands = append(commands, c)
		}
	}
	return commands
}

// The question is about one step. If the pause has timed out in the meantime, it must not drop another.
func TestDropQuestionClosesWhenStepIsGone(t *testing.T) {
	f := outdatedFrame(command.MayLoseData)
	s := newScreen(f, 80, 24).pressKeys("space") // this asks whether to drop the step
	checkDialogsOpen(t, s, 1)

	later := *f
	later.Position++
	s.setFrame(&later)

	checkDialogsOpen(t, s, 0)
}
