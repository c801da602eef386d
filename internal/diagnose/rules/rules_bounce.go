package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// LeaderWithoutLog is the kind of finding about a broker that restarted with an empty disk while no
// controller was working, so that ZooKeeper still lists it as a leader.
const LeaderWithoutLog Kind = "leader-without-log"

// bounceRules are listed before controllerRules, because the operator must see their findings before
// repairing the controller. The next working controller would make the data loss permanent.
var bounceRules = []Rule{leaderWithoutLogRule}

var leaderWithoutLogRule = Rule{
	Kind:     LeaderWithoutLog,
	Severity: finding.SeverityError,
	Description: "from the brokers: a broker has come back without its data, and no controller has noticed. " +
		"Once it is a leader again, its followers will delete their records",
	Needs:          state.Znodes | state.LiveBrokers | state.States,
	CheckCluster:   perAnswer(findLeaderWithoutLog),
	RootCauseID:    kindAndBrokerAsRoot,
	Explain:        markBlocking,
	Remedies:       []Proposer{onePlanPerFinding(fixLeaderWithoutLog)},
	CannotSimulate: true,
}

func findLeaderWithoutLog(pass *checkPass, id int32, response *state.BrokerAnswer) {
	partitions := pass.ledWithoutLog(id, response)
	if partitions == nil {
		return
	}

	f := pass.reportf(finding.Finding{Broker: &id, Reported: reportedPartitions(partitions)},
		"broker %d has lost its data but is still listed as a leader", id)
	appendDetails(f, ": once a controller tells it to lead %s, the other replicas will delete their records",
		NamePartitions(partitions))
}

// fixLeaderWithoutLog returns a plan that keeps the empty broker down until it has left the ISRs.
func fixLeaderWithoutLog(rp *remedyPlanner, f *finding.Finding) Plan {
	id := *f.Broker
	plan := stop(id).withTextAppended(" before anything else")

	// Move the controller instead of restarting its broker. A restart could leave the empty broker as
	// the last member of an ISR.
	if controller := rp.controllerStatus().ID; controller >= 0 && controller != id {
		plan = sequence(plan, moveController())
	}
	return plan.withCaveat(fmt.Sprintf("keep broker %d down until a controller has taken it out of the ISRs", id))
}

// ledWithoutLog returns the partitions that the broker should be leading but has no log for. It
// includes a partition only if an in-sync follower has records for it.
func (pass *checkPass) ledWithoutLog(id int32, response *state.BrokerAnswer) (partitions []model.TopicPartition) {
	// A log that wasn't reported may still exist if a directory has failed or the logs weren't listed.
	if response.HasFailedDir() || !pass.answers().Knows(id, state.AboutLogs) {
		return nil
	}

	// Refusals lists the partitions that the broker should be leading but rejects requests for.
	for _, refusal := range response.Refusals {
		tp := refusal.TopicPartition()
		_, hasLog := response.FindLog(tp)
		upToDate := pass.znodes.IsCurrent(refusal.Observed)
		if hasLog || !upToDate {
			continue
		}

		hasRecords := func(follower int32) bool {
			log, _ := pass.answers().Log(follower, tp)
			return log.Bytes > 0 && !log.Unserved
		}
		if slices.ContainsFunc(pass.view.Partition(tp).ISR(), hasRecords) {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}
