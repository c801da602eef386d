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
var bounceRules = []Rule{
	{
		Kind:     LeaderWithoutLog,
		Severity: finding.SeverityError,
		Means: "from the brokers: a broker has come back without its data, and no controller has noticed. " +
			"Once it is a leader again, its followers will delete their records",
		Needs:        state.Znodes | state.LiveBrokers | state.States,
		Cluster:      eachAnswer(findLeaderWithoutLog),
		Root:         kindAndBrokerAsRoot,
		Explain:      markBlocking,
		Remedies:     only(fixLeaderWithoutLog),
		BeyondCopies: true,
	},
}

func findLeaderWithoutLog(r *finder, id int32, response *state.BrokerAnswer) {
	partitions := r.ledWithoutLog(id, response)
	if partitions == nil {
		return
	}

	f := r.add(finding.Finding{Broker: &id, Reported: reportedPartitions(partitions)},
		"broker %d has lost its data but is still listed as a leader", id)
	appendDetails(f, ": once a controller tells it to lead %s, the other replicas will delete their records",
		NamePartitions(partitions))
}

// fixLeaderWithoutLog returns a plan that keeps the empty broker down until it has left the ISRs.
func fixLeaderWithoutLog(adv *adviser, f *finding.Finding) Plan {
	id := *f.Broker
	plan := stop(id).withTextAppended(" before anything else")

	// Move the controller instead of restarting its broker. A restart could leave the empty broker as
	// the last member of an ISR.
	if controller := adv.controllerStatus().ID; controller >= 0 && controller != id {
		plan = then(plan, moveController())
	}
	return plan.withCaveat(fmt.Sprintf("keep broker %d down until a controller has taken it out of the ISRs", id))
}

// ledWithoutLog returns the partitions that the broker should be leading but has no log for. It
// includes a partition only if an in-sync follower has records for it.
func (r *finder) ledWithoutLog(id int32, response *state.BrokerAnswer) (partitions []model.TopicPartition) {
	// A log that wasn't reported may still exist if a directory has failed or the logs weren't listed.
	if response.HasFailedDir() || !r.answers().Knows(id, state.AboutLogs) {
		return nil
	}

	// Refusals lists the partitions that the broker should be leading but rejects requests for.
	for _, refusal := range response.Refusals {
		tp := refusal.TopicPartition()
		_, hasLog := response.FindLog(tp)
		upToDate := r.znodes.IsCurrent(refusal.Observed)
		if hasLog || !upToDate {
			continue
		}

		hasRecords := func(follower int32) bool {
			log, _ := r.answers().Log(follower, tp)
			return log.Bytes > 0 && !log.Unserved
		}
		if slices.ContainsFunc(r.view.Partition(tp).ISR(), hasRecords) {
			partitions = append(partitions, tp)
		}
	}
	return partitions
}
