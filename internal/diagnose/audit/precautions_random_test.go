package audit

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// A remedy that restarts a broker derives its warnings from the ISRs, while kstate check --if-down
// simulates the stop. On random clusters, the two must agree on whether the stop does harm, and the
// remedy must name each online partition that the simulation finds affected.
func TestRestartWarningsAgreeWithIfDown(t *testing.T) {
	forEachSeed(t, 200, 5000, func(t *testing.T, seed uint64) {
		c, broker := clusterWithRandomISRs(seed)
		result := runRules(t, c.Snapshot)

		outage, err := result.IfDown(t.Context(), broker)
		if err != nil {
			t.Fatal(err)
		}
		remedy := result.checker.WithPrecautions(restartPlan(t, broker)).Remedy(rules.Target{})
		warnings := remedy.Price + remedy.Caveat

		affected := slices.Concat(outage.Offline, outage.Refusing)
		affectedOnline := filter(affected, func(partition string) bool {
			topic := strings.TrimSuffix(partition, "-0")
			return result.Cluster.View().Partition(model.TP(topic, 0)).IsOnline()
		})
		wantContains(t, warnings, affectedOnline...)

		// Partitions that are already offline lose nothing by a restart, unless they may be half deleted.
		onlyOfflineAffected := len(affected) > 0 && len(affectedOnline) == 0
		isExempt := onlyOfflineAffected && remedy.Harm != model.LosesRecords
		wantWarning := !outage.Safe && !isExempt
		if hasWarning := warnings != ""; hasWarning != wantWarning {
			t.Errorf("got a warning: %t, want %t\nremedy: %s\ncheck --if-down: %s",
				hasWarning, wantWarning, remedy.Text(""), outage.Reason)
		}
	})
}

// clusterWithRandomISRs returns a cluster with up to four single-partition topics on brokers 1 to 4,
// and one of its live brokers. Broker 4 is down, and so may be broker 3. Live replicas may lag.
func clusterWithRandomISRs(seed uint64) (c *cluster, liveBroker int32) {
	const brokers = 4
	random := rand.New(rand.NewPCG(seed, 11))

	c = healthyCluster()
	c.setRelease(model.LatestIBP, model.LatestIBP)
	c.removeTopic("t")
	c.removeTopic("u")
	liveCount := 2 + random.Int32N(2)
	if liveCount == 2 {
		c.removeBrokers(3)
	}

	for i := range 1 + random.IntN(4) {
		assigned := randomReplicas(random, brokers, brokers)
		inSync := filter(assigned, func(id int32) bool { return id <= liveCount && random.IntN(5) > 0 })
		if len(inSync) == 0 {
			c.setTopic(numberedTopic(i), assigned, noLeader, isr(assigned[0]))
		} else {
			c.setTopic(numberedTopic(i), assigned, leader(inSync[0]), isr(inSync...))
		}
	}
	c.setStaticMinISR(1 + random.IntN(3))
	liveBroker = 1 + random.Int32N(liveCount)

	// Occasionally, another live broker is unresponsive.
	other := 1 + random.Int32N(12)
	if other <= liveCount && other != liveBroker {
		c.response(other).Contact = state.Silent
	}
	return c, liveBroker
}
