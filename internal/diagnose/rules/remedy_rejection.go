package rules

import (
	"errors"
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// Package audit tests each plan by simulating it on a copy of a few topics. This file rejects the plans
// that could pass that test and still go wrong on the real cluster (Forbids). It also has the plan
// that replaces a branch of a plan that fails the test (Postponed).

// HarmByNextController lists the kinds of findings that a controller failover makes worse.
var HarmByNextController = []Kind{ZooKeeperRolledBack, TopicIDMissing, TopicZnodeWillBeOverwritten}

// Forbids returns an error if p must not be recommended for this cluster.
func (rp *remedyPlanner) Forbids(p Plan) error {
	controller := rp.controllerStatus()
	endsController := rp.EndsController(p)

	// The simulated controller would carry out p, but a real one that hangs won't.
	response := rp.answer(controller.ID)
	controllerIsSilent := response != nil && response.Contact == state.Silent
	if controllerIsSilent && !endsController {
		return errors.New("the controller does not answer, unlike its copy")
	}

	if endsController && rp.harmByController() != nil {
		return fmt.Errorf("another controller would do harm: %s", rp.harmByController().Text)
	}

	// Cancelling a deletion also moves the controller.
	movesWithoutRepair := p.Has(MoveController, CancelDeletion) && !p.Has(EditZnode)
	needsRepair := rp.EpochMissing() || controller.Status == model.ControllerPersistent
	if movesWithoutRepair && needsRepair {
		return errors.New("kstate refuses to move such a controller")
	}
	return nil
}

// EndsController reports whether p makes the current controller lose its role.
func (rp *remedyPlanner) EndsController(p Plan) bool {
	controller := rp.controllerStatus().ID
	return slices.ContainsFunc(p.Changes(), func(c finding.Change) bool { return c.EndsController(controller) })
}

// hasSuccessor reports whether another controller could start, meaning that no znode blocks its startup.
func (rp *remedyPlanner) hasSuccessor() bool { return len(rp.facts.StartupBlockers) == 0 }

// Postponed returns a plan that tells the operator to fix the other findings first. Use it to
// replace a branch of a conditional plan that has failed in simulation. The result keeps the
// condition of that branch (p), so that every case is still covered.
func Postponed(p Plan) Plan {
	postponed := inspectionStep("fix the other findings first, then run kstate audit again")
	if emptyBrokers := p.Brokers(finding.ActionStartEmpty); emptyBrokers != nil {
		postponed = inspectionStep("do not start %s yet, or other replicas may delete their records. "+
			"Fix the other findings, then run kstate audit again", model.NameBrokers(emptyBrokers))
	}
	postponed.Else = p.Else
	return postponed.withCondition(p.condition, p.facts...)
}
