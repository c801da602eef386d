//go:build real

package control_test

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

// A dashboard drives kstate in a tmux terminal, as a user would. For example,
//
//	d.press("Space").waitFor("PAUSED")
//
// presses the space bar, and waits until the screen contains "PAUSED". Keys have tmux's names, such
// as "Enter", "Right" and "C-y"; any other text is typed. The most common keys are:
//
//	Space  pause or resume the controller
//	Right  take one step
//	D      delete a topic
//	V      elect leaders
//	s      in a plan: carry it out step by step
//	Q      abandon the request that is being stepped
//	4      switch to the Step view
type dashboard struct {
	*clitest.Pane
}

// openDashboard starts kstate in a terminal of the given size.
func openDashboard(t *testing.T, width, height int, args ...string) dashboard {
	t.Helper()
	return dashboard{clitest.OpenPane(t, width, height, args...)}
}

// press presses a key or types a text. It returns d, so that waitFor can follow.
func (d dashboard) press(key string) dashboard {
	d.T.Helper()
	d.PressAndAwait([][]string{{key}})
	return d
}

// waitFor waits until the screen shows all the texts at once.
func (d dashboard) waitFor(texts ...string) {
	d.T.Helper()
	d.waitUpTo(clitest.Timeout, texts...)
}

// waitUpTo is waitFor with another time limit.
func (d dashboard) waitUpTo(limit time.Duration, texts ...string) {
	d.T.Helper()
	d.Await(limit, fmt.Sprintf("%q", texts), clitest.ContainsAll(texts...))
}

// waitUntilIdle is like waitFor, but also waits until kstate has handled all keys, and its
// controller is paused or has no work. It returns the screen.
func (d dashboard) waitUntilIdle(texts ...string) string {
	d.T.Helper()
	return d.AwaitIdle(texts...)
}

// stayActiveUntil is like waitUpTo, but keeps pressing the harmless redraw key, so that a pause
// can't time out.
func (d dashboard) stayActiveUntil(limit time.Duration, texts ...string) {
	d.T.Helper()
	d.Await(limit, fmt.Sprintf("%q", texts), func(screen string) bool {
		d.Keys("C-l")
		time.Sleep(300 * time.Millisecond)
		return clitest.ContainsAll(texts...)(screen)
	})
}

// screen returns the text in the terminal, or "" if tmux has ended.
func (d dashboard) screen() string {
	text, _ := d.Capture()
	return text
}

// quit quits kstate, confirms that, and waits until it has exited.
func (d dashboard) quit() {
	d.T.Helper()
	d.press("q").waitFor("y quit")
	d.press("y")
	d.AwaitExit()
}

// terminate sends SIGTERM to kstate, and waits until it has exited.
func (d dashboard) terminate() {
	d.T.Helper()
	pid, err := strconv.Atoi(strings.TrimSpace(d.Tmux("display-message", "-p", "#{pane_pid}")))
	if err != nil {
		d.T.Fatal(err)
	}
	mustSendSIGTERM(d.T, pid)
	d.AwaitExit()
}

// resumeAndQuit resumes the controller until it stays running, and quits. On the way, it passes
// breakpoints and confirms a deletion that was being stepped.
func (d dashboard) resumeAndQuit() {
	d.T.Helper()
	d.Await(clitest.Timeout, "a running controller", func(screen string) bool {
		if strings.Contains(screen, "ctrl+y delete topic") {
			d.Keys("C-y")
		} else if strings.Contains(screen, "PAUSED") {
			d.Keys("Space")
		}
		time.Sleep(time.Second)
		return strings.Contains(screen, "RUNNING")
	})
	d.quit()
}

// openDeletionPlan opens the plan to delete a topic, and types the topic's name as confirmation.
// It does not press Enter yet.
func (d dashboard) openDeletionPlan(topic string) {
	d.T.Helper()
	d.press("D").waitFor("Delete a topic")
	d.press(topic)
	d.press("Enter").waitFor("To confirm, type " + topic)
	d.press(topic)
}

// stepToNoWayBack steps the deletion of a topic with three replicas from its first stop up to the
// step that would erase the logs.
func (d dashboard) stepToNoWayBack() {
	d.T.Helper()
	for _, next := range []string{"may wrongly commit or abort", "Take 3 replicas", "NO WAY BACK"} {
		d.StepDeliberately()
		d.waitFor(next)
	}
}

// confirmPrompt answers yes to the prompt of Q. A risky abandonment needs a typed word.
func (d dashboard) confirmPrompt(prompt string) {
	d.T.Helper()
	if strings.Contains(prompt, "To confirm, type") {
		d.Keys("abandon", "Enter")
	} else {
		d.Keys("y")
	}
}

// confirmAbandon waits for the prompt of Q, confirms it, and waits until the request is abandoned.
func (d dashboard) confirmAbandon() {
	d.T.Helper()
	d.waitFor("─ Confirm ─", "esc cancel")
	d.confirmPrompt(d.screen())
	d.waitFor("is abandoned", "PAUSED")
}

// holdRightFor imitates a right arrow key that is held down.
func (d dashboard) holdRightFor(duration time.Duration) {
	const keyRepeat = 30 * time.Millisecond
	for range duration / keyRepeat {
		d.Keys("Right")
		time.Sleep(keyRepeat)
	}
}

// holdRightUntilRequestEnds keeps stepping until the operator's own request is complete.
func (d dashboard) holdRightUntilRequestEnds() {
	d.T.Helper()
	d.Await(clitest.Timeout, "the end of the request", func(screen string) bool {
		if strings.Contains(screen, "your request has ended") {
			return true
		}
		d.Keys("Right")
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
		if strings.Contains(stop, "erases") { // kstate ignores a hurried key there
			time.Sleep(time.Second)
		}
		d.Keys("Right")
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
		hasWork := stop != "" && !strings.Contains(stop, "the controller is idle")
		return hasWork && stop != previous && strings.Contains(screen, "PAUSED")
	})
	return stop
}
