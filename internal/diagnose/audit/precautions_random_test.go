package audit

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/remedytest"
	"kstate/model"
	"kstate/model/finding"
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
		newlyAffected := onlinePartitions(result, affectedPartitions(outage))
		wantContains(t, warnings, newlyAffected...)

		hasWarning := warnings != ""
		if want := needsWarning(result, outage, remedy); hasWarning != want {
			t.Errorf("got a warning: %t, want %t\nremedy: %s\ncheck --if-down: %s",
				hasWarning, want, remedytest.Text(&remedy), outage.Reason)
		}
	})
}

// warningsOf returns a remedy's side effects, followed by its caveat.
func warningsOf(remedy finding.Remedy) string {
	return remedy.SideEffects.String() + remedy.Caveat.String()
}

// needsWarning reports whether the remedy must warn, given the simulated stop.
func needsWarning(result *Result, outage *Outage, remedy finding.Remedy) bool {
	if outage.Safe {
		return false
	}

	// A partition that is offline already has no uptime to lose, but may still lose records.
	affected := affectedPartitions(outage)
	allWereOffline := len(affected) > 0 && len(onlinePartitions(result, affected)) == 0
	if allWereOffline {
		return remedy.Harm == finding.LosesRecords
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
	const maxTopics, maxMinISR = 4, 3
	const stream = 11 // an arbitrary second half of the random seed
	random := rand.New(rand.NewPCG(seed, stream))

	c = healthyCluster()
	c.setRelease(model.LatestIBP, model.LatestIBP)
	c.removeTopic("t")
	c.removeTopic("u")

	highestLiveID := 2 + random.Int32N(2) // 2 or 3
	if highestLiveID == 2 {
		c.removeBrokers(3)
	}

	topicCount := 1 + random.IntN(maxTopics)
	for i := range topicCount {
		addTopicWithRandomISR(c, random, numberedTopic(i), highestLiveID)
	}
	c.setStaticMinISR(1 + random.IntN(maxMinISR))
	liveBroker = 1 + random.Int32N(highestLiveID)

	// Occasionally, another live broker doesn't respond. Most IDs from 1 to 12 match no such broker.
	silentID := 1 + random.Int32N(12)
	if silentID <= highestLiveID && silentID != liveBroker {
		c.response(silentID).Contact = state.Silent
	}
	return c, liveBroker
}

// addTopicWithRandomISR adds a partition on some of brokers 1 to 4. One in five live replicas lags, and the
// partition is offline if none is in sync.
func addTopicWithRandomISR(c *cluster, random *rand.Rand, topic string, highestLiveID int32) {
	const brokers, maxReplicas = 4, 4
	assigned := randomReplicas(random, brokers, maxReplicas)
	live := filter(assigned, func(id int32) bool { return id <= highestLiveID })
	inSync := filter(live, func(int32) bool { return !oneIn(random, 5) })

	// A working controller would have elected a live member of the ISR, so the last member is down.
	down := model.Without(assigned, live)
	if len(inSync) == 0 && len(down) == 0 {
		inSync = live[:1]
	}
	if len(inSync) == 0 {
		c.setTopic(topic, assigned, noLeader, isr(down[0]))
	} else {
		c.setTopic(topic, assigned, leader(inSync[0]), isr(inSync...))
	}
}
