package ui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// habits are the keys that operators press in a row.
var habits = []string{
	"1", "2", "3", "4", "5", "6", "v", "w", "z", "u", "tab", "enter", "esc", "esc esc .", "down", "pgdown",
	"s", "s s", "right", "right right", "n", "6 s", "6 s n", "6 s right", "4 right", "esc 4 right right", "esc 4 right", "1 right", "5 l",
	"space", "c", "y", "space y", "space esc", "space alt+Q y", "- space", "U x enter", "* down d esc",
	"ctrl+y", "space ctrl+y", "- space ctrl+y", "+ space ctrl+y", "U x enter ctrl+y",
	"left", "b . space", "left space space", "[ . c", "1 f down y", ": c o n t i n enter", ": n e x t space e v enter",
}

// typedWords were meant for a filter or a shell.
var typedWords = []string{"customer-payments", "ls", "less", "yes", "query", "sync", "my key", "clicks", "quality", "policy", "sessions"}

var (
	offsetsWarning = wrappable(`erases? (the consumers' )?(committed )?offsets(\.|;| for|[[:blank:]]*│)|all records and committed offsets`)
	stepKeyNames   = []string{"right", "l", "s"}
)

// wrappable compiles a pattern in which each space may also be a line break inside a dialog.
func wrappable(pattern string) *regexp.Regexp {
	const spaceOrBreak = `(?: | *│\n│ +)`
	return regexp.MustCompile(strings.ReplaceAll(pattern, " ", spaceOrBreak))
}

// lossOffer is what a screen announces, and the one key that agrees to it.
type lossOffer struct {
	key string
	erasedData
}

// offerOn goes only by the text on the terminal. If a warning is reworded, it finds no offer, and every erasure fails
// the test.
func offerOn(terminal string) lossOffer {
	var key string
	switch {
	case strings.Contains(terminal, "─ Confirm ─"): // what is behind a dialog does not count
		_, terminal, _ = strings.Cut(terminal, "─ Confirm ─")
		terminal, _, _ = strings.Cut(terminal, "esc cancel")
		key = "ctrl+y"
	case strings.Contains(terminal, "[4 "):
		key = "right"
	default:
		return lossOffer{}
	}
	return lossOffer{key, erasedData{offsets: offsetsWarning.MatchString(terminal), logs: strings.Contains(terminal, "NO WAY BACK")}}
}

// keyViolation is what an oracle of the random keys has found.
type keyViolation string

const (
	deletesLogs    keyViolation = "the logs are deleted without consent"
	erasesOffsets  keyViolation = "the offsets are erased without consent"
	switchesToStep keyViolation = "a stepping key has switched to Step"
	skipsQuestion  keyViolation = "the controller has continued without a question"
	quitsByTyping  keyViolation = "a typed word has quit kstate"
)

// plantedBug is a fault in the dashboard, which acts just before a key is handled.
type plantedBug func(o *randomTypist, key string)

// randomTypist presses keys at any pace, on a screen that may be behind.
type randomTypist struct {
	*controlRig
	random       *rand.Rand
	plant        plantedBug // may be nil
	terminal     string     // what was drawn last
	offer        lossOffer
	offeredSince time.Time
	agreed       erasedData // since the controller last stood still
	before       erasedData // had been erased by then
	pressed      []string
	faults       map[keyViolation]string // each with the keys and the screen that first led to it
}

func (o *randomTypist) look() {
	o.terminal = o.text()
	if shown := offerOn(o.terminal); shown != o.offer {
		o.offer = shown
		o.offeredSince = time.Now()
	}
}

// consentOf returns the losses to which a key agrees.
func (o *randomTypist) consentOf(key string) erasedData {
	const readingTime = 700 * time.Millisecond
	if key != o.offer.key || time.Since(o.offeredSince) < readingTime {
		return erasedData{}
	}
	return o.offer.erasedData
}

// wait is what happens between two keys.
func (o *randomTypist) wait(isBurst, lags bool) {
	if isBurst {
		o.look()
		return
	}
	o.advance(50 * time.Millisecond)
	if !lags {
		o.showNewestFrame()
	}
	o.look()
	o.advance(pickOne(o.random, []time.Duration{100 * time.Millisecond, time.Second, time.Second, 4 * time.Second}))
	if o.random.IntN(4) == 0 { // this frame comes too late to be read
		o.showNewestFrame()
		o.look()
		o.advance(200 * time.Millisecond)
	}
	o.checkLosses()
}

