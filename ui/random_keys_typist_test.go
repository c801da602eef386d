package ui

import (
	"slices"
	"strings"
	"time"
)

// A randomTypist is a careless operator who presses keys while a real topic's deletion is paused. The oracles
// in random_keys_test.go check that no data is erased by accident. This file chooses the keys and their timing.

// keyStepVimStyle is the right arrow of Vim, so an operator might expect it to step.
const keyStepVimStyle = "l"

// habitualKeys are sequences that an operator might press without thinking.
var habitualKeys = [][]string{
	// Looking around.
	{keyHomeTab}, {keyTopicsTab}, {keyBrokersTab}, {keyStepTab}, {keyLogTab}, {keyInspectTab},
	{keyLogEntries}, {keyWhy}, {keyZoom}, {keyNextStepSize}, {"tab"}, {"enter"}, {"esc"},
	{"esc", "esc", keyPresent}, {"down"}, {"pgdown"},

	// Stepping in whichever tab is open.
	{keyStepByLetter},
	{keyStepByLetter, keyStepByLetter},
	{keyStep},
	{keyStep, keyStep},
	{keyNextProblem},

	// Opening a tab, and stepping there at once.
	{keyInspectTab, keyStepByLetter},
	{keyInspectTab, keyStepByLetter, keyNextProblem},
	{keyInspectTab, keyStepByLetter, keyStep},
	{keyStepTab, keyStep},
	{"esc", keyStepTab, keyStep, keyStep},
	{"esc", keyStepTab, keyStep},
	{keyHomeTab, keyStep},
	{keyLogTab, keyStepVimStyle},

	// Resuming, and answering the question about it with anything but keyAgreeToLoss.
	{keyPauseOrResume},
	{keyResume},
	{keyYes},
	{keyPauseOrResume, keyYes},
	{keyPauseOrResume, "esc"},
	{keyPauseOrResume, "alt+" + keyAbandon, keyYes},
	{keySlower, keyPauseOrResume},
	{keyRunUntil, "x", "enter"},          // until a step contains the text "x"
	{keyBreakpoints, "down", "d", "esc"}, // d deletes a breakpoint

	// Resuming, and agreeing to the loss.
	{keyAgreeToLoss},
	{keyPauseOrResume, keyAgreeToLoss},
	{keySlower, keyPauseOrResume, keyAgreeToLoss},
	{keyFaster, keyPauseOrResume, keyAgreeToLoss},
	{keyRunUntil, "x", "enter", keyAgreeToLoss},

	// Resuming after a look at the past.
	{keyStepBack},
	{keyStepBackInInspect, keyPresent, keyPauseOrResume},
	{keyStepBack, keyPauseOrResume, keyPauseOrResume},
	{keyPreviousStop, keyPresent, keyResume},

	// Applying a fix, or running a command from the palette.
	{keyHomeTab, keyFix, "down", keyYes},
	keysOfPaletteCommand("contin"),  // continue
	keysOfPaletteCommand("next ev"), // next event
}

func keysOfPaletteCommand(abbreviation string) []string {
	return slices.Concat([]string{keyPalette}, keysThatType(abbreviation), []string{"enter"})
}

// keysThatType returns a key for each character of text.
func keysThatType(text string) []string {
	var keys []string
	for _, letter := range text {
		keys = append(keys, strings.Replace(string(letter), " ", "space", 1))
	}
	return keys
}

// strayWords were meant for a filter or a shell, but reach the dashboard as keys.
var strayWords = []string{
	"customer-payments", "ls", "less", "yes", "query", "sync", "my key", "clicks", "quality", "policy", "sessions",
}

// typeUntilDeletionEnds presses random keys until the controller no longer holds the deletion, or the
// operator walks away.
func (o *randomTypist) typeUntilDeletionEnds() {
	const maxSequences = 40
	for n := 0; n < maxSequences && holdsSteppedDeletion(o.controllerFrame()); n++ {
		isBurst := onceIn(o.random, 3)
		screenLags := onceIn(o.random, 4)
		for i, key := range o.randomKeys() {
			if isBurst && i > 0 {
				o.lookAtScreen() // the screen is redrawn, but no time passes and no frame arrives
			} else {
				o.hesitate(screenLags)
			}
			o.pressAndCheck(key)
		}
	}

	// A pause that times out must not erase anything either.
	if holdsSteppedDeletion(o.controllerFrame()) {
		o.advance(longestPause)
	}
	o.advance(5 * time.Second)
	o.checkErasedData()
}

// randomKeys usually returns a habitual sequence, and sometimes any key or a stray word. The esc
// after those two closes whatever they have opened.
func (o *randomTypist) randomKeys() []string {
	generate := pickByWeight(o.random, []weightedChoice[func() []string]{
		{weight: 1, value: o.anyKeyThenEsc},
		{weight: 2, value: o.strayWordThenEsc},
		{weight: 5, value: o.habit},
	})
	return generate()
}

func (o *randomTypist) anyKeyThenEsc() []string {
	return []string{pickOne(o.random, allKeyNames()), "esc"}
}

func (o *randomTypist) strayWordThenEsc() []string {
	return append(keysThatType(pickOne(o.random, strayWords)), "esc")
}

func (o *randomTypist) habit() []string { return pickOne(o.random, habitualKeys) }

// hesitate lets a random time pass before a key. If screenLags, the screen stays out of date for most
// or all of that time.
func (o *randomTypist) hesitate(screenLags bool) {
	o.advance(50 * time.Millisecond)
	if !screenLags {
		o.showNewestFrame()
	}
	o.lookAtScreen()

	delays := []time.Duration{100 * time.Millisecond, time.Second, time.Second, 4 * time.Second}
	o.advance(pickOne(o.random, delays))

	// Sometimes another frame is drawn just before the key. A new warning in it has then been visible too
	// briefly to count as read.
	if onceIn(o.random, 4) {
		o.showNewestFrame()
		o.lookAtScreen()
		o.advance(200 * time.Millisecond)
	}
	o.checkErasedData()
}
