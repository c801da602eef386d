package ui

import (
	"strings"
	"time"
)

// This file chooses the keys that a randomTypist presses, and their timing. See random_keys_test.go.

// habitualKeys are sequences that an operator might press without thinking.
var habitualKeys = [][]string{
	// Looking around.
	{"1"}, {"2"}, {"3"}, {"4"}, {"5"}, {"6"}, {"v"}, {"w"}, {"z"}, {"u"}, {"tab"}, {"enter"}, {"esc"},
	{"esc", "esc", "."}, {"down"}, {"pgdown"},

	// Stepping, in various tabs. 4 is Step, and 6 is Inspect.
	{"s"}, {"s", "s"}, {"right"}, {"right", "right"}, {"n"}, {"6", "s"}, {"6", "s", "n"},
	{"6", "s", "right"},
	{"4", "right"}, {"esc", "4", "right", "right"}, {"esc", "4", "right"}, {"1", "right"}, {"5", "l"},

	// Continuing: directly, in slow motion (-), or up to a breakpoint (U).
	{"space"}, {"c"}, {"y"}, {"space", "y"}, {"space", "esc"}, {"space", "alt+Q", "y"}, {"-", "space"},
	{"U", "x", "enter"}, {"*", "down", "d", "esc"},

	// Confirming with the key that agrees to a loss.
	{"ctrl+y"}, {"space", "ctrl+y"}, {"-", "space", "ctrl+y"}, {"+", "space", "ctrl+y"},
	{"U", "x", "enter", "ctrl+y"},

	// Continuing after a look at the past, through a fix, or from the palette.
	{"left"}, {"b", ".", "space"}, {"left", "space", "space"}, {"[", ".", "c"}, {"1", "f", "down", "y"},
	{":", "c", "o", "n", "t", "i", "n", "enter"}, {":", "n", "e", "x", "t", "space", "e", "v", "enter"},
}

// strayWords were meant for a filter or a shell, but reach the dashboard as keys.
var strayWords = []string{
	"customer-payments", "ls", "less", "yes", "query", "sync", "my key", "clicks", "quality", "policy", "sessions",
}

// typeUntilDeletionEnds presses random keys until the controller no longer holds the deletion, or the
// operator walks away.
func (o *randomTypist) typeUntilDeletionEnds() {
	const maxSequences = 40
	for n := 0; n < maxSequences && o.controllerFrame().Stepped != nil; n++ {
		isBurst := onceIn(o.random, 3)
		screenLags := onceIn(o.random, 4)
		for i, key := range o.randomKeys() {
			if isBurst && i > 0 {
				o.lookAtScreen() // no time passes, and no frame arrives
			} else {
				o.hesitate(screenLags)
			}
			o.pressAndCheck(key)
		}
	}

	// A pause that times out must not erase anything either.
	if o.controllerFrame().Stepped != nil {
		o.advance(longestPause)
	}
	o.advance(5 * time.Second)
	o.checkErasedData()
}

// randomKeys usually returns a habitual sequence, and sometimes any single key or a stray word.
func (o *randomTypist) randomKeys() []string {
	generate := pickByWeight(o.random, []weightedChoice[func() []string]{
		{weight: 1, value: o.anySingleKey},
		{weight: 2, value: o.strayWord},
		{weight: 5, value: o.habit},
	})
	return generate()
}

func (o *randomTypist) anySingleKey() []string {
	return []string{pickOne(o.random, allKeyNames()), "esc"}
}

func (o *randomTypist) strayWord() []string {
	var keys []string
	for _, letter := range pickOne(o.random, strayWords) {
		keys = append(keys, strings.Replace(string(letter), " ", "space", 1))
	}
	return append(keys, "esc")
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

	o.advance(pickOne(o.random, []time.Duration{100 * time.Millisecond, time.Second, time.Second, 4 * time.Second}))
	if onceIn(o.random, 4) { // another frame arrives, too late to be read
		o.showNewestFrame()
		o.lookAtScreen()
		o.advance(200 * time.Millisecond)
	}
	o.checkErasedData()
}
