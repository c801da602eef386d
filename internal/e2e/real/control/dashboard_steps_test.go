//go:build real

package control_test

import (
	"regexp"
	"strings"
	"time"

	"kstate/internal/testkit/clitest"
)

// These methods of dashboard (see dashboard_test.go) step a paused controller through a request.

// takeStep takes one step, and confirms it if it erases something.
func (d dashboard) takeStep() { d.StepDeliberately() }

// stepUpToNoWayBack steps the deletion of a topic from its first stop up to its last confirmation. The offsets
// are gone by then, but no znode has changed.
func (d dashboard) stepUpToNoWayBack() {
	d.T.Helper()
	for _, next := range []string{"may wrongly commit or abort", "NO WAY BACK"} {
		d.takeStep()
		d.waitFor(next)
	}
}

// stepUpToLogErasure goes on through that confirmation, up to the step that tells the brokers to erase the logs.
func (d dashboard) stepUpToLogErasure() {
	d.T.Helper()
	d.stepUpToNoWayBack()
	d.takeStep()
	d.waitFor("Next ═  Ask")
}

// confirmAbandon waits for the prompt of keyAbandon, confirms it, and waits until the request is
// abandoned. A risky abandonment needs a typed word.
func (d dashboard) confirmAbandon() {
	d.T.Helper()
	d.waitFor("─ Confirm ─", "esc cancel")
	if strings.Contains(d.screen(), "To confirm, type") {
		d.Keys("abandon", "Enter")
	} else {
		d.Keys(keyYes)
	}
	d.waitFor("is abandoned", "PAUSED")
}

// holdStepKeyFor imitates a step key that is held down.
func (d dashboard) holdStepKeyFor(duration time.Duration) {
	const keyRepeat = 30 * time.Millisecond
	for range duration / keyRepeat {
		d.Keys(keyStep)
		time.Sleep(keyRepeat)
	}
}

// holdStepKeyUntilRequestEnds keeps stepping until the operator's own request is complete.
func (d dashboard) holdStepKeyUntilRequestEnds() {
	d.T.Helper()
	d.Await(clitest.Timeout, "the end of the request", func(screen string) bool {
		if strings.Contains(screen, "your request has ended") {
			return true
		}
		d.Keys(keyStep)
		return false
	})
}

// stepUntilNext steps until the description of the next step begins with next.
func (d dashboard) stepUntilNext(next string) {
	d.T.Helper()
	d.stepUntilNextChecking(next, func() {})
}

// stepUntilNextChecking is like stepUntilNext, and calls check at each stop.
func (d dashboard) stepUntilNextChecking(next string, check func()) {
	d.T.Helper()
	stop := ""
	for {
		stop = d.waitForStopAfter(stop, next)
		check()
		if strings.Contains(stop, "Next ═  "+next) {
			return
		}
		if screen := d.screen(); strings.Contains(stop, "erases") || strings.Contains(screen, "NO WAY BACK") {
			d.takeStep()
		} else {
			d.Keys(keyStep)
		}
	}
}

// stopRows matches the two rows of the Step view that describe the last and the next step.
var stopRows = regexp.MustCompile(`Last ━ .*\n Next ═ .*`)

// waitForStopAfter waits until the controller is paused at another stop than previous, and returns
// its stopRows. goal is only for the failure message.
func (d dashboard) waitForStopAfter(previous, goal string) string {
	d.T.Helper()
	var stop string
	d.Await(2*time.Minute, "another step, on the way to "+goal, func(screen string) bool {
		if clitest.AwaitsForecast(screen) { // the rows will still change
			return false
		}
		stop = stopRows.FindString(screen)
		awaitsBrokers := strings.Contains(stop, "the controller is waiting for broker")
		hasWork := stop != "" && !awaitsBrokers && !strings.Contains(stop, "the controller is idle")
		return hasWork && stop != previous && strings.Contains(screen, "PAUSED")
	})
	return stop
}
