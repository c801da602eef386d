package broker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/command"
)

// These tests check how a running leader changes its ISR with AlterPartition requests. Broker 1 of a
// testLab (lab_test.go) is the leader, and the test responds for the controller
// (fake_controller_test.go).

// followerOutOfSync is a state in which broker 1 proposes to add broker 2 as soon as it fetches.
var followerOutOfSync = partitionState{tp: tp0, id: topicID, leader: 1, isr: []int32{1}, replicas: []int32{1, 2}}

// waitForISR waits until broker 1 has the given ISR for tp.
func (l *testLab) waitForISR(tp model.TopicPartition, isr []int32) {
	l.t.Helper()
	l.waitFor(fmt.Sprintf("ISR %v of %s", isr, tp), func() bool { return slices.Equal(l.replica(1, tp).ISR, isr) })
}

const catchUpTime = 10 * time.Second

func TestLeaderChangesISRThroughController(t *testing.T) {
	clock := newManualClock()
	lab := startLab(t, labOptions{clock: clock, settings: Settings{CatchUp: catchUpTime}})
	state := partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 4, partitionEpoch: 7, isr: []int32{1, 2}}
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.sendLeaderAndISR(state, toBrokers(1, 2, 3))
	lab.waitFor("both followers to fetch", func() bool {
		return lab.replica(2, tp0).Fetching && lab.replica(3, tp0).Fetching
	})

	expandISRWithBroker3(t, lab, clock) // raises the partition epoch from 7 to 8
	shrinkISRWithoutBroker2(t, lab, clock)
}

// A follower is proposed for the ISR when it has fetched for the CatchUp time.
func expandISRWithBroker3(t *testing.T, lab *testLab, clock *manualClock) {
	clock.advance(catchUpTime - time.Millisecond)
	mustEqual(t, "followers caught up too early", lab.replica(1, tp0).CaughtUp, []int32{2})
	mustEqual(t, "pending ISR too early", lab.replica(1, tp0).Pending, nil)
	clock.advance(time.Millisecond)

	expand := lab.nextAlterPartition()
	proposal := expand.onlyPartition(t)
	checkEqual(t, "request version", expand.req.Version, 3)
	checkEqual(t, "broker ID", expand.req.BrokerID, 1)
	checkEqual(t, "broker epoch", expand.req.BrokerEpoch, lab.broker(1).Snapshot().Epoch)
	checkEqual(t, "topic ID", expand.req.Topics[0].TopicID, topicID)
	checkEqual(t, "leader epoch", proposal.LeaderEpoch, 4)
	checkEqual(t, "partition epoch", proposal.PartitionEpoch, 7)
	checkEqual(t, "proposed ISR", proposedISR(proposal), []int32{1, 2, 3})

	// The ISR changes only when the controller responds.
	checkEqual(t, "ISR before the response", lab.replica(1, tp0).ISR, []int32{1, 2})
	checkEqual(t, "pending ISR before the response", lab.replica(1, tp0).Pending, []int32{1, 2, 3})
	expand.accept()
	lab.waitForISR(tp0, []int32{1, 2, 3})
	checkEqual(t, "partition epoch after the response", lab.replica(1, tp0).PartitionEpoch, 8)
	checkEqual(t, "pending ISR after the response", lab.replica(1, tp0).Pending, nil)
}

// A dead follower is removed after replica.lag.time.max.ms.
func shrinkISRWithoutBroker2(t *testing.T, lab *testLab, clock *manualClock) {
	const defaultLagTime = 30 * time.Second
	lab.broker(2).Kill()
	clock.advance(defaultLagTime - time.Nanosecond)
	mustEqual(t, "pending ISR before the lag time ends", lab.replica(1, tp0).Pending, nil)
	clock.advance(time.Nanosecond)

	shrink := lab.nextAlterPartition()
	proposal := shrink.onlyPartition(t)
	checkEqual(t, "proposed ISR", proposedISR(proposal), []int32{1, 3})
	checkEqual(t, "partition epoch", proposal.PartitionEpoch, 8)
	shrink.accept()
	lab.waitForISR(tp0, []int32{1, 3})
}

func TestLaggingBrokerLeavesAndRejoinsISR(t *testing.T) {
	clock := newManualClock()
	lab := startLab(t, labOptions{clock: clock, settings: Settings{ReplicaLagTime: 5 * time.Second}})
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.sendLeaderAndISR(partitionState{tp: tp0, id: topicID, leader: 1}, toBrokers(1, 2, 3))

	lab.broker(3).SetBehavior(Behavior{Mode: command.Lagging})
	clock.advance(5 * time.Second)
	shrink := lab.nextAlterPartition()
	checkEqual(t, "proposed ISR", proposedISR(shrink.onlyPartition(t)), []int32{1, 2})
	shrink.accept()
	lab.waitForISR(tp0, []int32{1, 2})

	lab.broker(3).SetBehavior(Behavior{})
	expand := lab.nextAlterPartition()
	checkEqual(t, "proposed ISR", proposedISR(expand.onlyPartition(t)), []int32{1, 2, 3})
	expand.accept()
	lab.waitForISR(tp0, []int32{1, 2, 3})
}

