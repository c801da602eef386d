package broker

import (
	"testing"
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// These tests check when a leader proposes an ISR change and how it handles the outcome. They drive
// a bare Replicas (replicas_test.go) and pass the time explicitly. A partition's pending field is
// the proposal that it is waiting on, and Replicas.touched lists the partitions to review.

// newLeader returns broker 1 as the leader of t-0, in leader epoch 4 and partition epoch 7. The
// replicas are brokers 1 to 3, and no follower is fetching yet.
func newLeader(t *testing.T, isr []int32) (*Replicas, *partition) {
	r := newReplicas(t, 1)
	applyStates(r, partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 4, partitionEpoch: 7, isr: isr})
	return r, r.partitions[tp0]
}

// newExpandingLeader returns a leader that has proposed to expand the ISR from 1, 2 to 1, 2, 3.
func newExpandingLeader(t *testing.T) (*Replicas, *partition) {
	r, p := newLeader(t, []int32{1, 2})
	startFetching(r, startTime, 3, 0)
	return r, p
}

// nextEpoch keeps broker 1 as the leader, but increments both epochs of newLeader.
var nextEpoch = partitionState{tp: tp0, id: topicID, leader: 1, leaderEpoch: 5, partitionEpoch: 8, isr: []int32{1, 2}}

func atSecond(n int) time.Time { return startTime.Add(time.Duration(n) * time.Second) }

// startFetching tells the leader that a follower is fetching t-0, and would need catchUp to catch up
// from scratch. It returns the period to pass to markCaughtUp, and the time that is still needed.
func startFetching(r *Replicas, now time.Time, follower int32, catchUp time.Duration) (period int, wait time.Duration) {
	return r.setFetching(now, tp0, follower, true, func() time.Duration { return catchUp })
}

func stopFetching(r *Replicas, now time.Time, follower int32) {
	r.setFetching(now, tp0, follower, false, nil)
}

// mustHaveProposed stops the test unless p is waiting on a proposal for the given ISR.
func mustHaveProposed(t *testing.T, p *partition, isr []int32) {
	t.Helper()
	if p.pending == nil {
		t.Fatalf("got no proposal, want one for ISR %v", isr)
	}
	mustEqual(t, "proposed ISR", p.pending.To.ISR, isr)
}

func TestFollowerCatchesUpAndIsProposed(t *testing.T) {
	r, p := newLeader(t, []int32{1, 2})

	period, wait := startFetching(r, startTime, 3, time.Second)
	mustEqual(t, "time to catch up", wait, time.Second)
	mustEqual(t, "proposal before catching up", p.pending, nil)

	r.markCaughtUp(atSecond(1), tp0, 3, period)
	proposed := model.LeaderAndIsr{Leader: 1, LeaderEpoch: 4, ISR: []int32{1, 2, 3}, PartitionEpoch: 7}
	mustHaveProposed(t, p, proposed.ISR)
	checkEqual(t, "proposed state", p.pending.To, proposed)
	checkEqual(t, "topic ID of the proposal", p.pending.TopicID, topicID)
	checkEqual(t, "controller epoch of the proposal", p.pending.ControllerEpoch, controllerEpoch)

	confirmed := proposed
	confirmed.PartitionEpoch = 8
	r.applyConfirmation(r.Proposals()[0], confirmed)
	checkEqual(t, "ISR", p.isr, []int32{1, 2, 3})
	checkEqual(t, "partition epoch", p.partitionEpoch, 8)
	checkEqual(t, "proposal after the confirmation", p.pending, nil)
	checkEqual(t, "queued proposals", len(r.sendQueue), 0)
}

func TestISRMemberNeedsNoTimeToCatchUp(t *testing.T) {
	r, p := newLeader(t, []int32{1, 2})

	_, wait := startFetching(r, startTime, 2, time.Hour)

	checkEqual(t, "time to catch up", wait, 0)
	checkEqual(t, "caught up", p.followers.find(2).isCaughtUp(), true)
}

func TestInterruptedFollowerKeepsProgressWithSameLeader(t *testing.T) {
	r, p := newLeader(t, []int32{1, 2})

	// The follower stops after 4 of the 10 seconds that it needs.
	period, _ := startFetching(r, startTime, 3, 10*time.Second)
	stopFetching(r, atSecond(4), 3)
	r.markCaughtUp(atSecond(10), tp0, 3, period)
	checkEqual(t, "caught up while not fetching", p.followers.find(3).isCaughtUp(), false)

	_, wait := startFetching(r, atSecond(20), 3, time.Hour)
	checkEqual(t, "time to catch up after resuming", wait, 6*time.Second)

	// A new leader epoch interrupts it again one second later.
	r.Handle(atSecond(21), currentEpochs.leaderAndISR(nextEpoch))
	_, wait = startFetching(r, atSecond(30), 3, time.Hour)
	checkEqual(t, "time to catch up in the new epoch", wait, 5*time.Second)
}

