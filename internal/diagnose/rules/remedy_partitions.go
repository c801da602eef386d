package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the remedies that get a leader elected for an offline partition whose znodes are
// intact. If an in-sync replica is up, the controller only has to elect it (letElect). Otherwise it takes
// an unclean election (electUncleanly), which may lose records.

// forceElection returns last-resort plans for electing a leader of a partition whose znodes are intact.
func (rp *remedyPlanner) forceElection(tp model.TopicPartition, p *model.Partition) []Plan {
	// A partition without a state znode needs repairLeftover or createState instead.
	if rp.leftover(tp) != state.NoLeftover || rp.znodes.IsAdded(tp) {
		return nil
	}
	if rp.inSyncIsUp(tp) {
		return rp.letElect(tp)
	}

	// If starting a broker can't lead to a clean election either, the operator must choose the ISR.
	noCleanCandidate := p.Leadership != nil && len(rp.cleanCandidates(p)) == 0
	if noCleanCandidate && len(p.Assignment.Replicas) > 1 {
		path := znode.TopicPartitionStatePath(tp)
		setISR := rp.write("make the replica with the most records the only ISR member in "+path, path, nil)
		plan := sequence(setISR, moveController())
		plan.loses = []model.TopicPartition{tp}
		warning := fmt.Sprintf("any records in %s that the chosen replica is missing will be lost", tp)
		return []Plan{plan.withSideEffect(finding.LosesRecords, warning)}
	}
	return nil
}

// letElect returns plans that get the controller to elect a leader for tp, which has a live in-sync replica.
func (rp *remedyPlanner) letElect(tp model.TopicPartition) []Plan {
	// An ACL may be keeping the controller from writing the state znode.
	path := znode.TopicPartitionStatePath(tp)
	if rp.znodes.Writers(path) != nil || rp.doubtfulWriters(tp) != nil {
		return []Plan{sequence(rp.openToBrokers(path), moveController())}
	}

	// One topic's invalid config can make the controller's elections fail for other topics too.
	culprit, configErr := rp.electionFailure()
	if configErr == nil {
		return rp.restartAny("so that the controller elects leaders")
	}
	fixConfig := sequence(rp.correctInvalidSettings(culprit.Topic), moveController())
	if rp.mayPredate24() {
		return []Plan{fixConfig}
	}
	return []Plan{rp.requestUnclean([]model.TopicPartition{tp}, partitionOptions(tp)), fixConfig}
}

// electUncleanly is a Proposer for offline partitions that need an unclean election. If there are
// many, it proposes a single election for all of them.
func electUncleanly(rp *remedyPlanner, findings []*finding.Finding) []Proposal {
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
		return []Proposal{{Plan: rp.electBest(partitions, noOthersOffline), LastResort: true}}
	}
	return perPartition((*remedyPlanner).uncleanElections)(rp, eligible)
}

// needsUnclean reports whether tp is offline and has online replicas, none of which is in sync.
func (rp *remedyPlanner) needsUnclean(tp model.TopicPartition) bool {
	return rp.view.PartitionState(tp) == model.OfflinePartition &&
		!rp.inSyncIsUp(tp) &&
		len(rp.onlineReplicas(tp)) > 0
}

// uncleanElections returns the plans that make an out-of-sync replica the leader of tp, best first.
func (rp *remedyPlanner) uncleanElections(tp model.TopicPartition, _ *model.Partition) []Plan {
	// Kafka's unclean election picks the first online replica, however short its log is.
	leader := rp.onlineReplicas(tp)[0]
	electFirst := rp.electUnclean([]model.TopicPartition{tp}, false)
	if electFirst.Has(ElectUnclean) {
		electFirst = electFirst.withTextAppended(" to make broker %d the leader", leader)
	}
	if electFirst.loses == nil {
		note := fmt.Sprintf("broker %d has the only copy of %s, so electing it loses nothing", leader, tp)
		electFirst = electFirst.withCaveat(note)
	}

	if electLongest, newOrder := rp.electLongestLog(tp); newOrder != nil {
		return []Plan{electLongest, electFirst}
	}
	return []Plan{electFirst}
}

// restartAny returns a plan that restarts the first live broker other than the controller. Use it
// when restarting any broker will do. It returns nil if there is no such broker or the controller
// wouldn't react to the restart.
func (rp *remedyPlanner) restartAny(effect string) []Plan {
	if !rp.noticesRestarts() || rp.facts.Hold.Paused {
		return nil
	}
	for _, id := range rp.view.Live() {
		if id != rp.controllerStatus().ID {
			return []Plan{rp.restart(id).withTextAppended(", %s", effect)}
		}
	}
	return nil
}

// noticesRestarts reports whether the controller can detect broker restarts. It reads all broker
// registrations together, so a single unparsable one makes it miss every change.
// Kafka: KafkaController.processBrokerChange.
func (rp *remedyPlanner) noticesRestarts() bool { return len(rp.unparsable(znode.BrokerKind)) == 0 }
