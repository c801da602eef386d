package hold_test

import (
	"slices"
	"testing"

	"kstate/model"
)

// The operator can abandon a leader election until its result is written to ZooKeeper. These tests check how
// the Hold describes it. That description is called the held request.
//
// The rig (see rig_test.go) has brokers 1 to 4, and partition t-0 on brokers 1, 2 and 3, led by broker 1.
// Its controller moves only when told to: run lets it work until it is idle, and pauseBefore steps it up to
// the named step and leaves it paused there.

// An electionCase is one way to bring about an election for t-0, and the description that it should get.
type electionCase struct {
	name  string
	cause func(*rig)

	wantWhat         string
	wantOwn          bool // the operator asked for it
	wantInMemory     bool // its request is not in ZooKeeper, and so ends with the controller epoch
	wantLosesRecords bool
	wantRepeats      string           // why it would happen again if it were abandoned
	wantWithdrawal   model.Withdrawal // the changes that would withdraw it
}

var requestedElections = []electionCase{
	{
		name:         "preferred, by a client",
		cause:        requestPreferredElection,
		wantWhat:     "the preferred election of t-0",
		wantInMemory: true,
	},
	{
		name: "preferred, by the operator",
		cause: func(r *rig) {
			r.makeBroker2Preferred()
			r.operatorElectsT0(model.PreferredStrategy)
		},
		wantWhat:     "the preferred election of t-0",
		wantOwn:      true,
		wantInMemory: true,
	},
	{
		name:         "offline, by the operator",
		cause:        func(r *rig) { r.operatorElectsT0(model.OfflineStrategy) },
		wantWhat:     "the offline election of t-0",
		wantOwn:      true,
		wantInMemory: true,
	},
	{
		name:           "preferred, by znode",
		cause:          requestPreferredElectionByZnode,
		wantWhat:       "the preferred election of t-0",
		wantWithdrawal: model.Withdrawal{PreferredElection: true},
	},
	{
		name:             "unclean, by a client",
		cause:            requestUncleanElection,
		wantWhat:         "the unclean election of t-0",
		wantInMemory:     true,
		wantLosesRecords: true,
	},
}

// The controller starts these elections itself, in reaction to a broker.
var unrequestedElections = []electionCase{
	{
		name:        "leader shuts down",
		cause:       shutDownLeader,
		wantWhat:    "the controlled-shutdown election of t-0",
		wantRepeats: "will retry its request",
	},
	{
		name:        "leader dies",
		cause:       killLeader,
		wantWhat:    "the offline election of t-0",
		wantRepeats: "Like any controller, kstate will elect",
	},
	{
		name:             "last in-sync replica dies, and the topic allows unclean elections",
		cause:            killLastInSync,
		wantWhat:         "the unclean election of t-0",
		wantLosesRecords: true,
		wantRepeats:      "would run an unclean election",
		wantWithdrawal:   model.Withdrawal{ForbidUnclean: []string{"t"}},
	},
}

func shutDownLeader(r *rig) {
	const unknownEpoch = -1
	r.brokerSends(&model.ControlledShutdown{BrokerID: 1, BrokerEpoch: unknownEpoch})
}

func (r *rig) operatorElectsT0(strategy model.Strategy) {
	r.inject(&model.OperatorElects{Strategy: strategy, Partitions: []model.TopicPartition{t0}})
}

// newElectionRig returns a rig whose controller has yet to begin the election.
func newElectionRig(t *testing.T, election electionCase) *rig {
	r := newRig(t)
	r.createTopic("u", onBrokers(4)) // a bystander, which no description may include
	election.cause(r)
	return r
}

func (r *rig) wantElectionDescribed(election electionCase) {
	r.t.Helper()
	r.wantUnwrittenRequest(election.wantWhat)
	held := r.heldRequest()
	wantEqual(r.t, "Own", held.Own, election.wantOwn)
	wantEqual(r.t, "InMemory", held.InMemory, election.wantInMemory)
	wantEqual(r.t, "LosesRecords", held.LosesRecords, election.wantLosesRecords)
	wantPhrase(r.t, "Repeats", held.Repeats, election.wantRepeats)
	wantEqual(r.t, "Withdrawal", held.Withdrawal, election.wantWithdrawal)
}

func TestElectionIsDescribedUntilItIsWritten(t *testing.T) {
	for _, election := range requestedElections {
		t.Run(election.name, func(t *testing.T) {
			r := newElectionRig(t, election)

			r.pauseBefore(startOfEvent)
			r.wantElectionDescribed(election)

			r.pauseBefore(leaderAndISRWrite)
			r.wantElectionDescribed(election)
		})
	}
}

func TestUnrequestedElectionIsDescribedOnceLeaderIsChosen(t *testing.T) {
	for _, election := range unrequestedElections {
		t.Run(election.name, func(t *testing.T) {
			r := newElectionRig(t, election)

			r.pauseBefore(startOfEvent)
			r.wantNoHeldRequest()

			r.pauseBefore(leaderAndISRWrite)
			r.wantElectionDescribed(election)
		})
	}
}

func TestWrittenElectionIsTooLateToAbandon(t *testing.T) {
	for _, election := range slices.Concat(requestedElections, unrequestedElections) {
		t.Run(election.name, func(t *testing.T) {
			r := newElectionRig(t, election)
			r.pauseBefore(leaderAndISRWrite)
			r.wantUnwrittenRequest(election.wantWhat) // the Hold caches this description

			r.pauseBefore(nextRequestToBroker)

			wantPhrase(t, "TooLate", r.heldRequest().TooLate, "the new leaders are already in ZooKeeper")
		})
	}
}

func TestElectionIsForgottenAfterItsEvent(t *testing.T) {
	for _, election := range slices.Concat(requestedElections, unrequestedElections) {
		t.Run(election.name, func(t *testing.T) {
			r := newElectionRig(t, election)
			r.pauseBefore(leaderAndISRWrite)
			r.wantUnwrittenRequest(election.wantWhat) // the Hold caches this description
			r.pauseBefore(endOfEvent)

			// In most cases, this runs until the controller is idle. But the removal of a request's znode
			// causes one more event, which must not count as an election.
			r.runUpTo(startOf("ReplicaLeaderElection"))

			r.wantNoHeldRequest()
		})
	}
}

func TestElectionOfAllPartitionsCountsThem(t *testing.T) {
	r := newRig(t)
	r.createTopic("u", onBrokers(1))
	r.createTopic("v", onBrokers(1))

	r.clientRequestsElection(model.PreferredElection) // names no partitions, which means all
	r.pauseBefore(startOfEvent)

	r.wantUnwrittenRequest("the preferred election of 3 partitions")
}

// Kafka's automatic leader balancer would soon repeat an abandoned preferred election.
func TestAbandoningStopsBalancerOnlyForPreferredElection(t *testing.T) {
	t.Run("preferred", func(t *testing.T) {
		r := newRig(t, withBalancer)
		requestPreferredElection(r)
		r.pauseBefore(leaderAndISRWrite)

		r.operatorAbandonsRequest()

		wantEqual(t, "AutoRebalance", r.engine.Config().AutoRebalance, false)
		wantPhrase(t, "message to the operator", r.dropOutcome.Text, "balancer is off")
	})

	t.Run("unclean", func(t *testing.T) {
		r := newRig(t, withBalancer)
		requestUncleanElection(r)
		r.pauseBefore(leaderAndISRWrite)

		r.operatorAbandonsRequest()

		wantEqual(t, "AutoRebalance", r.engine.Config().AutoRebalance, true)
		wantNoPhrase(t, "message to the operator", r.dropOutcome.Text, "balancer is off")
	})
}
