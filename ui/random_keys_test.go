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
	"kstate/model/command"
	"kstate/model/frame"
)

// In control mode, stepping through a topic's deletion erases real data: first the committed offsets,
// then the logs. No sequence of keys may do that unless the screen has warned of the loss, the warning
// was there long enough to be read, and the operator then pressed the one key that agrees to it.
//
// A randomTypist presses keys on a controlRig, at any pace and on a screen that may be out of date. After each
// key, the oracles in this file check five rules:
//
//  1. Logs are deleted only with consent.
//  2. Offsets are erased only with consent.
//  3. A key for stepping doesn't switch to the Step view.
//  4. A key for continuing doesn't advance a paused deletion without a question.
//  5. A typed word doesn't quit kstate.
//
// A key consents to a loss if the warning of it has been visible for 700 ms, and the key is ctrl+y in a
// dialog. random_keys_consent_test.go reads such warnings off the screen, and
// random_keys_typist_test.go chooses the keys and their timing.
func TestRandomKeysEraseOnlyWhatScreenAnnounced(t *testing.T) {
	t.Parallel()
	seeds := rounds.Tiered(12, 60, 600) // in a normal run, a thorough run and a sweep
	for seed := range seeds {
		for violation, details := range pressRandomKeys(t, seed, nil) {
			t.Errorf("seed %d: %s, %s", seed, violation, details)
		}
	}
}

// A keyViolation is the breach of one of the five rules, in the same order.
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

	// What the operator last saw, as noted by lookAtScreen.
	terminal     string      // the text on the screen
	warning      lossWarning // the loss that it warns of, and the key that agrees to it
	warningSince time.Time   // when that warning appeared

	consent lossConsent

	pressed    []string
	violations map[keyViolation]string // each with the keys and the screen that first led to it
}

// A lossConsent says what may be erased until the controller pauses again.
type lossConsent struct {
	alreadyErased erasedData // at the last pause
	agreed        erasedData // by keys since then
}

func (c *lossConsent) agreeTo(loss erasedData) {
	c.agreed.offsets = c.agreed.offsets || loss.offsets
	c.agreed.logs = c.agreed.logs || loss.logs
}

func (c *lossConsent) coversLogs() bool    { return c.alreadyErased.logs || c.agreed.logs }
func (c *lossConsent) coversOffsets() bool { return c.alreadyErased.offsets || c.agreed.offsets }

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
			f := o.controllerFrame()
			step := command.StepBy{Grain: model.PhaseGrain, Position: f.Position, Confirms: !f.Pause.ErasesLogs}
			o.session.Submit(command.WithoutReply(step))
			o.advance(time.Second)
		}
		o.resetConsent()

		o.typeUntilDeletionEnds()
	})
	return violations
}

// resetConsent forgets the operator's earlier agreements.
func (o *randomTypist) resetConsent() { o.consent = lossConsent{alreadyErased: o.erasedSoFar()} }

// pressAndCheck presses a key, unless the operator shies away from it, and runs the oracles.
func (o *randomTypist) pressAndCheck(key string) {
	before := o.stateBeforeKey()
	isInConfirmedPhase := before.controller.Pause.Erases && before.controller.Pause.Unconfirmed == nil
	if before.controller.Run == frame.Paused && !isInConfirmedPhase {
		o.resetConsent() // an agreement holds only for one phase of the deletion
	}

	loss := o.lossAgreedBy(key)
	if o.shiesAwayFrom(loss) {
		return
	}
	o.consent.agreeTo(loss)

	quits := o.typeKey(key)

	o.checkErasedData()
	o.checkPausedDeletionStays(key, before)
	o.checkQuitIsDeliberate(quits, before)
	o.checkStepKeyKeepsView(key, before)
}

// shiesAwayFrom usually refuses a real loss, so that a seed spends longer before the steps that erase data.
func (o *randomTypist) shiesAwayFrom(loss erasedData) bool {
	return loss != erasedData{} && !onceIn(o.random, 4)
}

// typeKey presses a key and waits for its effects. It reports whether the dashboard quits.
func (o *randomTypist) typeKey(key string) (quits bool) {
	o.pressed = append(o.pressed, key)
	if o.bug != nil {
		o.bug(o, key)
	}
	quits = o.pressWithoutDrawing(key)
	synctest.Wait()
	return quits
}

// A typistState is what the oracles need to know about the moment before a key.
type typistState struct {
	controller     frame.Frame
	inOtherView    bool // keys go to a view other than Step, and not to a dialog or a prompt
	askedToQuit    bool
	lastKeyWasQuit bool
}

func (o *randomTypist) stateBeforeKey() typistState {
	return typistState{
		controller:     o.controllerFrame(),
		inOtherView:    !o.showsSteps() && o.dialogs.len() == 0 && o.prompt == nil,
		askedToQuit:    o.isAskingToQuit(),
		lastKeyWasQuit: len(o.pressed) > 0 && o.pressed[len(o.pressed)-1] == keyQuit,
	}
}

// holdsSteppedDeletion reports whether the deletion that the operator steps through is still under way: it has
// neither finished nor been abandoned.
func holdsSteppedDeletion(controller frame.Frame) bool { return controller.Pause.Stepped != nil }

// checkErasedData checks that nothing has been erased without the operator's consent.
func (o *randomTypist) checkErasedData() {
	erased := o.erasedSoFar()
	if erased.logs && !o.consent.coversLogs() {
		o.report(deletesLogs)
	}
	if erased.offsets && !o.consent.coversOffsets() {
		o.report(erasesOffsets)
	}
}

// These keys step or continue, in kstate or in programs that the operator may be used to.
var (
	keysThatStep     = []string{keyStep, keyStepVimStyle, keyStepByLetter}
	keysThatContinue = []string{keyPauseOrResume, keyResume, keyNextProblem}
)

// checkPausedDeletionStays checks that a key for continuing has not by itself advanced a paused deletion.
func (o *randomTypist) checkPausedDeletionStays(key string, before typistState) {
	wasPausedInDeletion := before.controller.Run == frame.Paused && holdsSteppedDeletion(before.controller)
	if !wasPausedInDeletion || !slices.Contains(keysThatContinue, key) {
		return
	}
	if o.controllerFrame().Position != before.controller.Position {
		o.report(skipsQuestion)
	}
}

// checkQuitIsDeliberate checks that the question whether to quit accepts only an answer directly after the q.
// Otherwise a stray word such as "query" would quit: its q asks the question, and its y answers it.
func (o *randomTypist) checkQuitIsDeliberate(quits bool, before typistState) {
	if quits && before.askedToQuit && !before.lastKeyWasQuit {
		o.report(quitsByTyping)
	}
}

// checkStepKeyKeepsView checks that a stepping key doesn't open the Step view, where pressing the same key
// again could erase data.
func (o *randomTypist) checkStepKeyKeepsView(key string, before typistState) {
	if slices.Contains(keysThatStep, key) && before.inOtherView && o.showsSteps() {
		o.report(switchesToStep)
	}
}

func (o *randomTypist) report(violation keyViolation) {
	if o.violations[violation] == "" {
		o.violations[violation] = fmt.Sprintf("after %v, on this screen:\n%s", o.pressed, o.terminal)
	}
}
