package replay

import (
	"strings"

	"kstate/internal/zk/znodes"
	"kstate/model/history"
)

// A journal includes the commands that the operator gave the debugger during the recording. This file
// applies them. In particular, it finds the steps before which the operator had paused the controller.

// applyCommand applies the effect of a debugger command. A journal stores a command only as text,
// which begins with the name of its type in package command.
func (c *journalController) applyCommand(text string) {
	restartsSimulatedCluster := strings.HasPrefix(text, "ResetLab")
	resumesController := strings.HasPrefix(text, "StepBy") || strings.HasPrefix(text, "Continue")

	switch {
	case restartsSimulatedCluster:
		c.znodes.tree = znodes.New()
	case resumesController:
		// A controller that is resumed must have been paused before its next step, unless it was idle.
		c.pausedBeforeNextStep = !c.isKnownToBeIdle()
	}
}

// isKnownToBeIdle reports whether the controller has no step to take. Only an engine in sync can tell.
func (c *journalController) isKnownToBeIdle() bool {
	return c.rerun.inSync() && c.rerun.engine().At() == nil
}

// markPause sets r.Stop if r is the step before which the operator had paused the controller.
func (c *journalController) markPause(r *history.Record) {
	isStep := r.Step != nil
	isBetweenEvents := c.memory.event == nil

	switch {
	case isStep:
		r.Stop = c.pausedBeforeNextStep
		c.pausedBeforeNextStep = false
	case isBetweenEvents && !c.rerun.inSync():
		// The controller was idle after all, which applyCommand couldn't tell without an engine.
		c.pausedBeforeNextStep = false
	}
}
