package ui

import (
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/keytest"
)

// This file names the dashboard's keys (see docs/keys.md), and the key sequences that many tests need.

const (
	// Running the controller.
	keyStep          = "right"
	keyStepBack      = "left"
	keyPauseOrResume = "space"
	keyResume        = "c"
	keyNextStepSize  = "u" // cycles from phase, the default, through transition, call and event
	keyFaster        = "+"
	keySlower        = "-"
	keyRunUntil      = "U"
	keyAbandon       = "Q"
	keyBreakpoints   = "*"

	// In Inspect, the arrows move through the tree, so it has its own keys for stepping.
	keyStepByLetter      = "s" // also works in Step
	keyStepBackInInspect = "b"

	// Moving through the history.
	keyPreviousStop = "["
	keyNextStop     = "]"
	keyGoToTime     = "@"
	keyPresent      = "."

	// Changing the cluster.
	keyElect          = "V"
	keyCreateTopic    = "C"
	keyAddPartitions  = "A"
	keyDeleteTopic    = "D"
	keyReassign       = "R"
	keyMoveController = "M"
	keyKillBroker     = "K"
	keyStartBroker    = "S"
	keyShutDownBroker = "d"
	keyRestartBroker  = "r"
	keyBreakMenu      = "Z"
	keyFaultMenu      = "F"
	keyConfig         = "O"
	keyResetLab       = "X"
	keyFix            = "f"
	keyLabCopy        = "L" // makes a copy of the cluster, or discards it

	// Answering a dialog.
	keyYes         = "y"
	keyStepThrough = "s"      // like keyYes, but pauses the controller before the first effect
	keyAgreeToLoss = "ctrl+y" // lets a paused deletion of a real topic run to its end

	// Looking around.
	keyWhy               = "w"
	keyFilter            = "/"
	keyFollowTopic       = "J"
	keyListProblems      = "!"
	keyNextProblem       = "n" // or the next change; in other debuggers, the next step
	keyGoToName          = "o"
	keyLogEntries        = "v"
	keyControllerDetails = "8"
	keyCompareCopy       = "="
	keyZoom              = "z"
	keyFirstRow          = "g"
	keyLastRow           = "G"

	// Others.
	keyPalette   = ":"
	keyScenarios = "x"
	keyMessages  = "N"
	keyHelp      = "?"
	keyQuit      = "q"
)

// The keys of the tabs. Pressing one again turns to the tab's next page.
const (
	keyHomeTab    = "1"
	keyTopicsTab  = "2"
	keyBrokersTab = "3"
	keyStepTab    = "4"
	keyLogTab     = "5"
	keyInspectTab = "6"
)

// newStepViewScreen is like newScreen, but opens the Step view.
func newStepViewScreen(f *frame.Frame, w, h int) *screen {
	return newScreen(f, w, h).openPage("Step")
}

// pressRepeatedly presses a key several times, without waiting for a frame in between.
func (s *screen) pressRepeatedly(key string, times int) {
	for range times {
		s.pressKeys(key)
	}
}

// pressWithoutDrawing presses a key before the screen has been redrawn. It reports whether the dashboard has
// asked Bubble Tea for anything, which the tests take to mean that kstate quits.
func (s *screen) pressWithoutDrawing(key string) (quits bool) {
	return s.press(keytest.Press(key)) != nil
}

// switchStepSizeTo presses keyNextStepSize until steps have the given size.
func (s *screen) switchStepSizeTo(size model.Grain) *screen {
	for range stepSizes {
		if s.stepSize == size {
			return s
		}
		s.pressKeys(keyNextStepSize)
	}
	panic("the key for the step size never reached the wanted size:\n" + s.text())
}

// applyFilter filters the open list, or searches the tree of Inspect.
func (s *screen) applyFilter(text string) *screen {
	return s.pressKeys(keyFilter).typeText(text).pressKeys("enter")
}

// killBrokerInDialog asks to kill a broker of a lab, and confirms. The dialog must not suggest a broker.
func (s *screen) killBrokerInDialog(id int32) {
	s.pressKeys(keyKillBroker).typeText(text.Itoa(id)).pressKeys(keyYes)
}
