package model

// A Cluster updates its counts incrementally on each write. These tests make random writes and
// compare the counts with a recount from scratch.

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"kstate/internal/testkit/property"
	"kstate/internal/util/cow"
)

func TestCountsMatchRecount(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		c := NewCluster()
		actions := randomWrites(c)
		actions["Freeze"] = func(*rapid.T) { c.Freeze() }
		actions[""] = func(t *rapid.T) { // runs after each action
			checkStateCounts(t, &c.View)
			checkProblemCounts(t, &c.View)
			checkBrokerCounts(t, &c.View)
			checkIneligibleReasons(t, &c.View)
		}
		t.Repeat(actions)
	})
}

// checkStateCounts checks the numbers of partitions and replicas in each state, for each topic and
// for the whole cluster.
func checkStateCounts(t *rapid.T, v *View) {
	var partitions [5]int // by PartitionState
	var replicas [8]int   // by ReplicaState
	var topics int
	for topic := range v.Entries() {
		topicPartitions, topicReplicas := recountStates(topic)
		checkCount(t, topic.Name+" partitions", topic.PartitionCounts, topicPartitions)
		checkCount(t, topic.Name+" replicas", topic.ReplicaCounts, topicReplicas)

		// The states that a removed topic leaves behind aren't part of the totals.
		if !topic.Known {
			continue
		}
		topics++
		for state, n := range topicPartitions {
			partitions[state] += n
		}
		for state, n := range topicReplicas {
			replicas[state] += n
		}
	}

	checkCount(t, "partitions", v.PartitionCounts, partitions)
	checkCount(t, "replicas", v.ReplicaCounts, replicas)
	checkCount(t, "topics", v.TopicCount, topics)
}

func recountStates(topic *Topic) (partitions [5]int, replicas [8]int) {
	for _, p := range topic.Entries() {
		if p.Assignment != nil {
			partitions[p.State]++
		}
		for _, replica := range p.Replicas {
			if replica.State != NoReplicaState {
				replicas[replica.State]++
			}
		}
	}
	return partitions, replicas
}

// checkProblemCounts checks the numbers of imbalanced, reassigning and unreadable partitions, and of
// unreadable topics.
func checkProblemCounts(t *rapid.T, v *View) {
	var imbalanced, reassigning, unreadablePartitions, unreadableTopics int
	for topic := range v.Entries() {
		if topic.Known && topic.Unreadable != "" {
			unreadableTopics++
		}

		topicReassigning, notPreferred := 0, 0
		for _, p := range topic.Entries() {
			if isImbalanced(p) {
				notPreferred++
			}
			if isImbalanced(p) && !v.IsQueued(topic.Name) {
				imbalanced++
			}
			if p.Reassigning {
				topicReassigning++
			}
			if p.Unreadable != "" {
				unreadablePartitions++
			}
		}
		checkCount(t, topic.Name+" reassigning", topic.Reassigning, topicReassigning)
		checkCount(t, topic.Name+" not preferred", topic.NotPreferred, notPreferred)
		reassigning += topicReassigning
	}

	checkCount(t, "imbalance", v.PreferredReplicaImbalanceCount, imbalanced)
	checkCount(t, "reassigning", v.ReassigningCount(), reassigning)
	checkCount(t, "unreadable topics", v.unreadableTopics, unreadableTopics)
	checkCount(t, "unreadable partitions", v.unreadablePartitions, unreadablePartitions)
}

// checkBrokerCounts checks each broker's numbers of leaders, replicas and replicas in failed log dirs.
func checkBrokerCounts(t *rapid.T, v *View) {
	leads := map[int32]int{}
	hosts := map[int32]int{}
	offlineDirs := map[int32]int{}
	for topic := range v.Entries() {
		for _, p := range topic.Entries() {
			leads[p.Leader()]++
			if p.Assignment != nil {
				for _, broker := range p.Assignment.Replicas {
					hosts[broker]++
				}
			}
			for _, replica := range p.Replicas {
				if replica.OfflineDir {
					offlineDirs[replica.Broker]++
				}
			}
		}
	}

	for broker := int32(0); broker <= randomBrokers; broker++ {
		checkCount(t, fmt.Sprintf("offline dirs of broker %d", broker), v.offlineDirs[broker], offlineDirs[broker])
		checkCount(t, fmt.Sprintf("partitions led by broker %d", broker), v.Leads(broker), leads[broker])
		checkCount(t, fmt.Sprintf("replicas of broker %d", broker), v.Hosts(broker), hosts[broker])
	}
}

func checkIneligibleReasons(t *rapid.T, v *View) {
	got := cow.Keys(&v.ineligibleReasons)
	if want := v.TopicsIneligibleForDeletion.Slice(); !slices.Equal(got, want) {
		t.Fatalf("got reasons for topics %v, want them for the ineligible topics %v", got, want)
	}
}

func checkCount[T comparable](t *rapid.T, what string, got, want T) {
	if got != want {
		t.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

// This test concentrates on the writes that affect Leads and Hosts. Unlike randomWrites, it includes
// broker 0 and partitions whose leader is NoLeader.
func TestBrokerCountsMatchRecount(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		c := NewCluster()
		for range rapid.IntRange(1, 60).Draw(t, "writes") {
			changeLeadersOrReplicas(t, c)
		}
		checkBrokerCounts(t, &c.View)
	})
}

// changeLeadersOrReplicas makes one random write to c that can change a broker's counts.
func changeLeadersOrReplicas(t *rapid.T, c *Cluster) {
	topic := rapid.SampledFrom([]string{"a", "b"}).Draw(t, "topic")
	tp := TP(topic, rapid.Int32Range(0, 2).Draw(t, "partition"))

	switch rapid.IntRange(0, 5).Draw(t, "op") {
	case 0:
		replicas := rapid.SliceOfN(rapid.Int32Range(0, 3), 0, 3).Draw(t, "replicas")
		c.AddTopic(topic)
		c.UpdateAssignment(tp, ReplicaAssignment{Replicas: replicas})
	case 1:
		leader := rapid.Int32Range(NoLeader, 3).Draw(t, "leader")
		c.PutLeadership(tp, &LeaderIsrAndControllerEpoch{LeaderAndIsr: LeaderAndIsr{Leader: leader}})
	case 2:
		c.RemoveTopic(topic)
	case 3:
		c.DropPartition(tp)
	case 4:
		c.DropTopic(topic)
	case 5: // Making broker 0 the leader must not affect a view that was frozen earlier.
		frozen := c.Freeze()
		leads := frozen.Leads(0)
		hosts := frozen.Hosts(0)
		c.PutLeadership(tp, &LeaderIsrAndControllerEpoch{LeaderAndIsr: LeaderAndIsr{Leader: 0}})
		checkCount(t, "partitions led by broker 0 in a frozen view", frozen.Leads(0), leads)
		checkCount(t, "replicas of broker 0 in a frozen view", frozen.Hosts(0), hosts)
	}
}
