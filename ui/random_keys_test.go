package ui

import (
	"fmt"
	"math/rand/v2"
	"slices"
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
		const stopsBeforeLogsAreDeleted = 5
		o.requestDeletion()
		for range random.IntN(stopsBeforeLogsAreDeleted) {
			o.session.Do(model.StepBy{Grain: model.EffectGrain, Position: o.controllerFrame().Position})
			o.advance(time.Second)
		}
		o.erasedBefore = o.erasedSoFar()

		o.typeUntilDeletionEnds()
	})
	return violations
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
	agreesToLoss := loss != erasedData{}
	if agreesToLoss && !onceIn(o.random, 4) {
		return
	}
	o.agreed.offsets = o.agreed.offsets || loss.offsets
	o.agreed.logs = o.agreed.logs || loss.logs

	wasInOtherView := !o.showsSteps() && o.dialogs.len() == 0 && o.prompt == nil
	wasAskedToQuit := o.isAskingToQuit()
	followsQuitKey := o.lastKeyWas("q")

	quits := o.typeKey(key)

	o.checkErasedData()
	o.checkHeldDeletionStays(key, before)
	if wasAskedToQuit && quits && !followsQuitKey { // as for the y in "query"
		o.report(quitsByTyping)
	}
	if slices.Contains(keysThatStep, key) && wasInOtherView && o.showsSteps() {
		o.report(switchesToStep)
	}
}

var (
	keysThatStep     = []string{"right", "l", "s"}
	keysThatContinue = []string{"space", "c", "n"}
)

// typeKey presses a key and waits for its effects. It reports whether the dashboard quits.
func (o *randomTypist) typeKey(key string) (quits bool) {
	o.pressed = append(o.pressed, key)
	if o.bug != nil {
		o.bug(o, key)
	}
	quits = o.press(keyPress(key)) != nil
	synctest.Wait()
	return quits
}

func (o *randomTypist) lastKeyWas(key string) bool {
	return len(o.pressed) > 0 && o.pressed[len(o.pressed)-1] == key
}

// checkHeldDeletionStays checks that a key for continuing has not by itself advanced a paused deletion.
func (o *randomTypist) checkHeldDeletionStays(key string, before model.Frame) {
	wasHoldingDeletion := before.Run == model.Paused && before.Stepped != nil
	if !wasHoldingDeletion || !slices.Contains(keysThatContinue, key) {
		return
	}
	if o.controllerFrame().Position != before.Position {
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