func TestDeadFollowerIsNotProposed(t *testing.T) {
	r, p := newLeader(t, []int32{1})

	handle(r, currentEpochs.updateMetadata(clusterMetadata{controller: 2, live: []int32{1, 2}}))
	startFetching(r, startTime, 3, 0)
	mustEqual(t, "proposal while broker 3 is not alive", p.pending, nil)

	r.touched = nil
	handle(r, currentEpochs.updateMetadata(clusterMetadata{controller: 2, live: []int32{1, 2, 3}}))
	mustEqual(t, "partitions to review", r.touched, []model.TopicPartition{tp0})
	r.maybeExpandISR(p)
	mustHaveProposed(t, p, []int32{1, 3})
}

func TestLaggingFollowersAreRemovedFromISR(t *testing.T) {
	const maxLag = 30 * time.Second
	r, p := newLeader(t, []int32{1, 2, 3})

	// Until broker 3 fetches, its lag counts from the start of the leadership.
	startFetching(r, startTime, 2, 0)
	mustEqual(t, "next check", r.maybeShrinkISR(startTime, tp0, maxLag), atSecond(30))

	startFetching(r, atSecond(5), 3, 0)
	mustEqual(t, "next check when nobody lags", r.maybeShrinkISR(atSecond(30), tp0, maxLag), time.Time{})
	mustEqual(t, "proposal when nobody lags", p.pending, nil)

	// Each follower is removed maxLag after it stops fetching.
	stopFetching(r, atSecond(40), 2)
	stopFetching(r, atSecond(50), 3)
	mustEqual(t, "next check when both lag", r.maybeShrinkISR(atSecond(69), tp0, maxLag), atSecond(70))

	r.maybeShrinkISR(atSecond(70), tp0, maxLag)
	mustHaveProposed(t, p, []int32{1, 3})
	r.applyConfirmation(p.pending, p.pending.To)

	r.maybeShrinkISR(atSecond(80), tp0, maxLag)
	mustHaveProposed(t, p, []int32{1})
}

func TestRejectedProposalOutcomeDependsOnError(t *testing.T) {
	tests := []struct {
		name string
		code int16
		want rejectionOutcome
	}{
		{"OPERATION_NOT_ATTEMPTED", codeOperationNotAttempted, proposalRolledBack},
		{"INELIGIBLE_REPLICA", codeIneligibleReplica, proposalRolledBack},
		{"UNKNOWN_TOPIC_OR_PARTITION", codeUnknownTopicOrPartition, proposalStuck},
		{"UNKNOWN_TOPIC_ID", codeUnknownTopicID, proposalStuck},
		{"FENCED_LEADER_EPOCH", codeFencedLeaderEpoch, proposalStuck},
		{"INVALID_UPDATE_VERSION", codeInvalidUpdateVersion, proposalStuck},
		{"INVALID_REQUEST", codeInvalidRequest, proposalStuck},
		{"NEW_LEADER_ELECTED", codeNewLeaderElected, proposalStuck},
		{"UNKNOWN_SERVER_ERROR", codeUnknownServerError, proposalRequeued},
		{"KAFKA_STORAGE_ERROR", codeKafkaStorageError, proposalRequeued},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r, p := newExpandingLeader(t)

			checkEqual(t, "outcome", r.applyRejection(p.pending, tt.code), tt.want)
			checkEqual(t, "still pending", p.pending != nil, tt.want != proposalRolledBack)
			checkEqual(t, "queued again", len(r.sendQueue) > 0, tt.want == proposalRequeued)
			checkEqual(t, "ISR", p.isr, []int32{1, 2})

			applyStates(r, nextEpoch)
			checkEqual(t, "proposal after the next LeaderAndIsr", p.pending, nil)
		})
	}
}

