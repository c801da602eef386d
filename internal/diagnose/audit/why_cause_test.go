package audit

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/rounds"
	"kstate/internal/testkit/texttest"
	"kstate/model/finding"
)

// These tests check that kstate why names the root cause in its first line, and lists each cause once.
// They start from healthyCluster (cluster_test.go), where only brokers 1 to 3 are up. Any higher ID
// is a dead broker.

// withPartitionsOn gives t a partition for each list of replicas. The states are as a controller
// leaves them after the brokers above 3 have died.
func withPartitionsOn(lists ...[]int32) func(*cluster) {
	return func(c *cluster) {
		c.setReplicas("t", lists...)
		for n, list := range lists {
			partition := fmt.Sprint("t-", n)
			if live := filter(list, func(id int32) bool { return id <= 3 }); len(live) > 0 {
				c.setState(partition, leader(live[0]), isr(live...))
			} else {
				c.setState(partition, noLeader, isr(list[0]))
			}
		}
	}
}

func TestWhyNamesDeadBrokerInFirstLine(t *testing.T) {
	for seed := range uint64(rounds.Of(8, 80)) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			c, deadBroker := randomTopicWithDeadBroker(seed)

			for _, subject := range []string{"topic t", "partition t-0"} {
				text := whyText(t, c.Snapshot, subject)

				firstLine, _, _ := strings.Cut(text, "\n")
				wantContains(t, firstLine, fmt.Sprint("broker ", deadBroker), "is down")

				// Nothing unrelated distracts from it. "delet" matches both "delete" and "deletion".
				wantAbsent(t, text, "delet", "look at partition", "/controller")
			}
		})
	}
}

// randomTopicWithDeadBroker returns a cluster in which t has a random replication factor, size and
// min.insync.replicas. The dead broker has a replica of t-0, and perhaps of other partitions.
func randomTopicWithDeadBroker(seed uint64) (c *cluster, deadBroker int32) {
	random := rand.New(rand.NewPCG(seed, 59))
	deadBroker = 4 + random.Int32N(5)
	replicationFactor := 1 + random.IntN(3)

	lists := [][]int32{replicas(deadBroker, 1, 2)[:replicationFactor]}
	for range random.IntN(8) {
		ids := replicas(1, 2, 3, deadBroker)
		random.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
		lists = append(lists, ids[:replicationFactor])
	}

	minISR := 1 + random.IntN(replicationFactor)
	return clusterWith(withPartitionsOn(lists...), withMinISR("t", fmt.Sprint(minISR))), deadBroker
}

func TestWhyTopicListsEachCauseOnceWithEffectsAndRemedy(t *testing.T) {
	c := clusterWith(withPartitionsOn(replicas(5), replicas(5), replicas(6), replicas(1, 5)))

	explanation := runWhy(t, c.Snapshot, "topic t")

	texttest.CheckInOrder(t, explanationText(t, explanation),
		"2 of 4 partitions in t (0,1) are offline. In each case, its only in-sync replica is on broker 5, which is down\n",
		"  - t-3 is under-replicated, because broker 5 is down\n",
		"Fix: ", "start broker",
		"Also: t-2 is offline: its only in-sync replica is on broker 6, which is down")
	if got, want := explanation.Causes[0].BlockedBy, []string{"broker:5"}; !slices.Equal(got, want) {
		t.Errorf("got the first cause blocked by %q, want %q", got, want)
	}

	// The explanation's own BlockedBy is about a deletion. The evidence says that there is none.
	if len(explanation.BlockedBy) > 0 {
		t.Errorf("got a deletion blocked by %q, want none", explanation.BlockedBy)
	}
	const wantFact = "no deletion is pending"
	if !slices.ContainsFunc(explanation.Facts, func(fact finding.Evidence) bool { return fact.Says == wantFact }) {
		t.Errorf("got the evidence %v, want %q among it", explanation.Facts, wantFact)
	}
}

func TestWhyTopicGroupsLeastCommonCauses(t *testing.T) {
	c := clusterWith(withPartitionsOn(replicas(4), replicas(5), replicas(6), replicas(7), replicas(8), replicas(8)))

	texttest.CheckInOrder(t, whyText(t, c.Snapshot, "topic t"),
		"(4,5) are offline", // broker 8 affects the most partitions
		"Also: t-0",
		"Also: t-1",
		"2 of 6 partitions in t (2,3) are offline for 2 other reasons",
		"kstate why partition t-2")
}

func TestWhyStatesRelevantCauses(t *testing.T) {
	onlyReplicaDown := withTopic("t", replicas(9), noLeader, isr(9))
	backAsBroker4 := allOf(onlyReplicaDown, withBroker(4))

	runOutputTests(t, []outputTest{
		{
			name: "healthy topic", change: noChange, command: "why topic t",
			want:     []string{"t is healthy", "no deletion is pending"},
			dontWant: []string{"nobody asked"},
		},
		{
			name: "two causes", change: withTopic("t", replicas(1, 2, 9), leader(1), isr(1)), command: "why topic t",
			want:     []string{"t-0 is under-replicated, because broker 9 is down, and broker 2 has not caught up"},
			dontWant: []string{"has a leader"},
		},
		{
			name: "partition never had a leader", change: withReplicas("v", replicas(9)), command: "why partition v-0",
			want: []string{"offline, because broker 9 is down"},
		},
		{
			name: "effects come before the fix", change: onlyReplicaDown, command: "why broker 9",
			want: []string{"1 replica\n  - 1 partition that it could lead is offline: t-0\n  Fix: "},
		},
		{
			name: "new broker ID, why topic", change: backAsBroker4, command: "why topic t",
			want: []string{"broker 4 has no replicas, and broker 9 is down"},
		},
		{
			name: "new broker ID, why partition", change: backAsBroker4, command: "why partition t-0",
			want: []string{"broker 4 has no replicas"},
		},
		{
			name: "new broker ID, why old broker", change: backAsBroker4, command: "why broker 9",
			want: []string{"broker 4 has no replicas"},
		},
		{
			name: "new broker ID, why unaffected topic", change: backAsBroker4, command: "why topic u",
			dontWant: []string{"broker 4"},
		},
	})
}