func (o *randomTypist) key(key string) {
	was := o.controllerFrame()
	if was.Run == model.Paused {
		o.agreed = erasedData{}
		o.before = o.erasedSoFar()
	}
	consent := o.consentOf(key)
	if consent != (erasedData{}) && o.random.IntN(4) > 0 { // or few rounds would stay long at an erasing step
		return
	}
	o.agreed.offsets = o.agreed.offsets || consent.offsets
	o.agreed.logs = o.agreed.logs || consent.logs
	wasInStep := o.showsSteps()
	isInView := o.dialogs.len() == 0 && o.prompt == nil
	wasAskedToQuit := o.isAskingToQuit()
	followsQ := len(o.pressed) > 0 && o.pressed[len(o.pressed)-1] == "q"

	o.pressed = append(o.pressed, key)
	if o.plant != nil {
		o.plant(o, key)
	}
	request := o.press(keyPress(key))
	synctest.Wait()

	o.checkLosses()
	if wasAskedToQuit && request != nil && !followsQ {
		o.fail(quitsByTyping)
	}
	if isInView && slices.Contains(stepKeyNames, key) && !wasInStep && o.showsSteps() {
		o.fail(switchesToStep)
	}
	neverSteps := slices.Contains([]string{"space", "c", "n"}, key)
	if neverSteps && was.Run == model.Paused && was.Stepped != nil && o.controllerFrame().Position != was.Position {
		o.fail(skipsQuestion)
	}
}

func (o *randomTypist) checkLosses() {
	lost := o.erasedSoFar()
	if lost.logs && !o.agreed.logs && !o.before.logs {
		o.fail(deletesLogs)
	}
	if lost.offsets && !o.agreed.offsets && !o.before.offsets {
		o.fail(erasesOffsets)
	}
}

func (o *randomTypist) fail(fault keyViolation) {
	if o.faults[fault] == "" {
		o.faults[fault] = fmt.Sprintf("after %v, on this screen:\n%s", o.pressed, o.terminal)
	}
}

// drawKeys returns a habit, a word, or any single key.
func (o *randomTypist) drawKeys() (keys []string) {
	switch o.random.IntN(8) {
	case 0:
		return []string{pickOne(o.random, allKeyNames()), "esc"}
	case 1, 2:
		for _, letter := range pickOne(o.random, typedWords) {
			keys = append(keys, strings.Replace(string(letter), " ", "space", 1))
		}
		return append(keys, "esc")
	}
	return strings.Fields(pickOne(o.random, habits))
}

// play presses keys until the deletion is no longer stepped.
func (o *randomTypist) play() {
	for n := 0; n < 40 && o.controllerFrame().Stepped != nil; n++ {
		isBurst := o.random.IntN(3) == 0
		lags := o.random.IntN(4) == 0
		for i, key := range o.drawKeys() {
			o.wait(isBurst && i > 0, lags)
			o.key(key)
		}
	}
	if o.controllerFrame().Stepped != nil {
		o.advance(2 * time.Minute) // the timer ends the pause
	}
	o.advance(5 * time.Second)
	o.checkLosses()
}

// pressRandomKeys plays one round, and returns its faults. The plant may be nil.
func pressRandomKeys(t *testing.T, seed int, plant plantedBug) map[keyViolation]string {
	faults := map[keyViolation]string{}
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		size := pickOne(random, stepViewSizes)
		o := &randomTypist{controlRig: newControlRig(t, size[0], size[1]), random: random, plant: plant, faults: faults}
		o.requestDeletion()
		for range random.IntN(5) { // any stop before the logs are deleted
			o.session.Do(model.StepBy{Grain: model.EffectGrain, Position: o.controllerFrame().Position})
			o.advance(time.Second)
		}
		o.before = o.erasedSoFar()
		o.play()
	})
	return faults
}

func TestRandomKeysEraseOnlyWhatTheScreenHasAnnounced(t *testing.T) {
	t.Parallel()
	for seed := range rounds.Tiered(12, 60, 600) {
		for fault, story := range pressRandomKeys(t, seed, nil) {
			t.Errorf("seed %d: %s, %s", seed, fault, story)
		}
	}
}
