//go:build real

package control_test

// The dashboard's keys, by their names in tmux. docs/keys.md describes them.
const (
	keyPause          = "Space"
	keyResume         = "Space"
	keyStep           = "Right" // take one step
	keyStartStepping  = "s"     // in a plan: carry it out step by step
	keyAbandon        = "Q"     // abandon the request that is being stepped
	keyFinishDeletion = "C-y"   // confirm a deletion's step that erases data, or resuming
	keySlower         = "-"
	keyStepSize       = "u"

	keyLookBack     = "Left" // show the previous step, without undoing it
	keyPreviousStop = "["
	keyNextStop     = "]"
	keyPresent      = "." // return from the past

	keyFork        = "L" // continue in a simulated copy of the cluster
	keyDiscardFork = "L"
	keyCompareFork = "="

	keyDeleteTopic  = "D"
	keyElect        = "V"
	keyPreferredTab = "1" // of the election dialog
	keyUncleanTab   = "3"
	keyTakeOver     = "M"
	keyFix          = "f"
	keyYes          = "y"

	keyHomeView      = "1"
	keyStepView      = "4"
	keyInspectView   = "6"
	keyStepInInspect = "s" // the arrow keys move through the tree there
	keySearch        = "/"
	keyMessages      = "N" // list the recent status messages
	keyHelp          = "?"
	keyRedraw        = "C-l"
	keyQuit          = "q"
)
