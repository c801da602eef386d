package ui

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// In control mode, stepping through a topic's deletion erases real data: first the committed offsets,
// then the logs. No sequence of keys may do that unless the screen has warned of the loss, the warning
// was there long enough to be read, and the operator then pressed the one key that agrees to it.
//
// A randomTypist presses keys on a controlRig, at any pace and on a screen that may be out of date.
// This file has the oracles, and random_keys_typist_test.go chooses the keys and their timing.
func TestRandomKeysEraseOnlyWhatScreenAnnounced(t *testing.T) {
	t.Parallel()
	for seed := range rounds.Tiered(12, 60, 600) {
		for violation, details := range pressRandomKeys(t, seed, nil) {
			t.Errorf("seed %d: %s, %s", seed, violation, details)
		}
	}
}

// A keyViolation is something that keys must not cause.
type keyViolation string

const (
	deletesLogs    keyViolation = "the logs are deleted without consent"
	erasesOffsets  keyViolation = "the offsets are erased without consent"
	switchesToStep keyViolation = "a stepping key has switched to the Step view"
	skipsQuestion  keyViolation = "the controller has continued without a question"
	quitsByTyping  keyViolation = "a typed word has quit kstate"
)

// A plantedBug simulates a bug in the dashboard, to test the oracles. It runs just before each key is handled.
type plantedBug func(o *randomTypist, key string)

// A randomTypist is a careless operator who keeps track of the losses to which they have agreed.
type randomTypist struct {
	*controlRig
	random *rand.Rand
	bug    plantedBug // may be nil

	// What the operator last saw.
	terminal     string
	warning      lossWarning
	warningSince time.Time

	// Both are reset at each key that finds the controller paused.
	agreed       erasedData // the losses to which keys have agreed since then
	erasedBefore erasedData // what had been erased by then

	pressed    []string
	violations map[keyViolation]string // each with the keys and the screen that first led to it
}

// pressRandomKeys runs one seed, and returns its violations. The bug may be nil.
func pressRandomKeys(t *testing.T, seed int, bug plantedBug) map[keyViolation]string {
	violations := map[keyViolation]string{}
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		size := pickOne(random, stepViewSizes)
		o := &randomTypist{controlRig: newControlRig(t, size.w, size.h), random: random, bug: bug, violations: violations}

		// Start at any of the deletion's stops before the logs are deleted.
		o.requestDeletion()
		for range random.IntN(5) {
			o.session.Do(model.StepBy{Grain: model.EffectGrain, Position: o.controllerFrame().Position})
			o.advance(time.Second)
		}
		o.erasedBefore = o.erasedSoFar()

		o.typeUntilDeletionEnds()
	})
	return violations
}

// A lossWarning is the loss that a screen warns of, and the one key that agrees to it.
type lossWarning struct {
	key  string
	loss erasedData
}

// offsetsWarning matches the wordings of the warning that committed offsets will be erased.
var offsetsWarning = compileWrappable(
	`erases? (the consumers' )?(committed )?offsets(\.|;| for|[[:blank:]]*│)|all records and committed offsets`)

// compileWrappable compiles a pattern in which each space also matches a line break inside a dialog.
func compileWrappable(pattern string) *regexp.Regexp {
	const spaceOrBreak = `(?: | *│\n│ +)`
	return regexp.MustCompile(strings.ReplaceAll(pattern, " ", spaceOrBreak))
}

// findLossWarning goes only by the text on the terminal. If a warning is reworded, it finds none, and
// any erasure then fails the test.
func findLossWarning(terminal string) lossWarning {
	var key string
	switch {
	case strings.Contains(terminal, "─ Confirm ─"): // a dialog; the text behind it does not count
		_, terminal, _ = strings.Cut(terminal, "─ Confirm ─")
		terminal, _, _ = strings.Cut(terminal, "esc cancel")
		key = "ctrl+y"
	case strings.Contains(terminal, "[4 "): // the Step tab is open
		key = "right"
	default:
		return lossWarning{}
	}
	loss := erasedData{offsets: offsetsWarning.MatchString(terminal), logs: strings.Contains(terminal, "NO WAY BACK")}
	return lossWarning{key: key, loss: loss}
}

// lookAtScreen draws the screen, and notes since when its warning has been visible.
func (o *randomTypist) lookAtScreen() {
	o.terminal = o.text()
	if warning := findLossWarning(o.terminal); warning != o.warning {
		o.warning = warning
		o.warningSince = time.Now()
	}
}

// lossAgreedBy returns the loss to which the operator would agree by pressing key now.
func (o *randomTypist) lossAgreedBy(key string) erasedData {
	const readingTime = 700 * time.Millisecond
	if key != o.warning.key || time.Since(o.warningSince) < readingTime {
		return erasedData{}
	}
	return o.warning.loss
}

// pressAndCheck presses a key and runs the oracles. It usually skips a key that would agree to a loss,
// so that a seed spends longer before the steps that erase data.
func (o *randomTypist) pressAndCheck(key string) {
	before := o.controllerFrame()
	if before.Run == model.Paused {
		o.agreed = erasedData{}
		o.erasedBefore = o.erasedSoFar()
	}

	loss := o.lossAgreedBy(key)
	if loss != (erasedData{}) && o.random.IntN(4) > 0 {
		return
	}
	o.agreed.offsets = o.agreed.offsets || loss.offsets
	o.agreed.logs = o.agreed.logs || loss.logs

	wasInOtherView := !o.showsSteps() && o.dialogs.len() == 0 && o.prompt == nil
	wasAskedToQuit := o.isAskingToQuit()
	followsQuitKey := len(o.pressed) > 0 && o.pressed[len(o.pressed)-1] == "q"
	wasHoldingDeletion := before.Run == model.Paused && before.Stepped != nil

	o.pressed = append(o.pressed, key)
	if o.bug != nil {
		o.bug(o, key)
	}
	quits := o.press(keyPress(key)) != nil
	synctest.Wait()

	o.checkErasedData()
	if wasAskedToQuit && quits && !followsQuitKey { // as for the y in "query"
		o.report(quitsByTyping)
	}
	isStepKey := key == "right" || key == "l" || key == "s"
	if isStepKey && wasInOtherView && o.showsSteps() {
		o.report(switchesToStep)
	}
	mustNotAdvance := key == "space" || key == "c" || key == "n"
	if mustNotAdvance && wasHoldingDeletion && o.controllerFrame().Position != before.Position {
		o.report(skipsQuestion)
	}
}

// checkErasedData reports newly erased data to whose loss the operator has not agreed.
func (o *randomTypist) checkErasedData() {
	erased := o.erasedSoFar()
	if erased.logs && !o.erasedBefore.logs && !o.agreed.logs {
		o.report(deletesLogs)
	}
	if erased.offsets && !o.erasedBefore.offsets && !o.agreed.offsets {
		o.report(erasesOffsets)
	}
}

func (o *randomTypist) report(violation keyViolation) {
	if o.violations[violation] == "" {
		o.violations[violation] = fmt.Sprintf("after %v, on this screen:\n%s", o.pressed, o.terminal)
	}
}
