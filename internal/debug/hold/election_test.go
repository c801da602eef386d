package hold_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/model"
)

func TestElectionIsDescribedUntilItIsWritten(t *testing.T) {
	byOperator := func(r *rig) {
		r.preferFollower()
		r.accept(&model.OperatorElects{Strategy: model.PreferredStrategy, Partitions: []model.TopicPartition{t0}})
	}
	offlineByOperator := func(r *rig) {
		r.accept(&model.OperatorElects{Strategy: model.OfflineStrategy, Partitions: []model.TopicPartition{t0}})
	}
	shutDown := func(r *rig) { r.ask(1, &model.ControlledShutdown{BrokerID: 1, BrokerEpoch: -1}) }
	for name, c := range map[string]struct {
		cause                     func(*rig)
		strategy                  model.Strategy
		own, inMemory, isReaction bool
		repeats                   string
		withdrawal                model.Withdrawal
	}{
		"by a client":              {cause: askPreferred, strategy: model.PreferredStrategy, inMemory: true},
		"by the operator":          {cause: byOperator, strategy: model.PreferredStrategy, inMemory: true, own: true},
		"offline, by the operator": {cause: offlineByOperator, strategy: model.OfflineStrategy, inMemory: true, own: true},
		"by znode":                 {cause: askPreferredByZnode, strategy: model.PreferredStrategy, withdrawal: model.Withdrawal{PreferredElection: true}},
		"unclean":                  {cause: askUnclean, strategy: model.OfflineUncleanStrategy, inMemory: true},
		"for a shutdown":           {cause: shutDown, strategy: model.ControlledShutdownStrategy, isReaction: true, repeats: "will retry its request"},
		"for a death":              {cause: killLeader, strategy: model.OfflineStrategy, isReaction: true, repeats: "Like any controller, kstate will elect"},
		"unclean, for a death": {cause: killLastInSync, strategy: model.OfflineUncleanStrategy, isReaction: true,
			repeats: "would run an unclean election", withdrawal: model.Withdrawal{ForbidUnclean: []string{"t"}}},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.create("u", 4)
			c.cause(r)
			check := func() {
				r.wantUnwritten(fmt.Sprintf("the %s election of t-0", c.strategy))
				held := r.request()
				wantEqual(t, "own", held.Own, c.own)
				wantEqual(t, "in memory", held.InMemory, c.inMemory)
				wantEqual(t, "loses records", held.LosesRecords, c.strategy == model.OfflineUncleanStrategy)
				wantEqual(t, "withdrawal", held.Withdrawal, c.withdrawal)
				wantPhrase(t, "repeats", held.Repeats, c.repeats)
			}
			r.holdAt("begin")
			if c.isReaction {
				r.wantNoRequest()
			} else {
				check()
			}
			r.holdAt(stateWrite)
			check()
			r.holdAt("send")
			wantPhrase(t, "too late", r.request().TooLate, "leaders are already in")
			r.holdAt("end")
			r.runTo("begin ReplicaLeaderElection") // follows the removal of the znode
			r.wantNoRequest()
		})
	}
}

func TestElectionOfAllPartitionsCountsThem(t *testing.T) {
	r := newRig(t)
	r.create("u", 1)
	r.create("v", 1)
	r.elect(1, model.PreferredElection)
	r.holdAt("begin")
	r.wantUnwritten("the preferred election of 3 partitions")
}

func TestBalancerIsStoppedOnlyForAPreferredElection(t *testing.T) {
	for stops, cause := range map[bool]func(*rig){true: askPreferred, false: askUnclean} {
		r := newRig(t, withBalancer)
		cause(r)
		r.holdAt(stateWrite)
		r.abandon()
		wantEqual(t, "the balancer is on", r.engine.Config().AutoRebalance, !stops)
		wantEqual(t, r.outcome.Text, strings.Contains(r.outcome.Text, "balancer is off"), stops)
	}
}
