package rules

import (
	"fmt"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// LeaderWithoutLog is the kind of finding about a broker that restarted with an empty disk while no
// controller was working, so that ZooKeeper still lists it as a leader.
const LeaderWithoutLog Kind = "leader-without-log"

// lostDataRules come before controllerRules in the rule table, because the operator must see their findings
// before repairing the controller. The next working controller would make the data loss permanent.
var lostDataRules = []Rule{leaderWithoutLogRule}

var leaderWithoutLogRule = Rule{
	Kind:     LeaderWithoutLog,
	Severity: finding.SeverityError,
	Description: "from the brokers: a broker has come back without its data, and no controller has noticed. " +
		"Once it is a leader again, its followers will delete their records",
	Needs:          state.Znodes | state.LiveBrokers | state.States,
	CheckCluster:   perBrokerAnswer(findLeaderWithoutLog), // for each broker that was queried
	RootCauseID:    brokerProblemAsRootCause,
	Explain:        markBlocking,
	Remedies:       []Proposer{onePlanPerFinding(fixLeaderWithoutLog)},
	CannotSimulate: true,
}

func findLeaderWithoutLog(pass *checkPass, id int32, response *state.BrokerAnswer) {
	partitions := pass.partitionsLedWithoutLog(id, response)
	if partitions == nil {
		return
	}

	headline := fmt.Sprintf("broker %d has lost its data but is still listed as a leader", id)
	pass.report(finding.Finding{
		Headline: headline,
		Text: fmt.Sprintf("%s: once a controller tells it to lead %s, the other replicas will delete their records",
			headline, NamePartitions(partitions)),
		Broker:   &id,
		Reported: reportedPartitions(partitions),
	})
}

// partitionsLedWithoutLog returns the partitions that the broker should be leading but has no log for,
// although an in-sync follower has records for them.
func (pass *checkPass) partitionsLedWithoutLog(id int32, response *state.BrokerAnswer) []model.TopicPartition {
	// A log that wasn't reported may still exist if a directory has failed or the logs weren't listed.
	if response.HasFailedDir() || !pass.answers().Knows(id, state.AboutLogs) {
		return nil
	}

	// Only the partitions for which the broker rejected a request as their leader can qualify.
	var partitions []model.TopicPartition
	for _, rejection := range response.Refusals {
		if !pass.znodes.IsCurrent(rejection.Observed) {
			continue // the partition's state has changed since then, or its topic is being deleted
		}
		tp := rejection.TopicPartition()
		if _, hasLog := response.FindLog(tp); !hasLog && pass.isrMemberHasRecords(tp) {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}

// isrMemberHasRecords reports whether a member of tp's ISR is known to serve a log that isn't empty.
func (pass *checkPass) isrMemberHasRecords(tp model.TopicPartition) bool {
	for _, id := range pass.view.Partition(tp).ISR() {
		if log, _ := pass.answers().Log(id, tp); log.Bytes > 0 && !log.Unserved {
			return true
		}
	}
	return false
}

// fixLeaderWithoutLog returns a plan that keeps the empty broker down until it has left the ISRs.
func fixLeaderWithoutLog(rp *remedyPlanner, f *finding.Finding) Plan {
	id := *f.Broker
	plan := stop(id).withTextAppended(" before anything else")

	// Move the controller instead of restarting its broker. A restart could leave the empty broker as
	// the last member of an ISR.
	controller := rp.controllerStatus().ID // negative if there is none
	if controller >= 0 && controller != id {
		plan = sequence(plan, moveController())
	}
	return plan.withCaveat(fmt.Sprintf("keep broker %d down until a controller has taken it out of the ISRs", id))
}
