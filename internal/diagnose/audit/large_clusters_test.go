package audit

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file builds the large clusters for the tests and benchmarks that measure cost.

// partitionsPerTopic is the size of the topics in gridCluster and outageCluster.
const partitionsPerTopic = 100

// gridBrokers is the number of brokers in gridCluster. Their IDs start at 0.
const gridBrokers = 12

// addBrokerCountedFromZero is like addBroker, but also works for broker 0. addBroker uses the ID as the
// port, and port 0 is not valid.
func (c *cluster) addBrokerCountedFromZero(id int32) {
	port := id + 1
	c.putEphemeral(znode.BrokerIDPath(id), registration(port))
}

// gridCluster returns a healthy cluster with topics t0, t1 and so on. Broker 1 is the controller.
// Partition n of each topic is on brokers n, n+1 and n+2, modulo gridBrokers.
func gridCluster(topics int) *cluster {
	c := &cluster{&state.Snapshot{Znodes: znodes.New(), Config: state.DefaultConfig()}}
	c.setController(1)
	c.put(znode.ControllerEpochPath, "1")
	for id := range int32(gridBrokers) {
		c.addBrokerCountedFromZero(id)
	}

	for i := range topics {
		var lists [][]int32
		for n := range int32(partitionsPerTopic) {
			ids := replicas(n%gridBrokers, (n+1)%gridBrokers, (n+2)%gridBrokers)
			lists = append(lists, ids)
			c.setState(fmt.Sprintf("t%d-%d", i, n), leader(ids[0]), isr(ids...))
		}
		c.setReplicas(numberedTopic(i), lists...)
	}
	return c
}

// numberedTopic returns t0, t1 and so on.
func numberedTopic(i int) string { return fmt.Sprint("t", i) }

// The size of outageCluster. A broker's rack is its ID modulo outageRacks.
const (
	outageRacks    = 3
	brokersPerRack = 10
	outageBrokers  = outageRacks * brokersPerRack
)

// outageCluster returns a cluster in which the brokers that match hasFailed went down one by one, in
// a random order. Each partition has a replica in every rack, and min.insync.replicas is 2. Every
// tenth topic allows unclean elections. For the others, that setting is unknown.
func outageCluster(topics int, hasFailed func(id int32) bool) *cluster {
	random := rand.New(rand.NewPCG(1, 1))
	turnToFail := random.Perm(outageBrokers) // by broker ID; a broker with a higher number failed later
	failedEarlier := func(a, b int32) int { return cmp.Compare(turnToFail[a], turnToFail[b]) }

	c := clusterOfSurvivors(hasFailed)
	for i := range topics {
		topic := numberedTopic(i)
		var lists [][]int32
		for n := range partitionsPerTopic {
			ids := randomBrokerInEachRack(random)
			lists = append(lists, ids)

			partition := fmt.Sprint(topic, "-", n)
			live := slices.DeleteFunc(slices.Clone(ids), hasFailed)
			if len(live) > 0 {
				c.setState(partition, leader(live[0]), isr(live...))
			} else {
				// An offline partition keeps its last leader in the ISR.
				lastToFail := slices.MaxFunc(ids, failedEarlier)
				c.setState(partition, noLeader, isr(lastToFail))
			}
		}
		c.setReplicas(topic, lists...)
		if i%10 == 0 {
			c.setTopicConfig(topic, model.UncleanSetting, "true")
		}
	}

	c.Snapshot = c.With(override(config.MinISR, "2"))
	return c
}

// clusterOfSurvivors returns an outageCluster without topics. The live broker with the highest ID, if
// there is one, is the controller.
func clusterOfSurvivors(hasFailed func(id int32) bool) *cluster {
	c := &cluster{state.NewSnapshot("")}
	for _, path := range znode.PersistentPaths() {
		c.put(path, "")
	}
	c.put(znode.ControllerEpochPath, "1")

	var survivors []int32
	for id := range int32(outageBrokers) {
		if !hasFailed(id) {
			c.addBrokerCountedFromZero(id)
			survivors = append(survivors, id)
		}
	}
	if len(survivors) > 0 {
		c.setController(slices.Max(survivors))
	}
	return c
}

// randomBrokerInEachRack returns a replica list with the racks in random order. Rack 0 has brokers 0, 3,
// 6 and so on.
func randomBrokerInEachRack(random *rand.Rand) []int32 {
	var ids []int32
	for _, rack := range random.Perm(outageRacks) {
		placeInRack := random.IntN(brokersPerRack)
		ids = append(ids, int32(placeInRack*outageRacks+rack))
	}
	return ids
}

// shortLimit is a --limit at which kstate audit abbreviates long lists.
const shortLimit = 12

// runShortAudit does all that kstate audit does after reading the cluster. Unlike runAudit, it reports
// a dead broker once instead of once for each replica.
func runShortAudit(t testing.TB, snap *state.Snapshot) (findings []finding.Finding, text string) {
	a := mustAudit(t, snap)
	result := checkInDetail(a, rules.ByBroker)
	return result.Findings, resultText(t, result, shortLimit)
}

// checkInDetail is like checkAndAddRemedies, but reports a dead broker either once (rules.ByBroker) or
// for each of its replicas (rules.ByReplica).
func checkInDetail(a *Audit, detail rules.Detail) *Result {
	findings := a.checker.FindingsWithCache(nil, detail, nil) // skips no topics, and reports no progress
	a.AddRemedies(findings)
	return &Result{Audit: a, Findings: findings}
}