func TestLeaderAndISROvertakesProposalInFlight(t *testing.T) {
	r, p := newExpandingLeader(t)
	inFlight := p.pending

	// The leader sends no second proposal while the first is in flight.
	applyStates(r, nextEpoch)
	startFetching(r, startTime, 3, 0)
	mustEqual(t, "second proposal", p.pending, nil)

	// The late confirmation doesn't change the ISR, but lets the leader propose again.
	confirmed := inFlight.To
	confirmed.PartitionEpoch = 8
	r.touched = nil
	r.applyConfirmation(inFlight, confirmed)
	checkEqual(t, "ISR", p.isr, []int32{1, 2})
	checkEqual(t, "partitions to review", r.touched, []model.TopicPartition{tp0})

	r.maybeExpandISR(p)
	mustHaveProposed(t, p, []int32{1, 2, 3})
	checkEqual(t, "proposed leader epoch", p.pending.To.LeaderEpoch, 5)
	checkEqual(t, "proposed partition epoch", p.pending.To.PartitionEpoch, 8)
}

func TestConfirmationWithWrongEpochIsIgnored(t *testing.T) {
	tests := map[string]func(*model.LeaderAndIsr){
		"different leader epoch": func(s *model.LeaderAndIsr) { s.LeaderEpoch++ },
		"older partition epoch":  func(s *model.LeaderAndIsr) { s.PartitionEpoch-- },
	}
	for name, changeEpoch := range tests {
		t.Run(name, func(t *testing.T) {
			r, p := newExpandingLeader(t)
			confirmed := p.pending.To
			changeEpoch(&confirmed)

			r.applyConfirmation(p.pending, confirmed)

			checkEqual(t, "ISR", p.isr, []int32{1, 2})
			checkEqual(t, "still pending", p.pending != nil, true)
			checkEqual(t, "queued proposals", len(r.sendQueue), 0)
		})
	}
}

func TestAlterPartitionUsesHighestCommonVersion(t *testing.T) {
	const noRequest = -1
	newest := Settings{InterBrokerProtocol: model.LatestIBP, Release: model.IBP_3_9_IV0}
	tests := []struct {
		name          string
		settings      Settings
		controllerMax int16 // the highest version that the controller supports
		noTopicID     bool
		wantVersion   int16
	}{
		{name: "newest broker and controller", settings: newest, controllerMax: 3, wantVersion: 3},
		{name: "controller supports version 2", settings: newest, controllerMax: 2, wantVersion: 2},
		{name: "controller supports version 0", settings: newest, controllerMax: 0, wantVersion: 0},
		{name: "controller lacks the API", settings: newest, controllerMax: noSupportedVersion, wantVersion: noRequest},
		{name: "topic has no ID", settings: newest, controllerMax: 3, noTopicID: true, wantVersion: 1},
		{
			name:          "protocol has no topic IDs",
			settings:      Settings{InterBrokerProtocol: model.IBP_2_7_IV2, Release: model.IBP_3_9_IV0},
			controllerMax: 3,
			wantVersion:   1,
		},
		{
			name:          "release 2.7",
			settings:      Settings{InterBrokerProtocol: model.IBP_2_7_IV2, Release: model.IBP_2_7_IV0},
			controllerMax: 3,
			wantVersion:   0,
		},
		{
			name:          "release 3.2",
			settings:      Settings{InterBrokerProtocol: model.IBP_3_2_IV0, Release: model.IBP_3_2_IV0},
			controllerMax: 3,
			wantVersion:   1,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, p := newExpandingLeader(t)
			if tt.noTopicID {
				p.pending.TopicID = model.Uuid{}
			}
			broker := &Broker{id: 1, settings: tt.settings}

			built := broker.buildAlterPartition([]*Proposal{p.pending}, brokerEpoch, tt.controllerMax)

			mustEqual(t, "a request was built", built != nil, tt.wantVersion != noRequest)
			if built == nil {
				return
			}
			req := roundTrip(t, built).(*kmsg.AlterPartitionRequest)
			checkEqual(t, "version", req.Version, tt.wantVersion)
			checkEqual(t, "broker epoch", req.BrokerEpoch, brokerEpoch)
			checkEqual(t, "topic is sent by name", req.Topics[0].Topic == "t", tt.wantVersion <= 1)

			proposal := req.Topics[0].Partitions[0]
			checkEqual(t, "ISR", proposedISR(proposal), []int32{1, 2, 3})
			checkEqual(t, "leader epoch", proposal.LeaderEpoch, 4)
			checkEqual(t, "partition epoch", proposal.PartitionEpoch, 7)
			for _, member := range proposal.NewEpochISR {
				checkEqual(t, "broker epoch of an ISR member", int64(member.BrokerEpoch), unknownBrokerEpoch)
			}
		})
	}
}
