package hold_test

import (
	"fmt"
	"testing"

	"kstate/model"
)

// These tests check how the Hold describes a leader election that the operator could abandon.
// In that description, Own means that the operator asked for it, InMemory that its request is not in ZooKeeper,
// and Repeats says why the election would happen again. Withdrawal lists the changes that would cancel it.
//
// The tests use the rig in rig_test.go, which starts with brokers 1 to 4 and t-0 on brokers 1, 2 and 3.
// pauseBefore steps the controller up to the named step, and leaves it paused there.

func TestElectionIsDescribedUntilItIsWritten(t *testing.T) {
	operatorElects := func(r *rig, strategy model.Strategy) {
		r.inject(&model.OperatorElects{Strategy: strategy, Partitions: []model.TopicPartition{t0}})
	}
	tests := []struct {
		name       string
		cause      func(*rig)
		strategy   model.Strategy
		isReaction bool // nobody asked for the election, so it is unknown when its event begins

		wantOwn, wantInMemory bool
		wantRepeats           string
		wantWithdrawal        model.Withdrawal
	}{
		{name: "preferred, by a client", cause: requestPreferredElection, strategy: model.PreferredStrategy, wantInMemory: true},
		{
			name: "preferred, by the operator",
			cause: func(r *rig) {
				r.makeBroker2Preferred()
				operatorElects(r, model.PreferredStrategy)
			},
			strategy:     model.PreferredStrategy,
			wantOwn:      true,
			wantInMemory: true,
		},
		{
			name:         "offline, by the operator",
			cause:        func(r *rig) { operatorElects(r, model.OfflineStrategy) },
			strategy:     model.OfflineStrategy,
			wantOwn:      true,
			wantInMemory: true,
		},
		{
			name:           "preferred, by znode",
			cause:          requestPreferredElectionByZnode,
			strategy:       model.PreferredStrategy,
			wantWithdrawal: model.Withdrawal{PreferredElection: true},
		},
		{name: "unclean, by a client", cause: requestUncleanElection, strategy: model.OfflineUncleanStrategy, wantInMemory: true},
		{
			name:        "leader shuts down",
			cause:       func(r *rig) { r.clientSends(&model.ControlledShutdown{BrokerID: 1, BrokerEpoch: -1}) },
			strategy:    model.ControlledShutdownStrategy,
			isReaction:  true,
			wantRepeats: "will retry its request",
		},
		{
			name:        "leader dies",
			cause:       killLeader,
			strategy:    model.OfflineStrategy,
			isReaction:  true,
			wantRepeats: "Like any controller, kstate will elect",
		},
		{
			name:           "last in-sync replica dies",
			cause:          killLastInSync,
			strategy:       model.OfflineUncleanStrategy,
			isReaction:     true,
			wantRepeats:    "would run an unclean election",
			wantWithdrawal: model.Withdrawal{ForbidUnclean: []string{"t"}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t)
			r.createTopic("u", onBrokers(4))
			tt.cause(r)
			checkDescription := func() {
				t.Helper()
				r.wantUnwrittenRequest(fmt.Sprintf("the %s election of t-0", tt.strategy))
				held := r.heldRequest()
				wantEqual(t, "Own", held.Own, tt.wantOwn)
				wantEqual(t, "InMemory", held.InMemory, tt.wantInMemory)
				wantEqual(t, "LosesRecords", held.LosesRecords, tt.strategy == model.OfflineUncleanStrategy)
				wantEqual(t, "Withdrawal", held.Withdrawal, tt.wantWithdrawal)
				wantPhrase(t, "Repeats", held.Repeats, tt.wantRepeats)
			}

			r.pauseBefore(startOfEvent)
			if tt.isReaction {
				r.wantNoHeldRequest()
			} else {
				checkDescription()
			}

			r.pauseBefore(leaderAndISRWrite)
			checkDescription()

			r.pauseBefore(nextRequestToBroker)
			wantPhrase(t, "TooLate", r.heldRequest().TooLate, "leaders are already in")

			// Removing the request's znode causes one more event, which must not count as an election.
			r.pauseBefore(endOfEvent)
			r.runUpTo(startOf("ReplicaLeaderElection"))
			r.wantNoHeldRequest()
		})
	}
}

func TestElectionOfAllPartitionsCountsThem(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.createTopic("v", onBrokers(1))

	r.clientRequestsElection(model.PreferredElection)
	r.pauseBefore(startOfEvent)

	r.wantUnwrittenRequest("the preferred election of 3 partitions")
}

// Kafka's automatic leader balancer would soon repeat an abandoned preferred election.
func TestAbandoningStopsBalancerOnlyForPreferredElection(t *testing.T) {
	tests := []struct {
		name        string
		cause       func(*rig)
		wantStopped bool
	}{
		{name: "preferred", cause: requestPreferredElection, wantStopped: true},
		{name: "unclean", cause: requestUncleanElection},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newRig(t, withBalancer)
			tt.cause(r)
			r.pauseBefore(leaderAndISRWrite)

			r.operatorAbandonsRequest()

			wantEqual(t, "AutoRebalance", r.engine.Config().AutoRebalance, !tt.wantStopped)
			wantPhraseIf(t, "outcome", r.dropOutcome.Text, "balancer is off", tt.wantStopped)
		})
	}
}
