package admin

import (
	"kstate/model"
)

// In a failover, a new controller term begins. The new controller elects leaders and resumes pending
// work as it starts. This file defines the kinds of failover, and describes their effects to the
// operator.

// A failoverKind says how a plan whose purpose is a failover brings it about.
type failoverKind uint8

const (
	noFailover     failoverKind = iota // the plan has another purpose
	brokerElection                     // /controller is deleted, and the brokers elect a controller
	engineTakeover                     // kstate's own controller (the engine) replaces the current one
	droppedStep                        // the engine discards its paused step and succeeds itself (see PlanDrop)
)

// failoverDetails describes the failover of a plan.
type failoverDetails struct {
	kind         failoverKind
	mayRebalance bool // the new controller may rebalance leaders soon afterwards

	engineID      int32 // the engine's broker ID, for engineTakeover and droppedStep
	oldController int32 // the broker ID of the replaced controller, for engineTakeover

	// For droppedStep.
	pausedFrame *model.Frame     // the frame with the step to drop
	withdrawal  model.Withdrawal // the requests to withdraw before the step is dropped
}

// isByEngine reports whether the new controller is kstate's own.
func (f *failoverDetails) isByEngine() bool { return f.kind == engineTakeover || f.kind == droppedStep }

// startsControllerTerm reports whether the plan causes a failover, even if that isn't its purpose.
// For example, cancelling a deletion replaces the controller, but its kind is noFailover.
func (p *Plan) startsControllerTerm() bool {
	return p.failover.isByEngine() || hasOp(p, model.OpDelete, model.ControllerPath)
}
