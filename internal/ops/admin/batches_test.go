package admin

import (
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/leaders"
	"kstate/model/command"
	"kstate/model/znode"
)

// These tests cover the planning of elections and replica reorders, which run in batches. In
// testCluster (see cluster_test.go), broker 2 leads both t-0 (replicas 1,2) and t-1 (replicas 2,3).

// A reorder is allowed while a replica is down. The transaction checks the topic's version, because
// with any other set of replicas the same request would move data.
func TestReorderChecksTopicVersion(t *testing.T) {
	plan := mustPlan(t, newPlanner(testCluster(brokerDown(3))), planReassignment(moveTo("t-1", 3, 2)))

	want := []string{
		"check /brokers/topics/t v4",
		`create /admin/reassign_partitions {"version":1,"partitions":[{"topic":"t","partition":1,"replicas":[3,2]}]}`,
		"check /controller_epoch v4",
	}
	if got := writesOf(plan); !slices.Equal(got, want) {
		t.Errorf("got the writes %q, want %q; refusal: %q", got, want, plan.Refused())
	}
}

func TestReorderWithDeadReplicaIsRefusedBeforeKafka24(t *testing.T) {
	oldFormats := znodes{
		"/controller":       `{"version":1,"brokerid":1,"timestamp":"1"}`,
		"/brokers/ids/2":    `{"version":2,"host":"h","port":1,"endpoints":["PLAINTEXT://h:1"],"jmx_port":-1,"timestamp":"1"}`,
		"/brokers/topics/t": `{"version":1,"partitions":{"0":[1,2],"1":[2,3]}}`,
		"/brokers/topics/u": absent,
	}
	tree := testCluster(oldFormats, brokerDown(1), brokerDown(3))

	plan := mustPlan(t, newPlanner(tree), planReassignment(moveTo("t-1", 3, 2)))

	checkContains(t, "refusal", plan.Refused(), "broker 3 is down")
}

func TestLargeElectionIsSplitIntoBatches(t *testing.T) {
	const partitions, formatVersion = 2500, 1
	tree := testCluster(largeTopic("big", partitions, formatVersion))

	plan := mustPlanAccepted(t, newPlanner(tree), planElection("big"))

	// The first batch proves that broker 1 takes over.
	if got, want := batchSizes(plan), []int{1, 1000, 1000, 499}; !slices.Equal(got, want) {
		t.Errorf("got batches of %v, want %v", got, want)
	}
	if got := strings.Count(joinLines(writesOf(plan)), `"big"`); got != 1 {
		t.Errorf("the first write names %d partitions, want 1", got)
	}
	if got := len(plan.Expect); got > maxExpectLines+1 {
		t.Errorf("got %d lines of expected results, want at most %d", got, maxExpectLines+1)
	}
}

func TestOwnControllerNeedsNoProof(t *testing.T) {
	const partitions, formatVersion = 5, 1
	planner := newPlanner(testCluster(largeTopic("big", partitions, formatVersion)))
	planner.canAbandon = true

	plan := mustPlanAccepted(t, planner, planElection("big"))

	if got, want := batchSizes(plan), []int{partitions}; !slices.Equal(got, want) {
		t.Errorf("got batches of %v, want %v", got, want)
	}
}

func batchSizes(plan *Plan) (sizes []int) {
	for _, batch := range plan.batches.list {
		sizes = append(sizes, len(batch))
	}
	return sizes
}

// The preflight simulates only the first batch of reorders, but must not skip a change that loses data.
func TestPreflightSampleIncludesUncleanChanges(t *testing.T) {
	reorder := command.LeaderChange{From: []int32{1, 2}, To: []int32{2, 1}}
	changes := slices.Repeat([]command.LeaderChange{reorder}, leaders.ReorderBatch+2)
	changes[len(changes)-1].Unclean = true
	d := &draft{lastSurvey: surveyResult{cluster: clusterOf(testCluster())}}

	sample := d.changesToSimulate(changes)

	if want := leaders.ReorderBatch + 1; len(sample) != want {
		t.Fatalf("got %d changes, want %d: one batch and the unclean change", len(sample), want)
	}
	if last := sample[len(sample)-1]; !last.Unclean {
		t.Errorf("got %+v last, want the unclean change", last)
	}
}

func TestOnlyAcceptedDrainAnnouncesElections(t *testing.T) {
	useTempStateDir(t)
	const announcement = "the elections will run"

	t.Run("accepted", func(t *testing.T) {
		plan := mustPlanAccepted(t, newPlanner(testCluster()), planDrain(2, byZnode))

		checkContains(t, "notes", joinLines(plan.AllNotes()), announcement)
	})

	t.Run("refused because another election is pending", func(t *testing.T) {
		tree := testCluster(znodes{znode.PreferredReplicaElectionPath: `{"version":1,"partitions":[]}`})

		plan := mustPlan(t, newPlanner(tree), planDrain(2, byZnode))

		if plan.Refused() == "" {
			t.Error("the plan is accepted, want it refused")
		}
		checkOmits(t, "notes", joinLines(plan.AllNotes()), announcement)
	})
}

// A drain names no topic, so only its batches show which topics the operator has confirmed.
func TestDrainRecheckNoticesRecreatedTopic(t *testing.T) {
	useTempStateDir(t)
	recreated := testCluster()
	i := slices.IndexFunc(recreated.Znodes, func(z state.Znode) bool { return z.Path == znode.TopicPath("t") })
	recreated.Znodes[i].Czxid++

	confirmed := mustPlan(t, newPlanner(testCluster()), planDrain(2, byZnode))
	rechecked := mustPlan(t, newPlanner(recreated), planDrain(2, byZnode))

	if got, want := whatChanged(confirmed, rechecked), "topic t was deleted and recreated"; got != want {
		t.Errorf("whatChanged = %q, want %q", got, want)
	}
}
