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
	forEachSeed(t, seedCounts{byDefault: 25, thorough: 200, sweep: 5000}, func(t *testing.T, seed uint64) {
		c, broker := clusterWithRandomISRs(seed)
		result := runRules(t, c.Snapshot)

		outage, err := result.IfDown(t.Context(), broker)
		if err != nil {
			t.Fatal(err)
		}
		remedy := result.checker.WithPrecautions(restartPlan(t, broker)).Remedy(rules.Target{})

		warnings := warningsOf(remedy)
		wantContains(t, warnings, onlinePartitions(result, affectedPartitions(outage))...)
		hasWarning := warnings != ""
		if want := needsWarning(result, outage, remedy); hasWarning != want {
			t.Errorf("got a warning: %t, want %t\nremedy: %s\ncheck --if-down: %s",
				hasWarning, want, remedy.Text(""), outage.Reason)
		}
	})
}

// warningsOf returns a remedy's side effects, followed by its caveat.
func warningsOf(remedy model.Remedy) string { return remedy.Price + remedy.Caveat }

// needsWarning reports whether the remedy must warn, given the simulated stop.
func needsWarning(result *Result, outage *Outage, remedy model.Remedy) bool {
	if outage.Safe {
		return false
	}

	// A partition that is offline already has no uptime to lose, but may still lose records.
	affected := affectedPartitions(outage)
	allWereOffline := len(affected) > 0 && len(onlinePartitions(result, affected)) == 0
	if allWereOffline {
		return remedy.Harm == model.LosesRecords
	}
	return true
}

// affectedPartitions returns those that would have no leader, or would reject acks=all writes.
func affectedPartitions(outage *Outage) []string {
	return slices.Concat(outage.Offline, outage.Refusing)
}

// onlinePartitions returns those of the partitions that have a leader now. Each is its topic's partition 0.
func onlinePartitions(result *Result, partitions []string) []string {
	return filter(partitions, func(partition string) bool {
		topic := strings.TrimSuffix(partition, "-0")
		return result.Cluster.View().Partition(model.TP(topic, 0)).IsOnline()
	})
}

// clusterWithRandomISRs returns a cluster with up to four single-partition topics on brokers 1 to 4,
// and one of its live brokers. Broker 4 is down, and so may be broker 3. Live replicas may lag.
func clusterWithRandomISRs(seed uint64) (c *cluster, liveBroker int32) {
	const brokers, maxTopics, maxMinISR = 4, 4, 3
	const stream = 11 // an arbitrary second half of the random seed
	random := rand.New(rand.NewPCG(seed, stream))

	c = healthyCluster()
	c.setRelease(model.LatestIBP, model.LatestIBP)
	c.removeTopic("t")
	c.removeTopic("u")
	liveCount := 2 + random.Int32N(2)
	if liveCount == 2 {
		c.removeBrokers(3)
	}

	for i := range 1 + random.IntN(maxTopics) {
		assigned := randomReplicas(random, brokers, brokers)
		live := filter(assigned, func(id int32) bool { return id <= liveCount })
		inSync := filter(live, func(int32) bool { return !oneIn(random, 5) }) // one in five lags
		if len(inSync) == 0 {
			c.setTopic(numberedTopic(i), assigned, noLeader, isr(assigned[0]))
		} else {
			c.setTopic(numberedTopic(i), assigned, leader(inSync[0]), isr(inSync...))
		}
	}
	c.setStaticMinISR(1 + random.IntN(maxMinISR))
	liveBroker = 1 + random.Int32N(liveCount)

	// Each of the other live brokers has a chance of one in twelve to be the one that doesn't respond.
	const odds = 12
	other := 1 + random.Int32N(odds)
	isLive := other <= liveCount
	if isLive && other != liveBroker {
		c.response(other).Contact = state.Silent
	}
	return c, liveBroker
}
