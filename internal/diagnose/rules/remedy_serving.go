package rules

import (
	"fmt"
	"slices"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/finding"
)

// This file has the remedies for partitions that look healthy in ZooKeeper, but that clients can't use.
// Either an in-sync follower holds up acks=all writes, or the leader answers requests with an error,
// which the code calls a refusal. Only the brokers' responses reveal these problems.

// stalledISRMemberRemedies returns the plans for a follower that has stopped fetching but is still in the ISR.
func (rp *remedyPlanner) stalledISRMemberRemedies(f *finding.Finding) []Plan {
	tp := partitionOf(f)
	follower := *f.Broker
	leader := rp.view.Partition(tp).Leader()

	// If the whole broker is at fault, such as by not responding, that has its own finding and remedies.
	if rp.brokerFault(follower) != "" {
		return nil
	}
	repair := repairFetching(follower, leader)

	// A follower that kstate hasn't heard from may be healthy, so it must not be stopped.
	if !rp.answers().HasAnswered(follower) {
		return []Plan{repair}
	}

	// A follower's replication throttle can slow it down even while it is in the ISR.
	if throttles := rp.rateLimitsInSync(tp, follower); throttles != nil {
		return []Plan{
			waitStep(fmt.Sprintf("wait until the throttle lets broker %d fetch again", follower)),
			rp.relieveThrottle(tp, throttles, follower).withoutSimulation(),
			repair.withCondition("if that does not help"),
		}
	}

	repair = repair.withCaveat(
		"if this lasts longer than replica.lag.time.max.ms, the leader is failing to take it out of the ISR")
	if !rp.othersCanTakeOver(follower) {
		return []Plan{repair}
	}
	stopFollower := stop(follower).withTextAppended(" if that will take a while, so that it leaves the ISR")
	return []Plan{repair, stopFollower.withLowerRank()}
}

// leaderRefusalRemedies returns the plans for a broker that rejects requests for a partition that it should be leading.
func (rp *remedyPlanner) leaderRefusalRemedies(f *finding.Finding) []Plan {
	id := *f.Broker
	tp := partitionOf(f)

	reason, _ := rp.whyRefused(id, rp.refusalOf(f))
	switch reason {
	case notNotifiedOfElection:
		return rp.remediesForStaleBroker(id)
	case outdatedISR:
		return []Plan{moveController().withoutSimulation()}
	case stillStarting:
		return []Plan{waitForStart(id)}
	case recentlyElected:
		return []Plan{waitForBusyBrokers()}
	case logNotServed: // the broker has a log for the partition, but doesn't serve it
		log, _ := rp.answers().Log(id, tp)
		return rp.plansForUnservedLog(id, tp, log)
	case failedLogDir:
		return []Plan{referToBroker(id)} // refers to "kstate why broker"
	case higherLeaderEpoch:
		return []Plan{rp.restart(rp.hostsOfFencedPartitions(tp.Topic)...).withoutSimulation()}
	default:
		return []Plan{rp.fixIgnoredRequest(id, tp)}
	}
}

// refusalOf returns the error that f's broker gave for f's partition. There must be one.
func (rp *remedyPlanner) refusalOf(f *finding.Finding) *state.Refusal {
	tp := partitionOf(f)
	refusals := rp.answerOf(*f.Broker).Refusals
	i := slices.IndexFunc(refusals, func(r state.Refusal) bool { return r.TopicPartition() == tp })
	return &refusals[i]
}

// hostsOfFencedPartitions returns the live brokers that host a fenced partition of topic. A partition
// is fenced if its leader has a higher leader epoch than its state znode.
func (rp *remedyPlanner) hostsOfFencedPartitions(topic string) []int32 {
	hosts := map[int32]bool{}
	for _, response := range rp.answers().Brokers {
		for _, refusal := range response.Refusals {
			if refusal.Topic != topic || refusal.Code != model.ErrFencedLeaderEpoch {
				continue
			}
			if !rp.znodes.IsCurrent(refusal.Observed) {
				continue // the partition has changed since the broker responded
			}
			for _, id := range rp.liveReplicas(refusal.TopicPartition()) {
				hosts[id] = true
			}
		}
	}
	return sortedKeys(hosts)
}

func waitForBusyBrokers() Plan {
	return waitStep("wait 30 seconds and check again, because the brokers may only be busy")
}
