package admin

import (
	"fmt"
	"strings"

	"kstate/internal/diagnose/leaders"
	"kstate/internal/diagnose/whatif"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file adds a batch's reorders and elections to a plan, and checks that they can be requested.
// If via is viaZooKeeper, each is requested by creating a znode under /admin. Otherwise it is a Kafka
// request to the controller.

// checkBatchesRequestable refuses the plan if the changes can't be requested on the given route.
func (d *draft) checkBatchesRequestable(changes []command.LeaderChange, via changeRoute) {
	d.checkBatchRequestsSupported(changes, via)
	if via == viaZooKeeper {
		d.checkBatchZnodesFree(changes)
	}
}

// checkBatchRequestsSupported refuses the plan if the controller is too old for the Kafka requests
// that the changes need. The refusal reads "Kafka before 2.4 has no request to reorder replicas, ...".
func (d *draft) checkBatchRequestsSupported(changes []command.LeaderChange, via changeRoute) {
	unclean := partitionsToElect(changes, model.OfflineUncleanStrategy)
	switch {
	case len(unclean) > 0:
		subject := finding.WhyArguments(model.PartitionAsSubject(unclean[0]))
		alternative := fmt.Sprintf(
			"set %s=true for the topic and move the controller. For the commands, see: kstate why %s",
			model.UncleanSetting, subject)
		d.checkRequestSupported(via, "for an unclean election", alternative)
	case leaders.Reorders(changes):
		d.checkRequestSupported(via, "to reorder replicas", adviceUseZooKeeper)
	default:
		d.checkRequestSupported(via, "for this election", adviceUseZooKeeper)
	}
}

// checkBatchZnodesFree refuses the plan if a request znode that the changes need exists already.
func (d *draft) checkBatchZnodesFree(changes []command.LeaderChange) {
	if leaders.Reorders(changes) {
		d.checkNoPendingRequest(znode.ReassignPartitionsPath, "reassignment")
	}
	if leaders.Elects(changes) {
		d.checkNoPendingRequest(znode.PreferredReplicaElectionPath, "election")
	}
}

// checkNoPendingRequest checks that the request znode at path doesn't exist, because there can be only
// one request of each kind ("reassignment" or "election"). It reports whether the check passed.
func (d *draft) checkNoPendingRequest(path, kind string) bool {
	precondition := fmt.Sprintf("no other %s is waiting", kind)
	if !d.get(path).Missing {
		d.refuse(precondition, "the controller has not finished the last %s yet (%s exists). Wait until it has, "+
			"or see what is blocking it: kstate why controller", kind, path)
		return false
	}
	d.pass(precondition, "%s does not exist", path)
	return d.err == nil // a znode also appears to be missing if a read has failed
}

// requestReorder adds the request or the write that gives partitions a new replica order.
func (d *draft) requestReorder(v *model.View, reorders []znode.PartitionReassignment, via changeRoute) {
	if via != viaZooKeeper {
		var lines []string
		for _, r := range reorders {
			current := v.Assignment(r.TopicPartition).Replicas
			lines = append(lines, reassignmentLine(r.TopicPartition, current, r.Replicas))
		}
		title := "AlterPartitionReassignments: reorder " + text.Plural(len(reorders), "partition")
		d.addRequest(title, via, lines, leaders.ReorderRequest(reorders))
		return
	}

	// If a topic has changed since it was read, an outdated replica list would move its data.
	for _, topic := range topicsOf(partitionsOfMoves(reorders)) {
		d.requireUnchanged(d.lastSurvey.topicZnodes[topic])
	}
	d.createParents(znode.ReassignPartitionsPath)
	d.create(znode.ReassignPartitionsPath, znode.EncodeReassignPartitions(reorders))
}

// requestElection adds the request or the write that starts an election. The znode can only request
// a preferred election.
func (d *draft) requestElection(strategy model.Strategy, partitions []model.TopicPartition, via changeRoute) {
	if via != viaZooKeeper {
		title := fmt.Sprintf("ElectLeaders %s of %s",
			strings.ToUpper(strategy.String()), text.Plural(len(partitions), "partition"))
		d.addRequest(title, via, whatif.Names(partitions), electionRequest(strategy, partitions))
		return
	}

	d.createParents(znode.PreferredReplicaElectionPath)
	d.create(znode.PreferredReplicaElectionPath, znode.EncodePreferredReplicaElection(partitions))
}

func electionRequest(strategy model.Strategy, partitions []model.TopicPartition) *model.ElectLeaders {
	if strategy == model.OfflineUncleanStrategy {
		return &model.ElectLeaders{Type: model.UncleanElection, Partitions: partitions}
	}
	return &model.ElectLeaders{Type: model.PreferredElection, Partitions: partitions}
}