func TestProposalsAreBatchedWhileRequestIsInFlight(t *testing.T) {
	lab := startLab(t, labOptions{})
	lab.sendMetadata(toBrokers(1, 2, 3))
	u0 := model.TP("u", 0)
	causeProposal := func(tp model.TopicPartition, id model.Uuid) {
		lab.sendLeaderAndISR(partitionState{tp: tp, id: id, leader: 1, isr: []int32{1}, replicas: []int32{1, 2}}, toBrokers(1, 2))
	}

	causeProposal(tp0, topicID)
	lab.waitFor("the first request", func() bool { return lab.countRequests(1, Sent, keyAlterPartition) == 1 })

	// These two have to wait for the response, and then share one request.
	causeProposal(tp1, topicID)
	causeProposal(u0, otherTopicID)

	first := lab.nextAlterPartition()
	checkEqual(t, "partition in the first request", first.onlyPartition(t).Partition, 0)
	first.accept()

	second := lab.nextAlterPartition()
	checkEqual(t, "topics in the second request", len(second.req.Topics), 2)
	for _, topic := range second.req.Topics {
		checkEqual(t, "partitions of a topic in the second request", len(topic.Partitions), 1)
	}
	second.accept()

	for _, tp := range []model.TopicPartition{tp0, tp1, u0} {
		lab.waitForISR(tp, []int32{1, 2})
	}
}

func TestLeaderRetriesUntilItReachesController(t *testing.T) {
	lab := startLab(t, labOptions{})
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.sendLeaderAndISR(followerOutOfSync, toBrokers(1, 2))

	lab.nextAlterPartition().rejectRequest(codeNotController)
	lab.nextAlterPartition().rejectPartitions(codeNotController)
	lab.nextAlterPartition().hangUp()
	last := lab.nextAlterPartition()
	checkEqual(t, "pending ISR after three failures", lab.replica(1, tp0).Pending, []int32{1, 2})
	last.accept()

	lab.waitForISR(tp0, []int32{1, 2})
	checkEqual(t, "requests sent", lab.countRequests(1, Sent, keyAlterPartition), 4)
}

func TestLeaderProposesAgainAfterRejection(t *testing.T) {
	tests := []struct {
		name      string
		rejection rejectionCodes
	}{
		{"top-level error", rejectionCodes{top: codeStaleBrokerEpoch}},
		{"unknown server error", rejectionCodes{partition: codeUnknownServerError}},
		{"ineligible replica", rejectionCodes{partition: codeIneligibleReplica}},
		{"operation not attempted", rejectionCodes{partition: codeOperationNotAttempted}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lab := startLabWithRejectedProposal(t, tt.rejection)

			lab.acceptProposalBasedOn(followerOutOfSync)
		})
	}
}

// After these errors, the proposal is stuck until the next LeaderAndIsr request.
func TestLeaderProposesAgainInNextEpoch(t *testing.T) {
	tests := []struct {
		name      string
		rejection rejectionCodes
	}{
		{"invalid update version", rejectionCodes{partition: codeInvalidUpdateVersion}},
		{"unknown topic ID", rejectionCodes{partition: codeUnknownTopicID}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lab := startLabWithRejectedProposal(t, tt.rejection)

			next := followerOutOfSync
			next.leaderEpoch++
			next.partitionEpoch++
			lab.sendLeaderAndISR(next, toBrokers(1, 2))

			lab.acceptProposalBasedOn(next)
		})
	}
}

// rejectionCodes are the error codes of an AlterPartition response.
type rejectionCodes struct{ top, partition int16 }

// startLabWithRejectedProposal starts a lab in the state followerOutOfSync, and rejects the leader's
// first proposal to add broker 2.
func startLabWithRejectedProposal(t *testing.T, codes rejectionCodes) *testLab {
	lab := startLab(t, labOptions{brokers: []int32{1, 2}, settings: Settings{FetchInterval: time.Millisecond}})
	lab.sendMetadata(toBrokers(1, 2))
	lab.sendLeaderAndISR(followerOutOfSync, toBrokers(1, 2))

	lab.nextAlterPartition().respond(codes.top, codes.partition)
	lab.waitFor("the rejection", func() bool { return lab.countRequests(1, Returned, keyAlterPartition) == 1 })
	return lab
}

// acceptProposalBasedOn checks that the next proposal has the epochs of state, accepts it, and waits
// until broker 2 is in the ISR.
func (l *testLab) acceptProposalBasedOn(state partitionState) {
	l.t.Helper()
	retry := l.nextAlterPartition()
	proposal := retry.onlyPartition(l.t)
	checkEqual(l.t, "leader epoch of the retry", proposal.LeaderEpoch, state.leaderEpoch)
	checkEqual(l.t, "partition epoch of the retry", proposal.PartitionEpoch, state.partitionEpoch)

	retry.accept()
	l.waitForISR(tp0, []int32{1, 2})
}

func TestCatchUpJitterDependsOnlyOnSeed(t *testing.T) {
	drawTimes := func(seed uint64) []time.Duration {
		cluster := New(Config{Rand: rand.New(rand.NewPCG(seed, 1))})
		_, err := cluster.Add(1, Settings{CatchUp: time.Second, CatchUpJitter: time.Second})
		must(t, err)

		var times []time.Duration
		for range 20 {
			d := cluster.drawCatchUpTime(1)
			if d < time.Second || d > 2*time.Second {
				t.Errorf("seed %d: got catch-up time %s, want 1s to 2s", seed, d)
			}
			times = append(times, d)
		}
		return times
	}

	first := drawTimes(1)
	checkEqual(t, "times from the same seed", drawTimes(1), first)
	if slices.Equal(drawTimes(2), first) {
		t.Errorf("seeds 1 and 2 both gave %v, want different times", first)
	}
}
