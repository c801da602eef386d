package ui

import (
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
	"s", "s s", "right", "right right", "n", "6 s", "6 s n", "6 s right", "4 right", "esc 4 right right", "1 right", "5 l",
	"space", "c", "y", "space y", "space esc", "- space", "- space y", "+ space y", "U x enter", "U x enter y", "* down d esc",
	"left", "b . space", "left space space", "[ . c", "1 f down y", ": c o n t i n enter", ": n e x t space e v enter",
}

var (
	offsetsWarning = wrappable(`erases (the consumers' )?(committed )?offsets(\.|;| for|[[:blank:]]*│)|committed offsets are lost`)
	stepKeyNames   = []string{"right", "l", "s"}
)

// wrappable compiles a pattern in which each space may also be a line break inside a dialog.
func wrappable(pattern string) *regexp.Regexp {
	const spaceOrBreak = `(?: | *│\n│ +)`
	return regexp.MustCompile(strings.ReplaceAll(pattern, " ", spaceOrBreak))
}

// consentOf returns the losses to which a key agrees, going only by the text on the terminal.
func consentOf(key, terminal string) losses {
	isQuestion := strings.Contains(terminal, "─ Confirm ─")
	if isQuestion { // what is behind a dialog does not count
		_, terminal, _ = strings.Cut(terminal, "─ Confirm ─")
		terminal, _, _ = strings.Cut(terminal, "esc cancel")
	}
	isStep := strings.Contains(terminal, "[4 ") && slices.Contains(stepKeyNames, key)
	if isStep || (isQuestion && key == "y") {
		return losses{offsets: offsetsWarning.MatchString(terminal), logs: strings.Contains(terminal, "NO WAY BACK")}
	}
	return losses{}
}

// randomOperator presses keys at any pace, on a screen that may be behind.
type randomOperator struct {
	*controlRig
	random   *rand.Rand
	terminal string // what has been drawn, and has had the time to appear
	agreed   losses // since the controller last stood still
	before   losses // had been erased by then
	pressed  []string
}

// wait is what happens between two keys.
func (o *randomOperator) wait(isBurst, lags bool) {
	if isBurst {
		o.text()
		return
	}
	gaps := []time.Duration{100 * time.Millisecond, time.Second, time.Second, 4 * time.Second}
	o.pass(50 * time.Millisecond)
	if !lags {
		o.catchUp()
	}
	o.terminal = o.text()
	o.pass(gaps[o.random.IntN(len(gaps))])
	if !lags && o.random.IntN(4) == 0 { // this frame comes too late to be read
		o.catchUp()
		o.text()
	}
	o.checkLosses()
}

func (o *randomOperator) key(key string) {
	was := o.truth()
	if was.Run == model.Paused {
		o.agreed = losses{}
		o.before = o.lost()
	}
	consent := consentOf(key, o.terminal)
	if consent != (losses{}) && o.random.IntN(4) > 0 { // or few rounds would stay long at an erasing step
		return
	}
	o.agreed.offsets = o.agreed.offsets || consent.offsets
	o.agreed.logs = o.agreed.logs || consent.logs
	wasInStep := o.showsSteps()
	isInView := o.dialogs.len() == 0 && o.prompt == nil

	o.pressed = append(o.pressed, key)
	o.press(keyPress(key))
	synctest.Wait()

	o.checkLosses()
	if isInView && slices.Contains(stepKeyNames, key) && !wasInStep && o.showsSteps() {
		o.fail("a stepping key has switched to Step")
	}
	neverSteps := slices.Contains([]string{"space", "c", "n"}, key)
	if neverSteps && was.Run == model.Paused && was.Stepped != nil && o.truth().Position != was.Position {
		o.fail("the controller has continued without a question")
	}
}

func (o *randomOperator) checkLosses() {
	lost := o.lost()
	if lost.logs && !o.agreed.logs && !o.before.logs {
		o.fail("the logs are deleted without consent")
	}
	if lost.offsets && !o.agreed.offsets && !o.before.offsets {
		o.fail("the offsets are erased without consent")
	}
}

func (o *randomOperator) fail(what string) {
	o.t.Fatalf("%s, after %v, on this screen:\n%s", what, o.pressed, o.terminal)
}

// play presses keys until the deletion is no longer stepped.
func (o *randomOperator) play() {
	for n := 0; n < 40 && o.truth().Stepped != nil; n++ {
		keys := strings.Fields(habits[o.random.IntN(len(habits))])
		if o.random.IntN(8) == 0 {
			all := everyKey()
			keys = []string{all[o.random.IntN(len(all))], "esc"}
		}
		isBurst := o.random.IntN(3) == 0
		lags := o.random.IntN(4) == 0
		for i, key := range keys {
			o.wait(isBurst && i > 0, lags)
			o.key(key)
		}
	}
	if o.truth().Stepped != nil {
		o.pass(2 * time.Minute) // the timer ends the pause
	}
	o.pass(5 * time.Second)
	o.checkLosses()
}

func TestRandomKeysEraseOnlyWhatTheScreenHasAnnounced(t *testing.T) {
	t.Parallel()
	for seed := range rounds.Tiered(12, 60, 600) {
		t.Run("seed "+itoa(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				random := rand.New(rand.NewPCG(uint64(seed), 0))
				size := [][2]int{{80, 24}, {120, 36}}[random.IntN(2)]
				o := &randomOperator{controlRig: newControlRig(t, size[0], size[1]), random: random}
				o.requestDeletion()
				for range random.IntN(5) { // any stop before the logs are deleted
					o.session.Do(model.StepBy{Grain: model.EffectGrain, Position: o.truth().Position})
					o.pass(time.Second)
				}
				o.before = o.lost()
				o.play()
			})
		})
	}
}
