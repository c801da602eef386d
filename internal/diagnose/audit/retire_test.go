package audit

import (
	"reflect"
	"slices"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/model"
)

// If a broker is gone for good, the last resort is to retire it by replacing it in every replica list.
// These tests check that advice. They start from healthyCluster (cluster_test.go), where only brokers
// 1 to 3 are up, so brokers such as 9 and 1000 are down.

var (
	withDeadFollower9  = withTopic("t", replicas(1, 9), leader(1), isr(1))
	withOnlyReplicaOn9 = withTopic("t", replicas(9), noLeader, isr(9))
	withAllBrokersAnd9 = withTopic("t", replicas(1, 2, 3, 9), leader(1), isr(1, 2, 3))
)

// If a partition has no live replica to copy from, the advice is to edit the topic's znode instead of
// reassigning it. This is the replica list that it writes, with partition 0 on broker 1.
const assignmentToBroker1 = `{"0":[1]}`

func TestDeadBrokerCanBeRetired(t *testing.T) {
	runOutputTests(t, []outputTest{
		{
			name:     "one command replaces it",
			change:   withDeadFollower9,
			command:  "audit",
			want:     []string{"Fix: start broker 9", "kstate reassign --replace-broker 9"},
			dontWant: []string{"fewer"}, // as in --allow-fewer-replicas
		},
		{
			name:     "why partition refers to the broker",
			change:   withDeadFollower9,
			command:  "why partition t-0",
			want:     []string{"see kstate why broker 9"},
			dontWant: []string{"--replace-broker"},
		},
		{
			name:    "no broker is left to replace it",
			change:  withAllBrokersAnd9,
			command: "why broker 9",
			want: []string{
				"the replication factor of t-0 will drop to 3",
				"--allow-fewer-replicas",
				"kstate replay server.log", // to check first that the broker isn't just slow to start
			},
		},
		{
			name:     "nothing is copied if every broker has a replica",
			change:   withAllBrokersAnd9,
			command:  "why broker 9",
			dontWant: []string{"copies data"},
		},
		{
			name: "nothing is copied to a broker that a reassignment was about to remove",
			change: func(c *cluster) {
				c.putTopicJSON("t", `"partitions":{"0":[1,2,8,9,3]},"adding_replicas":{"0":[8]},"removing_replicas":{"0":[3]}`)
				c.setState("t-0", leader(1), isr(1, 2, 3))
			},
			command:  "why broker 9",
			want:     []string{"--replace-broker 8,9"},
			dontWant: []string{"copies data"},
		},
		{
			name:    "data is copied although there will be fewer replicas",
			change:  withTopic("t", replicas(9, 8, 7, 1), noLeader, isr(9)),
			command: "why broker 9",
			want:    []string{"which copies data", "--allow-fewer-replicas"},
		},
		{
			name: "data is copied although another partition is only edited",
			change: allOf(withDeadFollower9,
				withTopic("u", replicas(9, 8, 7, 6), noLeader, isr(9))),
			command: "why broker 9",
			want:    []string{"which copies data"},
		},
		{
			name:    "two brokers are gone",
			change:  withTopic("t", replicas(9, 8, 1), noLeader, isr(9)),
			command: "why broker 9",
			want:    []string{"DATA LOSS", "--strategy unclean", "--replace-broker 8,9"},
		},
		{
			name:    "it had the only replica",
			change:  withOnlyReplicaOn9,
			command: "why broker 9",
			want:    []string{"all records in t-0", assignmentToBroker1, "--strategy unclean"},
		},
		{
			name:     "the loss is only a note afterwards",
			change:   withTopic("t", replicas(1), leader(1), isr(1), leaderEpoch(2), recovering),
			command:  "audit",
			want:     []string{"t-0 has lost records"},
			dontWant: []string{"warning"},
		},
		{
			name:    "it may be back with a generated ID",
			change:  allOf(withTopic("t", replicas(9, 1), noLeader, isr(9)), withBroker(1001)),
			command: "why broker 9",
			want: []string{
				// Two consecutive steps of the advice to give broker 1001 the old ID.
				"2. set broker.id=9 in server.properties, and in meta.properties in each of its log.dirs\n" +
					"       3. run an unclean election for t-0",
			},
		},
	})
}

// kstate's own controller has the ID 1000 by default. A topic may get assigned to that ID, although no
// such broker exists.
func TestReplicaOnKstateControllerIDCanBeReplaced(t *testing.T) {
	assignedTo1000 := withReplicas("v", replicas(1000))

	runOutputTests(t, []outputTest{
		{
			name:     "kstate is still the controller",
			change:   allOf(assignedTo1000, withKstateAsController(1000)),
			command:  "audit",
			want:     []string{"1000 is kstate's own controller; let it continue"},
			dontWant: []string{"start broker 1000"},
		},
		{
			name:    "audit",
			change:  assignedTo1000,
			command: "audit",
			want:    []string{"only if you really have a broker 1000"},
		},
		{
			name:     "why broker",
			change:   assignedTo1000,
			command:  "why broker 1000",
			want:     []string{"kstate's own controller", assignmentToBroker1},
			dontWant: []string{"DATA LOSS", "--strategy"},
		},
		{
			name:     "the topic is being deleted",
			change:   allOf(assignedTo1000, withDeletionOf("v")),
			command:  "why broker 1000",
			want:     []string{assignmentToBroker1, "controller move"},
			dontWant: []string{"--replace-broker"},
		},
	})
}

