package broker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"kstate/model"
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

func TestLeaderChangesISRThroughController(t *testing.T) {
	clock := newManualClock()
	lab := startLab(t, labOptions{clock: clock, settings: Settings{CatchUp: 10 * time.Second}})
	state := partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 4, partitionEpoch: 7, isr: []int32{1, 2}}
	lab.sendMetadata(toBrokers(1, 2, 3))
	lab.sendLeaderAndISR(state, toBrokers(1, 2, 3))
	lab.waitFor("both followers to fetch", func() bool {
		return lab.replica(2, tp0).Fetching && lab.replica(3, tp0).Fetching
	})

	// Broker 3 is proposed when it has fetched for the CatchUp time.
	clock.advance(10*time.Second - time.Millisecond)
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

	// A dead follower is removed after replica.lag.time.max.ms.
	lab.broker(2).Kill()
	clock.advance(30*time.Second - time.Nanosecond)
	mustEqual(t, "pending ISR before the lag time ends", lab.replica(1, tp0).Pending, nil)
	clock.advance(time.Nanosecond)

	shrink := lab.nextAlterPartition()
	proposal = shrink.onlyPartition(t)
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

	lab.broker(3).SetBehavior(Behavior{Mode: model.Lagging})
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
		name                   string
		topCode, partitionCode int16
		needsNewEpoch          bool // the proposal is stuck until the next LeaderAndIsr request
	}{
		{name: "top-level error", topCode: codeStaleBrokerEpoch},
		{name: "unknown server error", partitionCode: codeUnknownServerError},
		{name: "ineligible replica", partitionCode: codeIneligibleReplica},
		{name: "operation not attempted", partitionCode: codeOperationNotAttempted},
		{name: "invalid update version", partitionCode: codeInvalidUpdateVersion, needsNewEpoch: true},
		{name: "unknown topic ID", partitionCode: codeUnknownTopicID, needsNewEpoch: true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			lab := startLab(t, labOptions{brokers: []int32{1, 2}, settings: Settings{FetchInterval: time.Millisecond}})
			state := followerOutOfSync
			lab.sendMetadata(toBrokers(1, 2))
			lab.sendLeaderAndISR(state, toBrokers(1, 2))

			lab.nextAlterPartition().respond(tt.topCode, tt.partitionCode)
			lab.waitFor("the rejection", func() bool { return lab.countRequests(1, Returned, keyAlterPartition) == 1 })
			if tt.needsNewEpoch {
				state.leaderEpoch++
				state.partitionEpoch++
				lab.sendLeaderAndISR(state, toBrokers(1, 2))
			}

			retry := lab.nextAlterPartition()
			proposal := retry.onlyPartition(t)
			checkEqual(t, "leader epoch of the retry", proposal.LeaderEpoch, state.leaderEpoch)
			checkEqual(t, "partition epoch of the retry", proposal.PartitionEpoch, state.partitionEpoch)
			retry.accept()
			lab.waitForISR(tp0, []int32{1, 2})
		})
	}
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
