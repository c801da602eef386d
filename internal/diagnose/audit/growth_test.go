package audit

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/cost"
	"kstate/internal/testkit/rounds"
	"kstate/model"
)

// These tests check that an audit with remedies allocates in proportion to the cluster's size. Each
// compares a cluster with one that is four times as large. large_clusters_test.go has the helpers that
// enlarge a cluster.

// sizeRatio is how many times as large the second cluster of a comparison is. Quadratic cost would
// show as a factor of 16. The limits leave room for slices and maps, which grow in steps.
const (
	sizeRatio       = 4
	maxObjectsRatio = sizeRatio + 1
	maxBytesRatio   = sizeRatio + 2
)

func checkLinearGrowth(t *testing.T, name string, small, large *state.Snapshot) {
	t.Helper()
	smallObjects, smallBytes := cost.Allocations(func() { runShortAudit(t, small) })
	largeObjects, largeBytes := cost.Allocations(func() { runShortAudit(t, large) })

	if largeObjects > maxObjectsRatio*smallObjects {
		t.Errorf("%s: got %d objects, want at most %d times %d", name, largeObjects, maxObjectsRatio, smallObjects)
	}
	if largeBytes > maxBytesRatio*smallBytes {
		t.Errorf("%s: got %d bytes, want at most %d times %d", name, largeBytes, maxBytesRatio, smallBytes)
	}
}

// Each kind of remedy is measured on the smallest of the troubledClusters that needs it.
func TestNoRemedyGrowsFasterThanItsCluster(t *testing.T) {
	skipUnlessMeasuringGrowth(t)
	const smallFactor = 21 // up to 20 findings of a kind are simulated one by one
	const largeFactor = smallFactor * sizeRatio

	clusters := troubledClusters(t)
	kindsWithAdvice := map[rules.Kind]bool{}
	measured := map[string]bool{}
	for _, name := range smallestFirst(clusters) {
		snap := clusters[name]
		findings, _ := runShortAudit(t, snap)

		measuredBefore := len(measured)
		for _, finding := range findings {
			for _, advice := range finding.Advice {
				kindsWithAdvice[rules.KindOf(&finding)] = true
				for _, key := range measurementKeys(finding.Kind, advice.Kind) {
					measured[key] = true
				}
			}
		}
		if len(measured) == measuredBefore {
			continue // smaller clusters had all its remedies
		}

		t.Run(name, func(t *testing.T) {
			checkLinearGrowth(t, "more topics",
				multiplyTopics(snap, smallFactor), multiplyTopics(snap, largeFactor))
			checkLinearGrowth(t, "more partitions",
				multiplyPartitions(snap, smallFactor), multiplyPartitions(snap, largeFactor))
		})
	}

	for _, rule := range rules.All() {
		if rule.Remedies != nil && !kindsWithAdvice[rule.Kind] && kindsTestedElsewhere[rule.Kind] == "" {
			t.Errorf("no cluster has a remedy for %s", rule.Kind)
		}
	}
}

// smallestFirst returns the clusters' names, sorted by their number of partitions.
func smallestFirst(clusters map[string]*state.Snapshot) []string {
	partitions := map[string]int{}
	for name, snap := range clusters {
		partitions[name] = state.ClusterOf(snap).View().PartitionCount()
	}
	return slices.SortedFunc(maps.Keys(clusters), func(a, b string) int {
		return cmp.Or(partitions[a]-partitions[b], cmp.Compare(a, b))
	})
}

// measurementKeys decides which remedies count as the same. With KSTATE_SWEEP=1, each remedy is
// measured for each rule. Otherwise each action is measured once, whatever remedy it is part of.
func measurementKeys(findingKind string, remedy model.RemedyKind) []string {
	if rounds.All() {
		return []string{findingKind + " " + string(remedy)}
	}
	return strings.Split(string(remedy), "+")
}

func TestBalancingLargeTopicIsSimulatedAndGrowsLinearly(t *testing.T) {
	skipUnlessMeasuringGrowth(t)

	// All partitions will prefer broker 1. The topic is simulated anyway, because broker 3 is down.
	c := healthyCluster()
	c.setRelease(model.LatestIBP, model.LatestIBP)
	c.removeBrokers(3)
	c.removeTopic("u")
	c.setState("t-0", leader(1), isr(1, 2))

	isTestedBalancing := func(advice model.Advice) bool { return advice.Kind == rules.BalanceLeaders && advice.Tested }
	bytesFor := func(partitions int) int {
		snap := multiplyPartitions(c.Snapshot, partitions)
		var findings []model.Finding
		var text string
		_, bytes := cost.Allocations(func() { findings, text = runShortAudit(t, snap) })

		if !slices.ContainsFunc(mustFind(t, findings, rules.PreferredReplicasUneven).Advice, isTestedBalancing) {
			t.Errorf("%d partitions: got no tested advice to balance the leaders:\n%s", partitions, text)
		}
		return bytes
	}

	small := bytesFor(1000)
	large := bytesFor(1000 * sizeRatio)
	if large > maxBytesRatio*small {
		t.Errorf("got %d bytes, want at most %d times %d", large, maxBytesRatio, small)
	}
}

func TestLargeReassignmentGrowsLinearly(t *testing.T) {
	skipUnlessMeasuringGrowth(t)

	// t-0 is being reassigned to broker 3, which is down.
	c := healthyCluster()
	c.removeBrokers(3)
	moving := model.ReplicaAssignment{Replicas: []int32{1, 2}}.ReassignTo([]int32{1, 3})
	topic := model.TopicAssignment{
		Version:    3,
		ID:         topicID("t"),
		Partitions: []model.PartitionAssignment{{ReplicaAssignment: moving}},
	}
	c.put(model.TopicPath("t"), string(model.EncodeTopic(topic)))
	c.setState("t-0", leader(1), isr(1, 2))

	// Repeat that partition, and list all copies in one request, as kafka-reassign-partitions --zookeeper does.
	reassigning := func(partitions int) *state.Snapshot {
		var request []model.PartitionReassignment
		for n := range int32(partitions) {
			request = append(request, model.PartitionReassignment{TopicPartition: model.TP("t", n), Replicas: moving.Target()})
		}
		larger := &cluster{multiplyPartitions(c.Snapshot, partitions)}
		larger.put(model.ReassignPartitionsPath, string(model.EncodeReassignPartitions(request)))
		return larger.Snapshot
	}

	checkLinearGrowth(t, "more partitions", reassigning(200), reassigning(200*sizeRatio))
}