func TestRetirementIsOfferedOnlyIfPossible(t *testing.T) {
	allBrokersGone := func(c *cluster) {
		withoutController(c)
		c.removeBrokers(1, 2, 3)
	}
	tests := []struct {
		name        string
		change      func(*cluster)
		wantOffered bool
	}{
		{"ordinary dead broker", withDeadFollower9, true},
		{"its ID holds /controller", allOf(withDeadFollower9, withKstateAsController(9)), false},
		{"pasted output", allOf(withDeadFollower9, asPaste), false},
		{"KRaft controller", allOf(withDeadFollower9, inDualWrite), false},
		{"no broker is left", allBrokersGone, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			text := commandText(t, clusterWith(tt.change).Snapshot, "audit")
			wantContainsIf(t, tt.wantOffered, text, "gone for good")
		})
	}
}

func TestRetirementAvoidsOrNamesItsHarm(t *testing.T) {
	runOutputTests(t, []outputTest{
		{
			name:     "it would let the offsets topic be deleted",
			change:   withOffsetsDeletionWaitingForBroker4,
			command:  "why broker 4",
			dontWant: []string{"remove broker 4 from"},
		},
		{
			name:    "two kinds of loss",
			change:  allOf(withOnlyReplicaOn9, withTopic("u", replicas(9, 1), noLeader, isr(9))),
			command: "why broker 9",
			want:    []string{"all records in t-0 will be lost\n", "the newest records in u-0 will be lost\n"},
		},
		{
			name:    "too few replicas remain for acks=all",
			change:  allOf(withAllBrokersAnd9, withStaticMinISR(4)),
			command: "why broker 9",
			want:    []string{"below min.insync.replicas for t"},
		},
	})
}

// briefAuditText returns the abbreviated output of kstate audit, which has one line for a retirement.
func briefAuditText(t *testing.T, c *cluster) string {
	const limit = 10
	return resultText(t, runAudit(t, c.Snapshot), limit)
}

func TestRetirementSummaryNamesItsLoss(t *testing.T) {
	const withLoss = "edit the replica lists in ZooKeeper. DATA LOSS: all records in t-0 will be lost (see kstate why broker 9)"
	c := clusterWith(withOnlyReplicaOn9)
	wantContains(t, whyText(t, c.Snapshot, "topic t"), withLoss)
	wantContains(t, briefAuditText(t, c), withLoss)

	const withoutLoss = "reassign the replicas (see kstate why broker 9)"
	c = clusterWith(withDeadFollower9)
	wantContains(t, whyText(t, c.Snapshot, "topic t"), withoutLoss)
}

func TestRetirementSummaryDoesNotReassignTopicBeingDeleted(t *testing.T) {
	c := clusterWith(withDeadFollower9, withDeletionOf("t"))

	wantContains(t, briefAuditText(t, c), "gone for good, edit the replica lists")
}

// The JSON field causes[].fix is derived from the list that ShortenRetirements shortens. It stays complete only
// because a retirement is never simulated.
func TestShorteningRetirementKeepsEveryFix(t *testing.T) {
	tests := map[string]func(*cluster){
		"a follower is dead":       withDeadFollower9,
		"the only replica is dead": withOnlyReplicaOn9,
		"no broker can replace it": withAllBrokersAnd9,
	}
	for name, change := range tests {
		t.Run(name, func(t *testing.T) {
			c := healthyCluster()
			change(c)
			result := runAudit(t, c.Snapshot)

			// Only the explanation of a broker still has the whole retirement.
			explanation := mustExplain(t, result.Audit, "broker 9")
			cause := &explanation.Causes[0]
			hasRetirement := func() bool { return slices.ContainsFunc(cause.Remedies, isOfKind(rules.RetireBroker)) }
			want := cause.SimulatedFixes()
			wantEqual(t, "has a fix", want != nil, true)
			wantEqual(t, "has a retirement before", hasRetirement(), true)

			explanation.Subject = model.PartitionAsSubject(model.TP("t", 0))
			result.checker.ShortenRetirements(explanation)

			wantEqual(t, "has a retirement afterwards", hasRetirement(), false)
			if got := cause.SimulatedFixes(); !reflect.DeepEqual(got, want) {
				t.Errorf("got the fixes %+v, want %+v", got, want)
			}
		})
	}
}
