package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
)

// This file tells whether the controller is in a grace period. During a takeover, for example, unfinished work
// is normal, and kstate advises the operator to wait. The exported methods are part of Checker's API.

// Patience returns the reason, if any, that the controller has a grace period before kstate judges the
// cluster. A takeover is one such reason.
func (c *knownCluster) Patience() state.Patience {
	// If every controller fails at startup, the grace period would restart with each election.
	if len(c.facts.StartupBlockers) > 0 {
		return state.NoPatience
	}
	return c.znodes.Backlog().Patience()
}

// ControllerLoopCaveat returns a caveat for the advice to wait for a new controller, or "" if no new
// controller is in its grace period. The caveat tells the operator how to notice that controllers keep
// failing, in which case waiting would never end.
func (c *knownCluster) ControllerLoopCaveat() string {
	controller := c.controllerStatus()
	isFinishingPredecessorsWork := c.znodes.Backlog().HasInheritedWork()
	if !isFinishingPredecessorsWork || controller.Epoch < 0 || c.isOwnController(controller.ID) {
		return ""
	}
	return fmt.Sprintf("if the controller epoch has risen above %d by the next check, read broker %d's %s instead",
		controller.Epoch, controller.ID, controllerLog)
}
