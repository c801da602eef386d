package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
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

// survivingLogs describes the logs that may survive on holders. See state.Cluster.AwaitedHolders.
type survivingLogs struct {
	partitions []model.TopicPartition
	holders    []int32 // sorted; nil if there is nothing to rescue
	toStart    []int32 // the holders, and the topics' brokers that are already down
}

// withRescue replaces the proposals that would destroy surviving logs with the rescue. It also replaces
// those for any finding about a holder, whatever is wrong with it.
func (rp *remedyPlanner) withRescue(proposals []Proposal) []Proposal {
	logs := rp.logsToRescue()
	if logs.holders == nil {
		return proposals
	}

	proposals = slices.Clone(proposals) // they may be cached
	for i, proposal := range proposals {
		f := proposal.For
		isAboutHolder := f != nil && f.Broker != nil && slices.Contains(logs.holders, *f.Broker)
		if isAboutHolder {
			proposals[i].Plan = rp.rescue(logs)
		} else {
			proposals[i].Plan = rp.orRescue(proposal.Plan)
		}
	}
	return proposals
}

// orRescue returns the rescue if p would destroy surviving logs, and p otherwise.
func (rp *remedyPlanner) orRescue(p Plan) Plan {
	logs := rp.logsToRescue()
	if logs.holders == nil || p.isRescue {
		return p
	}

	affected := p.Brokers(finding.ActionStart, finding.ActionStop, finding.ActionRestart,
		finding.ActionRepairNetwork, finding.ActionOther)
	if overlap(affected, logs.toStart) || rp.replacesController(p) || p.Has(CancelDeletion) {
		return rp.rescue(logs)
	}
	return p
}

// Rescue returns the rescue of the given topics, with the usual precautions added. It returns false if
// they have no holders, so that no rescue is needed to cancel their deletion.
func (c *Checker) Rescue(topics []string) (remedy finding.Remedy, needed bool) {
	logs := c.survivingLogsOf(topics)
	if logs.holders == nil {
		return finding.Remedy{}, false
	}
	return c.toHint(c.rescue(logs)), true
}

// rescue returns the plan with the four steps that the top of this file lists.
func (rp *remedyPlanner) rescue(logs survivingLogs) Plan {
	awaitUnregistered := waitStep(text.Pluralf(len(logs.holders),
		"keep %s from being restarted, and wait until its registration is gone from ZooKeeper",
		"keep %s from being restarted, and wait until their registrations are gone from ZooKeeper",
		model.NameBrokers(logs.holders)))

	return sequence(
		rp.saveLogsAndKillHolders(logs),
		awaitUnregistered,
		rp.cancelAndStartHolders(logs),
		Plan{isRescue: true},
	).withoutSimulation()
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

// holderSeemsRunning reports whether connections to a holder either succeed or time out, as they do
// if its process hangs.
func (c *knownCluster) holderSeemsRunning(id int32) bool {
	return c.answer(id).Contact != state.Unreachable || c.hungOrFirewalled(id)
}

// cancelAndStartHolders returns a plan that cancels the deletion and starts the brokers again, or
// leaves their start to the next audit.
func (rp *remedyPlanner) cancelAndStartHolders(logs survivingLogs) Plan {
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

// findLogsToRescue returns the surviving logs of the topics whose deletion request was removed. Other
// code reads its cached result by calling logsToRescue.
func (c *knownCluster) findLogsToRescue() survivingLogs {
	return c.survivingLogsOf(sortedKeys(c.halfDeleted()))
}

// survivingLogsOf returns the surviving logs of the given topics.
func (c *knownCluster) survivingLogsOf(topics []string) (logs survivingLogs) {
	for _, topic := range topics {
		holdersByPartition := c.znodes.AwaitedHolders(c.view.Topic(topic))
		if len(holdersByPartition) == 0 {
			continue
		}

		for _, partition := range sortedKeys(holdersByPartition) {
			logs.partitions = append(logs.partitions, model.TP(topic, partition))
			logs.holders = model.SortedUnion(logs.holders, holdersByPartition[partition])
		}
		logs.toStart = model.SortedUnion(logs.toStart, c.downBrokersAmong(c.topicHosts(topic)))
	}
	logs.toStart = model.SortedUnion(logs.toStart, logs.holders)
	return logs
}
