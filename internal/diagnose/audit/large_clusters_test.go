package audit

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/diagnose/rules"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file builds the large clusters for the tests and benchmarks that measure cost.

// partitionsPerTopic is the size of the topics in gridCluster and outageCluster.
const partitionsPerTopic = 100

// gridBrokers is the number of brokers in gridCluster. Their IDs start at 0.
const gridBrokers = 12

// gridCluster returns a healthy cluster with topics t0, t1 and so on. Broker 1 is the controller.
// Partition n of each topic is on brokers n, n+1 and n+2, modulo gridBrokers.
func gridCluster(topics int) *cluster {
	c := &cluster{&state.Snapshot{Znodes: znodes.New(), Config: state.DefaultConfig()}}
	c.setController(1)
	c.put(model.ControllerEpochPath, "1")
	for id := range int32(gridBrokers) {
		c.putEphemeral(model.BrokerIDPath(id), registration(id+1)) // port 0 is not valid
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
	failedAt := random.Perm(outageBrokers)

	c := &cluster{state.NewSnapshot("")}
	for _, path := range model.PersistentPaths() {
		c.put(path, "")
	}
	c.put(model.ControllerEpochPath, "1")
	for id := range int32(outageBrokers) {
		if !hasFailed(id) {
			c.putEphemeral(model.BrokerIDPath(id), registration(id+1)) // port 0 is not valid
			c.setController(id)
		}
	}

	for i := range topics {
		topic := numberedTopic(i)
		var lists [][]int32
		for n := range partitionsPerTopic {
			ids := randomBrokerInEachRack(random)
			lists = append(lists, ids)

			partition := fmt.Sprint(topic, "-", n)
			if live := slices.DeleteFunc(slices.Clone(ids), hasFailed); len(live) > 0 {
				c.setState(partition, leader(live[0]), isr(live...))
			} else {
				lastToFail := slices.MaxFunc(ids, func(a, b int32) int { return failedAt[a] - failedAt[b] })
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

func randomBrokerInEachRack(random *rand.Rand) []int32 {
	var ids []int32
	for _, rack := range random.Perm(outageRacks) {
		ids = append(ids, int32(rack+outageRacks*random.IntN(brokersPerRack)))
	}
	return ids
}

// multiplyTopics returns a snapshot with factor times as many topics. The copies of t are named t_1,
// t_2 and so on. They have their own topic IDs, and t's states, configs and deletion request.
func multiplyTopics(snap *state.Snapshot, factor int) *state.Snapshot {
	larger := snap.Fork()
	for znode := range snap.All {
		topic := model.ParsePath(znode.Path).Topic
		if topic == "" {
			continue
		}

		for i := 1; i < factor; i++ {
			// In all of a topic's paths, its name comes third, as in /config/topics/t.
			elements := strings.Split(znode.Path, "/")
			elements[3] = fmt.Sprint(topic, "_", i)
			duplicate := znode
			duplicate.Path = strings.Join(elements, "/")

			if assignment, ok := assignmentIn(znode); ok && !assignment.ID.IsZero() {
				assignment.ID[14] ^= byte(i >> 8)
				assignment.ID[13] ^= byte(i)
				duplicate.Data = model.EncodeTopic(assignment)
			}
			larger.Apply(duplicate)
		}
	}
	return larger
}

// multiplyPartitions returns a snapshot in which each topic has factor times as many partitions.
// The new partitions repeat the replicas and states of the original ones.
func multiplyPartitions(snap *state.Snapshot, factor int) *state.Snapshot {
	larger := snap.Fork()
	for znode := range snap.All {
		assignment, ok := assignmentIn(znode)
		if !ok || len(assignment.Partitions) == 0 {
			continue
		}

		topic := model.ChildName(znode.Path)
		originals := assignment.Partitions
		count := originals[len(originals)-1].Partition + 1
		for i := 1; i < factor; i++ {
			for _, original := range originals {
				duplicate := original
				duplicate.Partition += int32(i) * count
				assignment.Partitions = append(assignment.Partitions, duplicate)

				stateZnode := snap.Znodes.Znode(model.TopicPartitionStatePath(model.TP(topic, original.Partition)))
				stateZnode.Path = model.TopicPartitionStatePath(model.TP(topic, duplicate.Partition))
				larger.Apply(stateZnode)
			}
		}
		znode.Data = model.EncodeTopic(assignment)
		larger.Apply(znode)
	}
	return larger
}

// assignmentIn decodes a topic's znode. ok is false if it is malformed or another kind of znode.
func assignmentIn(znode model.Znode) (assignment model.TopicAssignment, ok bool) {
	assignment, ok, err := model.DecodeTopic(znode.Path, znode.Data)
	return assignment, ok && err == nil && model.ParsePath(znode.Path).Kind == model.TopicZnode
}

// shortLimit is a --limit at which kstate audit abbreviates long lists.
const shortLimit = 12

// runShortAudit does all that kstate audit does after reading the cluster. Unlike runAudit, it reports
// a dead broker once instead of once for each replica.
func runShortAudit(t testing.TB, snap *state.Snapshot) (findings []model.Finding, text string) {
	a := mustAudit(t, snap)
	findings = a.checker.FindingsExcept(nil, rules.ByBroker, nil)
	a.AddRemedies(findings)
	return findings, resultText(t, &Result{Audit: a, Findings: findings}, shortLimit)
}
