//go:build real

package control_test

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
)

// A dashboard drives kstate in a tmux terminal, as a user would. For example,
//
//	d.press(keyPause).waitFor("PAUSED")
//
// presses the space bar, and waits until the screen contains "PAUSED". Keys have tmux's names, such
// as "Enter"; any other text is typed. keys_test.go names the keys of kstate's commands.
//
// A paused controller does its work one step at a time. A "stop" is the point between two steps.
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

// pressSlowly waits a second before it presses a key. kstate ignores a hurried key where that could
// erase data.
func (d dashboard) pressSlowly(key string) dashboard {
	d.T.Helper()
	time.Sleep(time.Second)
	return d.press(key)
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

// waitWithoutPauseTimeout is like waitUpTo, but keeps pressing the harmless redraw key, so that a
// pause can't time out.
func (d dashboard) waitWithoutPauseTimeout(limit time.Duration, texts ...string) {
	d.T.Helper()
	d.Await(limit, fmt.Sprintf("%q", texts), func(screen string) bool {
		d.Keys(keyRedraw)
		time.Sleep(300 * time.Millisecond)
		return clitest.ContainsAll(texts...)(screen)
	})
}

// pressUntil presses a key again and again, until the screen meets a condition.
func (d dashboard) pressUntil(key, what string, condition func(screen string) bool) {
	d.T.Helper()
	d.Await(clitest.Timeout, what, func(screen string) bool {
		d.Keys(key)
		return condition(screen)
	})
}

// screen returns the text in the terminal, or "" if tmux has ended.
func (d dashboard) screen() string {
	text, _ := d.Capture()
	return text
}

func (d dashboard) resize(width, height int) {
	d.T.Helper()
	d.Tmux("resize-window", "-x", strconv.Itoa(width), "-y", strconv.Itoa(height))
}

// pause pauses the controller.
func (d dashboard) pause() {
	d.T.Helper()
	d.press(keyPause).waitFor("PAUSED")
}

// resume resumes the controller.
func (d dashboard) resume() {
	d.T.Helper()
	d.press(keyResume).waitFor("RUNNING")
}

func (d dashboard) showStepView() {
	d.T.Helper()
	d.press(keyStepView).waitFor("[4 Step]")
}

// quit quits kstate, confirms that, and waits until it has exited.
func (d dashboard) quit() {
	d.T.Helper()
	d.StopTyping()
	d.press(keyQuit).waitFor("y quit")
	d.press(keyYes)
	d.AwaitExit()
}

// terminate sends SIGTERM to kstate, and waits until it has exited.
func (d dashboard) terminate() {
	d.T.Helper()
	mustSendSIGTERM(d.T, d.pid())
	d.AwaitExit()
}

// kill ends kstate as kill -9 does.
func (d dashboard) kill() {
	d.T.Helper()
	process, err := os.FindProcess(d.pid())
	if err == nil {
		err = process.Kill()
	}
	if err != nil {
		d.T.Fatal(err)
	}
}

func (d dashboard) pid() int {
	d.T.Helper()
	pid, err := strconv.Atoi(strings.TrimSpace(d.Tmux("display-message", "-p", "#{pane_pid}")))
	if err != nil {
		d.T.Fatal(err)
	}
	return pid
}

// resumeAndQuit resumes the controller until it stays running, and quits. On the way, it passes
// breakpoints and confirms a deletion that was being stepped.
func (d dashboard) resumeAndQuit() {
	d.T.Helper()
	d.Await(clitest.Timeout, "a running controller", func(screen string) bool {
		if strings.Contains(screen, "ctrl+y delete topic") {
			d.Keys(keyFinishDeletion)
		} else if strings.Contains(screen, "PAUSED") {
			d.Keys(keyResume)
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
	d.press(keyDeleteTopic).waitFor("Delete a topic")
	d.press(topic)
	d.press("Enter").waitFor("To confirm, type " + topic)
	d.press(topic)
}

// requestSteppedDeletion deletes a topic, and has the controller pause before the first step. It
// returns d, so that waitFor can follow.
func (d dashboard) requestSteppedDeletion(topic string) dashboard {
	d.T.Helper()
	d.openDeletionPlan(topic)
	d.press("Enter").waitFor("s step  y delete")
	return d.press(keyStartStepping)
}

// requestSteppedPreferredElection is like requestSteppedDeletion, for a preferred election that
// changes one leader.
func (d dashboard) requestSteppedPreferredElection() dashboard {
	d.T.Helper()
	d.press(keyElect).waitFor("Elect leaders")
	d.press(keyPreferredTab).waitFor("1 leader will change", "p plan")
	return d.press(keyStartStepping)
}
