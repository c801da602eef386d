package rules

import (
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// Package audit tests each plan by simulating it on a copy of a few topics. This file rejects the
// plans that could pass that test and still go wrong on the real cluster. It also supplies the
// substitute for a conditional plan that fails the test.

// KindsWorsenedByFailover lists the kinds of findings that a controller failover makes worse.
// remedyPlanner.worsenedByFailover returns the first such finding.
var KindsWorsenedByFailover = []Kind{ZooKeeperRolledBack, TopicIDMissing, TopicZnodeWillBeOverwritten}

// CheckPlan returns an error that says why p must not be recommended for this cluster, or nil if it may be.
func (rp *remedyPlanner) CheckPlan(p Plan) error {
	controller := rp.controllerStatus()
	endsController := rp.EndsController(p)

	// The controller's simulated copy would carry out p, but a real one that hangs won't.
	response := rp.answerOf(controller.ID)
	controllerHangs := response != nil && response.Contact == state.Silent
	if controllerHangs && !endsController {
		return errors.New("the controller does not answer, unlike its copy")
	}

	if endsController {
		if worsened := rp.worsenedByFailover(); worsened != nil {
			return fmt.Errorf("another controller would do harm: %s", worsened.Text)
		}
	}

	// kstate's commands don't move the controller while its epoch is missing or /controller is a
	// persistent znode. A plan that edits a znode is assumed to repair that first.
	movesController := p.Has(MoveController) || p.Has(CancelDeletion) // cancelling includes a move
	znodeNeedsRepair := rp.EpochMissing() || controller.Status == model.ControllerPersistent
	if movesController && znodeNeedsRepair && !p.Has(EditZnode) {
		return errors.New("kstate refuses to move such a controller")
	}
	return nil
}

// EndsController reports whether p makes the current controller lose its role.
func (rp *remedyPlanner) EndsController(p Plan) bool {
	controller := rp.controllerStatus().ID
	return slices.ContainsFunc(p.Changes(), func(c finding.Change) bool { return c.EndsController(controller) })
}

// Postponed returns a substitute for branch, one case of a conditional plan, if that case has failed
// in simulation. The substitute tells the operator to fix the other findings first. It keeps the
// condition and the alternative of branch, so that every case is still covered.
func Postponed(branch Plan) Plan {
	var substitute Plan
	if emptyBrokers := branch.Brokers(finding.ActionStartEmpty); emptyBrokers != nil {
		substitute = inspectionStep("do not start %s yet, or other replicas may delete their records. "+
			"Fix the other findings, then run kstate audit again", model.NameBrokers(emptyBrokers))
	} else {
		substitute = inspectionStep("fix the other findings first, then run kstate audit again")
	}
	substitute.Else = branch.Else
	return substitute.withCondition(branch.condition, branch.conditionFacts...)
}
