package ui

import (
	"regexp"
	"slices"
	"strings"

	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/ui/internal/facts"
)

// This file has methods with which an operator (see operator_rig_test.go) steps through the work of a
// paused controller, and waits for the screen to show it.

// pauseInStepView opens the Step view, and pauses the controller.
func (o *operator) pauseInStepView() {
	o.t.Helper()
	o.openPage("Step")
	o.pauseController()
}

// pauseIdleInStepView is like pauseInStepView, but first lets the controller finish its work.
func (o *operator) pauseIdleInStepView() {
	o.t.Helper()
	o.openPage("Step")
	o.waitUntilIdle()
	o.pauseController()
}

func (o *operator) pauseController() {
	o.t.Helper()
	o.pressSpace()
	o.waitForText("PAUSED")
}

func (o *operator) resumeController() {
	o.t.Helper()
	o.pressSpace()
	o.waitForText("RUNNING")
}

// hasPendingStep reports whether the frame shows a step that the controller is about to take.
func (o *operator) hasPendingStep() bool { return o.frame.PendingStep != nil }

func (o *operator) controllerIsPaused() bool { return o.frame.Run == frame.Paused }

// waitForNextStep waits until the controller is paused before a step and returns true, or until it is
// idle and all live brokers have responded and returns false.
func (o *operator) waitForNextStep() bool {
	o.waitFor("a pause", func() bool {
		return o.controllerIsPaused() && (o.hasPendingStep() || !o.liveBrokerOwesResponse())
	})
	return o.hasPendingStep()
}

func (o *operator) liveBrokerOwesResponse() bool {
	return slices.ContainsFunc(o.frame.Channels, func(c model.Channel) bool {
		broker := facts.BrokerOf(o.frame, c.Broker)
		isLive := broker != nil && broker.State == history.BrokerLive
		return isLive && c.Connected && c.Depth > 0
	})
}

// takeStep steps the controller, and waits until it has paused again.
func (o *operator) takeStep() {
	position := o.frame.Position
	o.pressKeys(keyStep)
	o.waitFor("the next pause", func() bool { return o.controllerIsPaused() && o.frame.Position > position })
}

// waitForInOrder waits until the screen has all the parts, in reading order, with anything between them.
// A part is a plain string or a screenPattern:
//
//	o.waitForInOrder("1 not reordered", rowWithCells("orders-0", "● leader", "! not elected"))
func (o *operator) waitForInOrder(parts ...any) {
	o.t.Helper()
	var patterns []string
	for _, part := range parts {
		if pattern, ok := part.(screenPattern); ok {
			patterns = append(patterns, string(pattern))
		} else {
			patterns = append(patterns, regexp.QuoteMeta(part.(string)))
		}
	}
	o.waitForMatch(strings.Join(patterns, ".*"))
}

// A screenPattern is a regular expression for a part of the screen.
type screenPattern string

// rowWithCells matches texts that have only spaces between them, as in a row of a table.
func rowWithCells(cells ...string) screenPattern { return joinQuoted(cells, " +") }

// onOneLine matches texts that are on the same line, with anything between them.
func onOneLine(texts ...string) screenPattern { return joinQuoted(texts, `[^\n]*`) }

func joinQuoted(texts []string, separator string) screenPattern {
	var quoted []string
	for _, text := range texts {
		quoted = append(quoted, regexp.QuoteMeta(text))
	}
	return screenPattern(strings.Join(quoted, separator))
}

// pastBadge is in the status row while the screen shows the past.
const pastBadge = " PAST "

// oneBreakpointBadge is how the status row says that one breakpoint is set.
const oneBreakpointBadge = "*1"

// Sizes of a step.
const (
	phaseStepSize = model.PhaseGrain // the default: a group of state transitions, with their writes and requests
	callStepSize  = model.IOGrain
)
