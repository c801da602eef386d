package rules

import (
	"fmt"
	"slices"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/finding"
)

// This file saves the records of a topic whose deletion has begun but is no longer wanted.
//
// The healthy brokers have already deleted their logs. The last copy may survive on a "holder": a
// broker that hasn't obeyed yet, because it is hung or cut off from the controller. Every usual remedy
// destroys that copy. The holder obeys as soon as it recovers, and a new controller elects an emptied
// replica. So those remedies are replaced by a single plan, the "rescue":
//
//  1. Save a copy of the logs.
//  2. Kill the holders, and wait until their registrations are gone.
//  3. Cancel the deletion.
//  4. Start the brokers again.

// replaceProposalsWithRescue replaces the proposals that would destroy surviving logs with the rescue. It also replaces
// those for any finding about a holder, whatever is wrong with it.
func (rp *remedyPlanner) replaceProposalsWithRescue(proposals []Proposal) []Proposal {
	logs := rp.logsToRescue()
	if logs.isEmpty() {
		return proposals
	}

	proposals = slices.Clone(proposals) // they may be cached
	for i, proposal := range proposals {
		f := proposal.For
		isAboutHolder := f != nil && f.Broker != nil && slices.Contains(logs.holders, *f.Broker)
		if isAboutHolder {
			proposals[i].Plan = rp.rescuePlan(logs)
		} else {
			proposals[i].Plan = rp.rescueIfDestructive(proposal.Plan)
		}
	}
	return proposals
}

// rescueIfDestructive returns the rescue if p would destroy surviving logs, and p otherwise.
func (rp *remedyPlanner) rescueIfDestructive(p Plan) Plan {
	logs := rp.logsToRescue()
	if logs.isEmpty() || p.isRescue || !rp.destroysSurvivingLogs(p, logs) {
		return p
	}
	return rp.rescuePlan(logs)
}

// destroysSurvivingLogs reports whether p may let a broker obey the deletion, or get an emptied replica elected.
func (rp *remedyPlanner) destroysSurvivingLogs(p Plan, logs survivingLogs) bool {
	// Any work on a broker may bring it back into contact with the controller, even a manual step (ActionOther).
	workedOn := p.Brokers(finding.ActionStart, finding.ActionStop, finding.ActionRestart,
		finding.ActionRepairNetwork, finding.ActionOther)
	return overlap(workedOn, logs.toStart) || rp.replacesController(p) || p.Has(CancelDeletion)
}

// RescueRemedy returns the rescue of the given topics, with the usual precautions added. It returns false if
// they have no holders, so that no rescue is needed to cancel their deletion. Without the brokers' responses, it
// supposes that every registered broker hangs.
func (c *Checker) RescueRemedy(topics []string) (remedy finding.Remedy, needed bool) {
	holdersOf := c.znodes.AwaitedHolders
	if !c.answers().Asked() {
		holdersOf = c.znodes.PossibleHolders
	}

	logs := c.survivingLogsOf(topics, holdersOf)
	if logs.isEmpty() {
		return finding.Remedy{}, false
	}
	return c.toHint(c.rescuePlan(logs)), true
}

// rescuePlan returns the plan with the four steps that the top of this file lists.
func (rp *remedyPlanner) rescuePlan(logs survivingLogs) Plan {
	awaitUnregistered := waitStep(text.Pluralf(len(logs.holders),
		"keep %s from being restarted, and wait until its registration is gone from ZooKeeper",
		"keep %s from being restarted, and wait until their registrations are gone from ZooKeeper",
		model.NameBrokers(logs.holders)))

	plan := sequence(rp.saveLogsAndKillHolders(logs), awaitUnregistered, rp.stepsAfterKillingHolders(logs))
	plan.isRescue = true
	return plan.withoutSimulation()
}

// saveLogsAndKillHolders returns a plan that saves the logs and then kills their holders. It omits the
// saving if none of the holders seems to be running.
func (rp *remedyPlanner) saveLogsAndKillHolders(logs survivingLogs) Plan {
	killHolders := kill(logs.holders...)
	if !slices.ContainsFunc(logs.holders, rp.holderSeemsRunning) {
		condition := text.Pluralf(len(logs.holders), "if it is still running", "if they are still running")
		return killHolders.withTextAppended(" %s", condition)
	}

	save := planOf(action{
		verb:    finding.ActionSaveLogs,
		brokers: logs.holders,
		description: fmt.Sprintf("check that the logs for %s are on %s, and save a copy",
			NamePartitions(logs.partitions), model.NameBrokers(logs.holders)),
	})
	return sequence(save, killHolders.withTextAppended(", because a broker that recovers deletes them"))
}

// stepsAfterKillingHolders returns the end of the rescue. It cancels the deletion if anything is left to
// cancel, and then starts the brokers or leaves their start to the next audit.
func (rp *remedyPlanner) stepsAfterKillingHolders(logs survivingLogs) Plan {
	topics := topicsOf(logs.partitions)

	// Without a request, only the controller remembers the deletion. If it is killed too, nothing is
	// left to cancel.
	killsController := slices.Contains(logs.holders, rp.controllerStatus().ID)
	hasDeletionRequest := slices.ContainsFunc(topics, rp.view.IsQueued)
	if killsController && !hasDeletionRequest {
		return auditBeforeStarting(logs.toStart)
	}

	if len(logs.toStart) == 1 {
		return rp.cancelToKeepLogs(topics, start(logs.toStart...))
	}
	// With several brokers to start, the order matters. The next audit finds it.
	return rp.cancelToKeepLogs(topics, auditBeforeStarting(logs.toStart))
}
