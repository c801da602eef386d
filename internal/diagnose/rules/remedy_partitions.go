package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies that get a leader elected for an offline partition whose znodes are
// intact. There are three cases:
//
//   - An in-sync replica is up, so the controller only has to elect it (promptCleanElection).
//   - None of the replicas is in the ISR, so the operator has to rewrite the ISR (see needsISRRewrite).
//   - Only out-of-sync replicas are up, so it takes an unclean election (proposeUncleanElections).
//
// The last two may lose records. forceElection is the entry point for the first two.

// forceElection returns the plans that prompt a clean election for tp or rewrite its ISR, whichever it
// needs. It returns nil if neither would help.
func (rp *remedyPlanner) forceElection(tp model.TopicPartition, p *model.Partition) []Plan {
	// A partition without a state znode needs statelessPartitionRemedies or createState instead.
	if rp.hasLogsWithoutState(tp) || rp.znodes.IsAdded(tp) {
		return nil
	}
	if rp.hasOnlineCleanCandidate(tp) {
		return rp.promptCleanElection(tp)
	}
	if !rp.needsISRRewrite(p) {
		return nil
	}

	// The write has no data, because the operator has to choose the replica.
	path := znode.TopicPartitionStatePath(tp)
	setISR := rp.writeZnode("make the replica with the most records the only ISR member in "+path, path, nil)
	warning := fmt.Sprintf("any records in %s that the chosen replica is missing will be lost", tp)
	return []Plan{sequence(setISR, moveController()).withRecordLossIn([]model.TopicPartition{tp}, warning)}
}

// needsISRRewrite reports whether p has several replicas and none of them is in its ISR, so that not
// even starting a broker can lead to a clean election.
func (rp *remedyPlanner) needsISRRewrite(p *model.Partition) bool {
	return p.Leadership != nil && len(rp.cleanElectionCandidates(p)) == 0 && len(p.Assignment.Replicas) > 1
}

// promptCleanElection returns plans that get the controller to elect a leader for tp, which has a
// live in-sync replica.
func (rp *remedyPlanner) promptCleanElection(tp model.TopicPartition) []Plan {
	if canWrite, _ := rp.controllerCanWriteState(tp); canWrite != state.Yes {
		return []Plan{sequence(rp.openToBrokers(znode.TopicPartitionStatePath(tp)), moveController())}
	}

	// One topic's invalid config can make the controller's elections fail for other topics too.
	if misconfigured, configErr := rp.electionFailure(); configErr != nil {
		fixConfig := sequence(rp.repairUnparsableConfigs(misconfigured.Topic), moveController())
		if rp.mustAvoidKafka24Features() { // an unclean election can't be requested
			return []Plan{fixConfig}
		}
		// With an in-sync replica up, the requested election is unclean in name only.
		return []Plan{rp.electUncleanByRequest([]model.TopicPartition{tp}, partitionOptions(tp)), fixConfig}
	}

	return rp.restartAnyBroker("so that the controller elects leaders")
}

// restartAnyBroker returns a plan that restarts the first live broker other than the controller. Use it
// when restarting any broker will do. The purpose is a clause that ends the step's description. It
// returns nil if there is no such broker, or if the controller wouldn't react to the restart.
func (rp *remedyPlanner) restartAnyBroker(purpose string) []Plan {
	controllerIsPaused := rp.facts.Hold.Paused // possible only if kstate is the controller
	if controllerIsPaused || !rp.controllerNoticesRestarts() {
		return nil
	}
	for _, id := range rp.view.Live() {
		if id != rp.controllerStatus().ID {
			return []Plan{rp.restart(id).withTextAppended(", %s", purpose)}
		}
	}
	return nil
}

// controllerNoticesRestarts reports whether the controller can detect broker restarts. It reads all broker
// registrations together, so a single unparsable one makes it miss every change.
// Kafka: KafkaController.processBrokerChange.
func (rp *remedyPlanner) controllerNoticesRestarts() bool {
	return len(rp.unparsableZnodesOf(znode.BrokerKind)) == 0
}

// proposeUncleanElections proposes unclean elections for those of the findings' partitions that need one.
// If there are many, it proposes a single plan for all of them.
func proposeUncleanElections(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
	var eligible []*finding.Finding
	var partitions []model.TopicPartition
	for _, f := range findings {
		if tp := partitionOf(f); rp.needsUnclean(tp) {
			eligible = append(eligible, f)
			partitions = append(partitions, tp)
		}
	}

	if len(partitions) > maxFindingsWithPlans {
		noOthersOffline := len(partitions) == rp.view.OfflinePartitionCount
		return []Proposal{{Plan: rp.electBestReplicas(partitions, noOthersOffline), LastResort: true}}
	}
	proposeForEach := perPartition((*remedyPlanner).uncleanElectionPlans)
	return proposeForEach(rp, eligible)
}

// needsUnclean reports whether tp is offline and has online replicas, none of which is in sync.
func (rp *remedyPlanner) needsUnclean(tp model.TopicPartition) bool {
	return rp.view.PartitionState(tp) == model.OfflinePartition &&
		!rp.hasOnlineCleanCandidate(tp) &&
		len(rp.onlineReplicas(tp)) > 0
}

// uncleanElectionPlans returns the plans that make an out-of-sync replica the leader of tp, best first.
// Kafka's unclean election picks the first online replica, however short its log is. If another
// replica is a better choice, the best plan moves it to the front before the election.
func (rp *remedyPlanner) uncleanElectionPlans(tp model.TopicPartition, _ *model.Partition) []Plan {
	electFirst := rp.electFirstOnlineReplica(tp)
	reordering, found := rp.feasibleReordering(tp)
	if !found { // reordering is unnecessary or impossible
		return []Plan{electFirst}
	}
	return []Plan{rp.electAfterReordering(reordering), electFirst}
}

// electFirstOnlineReplica returns a plan for a plain unclean election of tp, such as "run an unclean
// election for orders-0 to make broker 2 the leader".
func (rp *remedyPlanner) electFirstOnlineReplica(tp model.TopicPartition) Plan {
	plan := rp.electUnclean([]model.TopicPartition{tp}, false /* noOthersOffline */)
	leader := rp.onlineReplicas(tp)[0]

	// Before Kafka 2.4, the plan changes the topic's config instead of requesting an election.
	if plan.Has(ElectUnclean) {
		plan = plan.withTextAppended(" to make broker %d the leader", leader)
	}
	if len(plan.mayLoseRecords) == 0 {
		note := fmt.Sprintf("broker %d has the only copy of %s, so electing it loses nothing", leader, tp)
		plan = plan.withCaveat(note)
	}
	return plan
}
