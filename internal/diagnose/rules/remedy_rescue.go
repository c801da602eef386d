package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// A deletion can wait for a broker that is hung or cut off from the controller, and that has the last copy. If nobody
// wants the deletion any more, every usual remedy destroys that copy: the broker obeys as soon as it recovers, and
// a new controller elects an emptied replica. One plan, the rescue, replaces them all.

// awaitedLogs are the logs that such brokers may still have. See state.Cluster.AwaitedHolders.
type awaitedLogs struct {
	partitions []model.TopicPartition
	holders    []int32 // sorted
	hosts      []int32 // the holders, and the topics' brokers that are down
}

func (c *knownCluster) awaitedLogsOf(topics []string) (logs awaitedLogs) {
	for _, topic := range topics {
		holders := c.znodes.AwaitedHolders(c.view.Topic(topic))
		for _, n := range sortedKeys(holders) {
			logs.partitions = append(logs.partitions, model.TP(topic, n))
			logs.holders = model.SortedUnion(logs.holders, holders[n])
		}
		if len(holders) > 0 {
			logs.hosts = model.SortedUnion(logs.hosts, model.SortedUnion(logs.holders, c.downOf(c.topicHosts(topic))))
		}
	}
	return logs
}

// findLogsToRescue returns the awaited logs of the topics whose deletion request was removed.
func (c *knownCluster) findLogsToRescue() awaitedLogs {
	return c.awaitedLogsOf(sortedKeys(c.halfDeleted()))
}

// Rescue returns the steps that cancel the deletion of topics without losing the logs on brokers that are hung or cut
// off from the controller. It returns false if there are no such logs.
func (c *Checker) Rescue(topics []string) (remedy finding.Remedy, needed bool) {
	logs := c.awaitedLogsOf(topics)
	if logs.holders == nil {
		return finding.Remedy{}, false
	}
	return c.guarded(c.rescue(logs)), true
}

// rescue returns the plan that ends the holders' processes, cancels the deletion, and starts them again.
func (rp *remedyPlanner) rescue(logs awaitedLogs) Plan {
	holders := model.NameBrokers(logs.holders)
	topics := topicsOf(logs.partitions)

	partitions := NamePartitions(logs.partitions)
	save := planOf(action{
		verb:    finding.ActionSaveLogs,
		brokers: logs.holders,
		words:   fmt.Sprintf("check that the logs for %s are on %s, and save a copy", partitions, holders),
	})
	end := kill(logs.holders...).withTextAppended(", because a broker that recovers deletes them")
	if !slices.ContainsFunc(logs.holders, rp.acceptsConnections) {
		save = Plan{}
		itIs := singularOrPlural(logs.holders, "it is", "they are")
		end = kill(logs.holders...).withTextAppended(" if %s still running", itIs)
	}
	await := waitStep(fmt.Sprintf("keep %s from being restarted, and wait until %s gone from ZooKeeper",
		holders, singularOrPlural(logs.holders, "its registration is", "their registrations are")))

	// With several brokers to start, the order matters. The next audit finds it.
	starts := auditBeforeStarting(logs.hosts)
	if len(logs.hosts) == 1 {
		starts = start(logs.hosts...)
	}

	// Without a request, only the controller remembers the deletion. If it ends too, nothing is left to cancel.
	resume := rp.cancelToKeepLogs(topics, starts)
	if slices.Contains(logs.holders, rp.controllerStatus().ID) && !slices.ContainsFunc(topics, rp.view.IsQueued) {
		resume = auditBeforeStarting(logs.hosts)
	}

	plan := sequence(save, end, await, resume).withoutSimulation()
	plan.isRescue = true
	return plan
}

// acceptsConnections reports whether a registered broker's process is known to be running.
func (c *knownCluster) acceptsConnections(id int32) bool {
	return c.answer(id).Contact != state.Unreachable || c.hungOrFirewalled(id)
}

// orRescue returns the rescue if p would destroy logs that it keeps, and p otherwise.
func (rp *remedyPlanner) orRescue(p Plan) Plan {
	logs := rp.logsToRescue()
	if logs.holders == nil || p.isRescue {
		return p
	}

	affected := p.Brokers(finding.ActionStart, finding.ActionStop, finding.ActionRestart,
		finding.ActionRepairNetwork, finding.ActionOther)
	if overlap(affected, logs.hosts) || rp.replacesController(p) || p.Has(CancelDeletion) {
		return rp.rescue(logs)
	}
	return p
}

// withRescue replaces the proposals that would destroy logs that the rescue keeps. Whatever is wrong with a holder,
// the rescue is its only remedy.
func (rp *remedyPlanner) withRescue(proposals []Proposal) []Proposal {
	logs := rp.logsToRescue()
	if logs.holders == nil {
		return proposals
	}

	proposals = slices.Clone(proposals) // they may be cached
	for i := range proposals {
		p := &proposals[i]
		p.Plan = rp.orRescue(p.Plan)
		if p.For != nil && p.For.Broker != nil && slices.Contains(logs.holders, *p.For.Broker) {
			p.Plan = rp.rescue(logs)
		}
	}
	return proposals
}
